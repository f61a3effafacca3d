import { compress, decompress } from "@moldau/compression";
import {
  type BatchHeader,
  batchesOf,
  buildBatch,
  isControl,
  isTransactional,
  lastOffset,
  isTransactionMarker,
  readControlMarker,
  recordsOf,
} from "@moldau/record-batch";

/** The producer in the header of a transactional batch. */
export interface BatchProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The marker that ends a transaction in the log of a shard. */
export interface EndOfTransaction extends BatchProducer {
  readonly coordinatorEpoch: number;
  readonly commit: boolean;
}

/**
 * Encodes records as one batch of a shard's log. With a `producer` the batch is transactional, without sequence numbers, like those of
 * Kafka's group coordinator. `codec` is, for example, `offsets.topic.compression.codec`.
 */
export function buildShardBatch(
  drafts: readonly { key: Uint8Array; value: Uint8Array | null }[],
  codec: number,
  nowMs: number,
  producer?: BatchProducer,
): Uint8Array {
  const records = drafts.map((draft) => ({ ...draft, timestamp: nowMs }));
  const ofProducer = producer === undefined ? {} : { ...producer, transactional: true };
  return buildBatch({ records, codec, compress, ...ofProducer });
}

/** How to decode the records of a shard's log. Returns undefined for records that the shard does not need. */
export interface BatchMeaning<Entry> {
  /** `producer` is set for records of a transaction. */
  record(key: Uint8Array, value: Uint8Array | null, producer: BatchProducer | undefined): Entry | undefined;
  /** Shards without transactional records do not need this method. */
  marker?(end: EndOfTransaction): Entry | undefined;
}

/** A range of the log: from `offset`, which may be inside a batch, to `endOffset` (exclusive). */
export interface ReadBounds {
  readonly offset: number;
  readonly endOffset: number;
}

export interface ShardEntries<Entry> {
  readonly entries: Entry[];
  /** Where to continue. */
  readonly nextOffset: number;
}

/**
 * Decodes the entries from `offset` (the first batch may begin before it) to `endOffset`, in the order of the log. The markers
 * that claim a shard yield no entries. `nextOffset` equals `offset` if `bytes` has no complete batch. Throws if a batch or record
 * is malformed.
 */
export function readShardBatches<Entry>(
  bytes: Uint8Array,
  { offset, endOffset }: ReadBounds,
  meaning: BatchMeaning<Entry>,
): ShardEntries<Entry> {
  const entries: Entry[] = [];
  let nextOffset = offset;
  const keep = (at: number, entry: Entry | undefined): void => {
    if (entry !== undefined && at >= offset && at < endOffset) entries.push(entry);
  };
  for (const { header, position } of batchesOf(bytes)) {
    nextOffset = Math.max(nextOffset, Math.min(lastOffset(header) + 1, endOffset));
    if (isControl(header.attributes)) {
      const end = meaning.marker === undefined ? undefined : readEnd(bytes, position, header);
      if (end !== undefined) keep(header.baseOffset, meaning.marker?.(end));
      continue;
    }
    const { producerId, producerEpoch } = header;
    const producer = isTransactional(header.attributes) ? { producerId, producerEpoch } : undefined;
    for (const record of recordsOf(bytes, position, { decompress })) {
      if (record.offset < offset || record.offset >= endOffset || record.key === null) continue;
      keep(record.offset, meaning.record(record.key, record.value, producer));
    }
  }
  return { entries, nextOffset };
}

function readEnd(bytes: Uint8Array, position: number, header: BatchHeader): EndOfTransaction | undefined {
  // Compaction keeps the last batch of a producer even if it is empty.
  const marker = header.recordCount === 0 ? undefined : readControlMarker(bytes, position, header);
  if (!isTransactionMarker(marker)) return undefined;
  const { kind, producerId, producerEpoch, coordinatorEpoch } = marker;
  return { producerId, producerEpoch, coordinatorEpoch, commit: kind === "commit" };
}
