import { copyOf } from "../bytes/text";
import { abandon, isPromise, synchronous } from "../errors";
import type { Node } from "../graph/graph";
import type { Receiver, TaskContext } from "../graph/step";
import type { InputRecord, WriterProgress } from "../ports";
import type { Codec } from "../serdes/codec";
import { takeWriterHeader } from "../time/writer-header";
import { Fifo } from "./collections";

/** An estimate of a record's objects. */
const RECORD_BYTES = 128;
/** How many records an asynchronous deserializer decodes at the same time. */
const DECODED_AHEAD = 256;
/** A jump in time is not believed if the majority of the next records stay behind. Fewer could as well be late ones. */
const SUCCESSORS_COMPARED = 5;
const MAJORITY = 3;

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
  readonly hasWindows: boolean;
  readonly keys: Codec;
  readonly values: Codec;
  /** Among equal timestamps, the lower rank goes first. */
  readonly rank: number;
  /** A timestamp that is this far ahead of the records before and after it does not advance stream time. */
  readonly jumpMsMax: number;
}

/** The input partition to which a queue belongs. */
interface QueueOwner {
  readonly topic: string;
  readonly queues: readonly InputQueue[];
  readonly merging: { readonly writers: readonly number[] } | undefined;
  readonly confirmedOffset: number;
  readonly settledOffset: number;
  readonly isAtEnd: boolean;
  timeMs: number;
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
  isAhead = false;
  /** Whether the task waits for the upstream task that writes this queue. */
  readonly hasKnownWriter: boolean;
  /** none → (decoding → none) → decoded → ready → none. The head stays "decoded" while it must be compared with unread records. */
  private head: "none" | "decoding" | "decoded" | "ready" = "none";
  private readonly records = new Fifo<InputRecord>();
  private hasSharedRecords = false;
  private readonly decoded = new Fifo<PromiseSettledResult<[unknown, unknown]>>();
  private progress: WriterProgress | undefined;
  /** Takes effect when the queue has reached its offset. */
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
    return this.isEmpty || (this.head === "decoded" && this.records.length <= SUCCESSORS_COMPARED);
  }

  /** The offset of the next record to process. */
  get position(): number {
    return this.records.at(0)?.offset ?? this.nextOffset;
  }

  get isConfirmed(): boolean {
    return this.position < this.partition.confirmedOffset;
  }

  /** The time up to which the writer of this empty queue holds nothing back. */
  get writerTimeMs(): number {
    return Math.max(this.progress?.timeMs ?? -1, this.progress?.idle?.timeMs ?? -1);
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

  /** An earlier report is kept until it is reached, because a reader that lags would never reach the latest. */
  report(progress: WriterProgress): void {
    this.reported ??= progress;
    this.advanceTo(this.nextOffset);
  }

  /** Whether the head of another queue may go first while this one is empty. */
  yieldsTo({ orderMs, position, partition }: InputQueue): boolean {
    const { progress } = this;
    if (progress === undefined) return false;
    return progress.timeMs > orderMs || position < (progress.idle?.offsets.get(partition.topic) ?? 0);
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
        this.head = "decoded";
      } catch (error) {
        this.task.record = record;
        if (leader === undefined) this.task.fail("deserialization", this.source.node.label, error);
        this.remove();
      }
    }
    if (this.head !== "decoded") return;
    const isAhead = this.isHeadAhead();
    if (isAhead === undefined) return;
    this.isAhead = isAhead;
    this.orderMs = isAhead ? this.orderOfAhead() : this.timestampMs;
    this.head = "ready";
  }

  take(): InputRecord {
    this.head = "none";
    if (!this.isAhead && this.orderMs > this.partition.timeMs) this.partition.timeMs = this.orderMs;
    return this.remove();
  }

  /** Undefined if that depends on records that have not been read yet. */
  private isHeadAhead(): boolean | undefined {
    const { source, timestampMs, partition, records } = this;
    const wasAhead = takeWriterHeader(records.at(0)!.headers, source.isInternal);
    if (wasAhead !== undefined && source.isInternal) return wasAhead;
    if (this.task.isFuture(timestampMs)) return true;
    // In a backlog, the clock no longer shows that a timestamp was in the future. The records after it do, if they continue the old time.
    const limitMs = timestampMs - source.jumpMsMax;
    if (limitMs <= partition.timeMs) return false;
    let behind = 0;
    for (let index = 1; index < records.length; index++) {
      if (this.peekTimestamp(index) < limitMs) behind++;
      if (behind === MAJORITY || index - behind === MAJORITY) return behind === MAJORITY;
    }
    return partition.isAtEnd && !partition.hasSkipped(this) ? false : undefined;
  }

  /** A head that is ahead of time goes as late as it can without delaying the records after it. */
  private orderOfAhead(): number {
    const { records, source, partition, task } = this;
    if (records.length === 1) return !source.isInternal && !source.hasWindows && partition.isAtEnd ? task.nowMs : -1;
    let lowestMs = Infinity;
    for (let index = 1; index < records.length && index <= SUCCESSORS_COMPARED; index++) {
      lowestMs = Math.min(lowestMs, this.peekTimestamp(index));
    }
    return lowestMs < this.timestampMs && !task.isFuture(lowestMs) ? lowestMs : -1;
  }

  /** Infinity for a record that cannot be decoded now. Its failure is reported when it is the head. */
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
    const [key, value] = [ownBytes(this.source.keys, record.key), ownBytes(this.source.values, record.value)];
    const copy = { ...record, key, value, headers: record.headers.slice() };
    this.records.set(index, copy);
    return copy;
  }

  private remove(): InputRecord {
    const record = this.records.shift()!;
    this.bytes = this.isEmpty ? 0 : this.bytes - bytesOfRecord(record);
    return record;
  }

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
    this.head = "decoding";
    void Promise.allSettled(results).then((settled) => {
      for (const each of settled) this.decoded.push(each);
      this.head = "none";
      this.task.wake();
    });
    return false;
  }

  /** Sets `key` and `value`, or returns a promise of them. */
  private deserializeInto(record: InputRecord): Promise<[unknown, unknown]> | undefined {
    const key = (this.key = deserialize(this.source.keys, record.key, record));
    const isKeyPending = isPromise(key);
    if (isKeyPending) abandon(key);
    const value = (this.value = deserialize(this.source.values, record.value, record));
    return isKeyPending || isPromise(value) ? Promise.all([key, value]) : undefined;
  }

  private timestampOf(record: InputRecord, key: unknown, value: unknown): number {
    const extract = this.source.node.source!.timestamp;
    let { timestampMs } = record;
    if (extract) {
      const { topic, partition, offset, headers } = record;
      const decoded = { topic, partition, offset, timestampMs, headers, key, value };
      timestampMs = synchronous(extract(decoded, this.partition.timeMs));
    }
    if (Number.isSafeInteger(timestampMs) && timestampMs >= 0) return timestampMs;
    throw new RangeError(`its timestamp is ${timestampMs}; the timestamp option of the source must return a valid one`);
  }
}
