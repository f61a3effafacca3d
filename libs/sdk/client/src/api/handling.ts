// Public types for handling records one by one, with commits that follow.
import type { IncomingRecord } from "./records";

export interface EachOptions {
  /** Records that are handled at a time; 1. */
  concurrency?: number | undefined;
  /** Which records are handled one after the other: those of a partition (the default), or only those with the same key. */
  orderBy?: "partition" | "key" | undefined;
  /** How often the offsets of handled records are committed; 5 s. They also are when partitions are given up, and at the end. */
  commitEveryMs?: number | undefined;
  /** Ends the loop cleanly when it is aborted; `terminationSignal()` is when the process is asked to end. */
  signal?: AbortSignal | undefined;
  /**
   * Called when the handler has failed. If the returned promise resolves, the record counts as handled, for example because it is in a
   * dead-letter topic (`deadLetters`). Default: the loop ends and `each` rejects; the record is delivered again later.
   */
  onFailure?(record: IncomingRecord, error: unknown): void | Promise<void>;
}

export interface HandlerContext {
  /** Aborted when the loop ends: what takes long may stop, and the record is delivered again if the handler throws. */
  readonly signal: AbortSignal;
}

export type Handler = (record: IncomingRecord, context: HandlerContext) => void | Promise<void>;

/** A handler whose records may have to wait. `each` leaves their partitions alone meanwhile. */
export interface PatientHandler extends Handler {
  /** How long this record, and those behind it in its partition, have to wait; 0 if it can be handled now. */
  restMs(record: IncomingRecord): number;
}

/** Where `seek` goes: an offset, or the start or end of the partition. */
export interface SeekTarget {
  topic: string;
  partition: number;
  offset: number | "earliest" | "latest";
}
