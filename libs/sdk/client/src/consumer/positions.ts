/**
 * Finds the offsets at which a consumer starts. While the position of a partition is unknown, its `start` names where to
 * look: "committed", "reset" (apply the reset policy), "earliest" or "latest". `seek` sets the position and clears `start`.
 */
import { KafkaError } from "@moldau/base";
import { findOffsets } from "../admin/list-offsets";
import { fetchCommitted } from "../admin/groups";
import { KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName } from "../topic-partition";
import { type AssignedPartition, seek } from "./assigned-partition";

export interface PositionRules {
  groupId: string | undefined;
  offsetReset: "earliest" | "latest" | "none";
  /** 0 read_uncommitted, 1 read_committed: determines what "latest" means. */
  isolationLevel: number;
}

/**
 * Looks up missing starting offsets: the group's committed offset, else by the reset policy. A seek during the lookup, for
 * example in `onAssigned`, takes precedence. Rejects if a reset is needed and the policy is "none", or if the cluster cannot be
 * reached.
 */
export async function findPositions(
  cluster: Cluster,
  partitions: readonly AssignedPartition[],
  rules: PositionRules,
): Promise<void> {
  await findCommitted(
    cluster,
    partitions.filter(({ start }) => start === "committed"),
    rules.groupId,
  );
  for (const partition of partitions) {
    if (partition.start !== "reset") continue;
    if (rules.offsetReset === "none") {
      const of = rules.groupId === undefined ? "" : ` of group ${rules.groupId}`;
      const what = `no usable offset${of} for ${partitionName(partition)}, and no reset policy`;
      throw new KafkaClientError(what, KafkaError.OFFSET_OUT_OF_RANGE);
    }
    partition.start = partition.isNew ? "earliest" : rules.offsetReset;
  }
  await Promise.all(
    (["earliest", "latest"] as const).map(async (where) => {
      const wanted = partitions.filter(({ start }) => start === where);
      if (wanted.length === 0) return;
      const found = await findOffsets(cluster, wanted, where, rules.isolationLevel);
      for (const partition of wanted) {
        if (partition.start === where) seek(partition, found.get(partitionName(partition))?.offset ?? 0);
      }
    }),
  );
}

async function findCommitted(
  cluster: Cluster,
  partitions: readonly AssignedPartition[],
  groupId: string | undefined,
): Promise<void> {
  if (partitions.length === 0) return;
  if (groupId === undefined) {
    throw new KafkaClientError("committed offsets need a groupId", KafkaError.INVALID_GROUP_ID);
  }
  const topics = new Map(
    [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, list]) => [
      topic,
      list.map(({ partition }) => partition),
    ]),
  );
  const committed = await fetchCommitted(cluster, groupId, topics);
  const offsets = new Map(committed.map((at) => [partitionName(at), at]));
  for (const partition of partitions) {
    if (partition.start !== "committed") continue;
    const at = offsets.get(partitionName(partition));
    if (at === undefined || at.offset < 0) {
      // `from` is where this consumer began to read the partition. Returning there skips nothing, whereas a reset might.
      if (partition.from >= 0) seek(partition, partition.from);
      else partition.start = "reset";
    } else {
      seek(partition, at.offset, at.leaderEpoch);
      partition.committed = at.offset;
    }
  }
}
