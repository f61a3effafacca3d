/** What every declaration has. `moldau explain` and the manual print these texts, which may have Markdown's backticks. */
export interface Declaration {
  /** Complete sentences about what has happened. */
  readonly cause: string;
  /** Complete sentences about what ends the problem. */
  readonly remedy: string;
  /** The rules of deploy/monitoring/alerts.yaml that fire for it. */
  readonly alerts?: readonly `Moldau${string}`[];
  /** The page with the details, relative to `docs`. */
  readonly page?: `${string}.md${string}`;
}

/** A message is a function of the facts that the raising code has found. */
export type Text = (facts: never) => string;

export type FactsOf<T extends Text> = Parameters<T> extends [infer Facts] ? Facts : unknown;

/** Passes on a message that the raising code has from elsewhere, such as an error. */
export const verbatim = ({ message }: { message: string }): string => message;

const NAMES_SHOWN = 5;

/** The first few names, so that a message about thousands stays readable. */
export function listed(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_SHOWN).join(", ");
  return names.length > NAMES_SHOWN ? `${shown} and ${names.length - NAMES_SHOWN} more` : shown;
}
