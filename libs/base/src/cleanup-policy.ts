/** Kafka's default of `cleanup.policy`. */
export const DEFAULT_CLEANUP_POLICY = "delete";

/** What a topic's `cleanup.policy` does. It may compact, delete, do both, or, as an empty list, do neither. */
export interface CleanupPolicy {
  /** Compaction removes the older records of each key. */
  readonly compacts: boolean;
  /** Retention removes old segments. */
  readonly deletes: boolean;
  /** The topic is compacted and has no retention, so the latest record of a key never expires. */
  readonly onlyCompacts: boolean;
}

/** Reads a value of `cleanup.policy` or `log.cleanup.policy`. Without a value, Kafka's default applies. */
export function readCleanupPolicy(value: string | null | undefined): CleanupPolicy {
  const items = (value ?? DEFAULT_CLEANUP_POLICY).split(",").map((item) => item.trim());
  const compacts = items.includes("compact");
  const deletes = items.includes("delete");
  return { compacts, deletes, onlyCompacts: compacts && !deletes };
}
