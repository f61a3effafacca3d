// Compiles regular expressions for RE2, within limits on their size and on the work of a search.
import { re2CompileCost } from "@moldau/base";
import { excerpt, ValueError } from "@moldau/rows";
import { RE2JS, RE2JSException } from "re2js";

const PATTERN_LENGTH_MAX = 2000;
/** These two limits bound the time of the compilation, which expands counted repetitions and wide character ranges. */
const EXPANDED_LENGTH_MAX = 150_000;
const WIDE_RANGES_MAX = 8;
const PROGRAM_SIZE_MAX = 10_000;
/** One search costs at most the size of the program times the length of the text. */
const SEARCH_STEPS_MAX = 20_000_000;

const tooLarge = (pattern: string) => new ValueError(`the regular expression ${excerpt(pattern)} is too large`);

/** @throws ValueError */
export function checkPatternSize(pattern: string): void {
  const { copies, wideRanges } = re2CompileCost(pattern);
  const isLong = pattern.length > PATTERN_LENGTH_MAX || pattern.length * copies > EXPANDED_LENGTH_MAX;
  if (isLong || wideRanges > WIDE_RANGES_MAX) throw tooLarge(pattern);
}

/** `source` is the pattern, or a part of it, in RE2's syntax. @throws ValueError */
export function compileProgram(pattern: string, source: string, flags = 0): RE2JS {
  try {
    const program = RE2JS.compile(source, flags);
    if (program.programSize() > PROGRAM_SIZE_MAX) throw tooLarge(pattern);
    return program;
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new ValueError(`${excerpt(pattern)} is not a supported regular expression (${error.message.slice(0, 200)})`);
  }
}

/**
 * The steps to charge for one search. Each search is linear, but all searches in a text together can be quadratic. The pattern may
 * also be new.
 * @throws ValueError
 */
export function searchStepsOf(program: RE2JS, text: string): number {
  if (program.programSize() * text.length > SEARCH_STEPS_MAX)
    throw new ValueError("the text is too long for this regular expression");
  return program.programSize() * (1 + text.length / 16);
}
