// Codecs keep a value exactly or reject it. Programs may instead ask for JavaScript's usual conversions, such as a number rounded to
// a float. Only the innermost checks differ and all codecs are synchronous, so the choice is a scope and not a parameter.
import { Mismatch } from "./codec-error";

let converts = false;

/** Runs synchronous `work` with or without the usual conversions. */
export function withConversions<T>(allowed: boolean, work: () => T): T {
  const outer = converts;
  converts = allowed;
  try {
    return work();
  } finally {
    converts = outer;
  }
}

export function mayConvert(): boolean {
  return converts;
}

/** Returns the result of a usual conversion that changes the value, or throws `problem` if values must stay exact. */
export function converted<T>(result: T, problem: string): T {
  if (converts) return result;
  throw new Mismatch(problem);
}
