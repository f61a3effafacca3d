/** Why data of one schema cannot be read with another. */
export interface Incompatibility<Kind extends string = string> {
  /** The name that Confluent's registry has for this difference. */
  readonly kind: Kind;
  readonly path: string;
  /** What is wrong, and what would be allowed. */
  readonly message: string;
}

/** What messages call the two schemas. */
export interface Sides {
  readonly reader: string;
  readonly writer: string;
}

export const BACKWARD: Sides = { reader: "the new schema", writer: "the old schema" };
export const FORWARD: Sides = { reader: "the old schema", writer: "the new schema" };

const REPORTED_MAX = 100;

/** Removes duplicate findings, and limits their number. Types that use each other twice would double the findings on every level. */
export function firstOf<T>(found: readonly T[]): T[] {
  return found.length < 2 ? [...found] : [...new Set(found)].slice(0, REPORTED_MAX);
}

/** A piece of a schema, at a length that fits into a message. */
export function shortened(text: string, lengthMax = 100): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}

export function listed(items: readonly string[]): string {
  const first = items
    .slice(0, 10)
    .map((item) => shortened(item))
    .join(", ");
  return items.length > 10 ? `${first} and ${items.length - 10} more` : first;
}
