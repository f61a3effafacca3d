/** The result of giving the same programs to the last release and to this checkout. */
export interface Comparison {
  /** How many results of the release were examined. */
  readonly checked: number;
  /** One line for each that a program can no longer rely on. */
  readonly breaks: readonly string[];
  /** The generated inputs that the release has rejected, each with its message. They are not compared. */
  readonly rejected?: readonly string[];
}

/** An intended difference from the release. */
export interface Explanation {
  readonly kind: string;
  /** A regular expression for whole lines of `Comparison.breaks`. */
  readonly matches: string;
  /** One whole line of the required actions in the changelog's unreleased section, without its dash. */
  readonly upgradeStep: string;
}

/**
 * Returns the breaks that no explanation of this kind matches.
 * @throws if an explanation of any kind quotes an upgrade step that the changelog does not have
 */
export function unexplained(
  breaks: readonly string[],
  { kind, explanations, changelog }: { kind: string; explanations: readonly Explanation[]; changelog: string },
): string[] {
  const steps = upgradeStepsIn(changelog);
  const unlisted = explanations.find(({ upgradeStep }) => !steps.includes(upgradeStep));
  if (unlisted !== undefined)
    throw new Error(
      `The explanation of "${unlisted.matches}" quotes "${unlisted.upgradeStep}", which is not a line of the required actions ` +
        "in the unreleased section of CHANGELOG.md. Add the upgrade step there, or remove the explanation.",
    );
  const patterns = explanations
    .filter((each) => each.kind === kind)
    .map(({ matches }) => new RegExp(`^(?:${matches})$`));
  return breaks.filter((line) => !patterns.some((pattern) => pattern.test(line)));
}

function upgradeStepsIn(changelog: string): string[] {
  const unreleased = changelog.split(/^## /m).find((section) => section.startsWith("Unreleased")) ?? "";
  const actions = unreleased.split(/^### /m).filter((section) => section.startsWith("Required actions"));
  return actions.flatMap((section) => section.match(/(?<=^- ).+/gm) ?? []);
}
