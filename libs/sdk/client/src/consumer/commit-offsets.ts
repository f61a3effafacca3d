import { KafkaError } from "@moldau/base";
import type { OffsetToCommit } from "../api";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName } from "../topic-partition";
import type { GroupMembership } from "./group-membership";

/** The OffsetCommit version from which on members may be static. */
const INSTANCE_ID_VERSION = 7;

export interface Committer {
  groupId: string;
  groupInstanceId: string | undefined;
  /** Undefined for partitions that were assigned without the group. */
  membership: Pick<GroupMembership, "generationId" | "memberId" | "active" | "notice"> | undefined;
}

/** Commits offsets of a group in the name of its member. Rejects with the first error of a partition. */
export async function commitOffsets(
  cluster: Cluster,
  { groupId, groupInstanceId, membership }: Committer,
  offsets: readonly OffsetToCommit[],
): Promise<void> {
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([name, list]) => ({
    name,
    partitions: list.map(({ partition, offset, leaderEpoch = -1, metadata = "" }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedLeaderEpoch: leaderEpoch,
      committedMetadata: metadata,
    })),
  }));
  await cluster.withCoordinator(
    groupId,
    async (ask) => {
      const generationId = membership?.generationId ?? -1;
      const response = await ask(calls.offsetCommit, (version) => ({
        groupId,
        generationIdOrMemberEpoch: generationId,
        memberId: membership?.memberId ?? "",
        ...(version >= INSTANCE_ID_VERSION ? { groupInstanceId: groupInstanceId ?? null } : {}),
        topics,
      }));
      for (const { name, partitions } of response.topics) {
        for (const { partitionIndex, errorCode } of partitions) {
          membership?.notice(errorCode, generationId);
          check(
            `commit of group ${groupId} for ${partitionName({ topic: name, partition: partitionIndex })}`,
            errorCode,
          );
        }
      }
    },
    // If the member's epoch was raised meanwhile, the commit is repeated with the new one: the partitions are still its own.
    {
      again: ({ retriable, code }) =>
        retriable || (code === KafkaError.STALE_MEMBER_EPOCH && membership?.active === true),
    },
  );
}
