import { KafkaError } from "@moldau/base";
import type { OffsetsPartition, OffsetsReply, OffsetsRequest, OffsetsResult } from "@moldau/contracts";
import { CompressionError } from "@moldau/compression";
import { CorruptBatchError } from "@moldau/record-batch";
import { mapInTurns } from "@moldau/host";
import type { ReaderKind } from "@moldau/partition";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";

/** Kafka's special timestamps. There is no tiered storage, so -5 (the latest tiered offset) is not found. */
const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;

/** Offsets by timestamp or special timestamp (KIP-79). If there is none, the answer is offset -1 without an error. */
export function createListOffsets(core: BrokerCore): (request: OffsetsRequest) => Promise<OffsetsReply> {
  return async (request) => {
    await core.partitions.whenReady(request.partitions);
    return {
      partitions: await mapInTurns(core.clock, request.partitions, (asked) => listOffset(core, request, asked)),
    };
  };
}

/** Looks up one partition that is open. */
export async function listOffset(
  core: BrokerCore,
  request: Pick<OffsetsRequest, "replicaId" | "isolationLevel">,
  asked: OffsetsPartition,
): Promise<OffsetsResult> {
  const { topicId, partition, timestamp } = asked;
  const answer = (errorCode: number, found?: { timestamp?: number; offset: number; leaderEpoch?: number }) => ({
    topicId,
    partition,
    errorCode,
    timestamp: found?.timestamp ?? -1,
    offset: found?.offset ?? -1,
    leaderEpoch: found?.leaderEpoch ?? -1,
  });
  const hosted = core.partitions.get(topicId, partition);
  if (!hosted) return answer(core.partitions.absence(asked));
  const { replica, log } = hosted;
  const error = replica.checkLeader(asked.currentLeaderEpoch);
  if (error !== KafkaError.NONE) return answer(error);
  const reader: ReaderKind =
    request.replicaId !== -1 ? "log-end" : request.isolationLevel === 1 ? "committed" : "uncommitted";
  const latest = replica.latestOffset(reader);
  try {
    if (timestamp === EARLIEST || timestamp === EARLIEST_LOCAL) {
      const offset = replica.logStartOffset;
      return answer(KafkaError.NONE, { offset, leaderEpoch: log.epochForOffset(offset) });
    }
    if (timestamp === LATEST) {
      if (latest.error !== KafkaError.NONE) return answer(latest.error);
      return answer(KafkaError.NONE, { offset: latest.offset, leaderEpoch: log.leaderEpochs.latest()?.epoch });
    }
    const found =
      timestamp === MAX_TIMESTAMP
        ? await log.maxTimestampOffset()
        : timestamp >= 0
          ? await log.offsetForTimestamp(timestamp)
          : undefined;
    if (found && found.offset < replica.readable(reader)) return answer(KafkaError.NONE, found);
    // A record above the readable bound may be the answer later.
    return answer(timestamp >= 0 ? latest.error : KafkaError.NONE);
  } catch (failure) {
    // The batch with the answer is damaged, or larger than the broker decompresses.
    if (failure instanceof CompressionError || failure instanceof CorruptBatchError) return answer(failure.code);
    if (!(failure instanceof StorageError)) throw failure;
    // The replica has moved to another log directory.
    if (hosted.isMoving || hosted.log !== log) return hosted.whenIdle().then(() => listOffset(core, request, asked));
    return answer(failure.code);
  }
}
