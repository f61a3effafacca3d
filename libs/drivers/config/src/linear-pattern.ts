import { createRequire } from "node:module";
import { re2CompileCost } from "@moldau/base";

export interface LinearPattern {
  /** The number of instructions. The time of a match is at most proportional to it, and to the length of the text. */
  readonly size: number;
  /** Whether the whole text matches. */
  matches(text: string): boolean;
}

/** Compiles a user's pattern with RE2, which never backtracks. Returns the reason if its syntax is invalid. */
export function compileLinearPattern(source: string): LinearPattern | string {
  // Loaded only if there is a pattern: it costs a command 20 ms.
  const { RE2JS, RE2JSException } = createRequire(__filename)("re2js") as typeof import("re2js");
  try {
    const pattern = RE2JS.compile(source);
    return { size: pattern.programSize(), matches: (text) => pattern.matches(text) };
  } catch (error) {
    if (error instanceof RE2JSException) return error.message;
    throw error;
  }
}

const NAME_SOURCE_LENGTH_MAX = 500;
/** It suffices for a class that is repeated up to the 249 characters of a topic's name. */
const NAME_PROGRAM_SIZE_MAX = 1_000;

/** Compiles the name pattern of a topic policy, with limits for the time of compiling and of matching. */
export function compileNamePattern(source: string): LinearPattern | string {
  if (source.length > NAME_SOURCE_LENGTH_MAX) return `has more than ${NAME_SOURCE_LENGTH_MAX} characters`;
  if (re2CompileCost(source).wideRanges > 0 || /\\[pP]/.test(source))
    return "has a Unicode range or class, but the names of topics have only ASCII characters";
  const pattern = compileLinearPattern(source);
  if (typeof pattern === "string") return `is not valid in RE2's syntax (${pattern})`;
  return pattern.size > NAME_PROGRAM_SIZE_MAX ? "is too large; use fewer or smaller counted repetitions" : pattern;
}
