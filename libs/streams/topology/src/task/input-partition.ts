// One input partition of a task. An ordered topic has a queue for each upstream task, so that the task can merge them by
// timestamp as if it read their inputs itself. The first queue has the records without a known writer: in other topics, all records.
//
// The partition itself is the buffer for a writer that is far ahead. When that writer's queue is full, it stops following the reader and
// keeps its own next offset. The reader returns there when the task needs the queue again, so memory is bounded and no writer is paused.
import { assert } from "@moldau/base";
import type { InputRecord, WriterProgress } from "../ports";
import type { SourceTime } from "../time/source-time";
import { Watermark } from "../time/watermark";
import { OUTPUT_WRITERS_MAX, siblingsOf, writerOf } from "../time/writer-header";
import type { InputQueue } from "./input-queue";

/** Queues are short, because decoded records cost far more memory than fetched bytes. */
const REFILL_BELOW_BYTES = 8 * 1024;
const QUEUE_BYTES_MAX = 512 * 1024;
/** Reading on over this many offsets costs less than a new fetch. */
const SEEK_DISTANCE_MIN = 2000;

export interface Merging {
  readonly isInternal: boolean;
  /** The ids of the upstream tasks whose progress is reported. */
  readonly writers: readonly number[];
  /** The next offset of each writer's queue, as it was committed. */
  readonly offsets: ReadonlyMap<number, number>;
  /** Above this, queues with more than their share stop following the reader. All queues together stay below twice as much. */
  readonly bytesMax: number;
}

/**
 * Copies a record's bytes. A record is a view of a whole fetch response, which a few scattered records must not keep in
 * memory.
 */
function copyRecord(record: InputRecord): InputRecord {
  const copy = (bytes: Uint8Array | null) => bytes && Uint8Array.prototype.slice.call(bytes);
  const headers = record.headers.map(({ name, value }) => ({ name, value: copy(value) }));
  return { ...record, key: copy(record.key), value: copy(record.value), headers };
}

export class InputPartition {
  readonly queues: InputQueue[] = [];
  /** The offset from which the host must continue to read; undefined until it is known. */
  readOffset: number | undefined;
  readonly watermark = new Watermark();
  /** Whether an extractor replaces the timestamps to which the watermarks of the writers refer; undefined before its first record. */
  hasOwnTimestamps: boolean | undefined;
  /** The highest values among the records that were taken. */
  readonly taken = { offset: -1, timestampMs: -1, watermarkMs: -1 };
  /** When the task stops waiting for this partition while it is empty. */
  idleDeadlineMs: number | undefined;
  /** Records before this offset existed when the ends of the task's inputs were last looked up. */
  settledOffset = 0;
  /** The end of this partition, as that lookup has found it. */
  lookedUpEnd = 0;
  /**
   * Records from this offset on wait until the host has confirmed that it knows all upstream tasks. Infinity if no confirmation
   * is needed.
   */
  confirmedOffset = Infinity;
  /** The highest watermark that any writer has had. It is committed, because writers lose theirs when their input is deleted. */
  reachedMs = -1;
  private readonly byWriter = new Map<number, InputQueue>();
  /** The end of the partition, as the last fetch has reported it. Infinity before the first fetch. */
  private endOffset = Infinity;
  /** The highest offset that the reader has reached. */
  private furthestOffset = 0;
  /** The queue without which the task cannot continue. */
  private awaited: InputQueue | undefined;
  /** The queue for which the reader has moved. It stays until that queue is full, so that it does not move for each record. */
  private filling: InputQueue | undefined;

  constructor(
    readonly topic: string,
    private readonly createQueue: (partition: InputPartition, writer: number) => InputQueue,
    /** The time of the records that carry no watermark. */
    readonly sourceTime: SourceTime,
    readonly merging: Merging | undefined,
  ) {
    this.watermark.set(sourceTime.timeMs, -1);
    if (merging === undefined) {
      this.queues.push(createQueue(this, -1));
      return;
    }
    this.readOffset = Math.min(...merging.offsets.values());
    this.furthestOffset = Math.max(...merging.offsets.values());
    for (const writer of [...merging.offsets.keys(), ...merging.writers]) this.queueOf(writer);
  }

  get timeMs(): number {
    return this.followsWriters ? this.watermark.timeMs : this.sourceTime.timeMs;
  }

  get doubtedMs(): number | undefined {
    return this.sourceTime.doubted?.timestampMs;
  }

  /** The time that was reached before the restart, if no writer knows it any more; otherwise -1. */
  get forgottenMs(): number {
    for (const { watermarkMs, progress } of this.queues)
      if (Math.max(watermarkMs, progress?.timeMs ?? -1) >= this.reachedMs) return -1;
    return this.reachedMs;
  }

  get followsWriters(): boolean {
    return this.awaitsWriters && this.hasOwnTimestamps === false;
  }

  /** Whether all records that are known to exist have been processed. */
  get isCaughtUp(): boolean {
    return this.isAtConfirmedEnd && this.queues.every((queue) => queue.isEmpty && !this.hasSkipped(queue));
  }

  get bytes(): number {
    let bytes = 0;
    for (const queue of this.queues) bytes += queue.bytes;
    return bytes;
  }

  /** Whether all records that the cluster is known to have were read. */
  get isAtEnd(): boolean {
    return this.furthestOffset >= this.endOffset && this.furthestOffset >= this.lookedUpEnd;
  }

  /** Works like `isAtEnd`, including the records that the last fetch has missed, or that an open transaction hides. */
  get isAtConfirmedEnd(): boolean {
    return this.isAtEnd && (this.confirmedOffset === Infinity || this.furthestOffset >= this.confirmedOffset);
  }

  /** All records before this offset are known to exist. */
  get knownEnd(): number {
    return Math.max(this.furthestOffset, this.lookedUpEnd, this.endOffset === Infinity ? 0 : this.endOffset);
  }

  /** The offset of each writer's next record to process; empty if it is unknown. */
  get offsets(): Map<number, number> {
    return new Map(this.readOffset === undefined ? [] : this.queues.map(({ writer, position }) => [writer, position]));
  }

  get awaitsWriters(): boolean {
    return this.merging !== undefined && this.merging.writers.length > 0;
  }

  /** Whether a record of this writer has been processed. */
  hasPassed(writer: number, offset: number): boolean {
    return offset < (this.byWriter.get(writer) ?? this.queues[0]!).position;
  }

  get demand(): "more" | "enough" | "none" {
    const { bytes } = this;
    if (bytes < REFILL_BELOW_BYTES || this.filling !== undefined || this.awaited?.needsRecords) return "more";
    return bytes < QUEUE_BYTES_MAX ? "enough" : "none";
  }

  /** Whether the reader has passed records that may belong to this queue. */
  hasSkipped(queue: InputQueue): boolean {
    return queue.nextOffset < this.furthestOffset;
  }

  add(records: readonly InputRecord[], isShared: boolean): void {
    if (this.merging) this.distribute(records, isShared, this.merging);
    else for (const record of records) this.queues[0]!.add(record, isShared);
    this.advanceTo(records.at(-1)!.offset + 1);
    this.idleDeadlineMs = undefined;
  }

  advance(position: number, lag: number): void {
    this.advanceTo(position);
    this.endOffset = position + Math.max(lag, 0);
    const { filling, merging, queues } = this;
    if (filling && (lag <= 0 || filling.bytes >= merging!.bytesMax / queues.length)) this.filling = undefined;
  }

  report(writers: readonly WriterProgress[]): void {
    for (const progress of writers) this.byWriter.get(progress.writer)?.report(progress);
  }

  /** Directs the reader to the next records of a queue. Returns whether the host must act. */
  request(queue: InputQueue): boolean {
    const wasReading = this.demand === "more";
    this.awaited = queue;
    const distance = queue.nextOffset - (this.readOffset ?? 0);
    if (this.filling !== undefined || (distance >= 0 && distance < SEEK_DISTANCE_MIN)) return !wasReading;
    assert(this.merging !== undefined, `the only queue of ${this.topic} has left its reader`);
    this.readOffset = queue.nextOffset;
    this.filling = queue.nextOffset < this.endOffset ? queue : undefined;
    return true;
  }

  private distribute(records: readonly InputRecord[], isShared: boolean, { isInternal, bytesMax }: Merging): void {
    const { queues } = this;
    const from = this.readOffset!;
    assert(records[0]!.offset >= from, `${this.topic} was read before offset ${from}`);
    const shareBytes = this.bytes < bytesMax ? Infinity : bytesMax / queues.length;
    // A closed queue takes none of these records, because it has fallen behind the reader or has its share of the memory.
    const closed = queues.filter((each) => each.nextOffset < from || (each.bytes >= shareBytes && !each.needsRecords));
    const isSparse = from < this.furthestOffset || closed.length > 0;
    for (const record of records) {
      const writer = writerOf(record.headers, isInternal);
      if (!isInternal && writer >= 0 && !this.byWriter.has(writer) && queues.length <= OUTPUT_WRITERS_MAX) {
        for (const sibling of siblingsOf(record.headers)) this.queueOf(sibling);
      }
      const queue = this.queueOf(writer);
      if (record.offset < queue.nextOffset || (isSparse && closed.includes(queue))) continue;
      queue.add(isSparse ? copyRecord(record) : record, isShared);
    }
    this.readOffset = records.at(-1)!.offset + 1;
    for (const queue of queues) if (!closed.includes(queue)) queue.advanceTo(this.readOffset);
  }

  private advanceTo(offset: number): void {
    const from = this.readOffset ?? 0;
    for (const queue of this.queues) if (queue.nextOffset >= from) queue.advanceTo(offset);
    this.readOffset = Math.max(from, offset);
    this.furthestOffset = Math.max(this.furthestOffset, offset);
  }

  /** A writer that is new, because an input has more partitions, has no records before the furthest offset. */
  private queueOf(writer: number): InputQueue {
    let queue = this.byWriter.get(writer);
    if (queue !== undefined) return queue;
    const { isInternal, offsets } = this.merging!;
    if (!isInternal && this.queues.length > OUTPUT_WRITERS_MAX) return this.queues[0]!;
    queue = this.createQueue(this, writer);
    queue.advanceTo(offsets.get(writer) ?? this.furthestOffset);
    this.queues.push(queue);
    this.byWriter.set(writer, queue);
    return queue;
  }
}
