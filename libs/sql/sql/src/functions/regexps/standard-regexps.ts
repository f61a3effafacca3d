// The functions and operators of the standard dialect that take PostgreSQL's regular expressions. A query with `hasLenientTypes`
// keeps Java's.
import { ValueError } from "@moldau/rows";
import { checkElements, checkLength } from "../../values/limits";
import { budgetOf } from "../../values/row-budget";
import { type Implementation, rememberLast, type Variant, type VariantsByName } from "../definition";
import { expandBackslashes, javaReplace, javaSplit, javaTest } from "../scalar/regexp";
import { PostgresRegexp } from "./postgres-regexp";

type RegexpOf = (pattern: string, ignoresCase: boolean) => PostgresRegexp;

/** Gives a variant, whose second argument is a pattern, PostgreSQL's rules. A constant pattern is checked with the statement. */
function inPostgres(
  java: Variant<Implementation>,
  bind: (regexpOf: RegexpOf) => Implementation,
): Variant<Implementation> {
  return {
    ...java,
    bind(site) {
      if (site.environment.hasLenientTypes) return java.bind(site);
      const budget = budgetOf(site.environment);
      const [exact, folding] = [false, true].map((ignoresCase) =>
        rememberLast((pattern) => new PostgresRegexp(pattern, ignoresCase, (steps) => budget.charge(steps))),
      );
      const [, known] = site.constants;
      if (typeof known === "string") exact!(known);
      return bind((pattern, ignoresCase) => (ignoresCase ? folding : exact)!(pattern));
    },
  };
}

/** The operators `~` and `~*`. */
export function regexpTest({ ignoresCase }: { ignoresCase: boolean }): Variant<Implementation> {
  return inPostgres(
    javaTest(ignoresCase ? "si" : "s"),
    (regexpOf) => (text: string, pattern: string) => regexpOf(pattern, ignoresCase).test(text),
  );
}

const replace = inPostgres(
  javaReplace,
  (regexpOf) =>
    (text: string, pattern: string, replacement: string, flags: string = "") => {
      if (/[^gi]/.test(flags)) throw new ValueError("only the flags g and i are supported");
      let [result, copied] = ["", 0];
      for (const match of regexpOf(pattern, flags.includes("i")).matches(text)) {
        const groupOf = (number: number) => (number === 0 ? text.slice(match.start, match.end) : match.group(number));
        result += text.slice(copied, match.start) + expandBackslashes(replacement, groupOf);
        checkLength(result.length);
        copied = match.end;
        if (!flags.includes("g")) break;
      }
      return result + text.slice(copied);
    },
);

const split = inPostgres(javaSplit, (regexpOf) => (text: string, pattern: string) => {
  const parts: string[] = [];
  let copied = 0;
  for (const { start, end } of regexpOf(pattern, false).matches(text)) {
    // An empty match does not split at either end of the text, or directly after another match.
    if (start === text.length || end === copied) continue;
    checkElements(parts.push(text.slice(copied, start)));
    copied = end;
  }
  return [...parts, text.slice(copied)];
});

export const standardRegexps: VariantsByName = { REGEXP_REPLACE: [replace], REGEXP_SPLIT_TO_ARRAY: [split] };
