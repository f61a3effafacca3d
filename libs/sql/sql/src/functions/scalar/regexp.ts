// Regular expressions in Java's syntax, run by RE2, which does not backtrack. It has no lookaround or backreferences.
import { PatternError, re2CompileCost, toRe2Syntax } from "@moldau/base";
import { excerpt, type Value, ValueError } from "@moldau/rows";
import { RE2JS, RE2JSException } from "re2js";
import { checkElements, checkLength } from "../../values/limits";
import { budgetOf } from "../../values/row-budget";
import {
  type CallSite,
  type Implementation,
  rememberLast,
  scalarsOf,
  type Variant,
  type VariantsByName,
} from "../definition";
import { split } from "./strings";

const scalar = scalarsOf("REGULAR EXPRESSION");

const PATTERN_LENGTH_MAX = 2000;
/** These two limits bound the time of the compilation, which expands counted repetitions and wide character ranges. */
const EXPANDED_LENGTH_MAX = 150_000;
const WIDE_RANGES_MAX = 8;
const PROGRAM_SIZE_MAX = 10_000;
/** One search costs at most the size of the program times the length of the text. */
const SEARCH_STEPS_MAX = 20_000_000;

type Matcher = ReturnType<RE2JS["matcher"]>;

function compile(pattern: string): RE2JS {
  const { copies, wideRanges } = re2CompileCost(pattern);
  const tooLarge = () => new ValueError(`the regular expression ${excerpt(pattern)} is too large`);
  if (
    pattern.length > PATTERN_LENGTH_MAX ||
    pattern.length * copies > EXPANDED_LENGTH_MAX ||
    wideRanges > WIDE_RANGES_MAX
  ) {
    throw tooLarge();
  }
  try {
    const program = RE2JS.compile(toRe2Syntax(pattern));
    if (program.programSize() > PROGRAM_SIZE_MAX) throw tooLarge();
    return program;
  } catch (error) {
    if (error instanceof PatternError) throw new ValueError(`${excerpt(pattern)} ${error.message}`);
    if (!(error instanceof RE2JSException)) throw error;
    throw new ValueError(`${excerpt(pattern)} is not a supported regular expression (${error.message.slice(0, 200)})`);
  }
}

/** Yields the same matcher once for each match. */
type Matches = (pattern: string, text: string) => Generator<Matcher>;

/** A variant whose argument at `patternIndex` is a pattern. A constant pattern is checked with the statement. */
function withPattern(
  parameters: string,
  returns: string,
  patternIndex: number,
  bind: (matches: Matches) => Implementation,
) {
  const bindSite = ({ constants, environment }: CallSite) => {
    const programOf = rememberLast(compile);
    const budget = budgetOf(environment);
    const known = constants[patternIndex];
    if (typeof known === "string") programOf(known);
    return bind(function* (pattern, text) {
      const program = programOf(pattern);
      if (program.programSize() * text.length > SEARCH_STEPS_MAX) {
        throw new ValueError("the text is too long for this regular expression");
      }
      // Each search is linear, but all searches in a text together can be quadratic. The pattern may also be new.
      const steps = program.programSize() * (1 + text.length / 16);
      const matcher = program.matcher(text);
      for (budget.charge(steps); matcher.find(); budget.charge(steps)) yield matcher;
    });
  };
  return { parameters, returns, bind: bindSite } satisfies Variant<Implementation>;
}

function groupOf(matcher: Matcher, group: number): string | null {
  return group < 0 || group > matcher.groupCount() ? null : (matcher.group(group) ?? null);
}

/** Expands `$1`, `${name}` and `\x`, as Java's Matcher does. */
function expand(replacement: string, matcher: Matcher): string {
  let length = replacement.length;
  return replacement.replace(
    /\\([^])|\$(?:(\d+)|\{(\w+)\})?/g,
    (all, escaped?: string, digits?: string, name?: string) => {
      if (escaped !== undefined) return escaped;
      // A group number has as many digits as still name a group.
      let number = digits ?? "";
      while (number.length > 1 && Number(number) > matcher.groupCount())
        number = number.slice(0, Math.min(4, number.length - 1));
      const exists =
        name === undefined
          ? number !== "" && Number(number) <= matcher.groupCount()
          : Object.hasOwn(matcher.pattern().namedGroups(), name);
      if (!exists)
        throw new ValueError(`${excerpt(all)} in the replacement is not a group; write \\$ for a dollar sign`);
      const text = matcher.group(name ?? Number(number)) ?? "";
      checkLength((length += text.length));
      return text + (digits?.slice(number.length) ?? "");
    },
  );
}

function replaced(
  text: string,
  matches: Iterable<Matcher>,
  replace: (match: Matcher) => string,
  isGlobal = true,
): string {
  let result = "";
  let copied = 0;
  for (const match of matches) {
    result += text.slice(copied, match.start()) + replace(match);
    checkLength(result.length);
    copied = match.end();
    if (!isGlobal) break;
  }
  return result + text.slice(copied);
}

/** Expands `\1`, `\&` and `\\`, as PostgreSQL does. */
function expandBackslashes(replacement: string, matcher: Matcher): string {
  let length = replacement.length;
  return replacement.replace(/\\([1-9&\\])/g, (_all, sign: string) => {
    const text = sign === "\\" ? sign : (groupOf(matcher, sign === "&" ? 0 : Number(sign)) ?? "");
    checkLength((length += text.length));
    return text;
  });
}

/** The operators `~` and `~*`. */
export function regexpTest(flags: string): Variant<Implementation> {
  return withPattern("text STRING, pattern STRING", "BOOLEAN", 1, (matches) => (text: string, pattern: string) => {
    if (/\[:\w+:\]|\\[bB]/.test(pattern)) throw new ValueError("classes such as [:alpha:], and \\b, are not supported");
    return !matches(`(?${flags})${pattern}`, text).next().done;
  });
}

export const standardRegexps: VariantsByName = {
  REGEXP_REPLACE: [
    withPattern(
      "text STRING, pattern STRING, replacement STRING, [flags STRING]",
      "STRING",
      1,
      (matches) =>
        (text: string, pattern: string, replacement: string, flags: string = "") => {
          if (/[^gi]/.test(flags)) throw new ValueError("only the flags g and i are supported");
          // In PostgreSQL, a dot also matches a line break.
          const found = matches(`(?s${flags.includes("i") ? "i" : ""})${pattern}`, text);
          return replaced(text, found, (match) => expandBackslashes(replacement, match), flags.includes("g"));
        },
    ),
  ],
};

export const regexpFunctions = [
  scalar(
    "REGEXP_EXTRACT",
    "The first match, or one of its groups.",
    withPattern(
      "pattern STRING, text STRING, [group INT]",
      "STRING",
      0,
      (matches) =>
        (pattern: string, text: string, group = 0) => {
          const [first] = matches(pattern, text);
          return first ? groupOf(first, group) : null;
        },
    ),
  ),
  scalar(
    "REGEXP_EXTRACT_ALL",
    "All matches, or one group of each.",
    withPattern(
      "pattern STRING, text STRING, [group INT]",
      "ARRAY<STRING>",
      0,
      (matches) =>
        (pattern: string, text: string, group = 0) => {
          const found: Value[] = [];
          for (const match of matches(pattern, text)) {
            if (group < 0 || group > match.groupCount()) return null;
            checkElements(found.push(groupOf(match, group)));
          }
          return found;
        },
    ),
  ),
  scalar(
    "REGEXP_REPLACE",
    "Replaces every match. In the replacement, `$1` and `${name}` stand for groups.",
    withPattern(
      "text STRING, pattern STRING, replacement STRING",
      "STRING",
      1,
      (matches) => (text: string, pattern: string, replacement: string) =>
        replaced(text, matches(pattern, text), (match) => expand(replacement, match)),
    ),
  ),
  scalar(
    "REGEXP_SPLIT_TO_ARRAY",
    "Splits at every match. An empty pattern splits into characters.",
    withPattern("text STRING, pattern STRING", "ARRAY<STRING>", 1, (matches) => (text: string, pattern: string) => {
      if (pattern === "") return split(text, "");
      const parts: string[] = [];
      let copied = 0;
      for (const match of matches(pattern, text)) {
        if (match.end() === 0) continue;
        checkElements(parts.push(text.slice(copied, match.start())));
        copied = match.end();
      }
      return [...parts, text.slice(copied)];
    }),
  ),
];
