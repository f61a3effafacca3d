/**
 * A pattern for the names that consist of `prefix` and a match of `pattern`. Concatenating two regular expressions would be wrong,
 * because `^` and `\b` must apply to the rest of the name. RE2 rejects this syntax, so no other pattern has it.
 */
export function prefixedPattern(prefix: string, pattern: string): string {
  return `(?prefix=${prefix})${pattern}`;
}

/** Matches the beginning of such a pattern, and captures the prefix. */
export const PATTERN_PREFIX = /^\(\?prefix=([\w.-]+)\)/;
