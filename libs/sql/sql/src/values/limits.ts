// Limits on what an expression may produce for one row. Statements and records both control these sizes.
import { type Value, ValueError } from "@moldau/rows";

/** Characters of a string, or bytes. */
export const LENGTH_MAX = 8 * 1024 * 1024;
/** Elements of an array or entries of a map that a function builds. */
export const ELEMENTS_MAX = 100_000;
/** The work of a lambda and the lambdas in it, counted in calls and in elements of the values that they handle. */
export const LAMBDA_STEPS_MAX = 2_000_000;

export function checkLength(length: number): void {
  if (length > LENGTH_MAX) throw new ValueError(`the result would be longer than the limit of ${LENGTH_MAX}`);
}

export function checkElements(count: number): void {
  if (count > ELEMENTS_MAX) throw new ValueError(`the result would have more than ${ELEMENTS_MAX} elements`);
}

/** `Array.join` within the limit. */
export function joinBounded(parts: readonly string[], separator: string): string {
  checkLength(parts.reduce((sum, part) => sum + part.length + separator.length, -separator.length));
  return parts.join(separator);
}

/** Counts the work of a lambda. Nested lambdas multiply their work, and shared elements can make a value exponential. */
export class StepCounter {
  private steps = 0;

  reset(): void {
    this.steps = 0;
  }

  count<T extends Value>(value: T): T {
    const isSequence = typeof value === "string" || value instanceof Uint8Array;
    this.steps += isSequence ? 1 + (value.length >> 4) : 1;
    if (this.steps > LAMBDA_STEPS_MAX) throw new ValueError(`the lambda needs more than ${LAMBDA_STEPS_MAX} steps`);
    if (Array.isArray(value) || value instanceof Map) for (const element of value) this.count(element as Value);
    return value;
  }
}
