// Adapts Java's regular expressions to RE2. Patterns that run on records use RE2, because it matches in linear time.
import { PatternError } from "./parse-pattern";
import { POSIX_CLASSES } from "./posix-classes";

/** Matches a \Q…\E quotation, \uXXXX (group 1), \p{Name} (group 2), any other escape, the start or end of a class, or &&. */
const SYNTAX_TOKEN = /\\Q[^]*?(?:\\E|$)|\\u([\da-fA-F]{4})|\\[pP]\{(?:Is)?(\w+)\}|\\[^]|\[\^?\]?|\]|&&/g;

/** Translates the escapes that differ, and rejects what RE2 would silently read as other characters of a class. @throws PatternError */
export function toRe2Syntax(pattern: string): string {
  let isInClass = false;
  return pattern.replace(SYNTAX_TOKEN, (token, code?: string, className?: string) => {
    if (code !== undefined) return `\\x{${code}}`;
    if (className !== undefined) {
      if (!POSIX_CLASSES.has(className)) return `${token.slice(0, 2)}{${className}}`;
      const posix = `[:${token[1] === "P" ? "^" : ""}${className.toLowerCase()}:]`;
      return isInClass ? posix : `[${posix}]`;
    }
    if (isInClass && (token === "&&" || token.startsWith("["))) {
      throw new PatternError("nests or intersects character classes, which is not supported");
    }
    if (token.startsWith("[") || token === "]") isInClass = token !== "]";
    return token;
  });
}

/** What makes RE2's compiler slow: it copies a counted repetition up to 1,000 times, and visits every character of a range to ignore case. */
export function re2CompileCost(pattern: string): { copies: number; wideRanges: number } {
  const copies = [...pattern.matchAll(/[{,](\d+),?\}/g)].reduce((product, [, n]) => product * (Number(n) || 1), 1);
  const wideRanges = /\(\?[a-zA-Z]*i/.test(pattern) ? (pattern.match(/-(\\[ux]|\P{ASCII})/gu)?.length ?? 0) : 0;
  return { copies: Math.min(copies, 1000), wideRanges };
}
