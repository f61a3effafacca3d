import { SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import type { LocalLog } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { ManifestWriter } from "./manifest-writer";
import type { PartitionObjects } from "./partition-objects";
import type { RemoteSegments } from "./remote-segments";
import type { SharedTiering } from "./shared";

/** A partition that uses the bucket, for one leader epoch of this broker. */
export interface LedPartition {
  readonly shared: SharedTiering;
  readonly hosted: HostedPartition;
  readonly leaderEpoch: number;
  /** The partition's objects in the bucket. Their calls end with the leadership. */
  readonly objects: PartitionObjects;
  readonly segments: RemoteSegments;
  readonly writer: ManifestWriter;
  /** Check this after each `await`, before a change of the local log. */
  isLeading(): boolean;
  /** Schedules a sweep. Call this when the bucket may have objects that the manifest does not reference. */
  needsSweep(): void;
}

/**
 * Whether a coordinator writes its state again and then deletes the earlier records. The copy of such a log is replaced
 * as a whole, because it would have no state between the deletion and the next upload.
 */
export function isPruned({ topic }: HostedPartition): boolean {
  return topic === SHARE_GROUP_STATE_TOPIC;
}

export async function localLogOf({ log, replica }: HostedPartition): Promise<LocalLog> {
  // The offsets are read before the segments, so that none of them is beyond the last segment.
  const { highWatermark, lastStableOffset } = replica;
  const files = log.files();
  const segments = (await log.segments()).map(({ maxTimestamp }, i) => ({ maxTimestamp, ...files[i]! }));
  const { logStartOffset, cleanOffset = 0 } = log;
  return { logStartOffset, highWatermark, lastStableOffset, cleanOffset, segments };
}

/** Raises the local log start offset, which the followers adopt, and deletes the segments below it. */
export async function raiseLocalStart(led: LedPartition, offset: number): Promise<void> {
  const { hosted, shared } = led;
  const { log, replica } = hosted;
  if (!led.isLeading() || hosted.isBusy || offset <= log.logStartOffset) return;
  await log.advanceLogStartOffset(offset);
  replica.onLogStartOffset(hosted.log.logStartOffset);
  hosted.settle();
  await log.retentionStep(shared.context.clock.nowMs(), () => offset);
}
