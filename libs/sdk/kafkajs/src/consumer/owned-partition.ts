import type { BatchReader, IncomingRecord } from "@moldau/client";
import type { TopicPartition } from "../api";
import { nameOf } from "../partitions";

/** The progress of an assigned partition in one generation of the group. */
export class OwnedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly name: string;
  /** The offset of the first message that is not processed. kafkajs calls a processed offset "resolved". */
  resolved: number;
  /** The committed offset, or the one at which reading began. */
  committed: number;
  /** A handler, a seek or the delay before a retry is in progress. */
  isBusy = false;
  /** The handler's failures since it last made progress. */
  failures = 0;
  /** The last batch, and the value of `resolved` before it. */
  private taken: IncomingRecord[] = [];
  private takenFrom: number;

  constructor(
    at: TopicPartition,
    readonly reader: BatchReader,
  ) {
    this.topic = at.topic;
    this.partition = at.partition;
    this.name = nameOf(at);
    this.resolved = this.committed = this.takenFrom = reader.position;
  }

  /**
   * Returns the next records from `resolved` on, or undefined if there is nothing to do. The list is empty if only transaction markers
   * or aborted records were fetched.
   */
  take(recordsMax: number): IncomingRecord[] | undefined {
    const { resolved, reader } = this;
    // A handler that resolves nothing may be waiting for a larger batch, so its records are fetched again. The reader also
    // seeks if the handler resolved an offset outside the last batch.
    const wasDeclined = resolved === this.takenFrom && this.taken.length > 0;
    if (wasDeclined || resolved < this.takenFrom || resolved > reader.position) this.seek(resolved);
    this.takenFrom = resolved;
    this.taken = resolved === reader.position ? [] : this.taken.filter(({ offset }) => offset >= resolved);
    if (this.taken.length === 0) this.taken = reader.readBatch(recordsMax);
    return reader.position > resolved ? this.taken : undefined;
  }

  /** The next part of a batch whose earlier parts have been processed; empty at its end. */
  takeMore(recordsMax: number): IncomingRecord[] {
    try {
      return (this.reader.isWithinBatch && this.take(recordsMax)) || [];
    } catch {
      // The next `take` throws the error again, where it cannot be mistaken for a handler's.
      return [];
    }
  }

  /** Frees a batch that has been processed. */
  release(): void {
    if (this.resolved !== this.reader.position) return;
    this.taken = [];
    this.takenFrom = this.resolved;
  }

  seek(offset: number): void {
    this.resolved = offset;
    this.failures = 0;
    this.fetchAgain();
  }

  /** Discards the fetched records, and reads from `resolved` on. */
  fetchAgain(): void {
    this.reader.seek(this.resolved);
    this.takenFrom = this.resolved;
    this.taken = [];
  }
}
