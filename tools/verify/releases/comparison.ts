import { isDeepStrictEqual } from "node:util";
import { CONFLICTING_DEFAULTS, type ConflictingDefault, usesFormerDefault } from "@moldau/base";
import type { Observations } from "./programs/user";

const WITH_VARIABLE = " with MOLDAU_COMPATIBILITY";

/** The result of comparing one kind of interface of a release with this checkout. */
export interface Comparison {
  /** How many names, values or tests of the release were examined. */
  readonly checked: number;
  /** One line for each that a program can no longer rely on. */
  readonly breaks: readonly string[];
  /** The generated inputs that the release has rejected, each with its message. They are not compared. */
  readonly rejected?: readonly string[];
}

/** Every name of the release must still exist. */
export function compareNames(released: Iterable<string>, current: Iterable<string>): Comparison {
  const [before, now] = [new Set(released), new Set(current)];
  return { checked: before.size, breaks: [...before].filter((name) => !now.has(name)) };
}

/** The environment in which this checkout has the defaults of a release. Undefined if the release needs none. */
export function formerEnvironment(minor: number): Record<string, string> | undefined {
  const withRows: string[] = [...new Set(Object.values(CONFLICTING_DEFAULTS).map(({ release }) => release))];
  const first = withRows.indexOf(`0.${minor}`);
  return first < 0 ? undefined : { MOLDAU_COMPATIBILITY: withRows.slice(first).join() };
}

/**
 * A program must see what it saw with the release. `former` is what it sees with `MOLDAU_COMPATIBILITY`, if the release needs that.
 * Only the rows that the variable then selects may differ by default.
 */
export function compareObservations(seen: {
  released: Observations;
  current: Observations;
  former?: { env: Record<string, string>; seen: Observations } | undefined;
}): Comparison {
  const { released, current, former } = seen;
  const differences = (names: string[], now: Observations, suffix = "") =>
    names
      .filter((name) => !isDeepStrictEqual(now[name], released[name]))
      .map((name) => `${name}: ${JSON.stringify(now[name])} instead of ${JSON.stringify(released[name])}${suffix}`);
  const all = Object.keys(released);
  if (former === undefined) return { checked: all.length, breaks: differences(all, current) };
  const rows = (Object.keys(CONFLICTING_DEFAULTS) as ConflictingDefault[]).filter((row) =>
    usesFormerDefault(row, former.env),
  );
  const others = all.filter((name) => !rows.some((row) => name.startsWith(`[${row}]`)));
  return {
    checked: all.length,
    breaks: [...differences(others, current), ...differences(all, former.seen, WITH_VARIABLE)],
  };
}

/** A break that is not one, such as a test of a wrong result that was corrected. */
export interface Explanation {
  readonly release: string;
  readonly kind: string;
  /** A regular expression for whole lines of `Comparison.breaks`. */
  readonly matches: string;
  readonly reason: string;
}

export function isExplained(line: string, explanations: readonly Explanation[]): boolean {
  return explanations.some(({ matches }) => new RegExp(`^(?:${matches})(?:${WITH_VARIABLE})?$`).test(line));
}
