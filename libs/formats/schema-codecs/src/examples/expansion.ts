/** A few types that each use the next one twice describe millions of fields. */
const TYPES_MAX = 500;

/** Keeps an example finite: a type is not expanded inside itself, and only so many types are expanded in all. */
export class Expansion {
  private readonly open = new Set<unknown>();
  private count = 0;

  constructor(readonly nowMs: number) {}

  get nowText(): string {
    return new Date(this.nowMs).toISOString();
  }

  /** Returns undefined if the type is not expanded here. */
  of<T>(type: unknown, expand: () => T): T | undefined {
    if (this.open.has(type) || ++this.count > TYPES_MAX) return undefined;
    this.open.add(type);
    const example = expand();
    this.open.delete(type);
    return example;
  }
}

/** A list with the example, or an empty list if there is none. */
export function listOf(example: unknown): unknown[] {
  return example === undefined ? [] : [example];
}
