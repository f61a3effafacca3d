import type { WorkloadRecord } from "@moldau/extensions";

/** A period that includes both ends. It is empty if it ends before it begins. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export const ALWAYS: Period = { fromMs: -Infinity, toMs: Infinity };
export const NEVER: Period = { fromMs: Infinity, toMs: -Infinity };

export function overlapOf(periods: readonly Period[]): Period {
  return periods.reduce((a, b) => ({ fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) }), ALWAYS);
}

export interface RestoredTopic {
  readonly name: string;
  readonly partitions: number;
  readonly isCompacted: boolean;
  readonly isEmpty: boolean;
  /** False if the restore has no copy of the topic's records. */
  readonly isCopied: boolean;
  /** The period in which the former topic is known to have had exactly the restored records. */
  readonly exact: Period;
  /** All records that were written until this time are restored. */
  readonly completeMs: number;
  /** Whether no offset of the former topic will belong to another record. */
  readonly keepsOffsets: boolean;
}

export interface RestoredGroup {
  /** The period in which the former group is known to have had exactly the restored offsets. */
  readonly exact: Period;
  /** No restored offset was committed after this time. */
  readonly committedMs: number;
  /** `isAhead`: the group has processed records that are not restored. */
  readonly offsets: readonly { readonly topic: string; readonly metadata: string; readonly isAhead: boolean }[];
  /** The topics that the former group has read, but whose offsets were not saved. */
  readonly omittedTopics?: readonly string[] | undefined;
}

export interface TextRecord {
  readonly key: string;
  readonly value: string | null;
  readonly timestampMs?: number;
}

/** The topics and groups that a restore brings back, without the coordinators' topics. */
export interface RestoredContents {
  readonly topics: ReadonlyMap<string, RestoredTopic>;
  readonly groups: ReadonlyMap<string, RestoredGroup>;
  /** Whether the cluster replaces the former one instead of being another copy of it. Undamaged connectors may then continue. */
  readonly isTakeover?: boolean;
  /** Whether the former cluster still runs after a takeover, so that its connectors may still write. */
  readonly isRehearsal?: boolean;
  /** The workload records. Java applications have none, and neither has a bucket or backup of release 0.4 or earlier. */
  readonly records: readonly WorkloadRecord[];
}

/**
 * Parses a JSON object, and never throws: any client may have written a record, and a malformed one must not prevent the restore.
 */
export function fieldsOf(json: string | null): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(json ?? "null")) as Record<string, unknown>;
  } catch {
    return {};
  }
}
