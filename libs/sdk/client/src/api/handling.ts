// Public types for handling records one by one, with automatic commits.
import type { IncomingRecord } from "./records";

export interface EachOptions {
  /** The number of records that are handled concurrently. Default: 1. */
  concurrency?: number | undefined;
  /**
   * Which records are handled in order: all records of a partition (the default), or only records with the same key.
   */
  orderBy?: "partition" | "key" | undefined;
  /**
   * How often the offsets of handled records are committed. Default: 5 s. They are also committed when partitions are
   * revoked, and when the loop ends.
   */
  commitEveryMs?: number | undefined;
  /**
   * Ends the loop cleanly when it is aborted. `terminationSignal()` returns a signal that aborts when the process is
   * asked to terminate.
   */
  signal?: AbortSignal | undefined;
  /**
   * Called when the handler has failed. If the returned promise resolves, the record counts as handled, for example because it is in a
   * dead-letter topic (`deadLetters`). Default: the loop ends and `each` rejects; the record is delivered again later.
   */
  onFailure?(record: IncomingRecord, error: unknown): void | Promise<void>;
}

export interface HandlerContext {
  /**
   * Aborted when the loop ends, so that long-running work can stop. If the handler then throws, the record is
   * redelivered.
   */
  readonly signal: AbortSignal;
}

export type Handler = (record: IncomingRecord, context: HandlerContext) => void | Promise<void>;

/** A handler that can delay records. `each` pauses a partition while its next record is delayed. */
export interface PatientHandler extends Handler {
  /** How long this record, and the records after it in its partition, must wait; 0 if it can be handled now. */
  restMs(record: IncomingRecord): number;
}

/** The target of `seek`: an offset, or the start or end of the partition. */
export interface SeekTarget {
  topic: string;
  partition: number;
  offset: number | "earliest" | "latest";
}
