import { KafkaError } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import type { FetchedGroupOffsets, GroupCalls } from "../group-calls";
import type { CommittedOffset } from "../group-record";
import type { GroupState } from "../group-state";
import { findGroup } from "../group-types";
import type { Step } from "../step";
import { afterRewinds } from "./rewinds";

type FetchedPartition = NonNullable<NonNullable<FetchedGroupOffsets["topics"]>[number]["partitions"]>[number];

/**
 * OffsetFetch for one group. Partitions without a committed offset get -1 and no error, even if the group does not exist. With
 * `requireStable` (KIP-447), a partition with a pending offset of an open transaction gets UNSTABLE_OFFSET_COMMIT, which clients retry.
 * Source: OffsetMetadataManager.fetchOffsets, fetchAllOffsets.
 */
export function fetchOffsets(
  state: GroupState,
  call: CallId,
  ask: GroupCalls["fetchOffsets"]["ask"],
  step: Step,
): void {
  const { groupId, requireStable } = ask;
  const found = findGroup(state, groupId);
  const errorCode = found?.type.checkOffsetFetch(found.group, ask.member) ?? KafkaError.NONE;
  if (errorCode !== KafkaError.NONE) return step.answer("fetchOffsets", call, { groupId, topics: [], errorCode });
  // If the partition has lost records at the end of its log (a rewind), the committed offset may refer to them. The corrected
  // offset is returned, even before the correction is recorded.
  const current = (topic: string, partition: number, committed: CommittedOffset | undefined) =>
    committed && (afterRewinds(committed, state.cluster.rewinds(topic, partition))?.replacement ?? committed);
  const responseFor = (topic: string, partition: number, committed: CommittedOffset | undefined): FetchedPartition =>
    requireStable && state.pending.has(groupId, topic, partition)
      ? partitionResponse(partition, undefined, KafkaError.UNSTABLE_OFFSET_COMMIT)
      : partitionResponse(partition, current(topic, partition, committed), KafkaError.NONE);
  const topics =
    ask.topics === null
      ? [...state.offsetsOf(groupId)].map(([name, partitions]) => ({
          name,
          partitions: [...partitions].map(([partition, committed]) => responseFor(name, partition, committed)),
        }))
      : ask.topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partition) =>
            responseFor(name, partition, state.offset(groupId, name, partition)),
          ),
        }));
  step.answer("fetchOffsets", call, { groupId, topics, errorCode: KafkaError.NONE });
}

/** Lists the partitions for which the group has committed offsets. */
export function committedPartitions(
  state: GroupState,
  call: CallId,
  { groupId }: GroupCalls["committedPartitions"]["ask"],
  step: Step,
): void {
  const topics = [...state.offsetsOf(groupId)].map(([topic, offsets]) => ({
    topic,
    partitions: Array.from(offsets, ([partition]) => partition),
  }));
  step.answer("committedPartitions", call, topics);
}

function partitionResponse(
  partitionIndex: number,
  committed: CommittedOffset | undefined,
  errorCode: number,
): FetchedPartition {
  return {
    partitionIndex,
    committedOffset: committed?.largeOffset ?? committed?.offset ?? -1,
    committedLeaderEpoch: committed?.leaderEpoch ?? -1,
    metadata: committed?.metadata ?? "",
    errorCode,
    ...(committed?.movedFrom && {
      movedFromOffset: committed.movedFrom.offset,
      movedFromLeaderEpoch: committed.movedFrom.leaderEpoch,
    }),
  };
}
