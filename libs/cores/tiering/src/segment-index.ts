import { type AbortedTransaction, type ProducerSnapshotEntry, ProducerState } from "@moldau/partition";
import { batchesOf, checkCrc, crc32c, isControl, lastOffset, readControlMarker } from "@moldau/record-batch";
import { type EpochStart, type Extent, type Manifest, maxTimestampOf, type RemoteSegment, sizeOf } from "./manifest";

/** A run of whole batches. It is the unit in which a segment is downloaded, verified and cached. */
export interface Chunk extends Extent {
  readonly position: number;
  readonly crc32c: number;
}

/** The object that is stored beside each segment in the bucket of tiered storage. */
export interface SegmentIndex {
  readonly name: string;
  /** The chunks cover the segment's bytes and offsets. A segment without batches has none. */
  readonly chunks: readonly Chunk[];
  /**
   * All aborted transactions with records in the segment, wherever their markers are. A segment ends at or below the
   * last stable offset, so they are known at its upload, and a reader needs no later segment.
   */
  readonly aborted: readonly AbortedTransaction[];
  /** The state of the producers at the segment's end, for a replica that begins there. */
  readonly producers: readonly ProducerSnapshotEntry[];
  /** The indexes that release 0.3 uploaded lack it, so a rebuild must then derive it from the segment. */
  readonly origin?: SegmentOrigin;
}

/** The manifest's data about a segment and its position, so that a lost manifest can be rebuilt from the indexes. */
export interface SegmentOrigin extends Pick<Manifest, "mode" | "logStartOffset" | "cleanOffset" | "isCompacted"> {
  readonly generation: number;
  readonly segment: RemoteSegment;
  readonly epochs: readonly EpochStart[];
  /** The name of the segment before this one; null for the first. */
  readonly previous: string | null;
}

/** The index as it is stored. `before` is the manifest to which the segment is added. */
export function withOrigin({ index, segment, epochs }: IndexedSegment, before: Manifest): SegmentIndex {
  const { mode, logStartOffset, cleanOffset, isCompacted, segments } = before;
  const previous = segments.at(-1)?.name ?? null;
  return {
    ...index,
    origin: {
      generation: before.claim.generation,
      segment,
      epochs,
      previous,
      mode,
      logStartOffset,
      cleanOffset,
      ...(isCompacted !== undefined && { isCompacted }),
    },
  };
}

export interface IndexedSegment {
  readonly segment: RemoteSegment;
  readonly index: SegmentIndex;
  readonly epochs: readonly EpochStart[];
}

export interface IndexerOptions {
  name: string;
  baseOffset: number;
  /** The state at `baseOffset`. */
  producers: readonly ProducerSnapshotEntry[];
  /** The size limit of a chunk. Only a chunk with a single batch may be larger. */
  chunkBytes: number;
  nowMs: number;
}

type OpenChunk = { -readonly [Field in keyof Chunk]: Chunk[Field] };

/** Builds the index and the manifest's entry from the batches of a segment, while they are uploaded. */
export class SegmentIndexer {
  /** The transactions that markers in the added batches have aborted. */
  readonly aborted: AbortedTransaction[] = [];
  readonly #options: IndexerOptions;
  readonly #chunks: OpenChunk[] = [];
  readonly #epochs: EpochStart[] = [];
  readonly #producers = new ProducerState();

  constructor(options: IndexerOptions) {
    this.#options = options;
    this.#producers.import(options.producers, options.nowMs);
  }

  /** Adds the next whole batches. Returns the offset of a batch with a wrong CRC or length, which ends the upload. */
  add(bytes: Uint8Array): number | undefined {
    let chunk = this.#chunks.at(-1);
    let checksummedUpTo = 0;
    let checkedUpTo = 0;
    const extendChecksum = (end: number) => {
      if (chunk && end > checksummedUpTo) chunk.crc32c = crc32c(bytes, checksummedUpTo, end, chunk.crc32c);
      checksummedUpTo = end;
    };
    for (const { header, position } of batchesOf(bytes)) {
      if (!checkCrc(bytes, position, header)) return header.baseOffset;
      checkedUpTo = position + header.sizeBytes;
      if (!chunk || chunk.sizeBytes + header.sizeBytes > this.#options.chunkBytes) {
        extendChecksum(position);
        chunk = this.#beginChunk();
      }
      chunk.endOffset = lastOffset(header) + 1;
      chunk.sizeBytes += header.sizeBytes;
      chunk.maxTimestamp = Math.max(chunk.maxTimestamp, header.maxTimestamp);
      if (header.partitionLeaderEpoch > (this.#epochs.at(-1)?.epoch ?? -1)) {
        this.#epochs.push({ epoch: header.partitionLeaderEpoch, startOffset: header.baseOffset });
      }
      const marker = isControl(header.attributes) ? readControlMarker(bytes, position, header) : undefined;
      const aborted = this.#producers.apply(header, marker, this.#options.nowMs);
      if (aborted) this.aborted.push(aborted);
    }
    if (checkedUpTo < bytes.length) return chunk?.endOffset ?? this.#options.baseOffset;
    extendChecksum(bytes.length);
    this.#producers.onHighWatermark(Infinity);
    return undefined;
  }

  finish(end: { endOffset: number; aborted: readonly AbortedTransaction[] }): IndexedSegment {
    const { name, baseOffset, nowMs } = this.#options;
    const { endOffset, aborted } = end;
    const chunks = this.#chunks;
    // Compaction may have removed the last batches.
    if (chunks.length > 0) chunks.at(-1)!.endOffset = endOffset;
    const producers = this.#producers.export();
    const sizeBytes = sizeOf(chunks);
    const maxTimestamp = maxTimestampOf(chunks);
    return {
      segment: { name, baseOffset, endOffset, sizeBytes, maxTimestamp, uploadedMs: nowMs },
      index: { name, chunks, aborted, producers },
      epochs: this.#epochs,
    };
  }

  #beginChunk(): OpenChunk {
    const last = this.#chunks.at(-1);
    const baseOffset = last?.endOffset ?? this.#options.baseOffset;
    const position = last ? last.position + last.sizeBytes : 0;
    const chunk = { baseOffset, endOffset: baseOffset, position, sizeBytes: 0, maxTimestamp: -1, crc32c: 0 };
    this.#chunks.push(chunk);
    return chunk;
  }
}

/** Drops the producers that the leader has forgotten, so that later indexes need not carry them. */
export function withoutExpired(index: SegmentIndex, isExpired: (producerId: number) => boolean): SegmentIndex {
  const producers = index.producers.filter(
    ({ producerId, currentTxnFirstOffset }) => currentTxnFirstOffset >= 0 || !isExpired(producerId),
  );
  return { ...index, producers };
}

/** The aborted transactions with records in [from, to), which lies within the segment. */
export function abortedIn(
  { aborted }: Pick<SegmentIndex, "aborted">,
  { from, to }: { from: number; to: number },
): AbortedTransaction[] {
  return aborted.filter(({ firstOffset, lastOffset: markerOffset }) => markerOffset >= from && firstOffset < to);
}

/** A transaction whose marker follows the segment. */
export interface OpenTransaction {
  readonly producer: ProducerSnapshotEntry;
  readonly outcome: "commit" | "abort";
}

export function openTransactionsOf({ producers, aborted }: SegmentIndex): OpenTransaction[] {
  return producers
    .filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0)
    .map((producer) => {
      const isAborted = aborted.some(
        ({ producerId, lastOffset: markerOffset }) =>
          producerId === producer.producerId && markerOffset > producer.currentTxnFirstOffset,
      );
      return { producer, outcome: isAborted ? "abort" : "commit" };
    });
}

/** The open transactions of these producers, as if markers at `offset` had aborted them. */
export function asAborted(producers: readonly ProducerSnapshotEntry[], offset: number): AbortedTransaction[] {
  return producers.flatMap(({ producerId, currentTxnFirstOffset: firstOffset }) =>
    firstOffset < 0 ? [] : { producerId, firstOffset, lastOffset: offset, lastStableOffset: 0 },
  );
}
