import { abandon, isPromise, synchronous } from "../errors";
import type { Node } from "../graph/graph";
import type { Receiver, TaskContext } from "../graph/step";
import type { InputRecord } from "../ports";
import type { Codec, Formats } from "../serdes/codec";
import { Fifo } from "./collections";

/** An estimate of a record's objects. */
const RECORD_BYTES = 128;
/** How many records an asynchronous deserializer decodes at the same time. */
const DECODED_AHEAD = 256;

export function bytesOfRecord({ key, value, headers }: InputRecord): number {
  let bytes = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (let i = 0; i < headers.length; i++) bytes += headers[i]!.name.length + (headers[i]!.value?.length ?? 0);
  return bytes;
}

function deserialize({ serde, context }: Codec, bytes: Uint8Array | null, { headers }: InputRecord): unknown {
  return bytes === null ? null : serde.deserialize(bytes, { topic: context.topic, isKey: context.isKey, headers });
}

/** The records of one input partition. The first one is decoded, because its timestamp may be part of its value. */
export class InputQueue {
  bytes = 0;
  partitionTimeMs = -1;
  /** The number of records that remain to be fetched; undefined until the consumer has reported it. */
  lag: number | undefined;
  /** When the task stops waiting for this queue while it is empty. */
  idleDeadlineMs: number | undefined;
  /** Where the source's records go; set when the task starts. */
  receiver!: Receiver;
  /** The first record's decoded parts, which are valid if `hasHead` is set. */
  hasHead = false;
  key: unknown;
  value: unknown;
  timestampMs = -1;
  private readonly records = new Fifo<InputRecord>();
  private readonly keys: Codec;
  private readonly values: Codec;
  private nextOffset: number | undefined;
  private isDecoding = false;
  private hasSharedRecords = false;
  private readonly decoded = new Fifo<PromiseSettledResult<[unknown, unknown]>>();

  constructor(
    private readonly task: TaskContext,
    readonly node: Node,
    formats: Formats,
  ) {
    this.keys = task.codec(formats.key);
    this.values = task.codec(formats.value);
  }

  get isEmpty(): boolean {
    return this.records.length === 0;
  }

  /** The offset of the next record to process, if it is known. */
  get position(): number | undefined {
    return this.records.at(0)?.offset ?? this.nextOffset;
  }

  add(records: readonly InputRecord[], isShared: boolean): void {
    this.hasSharedRecords ||= isShared;
    for (const record of records) {
      this.records.push(record);
      this.bytes += bytesOfRecord(record);
    }
    this.advanceTo(records.at(-1)!.offset + 1);
    this.idleDeadlineMs = undefined;
  }

  advanceTo(offset: number): void {
    this.nextOffset = Math.max(this.nextOffset ?? 0, offset);
  }

  /** Decodes the first record, and skips those that the application chooses to skip. Stops at a deserializer's promise. */
  decodeHead(): void {
    while (!this.hasHead && !this.isDecoding && !this.isEmpty) {
      const record = this.decoded.length > 0 ? this.records.at(0)! : this.own(0);
      try {
        if (!this.decode(record)) return;
        this.timestampMs = this.timestampOf(record);
        this.hasHead = true;
      } catch (error) {
        this.task.record = record;
        this.task.fail("deserialization", this.node.label, error);
        this.remove();
      }
    }
  }

  take(): InputRecord {
    this.hasHead = false;
    if (this.timestampMs > this.partitionTimeMs) this.partitionTimeMs = this.timestampMs;
    return this.remove();
  }

  /**
   * Steps may change the list of headers, so a record that other tasks also have is copied. That happens just before
   * its use: copies that waited in the queues of hundreds of tasks would outlive the young generation of the heap.
   */
  private own(index: number): InputRecord {
    const record = this.records.at(index)!;
    if (!this.hasSharedRecords) return record;
    const copy = { ...record, headers: record.headers.slice() };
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
    this.isDecoding = true;
    void Promise.allSettled(results).then((settled) => {
      for (const each of settled) this.decoded.push(each);
      this.isDecoding = false;
      this.task.wake();
    });
    return false;
  }

  /** Sets `key` and `value`, or returns a promise of them. */
  private deserializeInto(record: InputRecord): Promise<[unknown, unknown]> | undefined {
    const key = (this.key = deserialize(this.keys, record.key, record));
    const isKeyPending = isPromise(key);
    if (isKeyPending) abandon(key);
    const value = (this.value = deserialize(this.values, record.value, record));
    return isKeyPending || isPromise(value) ? Promise.all([key, value]) : undefined;
  }

  private timestampOf(record: InputRecord): number {
    const extract = this.node.source!.timestamp;
    let { timestampMs } = record;
    if (extract) {
      const { topic, partition, offset, headers } = record;
      const decoded = { topic, partition, offset, timestampMs, headers, key: this.key, value: this.value };
      timestampMs = synchronous(extract(decoded, this.partitionTimeMs));
    }
    if (Number.isSafeInteger(timestampMs) && timestampMs >= 0) return timestampMs;
    throw new RangeError(`its timestamp is ${timestampMs}; the timestamp option of the source must return a valid one`);
  }
}
