import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import type { GroupCalls } from "../group-calls";
import type { CommittedOffset, TransactionRef } from "../group-record";
import type { GroupState } from "../group-state";
import type { Committer } from "../group-type";
import { findGroup } from "../group-types";
import type { Step } from "../step";
import { offsetFields } from "./large-offsets";
import { afterRewinds, withRewindsSeen } from "./rewinds";

/**
 * OffsetCommit, versions 0–10: by a member of the current generation, or by any client while the group is empty (tools, and consumers
 * that assign partitions themselves).
 * v1 generation, v2–4 retention time, v6 leader epochs (KIP-320), v7 instance ids, v9 errors of the consumer protocol, v10 topic ids (the
 * coordinator role resolves them).
 * Source: OffsetMetadataManager.commitOffset, ClassicGroup.validateOffsetCommit.
 */
export function commitOffsets(
  state: GroupState,
  call: CallId,
  { body, caller }: GroupCalls["commitOffsets"]["ask"],
  step: Step,
): void {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch: generation } = body;
  const refusal = checkOffsetCommit(state, groupId, {
    generation,
    memberId,
    groupInstanceId,
    topics: body.topics,
    transactional: false,
    apiVersion: caller.apiVersion,
    groupIdNotFound: caller.apiVersion >= 9 ? KafkaError.GROUP_ID_NOT_FOUND : KafkaError.ILLEGAL_GENERATION,
  });
  const found = findGroup(state, groupId);
  if (refusal === KafkaError.NONE) found?.type.onOffsetCommit(state, found.group, memberId, step);
  // Some clients send the greatest number for "forever".
  const expireTimestampMs =
    body.retentionTimeMs === -1 ? -1 : Math.min(step.nowMs + body.retentionTimeMs, Number.MAX_SAFE_INTEGER);
  const topics = body.topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: decideOffsets(state, { groupId, topic: name, expireTimestampMs }, partitions, refusal, step),
  }));
  step.answer("commitOffsets", call, { topics });
}

/** Checks whether this member may commit offsets for the group now. */
export function checkOffsetCommit(state: GroupState, groupId: string, committer: Committer): KafkaErrorCode {
  const found = findGroup(state, groupId);
  if (found !== undefined) return found.type.checkOffsetCommit(found.group, committer);
  return committer.generation < 0 ? KafkaError.NONE : committer.groupIdNotFound;
}

interface AskedOffset {
  readonly partitionIndex: number;
  readonly committedOffset: number | bigint;
  readonly committedLeaderEpoch: number;
  /** Only version 1 of OffsetCommit has this field. */
  readonly commitTimestamp?: number;
  readonly committedMetadata: string | null;
}

/** Records the offsets of one topic, unless their metadata are too long or `refusal` is an error. */
export function decideOffsets(
  state: GroupState,
  { groupId, topic, expireTimestampMs }: { groupId: string; topic: string; expireTimestampMs: number },
  partitions: readonly AskedOffset[],
  refusal: KafkaErrorCode,
  step: Step,
  transaction?: TransactionRef,
): { partitionIndex: number; errorCode: KafkaErrorCode }[] {
  return partitions.map(
    ({ partitionIndex, committedOffset, committedLeaderEpoch, commitTimestamp, committedMetadata }) => {
      const metadata = committedMetadata ?? "";
      if (refusal !== KafkaError.NONE) return { partitionIndex, errorCode: refusal };
      if (metadata.length > state.config.offsetMetadataMaxBytes) {
        return { partitionIndex, errorCode: KafkaError.OFFSET_METADATA_TOO_LARGE };
      }
      const asked = {
        leaderEpoch: committedLeaderEpoch,
        metadata,
        commitTimestampMs: commitTimestamp === undefined || commitTimestamp === -1 ? step.nowMs : commitTimestamp,
        expireTimestampMs,
        ...offsetFields(committedOffset),
      };
      step.record({
        kind: "offset",
        groupId,
        topic,
        partition: partitionIndex,
        value: committedValue(state, { groupId, topic, partition: partitionIndex }, asked, step),
        ...(transaction === undefined ? {} : { transaction }),
      });
      return { partitionIndex, errorCode: KafkaError.NONE };
    },
  );
}

/**
 * Returns the value to store. If the partition has lost records at the end of its log (a rewind, see `rewinds.ts`), the value
 * also notes which of these losses the commit takes into account.
 */
function committedValue(
  state: GroupState,
  { groupId, topic, partition }: { groupId: string; topic: string; partition: number },
  asked: CommittedOffset,
  step: Step,
): CommittedOffset {
  const rewinds = state.cluster.rewinds(topic, partition);
  if (rewinds.length === 0) return asked;
  const value = withRewindsSeen(asked, { former: state.offset(groupId, topic, partition), rewinds });
  if (afterRewinds(value, rewinds) !== undefined) step.report({ event: "outdated offset committed", groupId });
  return value;
}
