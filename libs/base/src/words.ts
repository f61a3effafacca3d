/** "1 topic", "2 topics". */
export function countText(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** Rounded to the largest unit of which there are at least two. */
export function durationText(ms: number): string {
  const units = [
    ["days", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
  ] as const;
  const [name, unitMs] = units.find(([, each]) => ms >= 2 * each) ?? ["s", 1000];
  return `${Math.round(ms / unitMs)} ${name}`;
}

/** One argument of a POSIX shell. */
export function shellWord(text: string): string {
  return /^[\w.,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
