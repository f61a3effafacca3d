// Small records are written into their batch at once. As objects, they would live until their acknowledgment, and the garbage
// collector would spend more time on copying them than the producer spends on sending them.

// `Buffer` is imported because the global is a getter, which would be called for each record.
import { Buffer } from "node:buffer";
import { partitionOfKey } from "@moldau/base";
import {
  type BatchDraft,
  finishBatch,
  HEADER_BYTES,
  readRecords,
  type RecordDraft,
  varintSize,
  writeVarint,
} from "@moldau/record-batch";
import type { DeliveryListener, Header, RecordPlace, RecordToSend } from "../api";
import type { PendingRecord, SendCall } from "./pending-record";
import type { BatchMemory } from "./batch-memory";

type Data = Uint8Array | string | null;

/** A record that needs none of the conversions of `readRecord`. */
export interface PlainRecord {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly timestampMs: number;
  readonly key: Data;
  readonly value: Data;
  readonly headers: readonly Header[];
}

export interface PackedLedger {
  acknowledged(packed: PackedRecords): void;
  /** Creates an object for each record of `packed`, and counts these objects instead of `packed`. */
  unpacked(packed: PackedRecords, drafts: readonly RecordDraft[]): PendingRecord[];
}

/** Records with longer fields are not packed, because the cost of their objects is negligible. */
const DATA_LENGTH_MAX = 1024;
const FIRST_BYTES = 512;
/** A record in Kafka's v2 format has one byte of attributes, which is unused. */
const ATTRIBUTES_BYTES = 1;
const NO_ATTRIBUTES = 0;
/** Up to this size, an allocation costs more than unused memory. */
const FAST_GROWTH_BYTES_MAX = 8 * 1024;
/** Up to this length, a loop is faster than a native call. */
const LOOPED_LENGTH_MAX = 24;
/** The difference of two such timestamps is a valid argument of `writeVarint`. */
const TIMESTAMP_MAX = 2 ** 52;

export function isPlain(record: unknown): record is PlainRecord {
  if (typeof record !== "object" || record === null) return false;
  const { partition, timestampMs, key, value, headers } = record as PlainRecord;
  const { delayMs, jobId, deduplicationMs } = record as RecordToSend;
  if ((delayMs ?? jobId ?? deduplicationMs) !== undefined) return false;
  if (!Number.isInteger(timestampMs) || timestampMs < 0 || timestampMs >= TIMESTAMP_MAX) return false;
  if (partition !== undefined && !Number.isInteger(partition)) return false;
  return isShort(key) && isShort(value) && Array.isArray(headers) && headers.every(isPlainHeader);
}

const NO_HEADERS: readonly Header[] = [];

/** Returns the record with its defaults, or undefined if it needs a conversion. */
export function asPlain(record: RecordToSend): PlainRecord | undefined {
  if (typeof record !== "object" || record === null || "timestamp" in record) return undefined;
  const { topic, partition, timestampMs = Date.now(), key = null, value, headers = NO_HEADERS } = record;
  const { delayMs, jobId, deduplicationMs } = record;
  const plain = { topic, partition, timestampMs, key, value, headers, delayMs, jobId, deduplicationMs };
  return isPlain(plain) ? plain : undefined;
}

function isPlainHeader(header: Header | null | undefined): boolean {
  return typeof header?.name === "string" && isShort(header.value);
}

function isShort(data: unknown): boolean {
  if (data === null) return true;
  return (typeof data === "string" || data instanceof Uint8Array) && data.length <= DATA_LENGTH_MAX;
}

/** Scratch memory in which a text key is encoded for hashing. UTF-8 needs at most three bytes for each UTF-16 unit. */
const keyBytes = Buffer.allocUnsafeSlow(3 * DATA_LENGTH_MAX);
/** Views of `keyBytes`, by their length, for short keys. */
const keyViews = new Array<Buffer | undefined>(256).fill(undefined);

export function partitionOfPlainKey(key: Uint8Array | string, partitions: number): number {
  if (typeof key !== "string") return partitionOfKey(key, partitions);
  const length = lengthOf(key);
  write(keyBytes, 0, key, length);
  const view =
    length < keyViews.length ? (keyViews[length] ??= keyBytes.subarray(0, length)) : keyBytes.subarray(0, length);
  return partitionOfKey(view, partitions);
}

/** All records of one batch. It is that batch's only entry, until an error concerns single records. */
export class PackedRecords {
  /** The size of the encoded records. */
  bytes = 0;
  /** The memory that the producer has counted for it. */
  pendingBytes = 0;
  traceparent: string | undefined = undefined;
  /** The call of the first record. The others have equal settings. */
  call: SendCall | undefined = undefined;
  readonly listeners: DeliveryListener[] = [];
  private buffer: Buffer = Buffer.allocUnsafe(FIRST_BYTES);
  private baseTimestamp = -1;
  private maxTimestamp = -1;
  private records: PendingRecord[] | undefined;

  constructor(
    readonly topic: string,
    readonly deadlineMs: number,
    /** The flush that waits for it; see `Outstanding`. */
    readonly epoch: number,
    private readonly memory: BatchMemory,
    private readonly ledger: PackedLedger,
  ) {}

  /** Returns the bytes that the record takes, or 0 if the batch would exceed `bytesMax`. The first record always fits. */
  add({ timestampMs, key, value, headers }: PlainRecord, listener: DeliveryListener, bytesMax: number): number {
    const index = this.listeners.length;
    if (index === 0) this.baseTimestamp = timestampMs;
    const deltaMs = timestampMs - this.baseTimestamp;
    const keyLength = lengthOf(key);
    const valueLength = lengthOf(value);
    let size =
      ATTRIBUTES_BYTES +
      varintSize(deltaMs) +
      varintSize(index) +
      sizeWithLength(keyLength) +
      sizeWithLength(valueLength) +
      varintSize(headers.length);
    for (let i = 0; i < headers.length; i++)
      size += sizeWithLength(lengthOf(headers[i]!.name)) + sizeWithLength(lengthOf(headers[i]!.value));
    const start = HEADER_BYTES + this.bytes;
    const end = start + sizeWithLength(size);
    if (index > 0 && end > bytesMax) return 0;
    if (end > this.buffer.length) this.grow(end);
    const { buffer } = this;
    let at = writeVarint(buffer, start, size);
    buffer[at++] = NO_ATTRIBUTES;
    at = writeVarint(buffer, writeVarint(buffer, at, deltaMs), index);
    at = writeField(buffer, writeField(buffer, at, key, keyLength), value, valueLength);
    at = writeVarint(buffer, at, headers.length);
    for (let i = 0; i < headers.length; i++)
      at = writeField(buffer, writeField(buffer, at, headers[i]!.name), headers[i]!.value);
    if (timestampMs > this.maxTimestamp) this.maxTimestamp = timestampMs;
    this.listeners.push(listener);
    this.bytes += end - start;
    return end - start;
  }

  /** Completes the batch with its header. Without compression, the result shares its memory with this object. */
  encode(draft: Omit<BatchDraft, "records">, bytes: Uint8Array = this.writtenBytes()): Uint8Array {
    const { baseTimestamp, maxTimestamp } = this;
    const count = this.listeners.length;
    return finishBatch(bytes, draft, { count, last: count - 1, baseTimestamp, maxTimestamp });
  }

  /**
   * Converts the records to single objects, so that they can fail or be retried separately. It decodes a copy, because a
   * socket may still be sending the original.
   */
  unpack(): PendingRecord[] {
    if (this.records !== undefined) return this.records;
    const read = readRecords(this.encode({}, Buffer.from(this.writtenBytes())));
    const drafts = read.map(({ key, value, headers, timestamp }) => ({ key, value, headers, timestamp }));
    return (this.records = this.ledger.unpacked(this, drafts));
  }

  /** `offset` is that of the first record. A batch that has expired in flight has been rejected already. */
  resolve({ partition, offset }: RecordPlace): void {
    if (this.records !== undefined) return;
    const { listeners, topic } = this;
    this.records = [];
    this.memory.giveBack(this.buffer);
    for (let i = 0; i < listeners.length; i++)
      listeners[i]!.onAcknowledged({ partition, offset: offset < 0 ? -1 : offset + i }, topic);
    this.ledger.acknowledged(this);
  }

  reject(error: Error): void {
    for (const record of this.unpack()) record.reject(error);
  }

  private writtenBytes(): Buffer {
    return this.buffer.subarray(0, HEADER_BYTES + this.bytes);
  }

  private grow(bytesMin: number): void {
    const size = Math.max(2 ** Math.ceil(Math.log2(bytesMin)), Math.min(4 * this.buffer.length, FAST_GROWTH_BYTES_MAX));
    const larger = Buffer.from(this.memory.take(size).buffer, 0, size);
    larger.set(this.writtenBytes());
    this.memory.giveBack(this.buffer);
    this.buffer = larger;
  }
}

/** Returns the length in bytes; -1 for null. */
function lengthOf(data: Data): number {
  if (typeof data !== "string") return data === null ? -1 : data.length;
  if (data.length > LOOPED_LENGTH_MAX) return Buffer.byteLength(data);
  for (let i = 0; i < data.length; i++) if (data.charCodeAt(i) > 0x7f) return Buffer.byteLength(data);
  return data.length;
}

function sizeWithLength(length: number): number {
  return varintSize(length) + Math.max(0, length);
}

function writeField(buffer: Buffer, at: number, data: Data, length = lengthOf(data)): number {
  const start = writeVarint(buffer, at, length);
  return data === null ? start : write(buffer, start, data, length);
}

/** Writes `data`, whose encoded size is `length`. Text that has as many bytes as characters is ASCII, and takes a faster path. */
function write(buffer: Buffer, at: number, data: Uint8Array | string, length: number): number {
  if (typeof data !== "string") buffer.set(data, at);
  else if (length !== data.length) buffer.write(data, at, length);
  else if (length > LOOPED_LENGTH_MAX) buffer.write(data, at, length, "latin1");
  else for (let i = 0; i < length; i++) buffer[at + i] = data.charCodeAt(i);
  return at + length;
}
