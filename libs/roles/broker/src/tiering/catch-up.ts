// Brings a replica's log up to date from the bucket, so that it continues where the uploaded records end.
// The bucket's manifest lists a partition's uploaded segments. In the mode `tiered`, old records exist only there, and in the
// mode `copy`, the bucket has a backup of a log that stays complete on the disk. A tail is an extra object with the committed
// records after an open transaction, which the manifest cannot list yet.
import type { PartitionReader } from "@moldau/cluster-bucket";
import { LeaderRecoveryState, type PartitionImage } from "@moldau/metadata";
import {
  batchesOf,
  buildControlBatch,
  isControl,
  lastOffset,
  readBatchHeader,
  readControlMarker,
} from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import {
  epochAt,
  isCopyAhead,
  latestTail,
  type Manifest,
  openTransactionsOf,
  relationTo,
  type SegmentIndex,
} from "@moldau/tiering";
import { ownSeal } from "../mirroring/mirrored-partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import { beginDownload, endDownload } from "./download-marker";
import type { LedPartition } from "./led-partition";
import { DamagedObject, type PartitionObjects, repairCode } from "./partition-objects";
import type { RemoteSegments } from "./remote-segments";

/**
 * Whether a new leader compares its log with the bucket before it leads.
 * - none: after a clean election it has all committed records, so it does not wait for a store that may be down.
 * - optional: it is the only replica, and still has its log, which it flushed before each upload. So it leads even if
 *   the store fails. The controller reports an unclean election after each crash of such a replica. The same applies
 *   to a log that was already empty before a clean restart, and to each log after a kill, which looks like a snapshot of the disk.
 * - required: another replica may have uploaded records that it lacks, or it has lost its log.
 */
export type CatchUp = "none" | "optional" | "required";

/**
 * Decides whether a replica that is about to lead must catch up first. `isNew` means that this process created the log, and
 * `mayBeSnapshot` that the disk may have been reverted to an earlier state.
 */
export function catchUpOf(
  { log, replica, settings, isNew, mayBePartial }: HostedPartition,
  image: PartitionImage,
  { mayBeSnapshot }: { mayBeSnapshot: boolean },
): CatchUp {
  const { leaderRecoveryState, leaderEpoch, isr, replicas } = image;
  const isUnclean = leaderRecoveryState === LeaderRecoveryState.RECOVERING;
  if (!isUnclean && leaderEpoch === 0 && isNew) return "none";
  if (!isUnclean && (leaderEpoch === 0 || isr.length > 1)) return mayBeSnapshot ? "optional" : "none";
  if (!isUnclean && !isNew && log.logEndOffset === 0) return "optional";
  // A catch-up may have been interrupted before its transaction markers, or during the download of a copy.
  const hasLog = settings.tier.isTiered
    ? log.logEndOffset > log.logStartOffset || (log.logEndOffset > 0 && !hasOpenTransaction(replica))
    : replica.highWatermark > log.logStartOffset || (log.logEndOffset > 0 && !mayBePartial);
  if (!hasLog) return "required";
  if (!isUnclean) return mayBeSnapshot ? "optional" : "none";
  return replicas.length === 1 ? "optional" : "required";
}

function hasOpenTransaction(replica: HostedPartition["replica"]): boolean {
  return replica.exportProducers().some(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0);
}

/**
 * Prepares a leader whose log may lack committed records, after an unclean election, a lost disk or a restore. If the
 * bucket has other records than the log, the bucket's are kept, because consumers may have read them. The replica must
 * be a follower without a leader meanwhile.
 */
export async function continueFromBucket(
  led: LedPartition,
  manifest: Manifest,
  { isUnclean }: { isUnclean: boolean },
): Promise<void> {
  const { hosted, objects, segments, shared } = led;
  const { logStartOffset, endOffset, mode } = manifest;
  const mustReplaceLog =
    mode === "copy" ? isCopyAhead(manifest, hosted.log) : relationTo(manifest, hosted.log) !== "continues";
  const logIsLonger = !mustReplaceLog && hosted.log.logEndOffset > endOffset;
  const reader = await objects.reader(shared.fetchQuota);
  if (mustReplaceLog || isUnclean) await shared.chores.run(() => reader.list());
  const hasTail =
    (latestTail(reader.listing.keys(), manifest)?.endOffset ?? 0) > (logIsLonger ? hosted.log.logEndOffset : 0);
  if (logIsLonger && !hasTail) return;
  let index: SegmentIndex | undefined;
  try {
    if (endOffset > logStartOffset)
      index = await objects.index((await segments.segmentAt(manifest, endOffset - 1)).name);
  } catch (error) {
    // A complete log needs the index only for the outcomes of its open transactions.
    if (!(error instanceof DamagedObject) || mustReplaceLog || hasOpenTransaction(hosted.replica)) throw error;
    shared.report(error, { doing: "read the state of producers", partition: hosted.name });
  }
  if (mustReplaceLog) {
    const facts = { partition: hosted.name, logEndOffset: hosted.log.logEndOffset, remoteEndOffset: endOffset };
    const level = hosted.log.logEndOffset > 0 ? "warn" : "info";
    shared.context.telemetry.log[level](facts, "the log continues from the end of its records in remote storage");
    if (mode === "copy" && index) await downloadCopy(led, manifest);
    else await inStep(led, () => hosted.restartAt(endOffset, index?.producers ?? []));
  }
  const tail = hasTail ? await appendTail(led, reader, { manifest, before: index }) : undefined;
  const last = tail ?? (logIsLonger ? undefined : index);
  // A mirror gets the markers from its source, or writes them with its seal.
  const state = hosted.mirror?.topic.state;
  const isSourceLog = state === "copying" || (state === "sealing" && !ownSeal(hosted));
  if (last && !isSourceLog) await endTransactions(led, last);
  await hosted.log.flush();
}

/** Appends what the log lacks of the records that a clean stop has uploaded after an open transaction. Returns their index. */
async function appendTail(
  led: LedPartition,
  reader: PartitionReader,
  place: { manifest: Manifest; before: SegmentIndex | undefined },
): Promise<SegmentIndex | undefined> {
  const { hosted, objects, shared } = led;
  const { readTail, readTailChunk, unsealBatches } = await repairCode();
  const tail = await readTail(reader, { name: "", nowMs: shared.context.clock.nowMs(), ...place });
  if (tail?.ok === false)
    shared.report(await objects.damaged(tail), { doing: "continue from remote storage", partition: hosted.name });
  if (!tail?.ok) return undefined;
  const { logEndOffset } = hosted.log;
  const last = logEndOffset - 1;
  if (last >= place.manifest.endOffset && hosted.log.epochForOffset(last) !== epochAt(tail.value, last))
    return undefined;
  for (const chunk of tail.value.index.chunks.filter(({ endOffset }) => endOffset > logEndOffset)) {
    const read = await readTailChunk(reader, tail.value, chunk);
    if (!read.ok) throw await objects.damaged({ key: tail.key, defect: read.defect });
    const { position } = [...batchesOf(read.value)].find(({ header }) => lastOffset(header) >= logEndOffset)!;
    const batches = unsealBatches(read.value.subarray(position), sealingPlaceOf(led));
    await inStep(led, () => append(led, batches));
  }
  await inStep(led, () => Promise.resolve(commitAll(hosted)));
  return tail.value.index;
}

async function downloadCopy(led: LedPartition, manifest: Manifest): Promise<void> {
  const { hosted, objects, shared } = led;
  const { disk } = shared.context;
  const { unsealBatches } = await repairCode();
  hosted.mayBePartial = true;
  await beginDownload(disk, hosted.log);
  let hasBegun = false;
  for await (const { name } of objects.segmentsOf(manifest)) {
    for (const chunk of (await objects.index(name)).chunks) {
      const bytes = unsealBatches(await shared.downloads.run(() => objects.chunk(name, chunk)), sealingPlaceOf(led));
      // The log start offset may lie within the first batch.
      const startOffset = Math.min(readBatchHeader(bytes, 0).baseOffset, manifest.logStartOffset);
      if (!hasBegun) await inStep(led, () => hosted.restartAt(startOffset, []));
      hasBegun = true;
      await inStep(led, () => append(led, bytes));
    }
  }
  await inStep(led, async () => {
    if (!hasBegun) return hosted.restartAt(manifest.endOffset, []);
    // The high watermark rises last, so that `catchUpOf` recognizes an interrupted download.
    await hosted.log.flush();
    commitAll(hosted);
    await hosted.log.advanceLogStartOffset(Math.min(manifest.logStartOffset, hosted.log.logEndOffset));
    hosted.replica.onLogStartOffset(hosted.log.logStartOffset);
    hosted.settle();
  });
  await endDownload(disk, hosted.log);
  hosted.mayBePartial = false;
}

function sealingPlaceOf({ hosted, shared }: LedPartition) {
  return { image: shared.context.observer.image, topicId: hosted.topicId };
}

/** The markers of these transactions were beyond the bucket's end. Their coordinators will not write them again. */
async function endTransactions(led: LedPartition, index: SegmentIndex): Promise<void> {
  const { hosted, leaderEpoch, shared } = led;
  const markers = openTransactionsOf(index).map(({ producer, outcome }, i) => {
    const { producerId, producerEpoch, coordinatorEpoch } = producer;
    return buildControlBatch({
      marker: { kind: outcome, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) },
      timestamp: shared.context.clock.nowMs(),
      baseOffset: hosted.log.logEndOffset + i,
      partitionLeaderEpoch: leaderEpoch,
    });
  });
  if (markers.length === 0) return;
  await inStep(led, async () => {
    await append(led, Buffer.concat(markers));
    commitAll(hosted);
  });
}

function commitAll(hosted: HostedPartition): void {
  hosted.replica.onLeaderHighWatermark(hosted.log.logEndOffset);
  hosted.settle();
}

async function append({ hosted, shared }: LedPartition, batches: Uint8Array): Promise<void> {
  const { log, replica, snapshots } = hosted;
  const nowMs = shared.context.clock.nowMs();
  const writes: Promise<void>[] = [];
  for (const { header, position } of batchesOf(batches)) {
    const { baseOffset, sizeBytes, maxTimestamp, partitionLeaderEpoch: leaderEpoch } = header;
    const marker = isControl(header.attributes) ? readControlMarker(batches, position, header) : undefined;
    snapshots.beforeAppend({ sizeBytes, maxTimestamp, lastOffset: lastOffset(header) }, nowMs);
    const taken = replica.appendAsFollower(header, marker, nowMs);
    if (!taken)
      throw new Error(`the remote batch at offset ${baseOffset} in epoch ${leaderEpoch} does not fit the log`);
    const bytes = batches.subarray(position, position + sizeBytes);
    const part = { bytes, baseOffset, lastOffset: lastOffset(header), maxTimestamp, leaderEpoch, ...taken };
    const written = log.append([part], nowMs);
    if (written !== undefined) writes.push(written);
    snapshots.afterAppend(sizeBytes);
  }
  await Promise.all(writes);
  replica.onWritten(log.logEndOffset, batches.length, nowMs);
  hosted.settle();
}

/** Changes the log, unless another leader has been elected. Only a failure of the disk takes the replica offline. */
function inStep({ hosted, objects }: LedPartition, work: () => Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    hosted.step(async () => {
      try {
        objects.signal.throwIfAborted();
        resolve(await work());
      } catch (error) {
        reject(error as Error);
        if (error instanceof StorageError) throw error;
      }
    });
  });
}

/**
 * Restarts a follower's log at the first end of a remote segment at or above `offset`, with the state of the producers
 * there. Returns false if the bucket has no such segment. Call this only within `step`. Source: TierStateMachine.
 */
export async function restartAtRemoteEnd(
  hosted: HostedPartition,
  { objects, segments, offset }: { objects: PartitionObjects; segments: RemoteSegments; offset: number },
): Promise<boolean> {
  const manifest = (await objects.manifest())?.manifest;
  if (manifest?.mode !== "tiered") return false;
  const wanted = offset === Infinity ? manifest.endOffset : offset;
  if (wanted <= manifest.logStartOffset || wanted > manifest.endOffset) return false;
  const stateAt = async (end: number) => {
    const { name, endOffset } = await segments.segmentAt(manifest, end - 1);
    return { endOffset, producers: (await objects.index(name)).producers };
  };
  const { endOffset, producers } = await stateAt(wanted).catch((error: unknown) => {
    // Any later segment will do, so a lost object does not keep the partition from getting a replica.
    if (error instanceof DamagedObject) return stateAt(manifest.endOffset);
    throw error;
  });
  objects.signal.throwIfAborted();
  await hosted.restartAt(endOffset, producers);
  return true;
}
