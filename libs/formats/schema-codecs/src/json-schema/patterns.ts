// JavaScript's own engine cannot be stopped, so it never runs a schema's pattern.
import { RE2JS } from "re2js";
import { CodecError, shortened } from "../codec-error";
import type { Budget } from "../limits";
import { backtrackingPattern } from "./backtracking";

export type Pattern = (text: string, budget: Budget) => boolean;

/** Beyond this size, a record's budget does not cover one linear match of a long string. */
const LINEAR_INSTRUCTIONS_MAX = 4000;

/** RE2 matches in linear time, but has no lookahead or backreferences, and expands counted repeats. Backtracking covers the rest. */
export function compilePattern(source: string): Pattern {
  try {
    return linearPattern(source) ?? backtrackingPattern(source);
  } catch (error) {
    const reason = `the schema cannot be used: pattern ${shortened(source, 200)}: ${(error as Error).message}`;
    return () => {
      throw new CodecError("schema", reason);
    };
  }
}

function linearPattern(source: string): Pattern | undefined {
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(RE2JS.translateRegExp(source), RE2JS.LOOKBEHINDS);
  } catch {
    return undefined;
  }
  const size = compiled.programSize();
  if (size > LINEAR_INSTRUCTIONS_MAX) return undefined;
  return (text, budget) => {
    budget.spend(1 + (text.length * size) / 64);
    return compiled.matcher(text).find();
  };
}
