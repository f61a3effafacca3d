import { decompress } from "@moldau/compression";
import {
  type BatchAt,
  batchesOf,
  checkCrc,
  CorruptBatchError,
  cursorOf,
  isControl,
  isLogAppendTime,
  isTransactional,
  lastOffset,
  readControlMarker,
  type RecordCursor,
} from "@moldau/record-batch";
import type { IncomingRecord } from "../api";
import type { ReadEpochs } from "./read-epochs";

type ViewConstructor = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer;

/** The constructor with which typed arrays derive one Buffer from another. `Buffer.from` would first check its arguments. */
const BufferView = (Buffer as unknown as Record<typeof Symbol.species, ViewConstructor>)[Symbol.species];

export interface FetchedOptions {
  topic: string;
  partition: number;
  /** The bytes as received; the first batch may begin before the requested offset, and the last one may be incomplete. */
  bytes: Uint8Array;
  /** Earlier records are skipped. */
  fromOffset: number;
  /** The aborted transactions by first offset, for read_committed; null or empty for none. */
  aborted?: readonly { producerId: number; firstOffset: number }[] | null;
  /** Maximum decompressed size of a batch. Default: that of `record-batch`. */
  decompressedBytesMax?: number;
}

/**
 * The records of one partition from one response. Batches are decompressed when their first record is read; keys and values are
 * views of the response (or of the decompressed batch). Transaction markers and aborted records are skipped. Throws
 * CorruptBatchError, or CompressionError from the codec.
 */
export class FetchedRecords {
  readonly bytes: number;
  /** Next offset to fetch: after the last complete batch, or `fromOffset` if there is none. */
  readonly endOffset: number;
  /** The offset after the last record that was returned or skipped. */
  position: number;
  /** Leader epoch of the last batch, -1 at the start. */
  private leaderEpoch = -1;
  private readonly batches: BatchAt[];
  private readonly aborted: { producerId: number; firstOffset: number }[];
  private readonly abortedProducers = new Set<number>();
  private next = 0;
  private cursor: RecordCursor | undefined;
  /** Where the bytes of `cursor` are. `subarray` would look them up with a native call for each key and value. */
  private memory: ArrayBufferLike | undefined;
  private memoryOffset = 0;

  private readonly options: FetchedOptions;

  constructor(options: FetchedOptions) {
    this.options = { ...options, bytes: asBuffer(options.bytes) };
    this.batches = [...batchesOf(options.bytes)];
    this.bytes = options.bytes.length;
    this.position = options.fromOffset;
    const last = this.batches.at(-1);
    this.endOffset = last === undefined ? options.fromOffset : lastOffset(last.header) + 1;
    this.aborted = [...(options.aborted ?? [])].sort((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Whether there are bytes, but no complete batch. */
  get empty(): boolean {
    return this.batches.length === 0;
  }

  get largestBatchBytes(): number {
    return this.batches.reduce((most, { header }) => Math.max(most, header.sizeBytes), 0);
  }

  addEpochsTo(epochs: ReadEpochs): void {
    for (const { header } of this.batches) {
      const { partitionLeaderEpoch: leaderEpoch, baseOffset: firstOffset } = header;
      epochs.add({ leaderEpoch, firstOffset, endOffset: lastOffset(header) + 1 });
    }
  }

  /** The next record, or undefined at the end; then `position` is `endOffset`. */
  read(): IncomingRecord | undefined {
    for (;;) {
      const { cursor } = this;
      if (cursor === undefined) {
        if (!this.open()) {
          this.position = this.endOffset;
          return undefined;
        }
        continue;
      }
      if (!cursor.next()) {
        this.position = Math.max(this.position, lastOffset(cursor.header) + 1);
        this.cursor = undefined;
        continue;
      }
      const { offset } = cursor;
      if (offset < this.options.fromOffset) continue;
      this.position = offset + 1;
      return {
        topic: this.options.topic,
        partition: this.options.partition,
        offset,
        timestampMs: cursor.timestamp,
        timestampType: isLogAppendTime(cursor.header.attributes) ? "LogAppendTime" : "CreateTime",
        leaderEpoch: this.leaderEpoch,
        key: this.view(cursor.keyStart, cursor.keyLength),
        value: this.view(cursor.valueStart, cursor.valueLength),
        headers:
          cursor.headerCount === 0
            ? []
            : cursor.headers().map(({ key, value }) => ({ name: key, value: value && asBuffer(value) })),
      };
    }
  }

  /** Works like `read`, but returns the whole batch of the next record, as it is stored. */
  readEncoded(): Uint8Array | undefined {
    const open = this.cursor && this.position <= lastOffset(this.cursor.header) && this.batches[this.next - 1];
    this.cursor = undefined;
    const batch = open || this.nextBatch();
    this.position = batch ? lastOffset(batch.header) + 1 : this.endOffset;
    return batch && this.options.bytes.subarray(batch.position, batch.position + batch.header.sizeBytes);
  }

  private view(start: number, length: number): Buffer | null {
    return length < 0 ? null : new BufferView(this.memory!, this.memoryOffset + start, length);
  }

  /** Opens the next batch with records to return; false if there is none. */
  private open(): boolean {
    const batch = this.nextBatch();
    if (batch === undefined) return false;
    try {
      const { bytes, decompressedBytesMax: maxBytes } = this.options;
      this.cursor = cursorOf(bytes, batch.position, { decompress: decompressToBuffer, maxBytes }, batch.header);
      this.memory = this.cursor.bytes.buffer;
      this.memoryOffset = this.cursor.bytes.byteOffset;
    } catch (error) {
      this.next--;
      throw error;
    }
    return true;
  }

  private nextBatch(): BatchAt | undefined {
    while (this.next < this.batches.length) {
      const batch = this.batches[this.next]!;
      const { header, position } = batch;
      if (!checkCrc(this.options.bytes, position, header)) {
        throw new CorruptBatchError(`the batch at offset ${header.baseOffset} does not match its checksum`);
      }
      this.next++;
      this.leaderEpoch = header.partitionLeaderEpoch;
      if (!this.shouldSkip(header, position)) return batch;
    }
    return undefined;
  }

  /** Whether to skip a batch: a marker, an aborted one, or one that was already read. */
  private shouldSkip(header: BatchAt["header"], position: number): boolean {
    while (this.aborted.length > 0 && this.aborted[0]!.firstOffset <= lastOffset(header)) {
      this.abortedProducers.add(this.aborted.shift()!.producerId);
    }
    if (isControl(header.attributes)) {
      const marker = readControlMarker(this.options.bytes, position, header);
      if (marker?.kind === "abort") this.abortedProducers.delete(header.producerId);
      return true;
    }
    if (isTransactional(header.attributes) && this.abortedProducers.has(header.producerId)) return true;
    return lastOffset(header) < this.options.fromOffset;
  }
}

/**
 * Codecs return different kinds of arrays. Keys and values are views of what these return, and programs call `toString` on them: so they are
 * Buffers, whatever codec the producer used.
 */
export const decompressToBuffer: typeof decompress = (...given) => asBuffer(decompress(...given));

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
