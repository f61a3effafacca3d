import type { PartitionReplica } from "@moldau/partition";
import { isControl, lastOffset, readControlMarker } from "@moldau/record-batch";
import { type PartitionLog, StorageError } from "@moldau/segment-store";

/** A partition with the state of its idempotent and transactional producers. */
export interface ProducerStateOwner {
  readonly log: PartitionLog;
  readonly replica: PartitionReplica;
  readonly snapshots: ProducerSnapshots;
  /** Grows with each truncation. */
  readonly generation: number;
}

/**
 * Loads the producers' state as of the end of the log: from the newest snapshot, then from the batches after it. So a batch that a
 * producer repeats after `kill -9` is recognized as a duplicate.
 */
export async function loadProducers(hosted: ProducerStateOwner, nowMs: number): Promise<void> {
  const { log, replica } = hosted;
  const end = log.logEndOffset;
  const latest = await log.latestProducerSnapshot(end);
  // Without every batch after it, a snapshot has outdated sequences, and transactions that would never end. The replay therefore
  // includes batches below the log start offset. Source for a snapshot whose batches are gone: ProducerStateManager.truncateAndReload.
  const isOutdated = latest && !log.config.tiered && latest.offset < log.retainedOffset;
  const snapshot = isOutdated ? undefined : latest;
  replica.importProducers(snapshot?.entries ?? [], nowMs);
  // The replay begins at the snapshot. Without one, it begins at the log start offset, except in a tiered log: the records
  // below its local start still exist in the bucket, so their producers and transactions count.
  const from = Math.max(
    snapshot?.offset ?? 0,
    snapshot || log.config.tiered ? log.firstSegmentOffset : log.logStartOffset,
  );
  // A log that never had a batch needs no snapshot, as in Kafka: thousands of idle partitions would each write an empty one.
  hosted.snapshots.noteLoaded(snapshot?.offset ?? (end === 0 ? 0 : -1));
  if (from >= end) return;
  await log.forEachBatch({ from, to: end }, ({ header, bytes }) => {
    // The log is read from an indexed position before `from`. A batch that contains the log start offset counts, because its
    // remaining records may belong to an open transaction.
    if (lastOffset(header) < from) return;
    const marker = isControl(header.attributes) ? readControlMarker(bytes, 0, header) : undefined;
    hosted.snapshots.replayBytes += header.sizeBytes;
    replica.replay(header, marker, nowMs);
  });
}

/** Writes a partition's producer snapshots: at the beginning of each segment, as Kafka does, periodically, and at a clean stop. */
export class ProducerSnapshots {
  /** The size of the batches after the newest snapshot. */
  replayBytes = 0;
  readonly #hosted: ProducerStateOwner;
  /** The offset of the newest snapshot; -1 if there is none, or its write has failed. */
  #lastOffset = -1;
  /** A segment was closed during an append, so `afterAppend` has to write a snapshot. */
  #rolled = false;
  #writing: Promise<void> | undefined;

  constructor(hosted: ProducerStateOwner) {
    this.#hosted = hosted;
  }

  noteLoaded(offset: number): void {
    this.#lastOffset = offset;
    this.replayBytes = 0;
  }

  /**
   * Call this before `replica` decides about a batch. If the batch begins a new segment, this writes the state before the batch, so
   * that a recovery of that segment knows which transactions are open at its beginning.
   */
  beforeAppend(next: { sizeBytes: number; maxTimestamp: number; lastOffset: number }, nowMs: number): void {
    // A storage error takes the directory offline and is reported there.
    if (this.#hosted.log.wouldRoll(next, nowMs)) this.write().catch(() => undefined);
  }

  /** A segment was closed. If `beforeAppend` did not foresee it and an append is in progress, the snapshot is written after that append. */
  onRoll(baseOffset: number): void | Promise<void> {
    if (this.#lastOffset === baseOffset) return this.#writing;
    if (this.#hosted.replica.assignedEndOffset === baseOffset) return this.write();
    this.#rolled = true;
  }

  /** Call this after each append to the log. */
  afterAppend(sizeBytes: number): void {
    this.replayBytes += sizeBytes;
    if (!this.#rolled) return;
    this.#rolled = false;
    // A storage error takes the directory offline and is reported there.
    this.write().catch(() => undefined);
  }

  /** Writes the present state, when the log is written up to its offset. */
  write(): Promise<void> {
    const { replica, log } = this.#hosted;
    const offset = replica.assignedEndOffset;
    if (offset === this.#lastOffset || log.logEndOffset !== offset) return this.#writing ?? Promise.resolve();
    const entries = replica.exportProducers();
    const generation = this.#hosted.generation;
    const before = this.#writing ?? Promise.resolve();
    this.#lastOffset = offset;
    this.replayBytes = 0;
    const writing = before
      .catch(() => undefined)
      .then(async () => {
        // An empty append waits until the earlier ones are written.
        await log.append([]);
        if (this.#hosted.generation !== generation) return;
        await log.writeProducerSnapshot(offset, entries);
      })
      .catch((error: unknown) => {
        this.#lastOffset = -1;
        if (!(error instanceof StorageError)) throw error;
      });
    this.#writing = writing;
    return writing;
  }
}
