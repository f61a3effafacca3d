// The records that wait in a task, and the decisions about the first of them.
//
// The head is the first record of a queue. A writer is the upstream task that has written a record, and the id -1 stands for an
// unknown writer. A record is "ahead of time" if its timestamp is doubted or comes from a wrong clock (see time/source-time.ts).
import { copyOf } from "../bytes/text";
import { abandon, isPromise, synchronous } from "../errors";
import type { Node } from "../graph/graph";
import type { Receiver, TaskContext } from "../graph/step";
import type { InputRecord, TaskOptions, WriterProgress } from "../ports";
import type { Codec } from "../serdes/codec";
import { isContradicted, type SourceTime, SUCCESSORS } from "../time/source-time";
import { AHEAD_CODE, distanceMsOf, takeWriterHeader } from "../time/writer-header";
import { Fifo } from "./collections";

/** An estimate of the memory that a record's objects occupy, without its bytes. */
const RECORD_BYTES = 128;
/** How many records an asynchronous deserializer decodes at the same time. */
const DECODED_AHEAD = 256;

export function bytesOfRecord({ key, value, headers }: InputRecord): number {
  let bytes = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (let i = 0; i < headers.length; i++) bytes += headers[i]!.name.length + (headers[i]!.value?.length ?? 0);
  return bytes;
}

function deserialize(
  { serde, context, ignoresHeaders }: Codec,
  bytes: Uint8Array | null,
  { headers }: InputRecord,
): unknown {
  if (bytes === null) return null;
  return serde.deserialize(bytes, ignoresHeaders ? context : { topic: context.topic, isKey: context.isKey, headers });
}

function ownBytes({ serde }: Codec, bytes: Uint8Array | null): Uint8Array | null {
  return bytes === null || serde.sharesBytes === false ? bytes : copyOf(bytes);
}

/** What the queues of one topic share. */
export interface QueueSource {
  readonly node: Node;
  /** The steps that receive the records. */
  readonly children: readonly Node[];
  /** Set if another lane reads the topic first. That lane counts the records and reports their failures. */
  readonly leader: { hasPassed(writer: number, offset: number): boolean } | undefined;
  readonly isInternal: boolean;
  readonly keys: Codec;
  readonly values: Codec;
  /** Among equal timestamps, the lower rank goes first. */
  readonly rank: number;
  /** A timestamp that is this far ahead of the records before and after it comes from a wrong clock. */
  readonly jumpMsMax: number;
  /** Whether the task may wait for unread records to find out if a clock is wrong. */
  readonly looksAhead: boolean;
  readonly hasWrongClock: TaskOptions["hasWrongClock"];
}

/** The input partition to which a queue belongs. */
interface QueueOwner {
  readonly topic: string;
  readonly queues: readonly InputQueue[];
  readonly merging: { readonly writers: readonly number[] } | undefined;
  readonly confirmedOffset: number;
  readonly settledOffset: number;
  readonly isAtEnd: boolean;
  readonly timeMs: number;
  readonly doubtedMs: number | undefined;
  readonly sourceTime: SourceTime;
  readonly taken: { offset: number; timestampMs: number; watermarkMs: number };
  hasOwnTimestamps: boolean | undefined;
  hasSkipped(queue: InputQueue): boolean;
  request(queue: InputQueue): boolean;
}

/** The records of one writer in an input partition. The first one is decoded, because its timestamp may be part of its value. */
export class InputQueue {
  bytes = 0;
  /** The queue has received all of its records before this offset. */
  nextOffset = 0;
  /** Where the source's records go; set with the first record. */
  receiver: Receiver | undefined;
  /** The first record's decoded parts, which are valid if `hasHead` is set. */
  key: unknown;
  value: unknown;
  timestampMs = -1;
  /** The head's place among the queues: its timestamp, unless it is ahead of time. */
  orderMs = -1;
  /** Whether the head's timestamp comes from a wrong clock, or is ahead of the task's clock and may still prove to be right. */
  credibility: "right" | "doubted" | "wrong" = "right";
  /** Whether the head's place depends on the next record, so that the queue holds others back as if it were empty. */
  isOpenEnded = false;
  /** The watermark that the head implies, or less than 0. */
  headWatermarkMs = -1;
  /** The watermark of a known writer after the records that were taken. */
  watermarkMs = -1;
  /** The last report whose offset the queue has reached. */
  progress: WriterProgress | undefined;
  /** Whether the task waits for the upstream task that writes this queue. */
  readonly hasKnownWriter: boolean;
  /** none → (decoding → none) → decoded → ready → none. The head stays "decoded" while it must be compared with unread records. */
  private head: "none" | "decoding" | "decoded" | "ready" = "none";
  private readonly records = new Fifo<InputRecord>();
  private hasSharedRecords = false;
  private decoded = new Fifo<PromiseSettledResult<[unknown, unknown]>>();
  /** The code from the writer header of the head. */
  private code: number | undefined;
  /** The timestamps of the first records, as far as they were needed. */
  private readonly timestamps = new Fifo<number>();
  /** A report whose offset the queue has not reached yet. It then becomes `progress`. */
  private reported: WriterProgress | undefined;

  /** `writer` is the id of the upstream task, or -1. */
  constructor(
    private readonly task: TaskContext,
    readonly source: QueueSource,
    readonly partition: QueueOwner,
    readonly writer: number,
  ) {
    this.hasKnownWriter = partition.merging?.writers.includes(writer) === true;
  }

  get isEmpty(): boolean {
    return this.records.length === 0;
  }

  get hasHead(): boolean {
    return this.head === "ready";
  }

  get needsRecords(): boolean {
    if (this.isEmpty || this.isOpenEnded) return true;
    return this.head === "decoded" && !this.hasAllSuccessors;
  }

  /** The offset of the next record to process. */
  get position(): number {
    return this.records.at(0)?.offset ?? this.nextOffset;
  }

  /** Whether the head lies before `InputPartition.confirmedOffset`, so that it need not wait for the host. */
  get isConfirmed(): boolean {
    return this.position < this.partition.confirmedOffset;
  }

  /** Whether the time of this queue is that of its writer, instead of being taken from its timestamps. */
  get followsWriter(): boolean {
    return this.hasKnownWriter && this.partition.hasOwnTimestamps === false;
  }

  add(record: InputRecord, isShared: boolean): void {
    this.hasSharedRecords ||= isShared;
    this.records.push(record);
    this.bytes += bytesOfRecord(record);
  }

  advanceTo(offset: number): void {
    this.nextOffset = Math.max(this.nextOffset, offset);
    if (this.reported === undefined || this.reported.fromOffset > this.nextOffset) return;
    this.progress = this.reported;
    this.reported = undefined;
  }

  /**
   * Notes a writer's progress. An earlier report is kept until it is reached, because a reader that lags would never reach
   * the latest.
   */
  report(progress: WriterProgress): void {
    this.reported ??= progress;
    this.advanceTo(this.nextOffset);
  }

  /** Whether the head of another queue may go first while this one is empty. With `isPatient`, it waits for an active writer's time. */
  yieldsTo({ orderMs, position, partition }: InputQueue, isPatient: boolean): boolean {
    const { progress } = this;
    if (progress === undefined) return false;
    if (this.followsWriter && progress.timeMs > orderMs) return true;
    return (
      position < (progress.passed?.get(partition.topic)?.offset ?? 0) && !(isPatient && progress.activity === "active")
    );
  }

  /** Decodes the first record, and skips those that the application chooses to skip. Stops at a deserializer's promise. */
  decodeHead(): void {
    while (this.head === "none" && !this.isEmpty) {
      const { leader } = this.source;
      if (leader !== undefined && !leader.hasPassed(this.writer, this.position)) return;
      const record = this.decoded.length > 0 ? this.records.at(0)! : this.own(0);
      try {
        if (!this.decode(record)) return;
        this.timestampMs = this.timestampOf(record, this.key, this.value);
        this.code = takeWriterHeader(record.headers, this.source.isInternal);
        if (this.hasKnownWriter) this.partition.hasOwnTimestamps ||= this.timestampMs !== record.timestampMs;
        this.head = "decoded";
      } catch (error) {
        if (this.waitsAfter(error, record)) return;
        this.task.record = record;
        if (leader === undefined) this.task.fail("deserialization", this.source.node.label, error);
        this.remove();
      }
    }
    if (this.head !== "decoded") return;
    const credibility = this.credibilityOfHead();
    if (credibility === undefined) return;
    const { timestampMs } = this;
    const laterMs = credibility === "right" ? timestampMs : this.firstBehindHead();
    this.credibility = credibility;
    this.orderMs = laterMs ?? timestampMs;
    this.isOpenEnded = laterMs === undefined && !this.hasAllSuccessors;
    this.headWatermarkMs =
      credibility !== "right" ? -1 : timestampMs - (this.followsWriter ? distanceMsOf(this.code!) : 0);
    this.head = "ready";
  }

  /** Makes `decodeHead` find the head's place again. */
  reconsider(): void {
    this.head = "decoded";
    this.isOpenEnded = false;
  }

  /** Advances the time of the writer or of the partition by the head, which is about to be taken. */
  acceptHead(): void {
    const { taken } = this.partition;
    taken.offset = Math.max(taken.offset, this.position);
    taken.timestampMs = Math.max(taken.timestampMs, this.timestampMs);
    taken.watermarkMs = Math.max(taken.watermarkMs, this.headWatermarkMs);
    if (this.followsWriter) this.watermarkMs = Math.max(this.watermarkMs, this.headWatermarkMs);
    else if (this.credibility !== "wrong")
      this.partition.sourceTime.add(this.records.at(0)!, this.timestampMs, this.task.nowMs);
  }

  take(): InputRecord {
    this.head = "none";
    this.isOpenEnded = false;
    return this.remove();
  }

  /** Whether the queue has as many records after the head as are needed to judge its timestamp. */
  private get hasAllSuccessors(): boolean {
    return this.records.length > (this.bytes < SUCCESSORS.bytesMax ? SUCCESSORS.max : SUCCESSORS.min);
  }

  /** Judges the head's timestamp. Returns undefined if that depends on records that have not been read yet. */
  private credibilityOfHead(): InputQueue["credibility"] | undefined {
    const { source, timestampMs, partition, code, task } = this;
    if (code !== undefined) {
      const isJudgedByWriter = source.isInternal || (this.followsWriter && code !== 0);
      if (isJudgedByWriter) return code === AHEAD_CODE ? "wrong" : "right";
    }
    if (task.isFuture(timestampMs)) return "wrong";
    if (source.hasWrongClock?.()) return "wrong";
    if (source.looksAhead && timestampMs - source.jumpMsMax > Math.max(partition.timeMs, this.watermarkMs)) {
      if (this.isHeadContradicted()) return "wrong";
      if (!this.hasAllSuccessors && (!partition.isAtEnd || partition.hasSkipped(this))) return undefined;
    }
    return !this.followsWriter && partition.sourceTime.doubts(timestampMs, task.nowMs) ? "doubted" : "right";
  }

  private isHeadContradicted(): boolean {
    const jump = { timestampMs: this.timestampMs, timeMs: this.partition.timeMs, jumpMsMax: this.source.jumpMsMax };
    return isContradicted(jump, this.records.length - 1, (index) => this.timestampAt(index + 1));
  }

  /**
   * Returns the timestamp of the first record that is far behind the head. A head that is ahead of time takes that record's
   * place.
   */
  private firstBehindHead(): number | undefined {
    const toMs = this.timestampMs - this.source.jumpMsMax;
    for (let index = 1; index < this.records.length && index <= SUCCESSORS.max; index++) {
      const timeMs = this.timestampAt(index);
      if (timeMs < toMs && !this.task.isFuture(timeMs)) return timeMs;
    }
    return undefined;
  }

  private timestampAt(index: number): number {
    const { timestamps } = this;
    if (timestamps.length === 0) timestamps.push(this.timestampMs);
    while (timestamps.length <= index) timestamps.push(this.peekTimestamp(timestamps.length));
    return timestamps.at(index)!;
  }

  /** Returns Infinity for a record that cannot be decoded now. Its failure is reported when it is the head. */
  private peekTimestamp(index: number): number {
    const { node, keys, values } = this.source;
    const queued = this.records.at(index)!;
    if (!node.source!.timestamp) return queued.timestampMs;
    const record = { ...queued, headers: queued.headers.slice() };
    const result = this.decoded.at(index - 1);
    const now = (codec: Codec, bytes: Uint8Array | null) => synchronous(deserialize(codec, bytes, record));
    try {
      if (result?.status === "fulfilled") return this.timestampOf(record, ...result.value);
      return this.timestampOf(record, now(keys, record.key), now(values, record.value));
    } catch {
      return Infinity;
    }
  }

  /**
   * Steps may change bytes and the list of headers, so a record that other tasks also have is copied. That happens just before
   * its use: copies that waited in the queues of hundreds of tasks would outlive the young generation of the heap.
   */
  private own(index: number): InputRecord {
    const record = this.records.at(index)!;
    if (!this.hasSharedRecords) return record;
    const key = ownBytes(this.source.keys, record.key);
    const value = ownBytes(this.source.values, record.value);
    const copy = { ...record, key, value, headers: record.headers.slice() };
    this.records.set(index, copy);
    return copy;
  }

  private remove(): InputRecord {
    const record = this.records.shift()!;
    this.timestamps.shift();
    this.bytes = this.isEmpty ? 0 : this.bytes - bytesOfRecord(record);
    return record;
  }

  /** Sets `key` and `value`. Returns false if a deserializer is asynchronous. The following records are then decoded too. */
  private decode(record: InputRecord): boolean {
    const result = this.decoded.shift();
    if (result) {
      if (result.status === "rejected") throw result.reason;
      [this.key, this.value] = result.value;
      return true;
    }
    const parts = this.deserializeInto(record);
    if (parts === undefined) return true;
    const results = [parts];
    for (let i = 1; i < Math.min(this.records.length, DECODED_AHEAD); i++) {
      const next = this.own(i);
      results.push(new Promise((resolve) => resolve(this.deserializeInto(next) ?? [this.key, this.value])));
    }
    this.awaitDecoded(results);
    return false;
  }

  private awaitDecoded(results: readonly Promise<[unknown, unknown]>[]): void {
    this.head = "decoding";
    void Promise.allSettled(results).then((settled) => {
      for (const each of settled) this.decoded.push(each);
      this.head = "none";
      this.task.wake();
    });
  }

  /** Returns whether the error is an outage that the host waits out. The host then decodes the head again. */
  private waitsAfter(error: unknown, head: InputRecord): boolean {
    const result = this.task.outlast?.<[unknown, unknown]>(
      error,
      () => this.deserializeInto(head) ?? [this.key, this.value],
    );
    if (result === undefined) return false;
    // The records that were decoded ahead have probably met the same outage.
    this.decoded = new Fifo();
    this.awaitDecoded([result]);
    return true;
  }

  /** Sets `key` and `value`, or returns a promise of them. */
  private deserializeInto(record: InputRecord): Promise<[unknown, unknown]> | undefined {
    const key = deserialize(this.source.keys, record.key, record);
    this.key = key;
    const isKeyPending = isPromise(key);
    if (isKeyPending) abandon(key);
    const value = deserialize(this.source.values, record.value, record);
    this.value = value;
    return isKeyPending || isPromise(value) ? Promise.all([key, value]) : undefined;
  }

  private timestampOf(record: InputRecord, key: unknown, value: unknown): number {
    const extract = this.source.node.source!.timestamp;
    let { timestampMs } = record;
    if (extract) {
      const { topic, partition, offset, headers } = record;
      const decoded = { topic, partition, offset, timestampMs, headers, key, value };
      timestampMs = synchronous(extract(decoded, this.partition.doubtedMs ?? this.partition.timeMs));
    }
    if (Number.isSafeInteger(timestampMs) && timestampMs >= 0) return timestampMs;
    throw new RangeError(`its timestamp is ${timestampMs}; the timestamp option of the source must return a valid one`);
  }
}
