/**
 * AlterShareGroupOffsets, version 0 (KIP-932): sets start offsets and forgets all delivery state. The group must be
 * empty, and is created if it does not exist. With Moldau's tagged field `keepFinished`, a move forward keeps the later records' state,
 * and so does any move just past the oldest unfinished record.
 * With the tagged field `changeJob` or `changeJobs`, the request instead cancels single records or ends their delays.
 */
import { KafkaError, ZERO_UUID } from "@moldau/base";
import { readAlterShareGroupOffsetsRequest, receiveCall, writeAlterShareGroupOffsetsResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  encode,
  fitsRecord,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  NONE,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_OR_PARTITION,
} from "./api";
import { changeJob, changeJobs } from "./share-jobs";

export const alterShareGroupOffsets: ApiHandler = async (call, context) => {
  const { groupId, topics, keepFinished, unknownTags } = decode(call, readAlterShareGroupOffsetsRequest);
  const reject = (errorCode: number) => encode(call, writeAlterShareGroupOffsetsResponse, { errorCode });
  if (!mayUseGroup(call, context, READ, groupId)) return reject(GROUP_AUTHORIZATION_FAILED);
  if (groupId === "" || !fitsRecord(groupId)) return reject(KafkaError.INVALID_GROUP_ID);
  const job = receiveCall("changeJob", unknownTags);
  const jobs = receiveCall("changeJobs", unknownTags);
  const changed =
    (job && (job.error ?? (await changeJob(call, context, groupId, job.request)))) ??
    (jobs && (jobs.error ?? (await changeJobs(call, context, groupId, jobs.request))));
  if (changed) return encode(call, writeAlterShareGroupOffsetsResponse, changed);
  const mayRead = topicRights(call, context, READ);
  const responses = topics.map(({ topicName, partitions }) => {
    const isAllowed = mayRead(topicName);
    const topic = isAllowed ? context.image().topicsByName.get(topicName) : undefined;
    const topicId = topic?.id ?? ZERO_UUID;
    const errorCodeOf = (partition: number): number => {
      if (!isAllowed) return TOPIC_AUTHORIZATION_FAILED;
      return topic?.partitions[partition] === undefined ? UNKNOWN_TOPIC_OR_PARTITION : NONE;
    };
    return {
      topicName,
      topicId,
      partitions: partitions.map(({ partitionIndex, startOffset }) => ({
        partitionIndex,
        errorCode: errorCodeOf(partitionIndex),
        errorMessage: null as string | null,
        // Kafka accepts any negative offset. With -1, `share.auto.offset.reset` applies again.
        offset: { topicId, partition: partitionIndex, startOffset: Math.max(-1, startOffset) },
      })),
    };
  });
  const valid = responses.flatMap(({ partitions }) => partitions.filter(({ errorCode }) => errorCode === NONE));
  const outcomes = await context.share.groups.reset(
    groupId,
    valid.map(({ offset }) => offset),
    { keepFinished, shards: context.shards },
  );
  // A single outcome is an error of the whole group.
  if (!Array.isArray(outcomes)) return encode(call, writeAlterShareGroupOffsetsResponse, outcomes);
  // Admin clients retry this error only if it is the group's.
  const unavailable = outcomes.find(({ errorCode }) => errorCode === KafkaError.COORDINATOR_NOT_AVAILABLE);
  if (unavailable !== undefined) return reject(unavailable.errorCode);
  valid.forEach((each, i) => {
    each.errorCode = outcomes[i]!.errorCode;
    each.errorMessage = outcomes[i]!.errorMessage ?? null;
  });
  return encode(call, writeAlterShareGroupOffsetsResponse, { responses });
};
