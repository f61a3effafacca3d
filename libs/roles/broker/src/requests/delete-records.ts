import { KafkaError, type KafkaErrorCode, NO_NODE } from "@moldau/base";
import type { DeleteRecordsPartition, DeleteRecordsReply, DeleteRecordsRequest } from "@moldau/contracts";
import { mapInTurns, within } from "@moldau/host";
import { isInternalTopic, isReadOnly } from "@moldau/metadata";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";
import { CallTiming } from "./call-timing";

/**
 * Moves log start offsets up (KIP-107); -1 means the high watermark. Responds when the in-sync followers, which get the new
 * start in a push or a fetch response, have moved theirs.
 */
export function createDeleteRecords(core: BrokerCore): (request: DeleteRecordsRequest) => Promise<DeleteRecordsReply> {
  return async (request) => {
    const timing = new CallTiming(core);
    await timing.during("queueUs", core.partitions.whenReady(request.partitions));
    const deleteAsked = (asked: DeleteRecordsPartition) => deleteOne(core, asked, request, timing);
    return { partitions: await mapInTurns(core.clock, request.partitions, deleteAsked), phases: timing.phases() };
  };
}

async function deleteOne(
  core: BrokerCore,
  asked: DeleteRecordsPartition,
  { timeoutMs, internal }: DeleteRecordsRequest,
  timing: CallTiming,
) {
  const { topicId, partition } = asked;
  const resultOf = (errorCode: number, lowWatermark = -1) => ({ topicId, partition, errorCode, lowWatermark });
  const hosted = core.partitions.get(topicId, partition);
  if (!hosted) return resultOf(core.partitions.absence(asked));
  // Coordinators load their whole state from these logs.
  if (!internal && isInternalTopic(hosted.topic)) return resultOf(KafkaError.INVALID_TOPIC_EXCEPTION);
  const { replica, settings } = hosted;
  const error = replica.checkLeader(-1);
  if (error !== KafkaError.NONE) return resultOf(error);
  if (!settings.deletes || isReadOnly(hosted.mirror?.topic)) return resultOf(KafkaError.POLICY_VIOLATION);
  const offset = asked.offset === -1 ? replica.highWatermark : asked.offset;
  if (offset < 0 || offset > replica.highWatermark) return resultOf(KafkaError.OFFSET_OUT_OF_RANGE);
  if (settings.tier.isTiered) {
    // The manifest has the log start offset, so that no later leader can serve these records.
    const raised = core.tiering.raiseLogStart(hosted, offset).then(
      () => replica.checkLeader(-1),
      () => replica.checkLeader(-1) || KafkaError.KAFKA_STORAGE_ERROR,
    );
    const outcome = await within(timeoutMs, timing.during("downloadUs", raised), KafkaError.REQUEST_TIMED_OUT);
    if (outcome !== KafkaError.NONE) return resultOf(outcome);
  }
  // In a tiered partition, the replicas' low watermark is that of their local logs.
  const lowWatermark = () => Math.min(replica.lowWatermark, hosted.logStartOffset);
  try {
    await timing.during("diskUs", hosted.log.advanceLogStartOffset(offset));
  } catch (failure) {
    if (!(failure instanceof StorageError)) throw failure;
    return resultOf(failure.code);
  }
  replica.onLogStartOffset(hosted.log.logStartOffset);
  hosted.settle();
  if (replica.lowWatermark >= offset) return resultOf(KafkaError.NONE, lowWatermark());
  const startMs = core.clock.monotonicMs();
  return new Promise<ReturnType<typeof resultOf>>((resolve) => {
    const done = (error: KafkaErrorCode): void => {
      timer.cancel();
      cancel();
      timing.noteReplica(wait.awaitedId, startMs);
      resolve(resultOf(error, error === KafkaError.NONE ? lowWatermark() : -1));
    };
    const wait = { offset, awaitedId: NO_NODE, done };
    const timer = core.timers.after(timeoutMs, () => done(KafkaError.REQUEST_TIMED_OUT));
    const cancel = hosted.onLowWatermark(wait);
    hosted.noteLogStarts();
  });
}
