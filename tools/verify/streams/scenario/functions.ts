// The functions that steps apply. java/Functions.java has the same ones.

export type Text = string | null;

/** One key is the start of another, and one is not ASCII. */
export const KEYS = ["a", "ab", "b", "é"] as const;
const TEXT_LENGTH_MAX = 20;

function hash(text: string): number {
  let result = 0;
  for (let i = 0; i < text.length; i++) result = (Math.imul(result, 31) + text.charCodeAt(i)) | 0;
  return Math.imul(result, 0x9e3779b1) >>> 12;
}

/** An arbitrary but fixed number below `bound`. */
export function choose(bound: number, id: number, a: Text, b: Text): number {
  return hash(`${id}|${a}|${b}`) % bound;
}

export function test(id: number, key: Text, value: Text): boolean {
  return choose(4, id, key, value) > 0;
}

export function key(id: number, a: Text, b: Text): Text {
  const choice = choose(13, id, a, b);
  return choice === 12 ? null : KEYS[choice % KEYS.length]!;
}

/** Depends on both operands and their order. Long results are replaced by their hash. */
export function combine(a: Text, operator: string, b: Text): string {
  const text = `${a}${operator}${b}`;
  return text.length > TEXT_LENGTH_MAX ? `#${hash(text)}` : text;
}

export function combineOrNull(id: number, a: Text, operator: string, b: Text): Text {
  return choose(15, id, a, b) === 0 ? null : combine(a, operator, b);
}

export function values(id: number, key: Text, value: Text): string[] {
  return Array.from({ length: choose(3, id, key, value) }, (_, index) => combine(value, ".", String(index)));
}
