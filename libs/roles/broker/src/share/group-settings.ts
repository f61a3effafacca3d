import { KafkaError } from "@moldau/base";
import type { ShareGroupConfig } from "@moldau/config";
import type { ShareSettings } from "@moldau/share-partition";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { listOffset } from "../requests/list-offsets";

/**
 * The limit on unfinished records. It bounds a share-partition to some tens of megabytes, and its state to the share
 * coordinator's limit.
 */
const UNFINISHED_MAX = 2_000_000;

/** Kafka's special timestamps for ListOffsets. */
const LATEST = -1;
const EARLIEST = -2;

/** Translates a share group's configuration into the settings of its partitions. */
export function settingsOf(config: ShareGroupConfig): ShareSettings {
  return {
    lockDurationMs: config.recordLockDurationMs,
    deliveryCountLimit: config.deliveryCountLimit,
    maxRecordLocks: config.partitionMaxRecordLocks,
    unfinishedMax: UNFINISHED_MAX,
    isPaused: config.isPaused,
    allowsRenewal: config.renewAcknowledgeEnable,
    // Kafka writes dead letters only from `share.version` 2 on. Here they do not depend on that level, because a lower one
    // would drop records.
    hasDeadLetters: config.deadLetters !== undefined,
    retryBackoffMs: config.retryBackoff?.initialMs ?? 0,
    retryBackoffFactor: config.retryBackoff?.factor ?? 1,
    retryBackoffMaxMs: config.retryBackoff?.maxMs ?? 0,
    deliveryDelayMs: config.deliveryDelayMs,
    ordersByKey: config.orderByKey,
  };
}

/** The start offset that `share.auto.offset.reset` gives a new share-partition; undefined if the leader cannot tell yet. */
export async function initialOffset(
  core: BrokerCore,
  { topicId, partition }: HostedPartition,
  { autoOffsetReset: reset, readCommitted }: ShareGroupConfig,
): Promise<number | undefined> {
  const find = async (timestamp: number) => {
    const reader = { replicaId: -1, isolationLevel: readCommitted ? 1 : 0 };
    const found = await listOffset(core, reader, { topicId, partition, currentLeaderEpoch: -1, timestamp });
    return found.errorCode === KafkaError.NONE ? found.offset : undefined;
  };
  if (reset.to === "earliest") return find(EARLIEST);
  // The end is read first, so that a record which arrives during the search is not skipped.
  const latest = await find(LATEST);
  if (reset.to !== "by_duration" || latest === undefined) return latest;
  const offset = await find(Math.max(0, core.clock.nowMs() - reset.durationMs));
  return offset === -1 ? latest : offset;
}
