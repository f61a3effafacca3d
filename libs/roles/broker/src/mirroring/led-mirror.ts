// Functions that the mirroring requests share. A `LedMirror` is a mirrored partition that this broker leads.
// A mirror copies another cluster's topics with the same offsets. In a takeover, this cluster stops copying, and writes a seal
// to mark the end of the source's records.
import { type Clock, KafkaError, type KafkaErrorCode, type Uuid } from "@moldau/base";
import { HEADER_BYTES } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { readLogPatiently } from "../partitions/read-log";
import { ReadWait } from "../partitions/read-wait";
import { type MirroredPartition, ownSeal } from "./mirrored-partition";

export type LedMirror = HostedPartition & { mirror: MirroredPartition };

/** The mirrored partition that this broker leads, or the error for a request that needs it. */
export function ledMirror(
  { partitions }: BrokerCore,
  address: { topicId: Uuid; partition: number },
): LedMirror | KafkaErrorCode {
  const hosted = partitions.get(address.topicId, address.partition);
  if (!hosted) return partitions.absence(address);
  if (hosted.isBusy || hosted.isRemoved || !hosted.mirror) return KafkaError.NOT_LEADER_OR_FOLLOWER;
  return hosted.replica.checkLeader(-1) || (hosted as LedMirror);
}

/** The end of the source's committed records. After a takeover, the high watermark also counts local ones. */
export function copiedEndOf(hosted: LedMirror): number {
  return Math.min(hosted.replica.highWatermark, ownSeal(hosted)?.endOffset ?? Infinity);
}

/**
 * Returns how far the partition lags behind its source. Until a leader has caught up once, the age of its last record is the
 * better estimate.
 */
export function lagMsOf(hosted: LedMirror, clock: Clock): number {
  const { mirror } = hosted;
  const highWatermark = copiedEndOf(hosted);
  const watch = mirror.watch(clock.monotonicMs());
  const lagMs = watch.lagMs(highWatermark, clock.monotonicMs());
  const { maxTimestamp = -1 } = mirror.lastCopied?.header ?? {};
  const isEstimate = watch.completeMs(highWatermark) === undefined && maxTimestamp > 0;
  return isEstimate ? Math.max(lagMs, clock.nowMs() - maxTimestamp) : lagMs;
}

/** Waits while this broker leads the partition and `isDone` is false, which is checked after each commit. */
export async function untilCommitted(
  { clock, timers }: BrokerCore,
  hosted: HostedPartition,
  { isDone, waitMs }: { isDone: () => boolean; waitMs: number },
): Promise<void> {
  const endMs = clock.monotonicMs() + waitMs;
  for (let maxWaitMs = waitMs; maxWaitMs > 0 && hosted.replica.isLeader && !isDone();) {
    const wait = { partitions: [hosted], unreadable: [], events: "committed", missingBytes: 1 } as const;
    await new Promise<void>((done) => new ReadWait({ ...wait, maxWaitMs, wantsHighWatermark: false, timers, done }));
    maxWaitMs = endMs - clock.monotonicMs();
  }
}

/**
 * The first bytes of the batch that contains `offset`, or of the next one if that was compacted away. Empty if there is
 * none below `upToOffset`.
 * @throws StorageError
 */
export async function readHeaderAt(hosted: HostedPartition, offset: number, upToOffset: number): Promise<Uint8Array> {
  const wanted = { fetchOffset: offset, upToOffset, maxBytes: 1, atLeastOne: true };
  const { read, loading } = await readLogPatiently(hosted, wanted, false);
  try {
    if (loading) throw new StorageError(KafkaError.OFFSET_NOT_AVAILABLE, hosted.name, "the batch is being downloaded");
    return Buffer.concat(read.chunks, Math.min(read.sizeBytes, HEADER_BYTES));
  } finally {
    read.release();
  }
}
