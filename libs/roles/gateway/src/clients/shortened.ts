/** The protocol allows ids of 32 KB. */
const LENGTH_MAX = 200;

/** Copies the start of a long name, because a slice would keep the whole string in memory. */
export function shortened(name: string): string {
  return name.length <= LENGTH_MAX ? name : name.slice(0, LENGTH_MAX).split("").join("");
}
