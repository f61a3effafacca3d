/** The result of comparing one kind of interface of a release with this checkout. */
export interface Comparison {
  /** How many names, values or tests of the release were examined. */
  readonly checked: number;
  /** One line for each that a program can no longer rely on. */
  readonly breaks: readonly string[];
}

/** Every name of the release must still exist. */
export function compareNames(released: Iterable<string>, current: Iterable<string>): Comparison {
  const [before, now] = [new Set(released), new Set(current)];
  return { checked: before.size, breaks: [...before].filter((name) => !now.has(name)) };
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
  return explanations.some(({ matches }) => new RegExp(`^(?:${matches})$`).test(line));
}
