/**
 * The states of an unfinished record. Besides Kafka's `available` and `acquired`, a record is `delayed` during a *pause*,
 * which is a delay or a backoff, `blocked` while an earlier record with its key is unfinished, and `archiving` while its
 * dead letter is being written. The transitions are:
 *
 *     available | suspect -> acquired      a fetch
 *     available -> delayed                 a fetch has found the record's delay header
 *     acquired  -> available | delayed     released, the lock has expired, or the session has ended
 *     acquired  -> acquired                with order by key: the holder is absent, or its member has reclaimed the record
 *     acquired  -> archiving               rejected, or the last attempt has failed
 *     available | blocked -> archiving     retention is about to delete the record
 *     delayed   -> available               the backoff or the delay has passed, or an operator has ended it
 *     blocked   -> available               the earlier records with the same key are finished
 *
 * A record that was interrupted repeatedly becomes `suspect` instead of `available`. A record is finished when it is accepted, when
 * its dead letter is written, when an operator cancels it, or when the log no longer has it.
 */
export const RECORD_STATES = ["available", "suspect", "blocked", "delayed", "acquired", "archiving"] as const;
export type RecordState = (typeof RECORD_STATES)[number];

/** The states of records that wait for a member, rather than for a time or for their dead letter. */
export const WAITING_STATES = ["available", "suspect", "blocked"] as const;

/** The number of records in each state. */
export type StateCounts = Record<RecordState, number>;

export function noRecords(): StateCounts {
  return { available: 0, suspect: 0, blocked: 0, delayed: 0, acquired: 0, archiving: 0 };
}

export const NO_KEY = 0;
/** The holder of a record whose lock has outlasted its session or its leader. */
export const ABSENT = "";

/** How a holder loses records without an acknowledgement: its session is closed or lost, its gateway or leader ends, or the lock expires. */
export type Loss = "closed" | "lost" | "gateway gone" | "leader gone" | "expired";

/** Consecutive unfinished records that agree in all other fields. Change `state`, `holder` and `dueMs` only through the window. */
export interface Range {
  firstOffset: number;
  lastOffset: number;
  state: RecordState;
  /** The share session that has acquired the records. Empty unless they are acquired. */
  holder: string;
  /** The holder's member id, if the lock protects a key. Such a lock is stored. Otherwise empty. */
  member: string;
  /** How the holder counts as having lost the records when the lock ends. */
  loss: Loss;
  /**
   * Who holds the records: a consumer, a job worker, or a worker that runs only this job. Only a `worker` may lose them through
   * the fault of another record.
   */
  holding: "consumer" | "worker" | "alone";
  /** What the holder has added to the group's lock duration. */
  extraLockMs: number;
  deliveryCount: number;
  /** How often a worker has crashed or frozen while it held the records. */
  interruptions: number;
  /** When the lock or the pause ends. Unit: monotonic ms. */
  dueMs: number;
  /** The latest pause is not a backoff, so the group's maximum does not apply to it. It also replaces the record's delay header. */
  isScheduled: boolean;
  /** The number of records that were acquired together in the first attempt. */
  span: number;
  /** A positive hash of the key of the range's only record, if the group has order by key. */
  key: number;
  /** The number of the state write that has the last durable change of the range; 0 if there is none. */
  writeNumber: number;
  isRejected: boolean;
  /** The error for the dead letter; empty if it is unknown. */
  failure: string;
}

export function newRange(firstOffset: number, lastOffset: number): Range {
  return {
    firstOffset,
    lastOffset,
    state: "available",
    holder: "",
    member: "",
    loss: "expired",
    holding: "consumer",
    extraLockMs: 0,
    deliveryCount: 0,
    interruptions: 0,
    dueMs: 0,
    isScheduled: false,
    span: lastOffset - firstOffset + 1,
    key: NO_KEY,
    writeNumber: 0,
    isRejected: false,
    failure: "",
  };
}

export function sizeOf({ firstOffset, lastOffset }: { firstOffset: number; lastOffset: number }): number {
  return lastOffset - firstOffset + 1;
}

/** Whether `dueMs` applies. */
export function isTimed({ state }: Range): boolean {
  return state === "acquired" || state === "delayed";
}
