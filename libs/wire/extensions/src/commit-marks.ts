// The marks with which a capture tells its readers where the database's commits end. They are stored as JSON, so they may
// only gain optional fields. docs/connect/copies-reference.md describes them.

export interface CommitMark {
  /** The name of the capture. */
  readonly capture: string;
  /** The exclusive end of each partition, by topic. The records before them are the database at one commit. */
  readonly offsets: Readonly<Record<string, readonly number[]>>;
  /** The topics that do not equal their tables at these offsets, each with a sentence that gives the cause. */
  readonly stale: Readonly<Record<string, string>>;
  /** By topic, the tables that inherit from its table, whose rows it lacks. Each is given by its topic, or by its name if it has none. */
  readonly heirs?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The topics of partitioned tables, which have the rows of their partitions. */
  readonly partitioned?: readonly string[] | undefined;
}

/** A running capture writes a mark at least this often, also while the database is idle. */
export const MARK_INTERVAL_MS = 5_000;

/**
 * Returns the name of a capture's commits topic. It has no dot after the prefix, so that a pattern for the topics of the
 * tables does not match it.
 */
export function commitsTopicOf(topicPrefix: string): string {
  return `${topicPrefix}-commits`;
}

/** The topics whose marks may list `topic`. There are several, because a prefix may contain dots. */
export function commitsTopicsFor(topic: string): string[] {
  const parts = topic.split(".");
  return parts.slice(1).map((_, index) => commitsTopicOf(parts.slice(0, index + 1).join(".")));
}

/** Returns undefined if the text is not a mark. */
export function parseCommitMark(json: string): CommitMark | undefined {
  try {
    const { capture, offsets, stale, heirs, partitioned } = JSON.parse(json) as CommitMark;
    const isValid =
      typeof capture === "string" &&
      Object.values(offsets).every((ends) => ends.every(Number.isSafeInteger)) &&
      Object.values(stale).every((cause) => typeof cause === "string") &&
      [...Object.values(heirs ?? {}), partitioned ?? []].every((names) =>
        names.every((name) => typeof name === "string"),
      );
    return isValid ? { capture, offsets, stale, heirs, partitioned } : undefined;
  } catch {
    return undefined;
  }
}
