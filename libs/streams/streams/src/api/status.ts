// Public types for what a running topology reports.
import type { ClientMetric } from "@moldau/client";
import type { StoreView } from "@moldau/topology";

/**
 * The states of Java's `KafkaStreams`. CREATED → REBALANCING ⇄ RUNNING; from each of them → PENDING_SHUTDOWN → NOT_RUNNING, or
 * → PENDING_ERROR → ERROR. REBALANCING includes the restoration of state, during which other tasks continue.
 */
export type StreamsState =
  | "CREATED"
  | "REBALANCING"
  | "RUNNING"
  | "PENDING_SHUTDOWN"
  | "NOT_RUNNING"
  | "PENDING_ERROR"
  | "ERROR";

export interface StreamsWarning {
  /** `moldau explain CODE` and docs/reference/problems.md have the cause and the remedy of each. */
  readonly code:
    | "RETRY"
    | "ROLLED_BACK"
    | "OFFSET_RESET"
    | "STATE_REBUILT"
    | "STATE_LOST"
    | "TOPICS"
    | "VERSION"
    | "BLOCKED"
    | "NO_TRANSACTIONS"
    | "LATE_RECORD"
    | "UNMERGED_INPUT"
    | "FUTURE_TIMESTAMP"
    | "WAITING"
    | "LISTENER";
  /** The application id, or the runtime's group id if all topologies are affected. */
  readonly applicationId: string;
  readonly message: string;
  /** Whether an OFFSET_RESET is known to skip no record, or the application receives the record of a LATE_RECORD. */
  readonly isLossless?: boolean;
  /** The partition of an OFFSET_RESET or STATE_LOST, as `TOPIC-N`, if a restart can report the same loss with the same message. */
  readonly damagedPartition?: string;
}

/** Totals of this instance since the topology was started. Work that was rolled back and repeated counts twice. */
export interface StreamsCounters {
  processed: number;
  droppedLate: number;
  /** Records with a null key or value where a step needs one, and failed records after which processing continued. */
  droppedInvalid: number;
  failed: number;
  restored: number;
  commits: number;
}

export interface TaskStatus {
  /** `SUBTOPOLOGY_PARTITION`, or "global". */
  readonly id: string;
  readonly role: "active" | "standby" | "global";
  readonly phase: "starting" | "restoring" | "running";
  /** The input offsets that remain to be processed. */
  readonly lag: number;
  /** The part of `lag` that existed when the task started. It is absent once the task has caught up with that input. */
  readonly initialLag?: number;
  /** Set while the task has processed a part of its initial input (see `initialLag`) without committing its results. */
  readonly hasUncommittedInitialInput?: true;
  /** The changelog offsets that remain to be restored. */
  readonly restoreLag: number;
  /** The watermark of each step that depends on time, by name, in milliseconds since the epoch; -1 until it is known. */
  readonly watermarks?: Readonly<Record<string, number>>;
  /** Set while the task's next record waits for an upstream task or for another input. */
  readonly waitingFor?: string;
}

export interface TopologyStatus extends Readonly<StreamsCounters> {
  readonly applicationId: string;
  readonly state: StreamsState;
  readonly isPaused: boolean;
  /** Set in the states PENDING_ERROR and ERROR. */
  readonly error: Error | undefined;
  /** Processed records per second, over the last ten seconds. */
  readonly rate: number;
  /** The sums over `tasks`. */
  readonly lag: number;
  readonly restoreLag: number;
  readonly tasks: readonly TaskStatus[];
}

export interface StreamsMetric extends ClientMetric {
  readonly tags: Readonly<Record<string, string>>;
}

/** A store as of one commit. Close it, because it keeps the entries that later commits replace. */
export interface StoreSnapshot {
  readonly store: StoreView;
  /** Why the snapshot can no longer be read, as a clause. Undefined while it is readable. */
  readonly problem: string | undefined;
  /** An estimate of the heap for the entries that later commits have replaced. */
  readonly retainedBytes: number;
  /** Returns the keys of a key-value store that commits have written or deleted between the snapshot and this call. */
  changedKeys(): Iterable<unknown>;
  close(): void;
}
