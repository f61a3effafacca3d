// Regular expressions in Java's syntax, run by RE2, which does not backtrack. It has no lookaround or backreferences.
import { PatternError, toRe2Syntax } from "@moldau/base";
import { excerpt, type Value, ValueError } from "@moldau/rows";
import type { RE2JS } from "re2js";
import { checkElements, checkLength } from "../../values/limits";
import { budgetOf } from "../../values/row-budget";
import { type CallSite, type Implementation, rememberLast, scalarsOf, type Variant } from "../definition";
import { checkPatternSize, compileProgram, searchStepsOf } from "../regexps/programs";
import { split } from "./strings";

const scalar = scalarsOf("REGULAR EXPRESSION");

type Matcher = ReturnType<RE2JS["matcher"]>;

function compile(pattern: string): RE2JS {
  checkPatternSize(pattern);
  try {
    return compileProgram(pattern, toRe2Syntax(pattern));
  } catch (error) {
    throw error instanceof PatternError ? new ValueError(`${excerpt(pattern)} ${error.message}`) : error;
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
      const steps = searchStepsOf(program, text);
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

/** Expands `\1`, `\&` and `\\`, as PostgreSQL does. Group 0 is the whole match. */
export function expandBackslashes(replacement: string, textOfGroup: (number: number) => string | null): string {
  let length = replacement.length;
  return replacement.replace(/\\([1-9&\\])/g, (_all, sign: string) => {
    const text = sign === "\\" ? sign : (textOfGroup(sign === "&" ? 0 : Number(sign)) ?? "");
    checkLength((length += text.length));
    return text;
  });
}

/** The operators `~` and `~*` of a query with `hasLenientTypes`. */
export function javaTest(flags: string): Variant<Implementation> {
  return withPattern("text STRING, pattern STRING", "BOOLEAN", 1, (matches) => (text: string, pattern: string) => {
    if (/\[:\w+:\]|\\[bB]/.test(pattern)) throw new ValueError("classes such as [:alpha:], and \\b, are not supported");
    return !matches(`(?${flags})${pattern}`, text).next().done;
  });
}

/** REGEXP_REPLACE of a query with `hasLenientTypes`, which has PostgreSQL's flags and replacements, but Java's patterns. */
export const javaReplace = withPattern(
  "text STRING, pattern STRING, replacement STRING, [flags STRING]",
  "STRING",
  1,
  (matches) =>
    (text: string, pattern: string, replacement: string, flags: string = "") => {
      if (/[^gi]/.test(flags)) throw new ValueError("only the flags g and i are supported");
      // In PostgreSQL, a dot also matches a line break.
      const found = matches(`(?s${flags.includes("i") ? "i" : ""})${pattern}`, text);
      const replace = (match: Matcher) => expandBackslashes(replacement, (number) => groupOf(match, number));
      return replaced(text, found, replace, flags.includes("g"));
    },
);

export const javaSplit = withPattern(
  "text STRING, pattern STRING",
  "ARRAY<STRING>",
  1,
  (matches) => (text: string, pattern: string) => {
    if (pattern === "") return split(text, "");
    const parts: string[] = [];
    let copied = 0;
    for (const match of matches(pattern, text)) {
      if (match.end() === 0) continue;
      checkElements(parts.push(text.slice(copied, match.start())));
      copied = match.end();
    }
    return [...parts, text.slice(copied)];
  },
);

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
  scalar("REGEXP_SPLIT_TO_ARRAY", "Splits at every match. An empty pattern splits into characters.", javaSplit),
];
