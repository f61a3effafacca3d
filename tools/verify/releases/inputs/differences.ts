// Compares what a release returned for a generated input with what the candidate returned.
import { isDeepStrictEqual } from "node:util";

const SHOWN_MAX = 3;
const TEXT_LENGTH_MAX = 300;

/** The outcome of an input that failed. No program relies on an input that the release rejects. */
export class Rejection {
  constructor(readonly message: string) {}
}

/** Rows or records whose order is not defined. Each counts as often as it occurs. */
export class Unordered {
  readonly items: readonly string[];

  constructor(items: Iterable<string>) {
    this.items = [...items].sort();
  }
}

export function outcomeOf<T>(call: Promise<T>): Promise<T | Rejection> {
  return call.catch((error: Error) => new Rejection(error.message));
}

/** One line for each place at which `current` differs from `released`. The lines of nested values begin with their path. */
export function differences({ released, current }: Record<"released" | "current", unknown>, path = ""): string[] {
  if (released instanceof Rejection || isDeepStrictEqual(released, current)) return [];
  const at = (text: string) => [path === "" ? text : `${path}: ${text}`];
  if (current instanceof Rejection)
    return at(`fails: ${current.message.replace(/\s+/g, " ").slice(0, 2 * TEXT_LENGTH_MAX)}`);
  if (released instanceof Unordered && current instanceof Unordered)
    return at(`has ${listed(without(current, released))} instead of ${listed(without(released, current))}`);
  if (!areAlike(released, current)) return at(`${shown(current)} instead of ${shown(released)}`);
  const [before, now] = [released, current] as [Record<string, unknown>, Record<string, unknown>];
  return Object.keys({ ...before, ...now }).flatMap((key) =>
    differences({ released: before[key], current: now[key] }, `${path}.${key}`),
  );
}

/** Whether both are objects, or both are arrays of one length, so that their members can be compared. */
function areAlike(one: unknown, other: unknown): boolean {
  if (Array.isArray(one)) return Array.isArray(other) && one.length === other.length;
  return [one, other].every((each) => (each as object | null | undefined)?.constructor === Object);
}

function without({ items }: Unordered, other: Unordered): string[] {
  const rest = [...other.items];
  return items.filter((item) => !rest.includes(item) || rest.splice(rest.indexOf(item), 1).length === 0);
}

function listed(items: readonly string[]): string {
  const first = items.slice(0, SHOWN_MAX).map((item) => item.slice(0, TEXT_LENGTH_MAX));
  return `[${first.join(", ")}${items.length > SHOWN_MAX ? `, and ${items.length - SHOWN_MAX} more` : ""}]`;
}

function shown(value: unknown): string {
  return value === undefined ? "nothing" : JSON.stringify(value).slice(0, TEXT_LENGTH_MAX);
}
