import { readCleanupPolicy, type Uuid } from "@moldau/base";
import type { MirrorStop } from "@moldau/extensions";
import { copiedConfigsOf, type MetadataImage, mirroredTopicOf } from "@moldau/metadata";
import type { LocalCluster } from "../local-cluster";
import type { Cursor } from "./cursor";

const KAFKA_DEFAULT_MS = 86_400_000;
/** The lower limit for the retention. With a shorter one, every restart would stop the partition. */
const SHORTEST_MS = 60_000;

/** Returns how long the source keeps tombstones and transaction markers; undefined unless it compacts the topic. */
export function deleteRetentionMs(image: MetadataImage, topicId: Uuid): number | undefined {
  const configs = copiedConfigsOf(image, topicId);
  if (!readCleanupPolicy(configs["cleanup.policy"]).compacts) return undefined;
  return Math.max(SHORTEST_MS, Number(configs["delete.retention.ms"] ?? KAFKA_DEFAULT_MS));
}

/**
 * Checks a fetch that has shown compacted offsets: they may have had the tombstones of keys that were already copied,
 * which would then exist here forever.
 */
export function missedDeletions({ image, context: { clock } }: LocalCluster, cursor: Cursor): MirrorStop | undefined {
  const retentionMs = deleteRetentionMs(image, cursor.topicId) ?? Infinity;
  const storedAgeMs = clock.nowMs() - (mirroredTopicOf(image, cursor.topicId)?.completeAtMs ?? 0);
  if (Math.min(storedAgeMs, clock.monotonicMs() - cursor.completeMs) <= retentionMs) return undefined;
  return {
    kind: "missed-deletions",
    message:
      "The copy was behind for longer than delete.retention.ms, and the source has compacted records that were not copied. Keys that were deleted there may still exist here.",
  };
}
