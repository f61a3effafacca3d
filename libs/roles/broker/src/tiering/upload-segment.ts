// Uploads a range of a partition's log to tiered storage as one segment. While the batches are sent, an inspector verifies
// them and builds the segment's index: its chunks, its aborted transactions, and the state of the producers at its end.
import type { Piece } from "@moldau/base";
import type { Inspector, ObjectStore, ThreadedStore } from "@moldau/object-store";
import type { AbortedTransaction, ProducerSnapshotEntry } from "@moldau/partition";
import {
  encodeIndex,
  type IndexedSegment,
  type Manifest,
  type ObjectKind,
  objectName,
  withOrigin,
  withoutExpired,
} from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import { CORRUPT_BATCH, type InspectedSegment, inspectSegment, type SegmentInspection } from "./inspect-segment";
import { type PartitionObjects, repairCode } from "./partition-objects";
import type { SharedTiering } from "./shared";
import type { Deadline } from "./store";

/** The store's thread requests this much at a time. Reads of this size never run on the event loop. */
const READ_BYTES = 4 * 1024 * 1024;

export interface SegmentUpload {
  readonly hosted: HostedPartition;
  readonly objects: PartitionObjects;
  /** The manifest that the segment continues. */
  readonly before: Manifest;
  /** The name of the damaged segment that this one replaces. */
  readonly name?: string;
  readonly from: number;
  readonly to: number;
  /** The state of the producers at `from`. */
  readonly producers: readonly ProducerSnapshotEntry[];
  /** Transactions that count as aborted, although the log has no markers for them. */
  readonly abandoned?: readonly AbortedTransaction[];
  /** Whether the records are configurations of connectors, whose secrets are encrypted. */
  readonly sealsSecrets?: boolean;
}

/** Uploads the batches in [from, to) and their index, and verifies both. */
export async function uploadSegment(shared: SharedTiering, upload: SegmentUpload): Promise<IndexedSegment> {
  const { hosted, objects, before, from } = upload;
  const name = upload.name ?? nameFor(shared, before, from);
  const uploaded = await uploadBatches(shared, upload, { name, kind: "log" });
  const indexed = { ...uploaded, epochs: epochsOf(upload) ?? uploaded.epochs };
  const index = withoutExpired(indexed.index, (producerId) => !hosted.replica.producers.has(producerId));
  await objects.putDocument(name, "index", encodeIndex(withOrigin({ ...indexed, index }, before)));
  return { ...indexed, index };
}

/**
 * Uploads the batches in [from, to) as a tail: committed records after an open transaction, which the manifest cannot list
 * yet. A tail has no index.
 */
export async function uploadTail(shared: SharedTiering, upload: SegmentUpload): Promise<IndexedSegment> {
  return uploadBatches(shared, upload, { name: nameFor(shared, upload.before, upload.to), kind: "log-tail" });
}

/** Compaction can remove the first batches of an epoch. The bucket would then seem to have an earlier one at their offsets. */
function epochsOf({ hosted: { log }, from, to }: SegmentUpload): IndexedSegment["epochs"] | undefined {
  const first = log.epochForOffset(from);
  if (!log.config.compact || first === undefined) return undefined;
  const later = log.leaderEpochs.entries.filter(({ startOffset }) => from < startOffset && startOffset < to);
  return [{ epoch: first, startOffset: from }, ...later];
}

function nameFor({ context }: SharedTiering, { claim }: Manifest, offset: number): string {
  return objectName({ baseOffset: offset, claimNumber: claim.number, random: context.random.next() });
}

async function uploadBatches(
  shared: SharedTiering,
  upload: SegmentUpload,
  { name, kind }: { name: string; kind: ObjectKind },
): Promise<IndexedSegment> {
  const { hosted, objects, from, to, producers } = upload;
  const nowMs = shared.context.clock.nowMs();
  // A power failure must not leave the log shorter than the bucket.
  await hosted.log.flushUpTo(to);
  // This is read first, because compaction removes an entry only together with its records.
  const aborted = [
    ...(await hosted.log.abortedTransactions({ from, to })),
    ...(upload.abandoned ?? []).filter(({ firstOffset }) => firstOffset < to),
  ];
  const inspection: SegmentInspection = {
    name,
    path: hosted.log.path,
    baseOffset: from,
    endOffset: to,
    chunkBytes: shared.sizes.chunkBytes,
    producers,
    aborted,
    nowMs,
  };

  // The deadline measures only the store, so it is suspended while the log is read or the quota is awaited.
  async function* body(deadline: Deadline, acceptsFileRanges: boolean): AsyncGenerator<Piece> {
    deadline.suspend();
    const seal = upload.sealsSecrets ? (await repairCode()).sealBatches : undefined;
    for await (const read of batchesIn(hosted, { from, to, acceptsFileRanges: acceptsFileRanges && !seal })) {
      const piece =
        seal?.(read as Uint8Array, { image: shared.context.observer.image, topicId: hosted.topicId }) ?? read;
      await shared.copyQuota.spend(piece.length, deadline.signal);
      deadline.restart();
      yield piece;
      deadline.suspend();
    }
    deadline.restart();
  }

  const key = objects.keyOf(name, kind);
  const uploading = objects.store.call(objects.signal, async (store, deadline) => {
    const { signal } = deadline;
    if (hasThread(store))
      return store.putInspected<InspectedSegment>(key, body(deadline, true), { inspection, signal });
    const inspector = inspectSegment(inspection);
    await store.put(key, inspected(body(deadline, false), inspector), { signal });
    return inspector.finish();
  });
  const { lastBytes, ...indexed } = await uploading.catch(async (error: unknown) => {
    if (String(error).includes(CORRUPT_BATCH)) await hosted.log.check({ from });
    throw error;
  });
  const { sizeBytes } = indexed.segment;
  if (sizeBytes > 0) await objects.verifyEnd(key, { position: sizeBytes - lastBytes.length, bytes: lastBytes });
  return indexed;
}

/** Whether the store works in a thread of its own. Only overlays and the stores of tests do not. */
function hasThread(store: ObjectStore): store is ThreadedStore {
  return "putInspected" in store;
}

async function* inspected(body: AsyncIterable<Piece>, inspector: Inspector<unknown>): AsyncGenerator<Uint8Array> {
  for await (const bytes of body as AsyncIterable<Uint8Array>) {
    inspector.add(bytes);
    yield bytes;
  }
}

/** Reads the batches in [from, to). Each piece is valid until the next one is requested. */
async function* batchesIn(
  hosted: HostedPartition,
  { from, to, acceptsFileRanges }: { from: number; to: number; acceptsFileRanges: boolean },
): AsyncGenerator<Piece> {
  for (let fetchOffset = from; fetchOffset < to;) {
    const { log } = hosted;
    const { replacements } = log;
    const read = await log.read({
      fetchOffset,
      upToOffset: to,
      maxBytes: READ_BYTES,
      atLeastOne: true,
      acceptsFileRanges,
    });
    try {
      if (read.sizeBytes === 0 && log.replacements !== replacements) continue;
      // Only compaction leaves offsets without batches.
      if (read.sizeBytes === 0) return;
      yield* read.inFile ? [read.inFile] : read.chunks;
      fetchOffset = read.nextOffset;
    } finally {
      read.release();
    }
  }
}
