import { describeError, printable } from "@moldau/admin-kit";
import { dependsOn } from "./planner/dependencies";
import { type Change, keyOf, type Place, placeText, type Resource, type ResourceName } from "./planner/resource";

/** An expected failure, with one line for each problem. */
export class ApplyError extends Error {
  override readonly name = "ApplyError";

  constructor(readonly problems: readonly string[]) {
    super(problems.map(printable).join("\n"));
  }
}

export type Warn = (text: string) => void;

export function errorAt(at: Place, text: string): ApplyError {
  return new ApplyError([`${placeText(at)}: ${text}`]);
}

/**
 * Formats a message about a resource as `file:line: type name: text`. If the text names a field of the resource, the line is
 * that of the field.
 */
export function about(subject: ResourceName & { declared?: Resource | undefined }, text: string): string {
  const { declared } = subject;
  if (declared === undefined) return `${keyOf(subject)}: ${text}`;
  const words = text.replace(/replication factor/i, "replicas").match(/\w+(?:[.-]\w+)*/g) ?? [];
  const lines = new Map(Object.entries(declared.lines ?? {}));
  const line = words.map((word) => lines.get(word)).find(Boolean) ?? declared.at.line;
  return `${placeText({ ...declared.at, line })}: ${keyOf(subject)}: ${text}`;
}

function linesOf(error: unknown, subject?: Parameters<typeof about>[0]): readonly string[] {
  if (error instanceof ApplyError) return error.problems;
  return [subject ? about(subject, describeError(error)) : describeError(error)];
}

/** Collects failures, so that one run reports all of them. */
export class Problems {
  private readonly lines = new Set<string>();

  add(error: unknown, subject?: Parameters<typeof about>[0]): void {
    for (const line of linesOf(error, subject)) this.lines.add(line);
  }

  attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.add(error);
    }
  }

  get isEmpty(): boolean {
    return this.lines.size === 0;
  }

  throwIfAny(): void {
    if (!this.isEmpty) throw new ApplyError([...this.lines]);
  }
}

export function withoutRepeats(warn: Warn): Warn {
  const seen = new Set<string>();
  return (text) => {
    if (!seen.has(text)) warn(printable(text));
    seen.add(text);
  };
}

/**
 * The problems of a run, by resource. Steps that are given a `Failures` add to it instead of throwing, and continue with the other
 * resources.
 */
export class Failures extends Problems {
  private readonly subjects = new Map<string, ResourceName & { lines: readonly string[] }>();

  override add(error: unknown, subject?: Parameters<Problems["add"]>[1]): void {
    super.add(error, subject);
    if (subject)
      this.subjects.set(keyOf(subject), { ...subject, lines: [...this.linesOf(subject), ...linesOf(error, subject)] });
  }

  linesOf(subject: ResourceName): readonly string[] {
    return this.subjects.get(keyOf(subject))?.lines ?? [];
  }

  /** Whether the change has failed, or depends on a resource that has. It then counts as failed too. */
  excludes(change: Change): boolean {
    if (this.subjects.has(keyOf(change))) return true;
    const cause = [...this.subjects.values()].find((failed) => dependsOn(change, failed));
    if (cause) this.add(`skipped because of ${keyOf(cause)}`, change);
    return cause !== undefined;
  }
}
