/**
 * Finds the offsets at which a consumer starts. While the position of a partition is unknown, its `start` names where to
 * look: "committed", "reset" (apply the reset policy), "earliest" or "latest". `seek` sets the position and clears `start`.
 */
import { KafkaError } from "@moldau/base";
import { findOffsets } from "../admin/list-offsets";
import { fetchCommitted } from "../admin/groups";
import type { OffsetReset } from "../api";
import { KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName } from "../topic-partition";
import { type AssignedPartition, seek } from "./assigned-partition";

export interface PositionRules {
  groupId: string | undefined;
  offsetReset: "earliest" | "latest" | "none";
  /** 0 read_uncommitted, 1 read_committed: determines what "latest" means. */
  isolationLevel: number;
  /** Called when the reset policy has replaced a position that was outside the log. */
  onReset(reset: OffsetReset): void;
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
  const unusable = partitions.find(({ start }) => start === "reset");
  if (unusable !== undefined && rules.offsetReset === "none") {
    const of = rules.groupId === undefined ? "" : ` of group ${rules.groupId}`;
    const what = `no usable offset${of} for ${partitionName(unusable)}, and no reset policy`;
    throw new KafkaClientError(what, KafkaError.OFFSET_OUT_OF_RANGE);
  }
  const endOf = ({ start, isNew }: AssignedPartition) => {
    if (start !== "reset") return start;
    return isNew ? "earliest" : rules.offsetReset;
  };
  await Promise.all(
    (["earliest", "latest"] as const).map(async (where) => {
      const wanted = partitions.filter((partition) => endOf(partition) === where);
      if (wanted.length === 0) return;
      const found = await findOffsets(cluster, wanted, where, rules.isolationLevel);
      for (const at of wanted) {
        if (endOf(at) !== where) continue;
        const { topic, partition, position: offset, start } = at;
        const nextOffset = found.get(partitionName(at))?.offset ?? 0;
        seek(at, nextOffset);
        if (start === "reset" && offset >= 0 && offset !== nextOffset)
          rules.onReset({ topic, partition, offset, nextOffset });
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
      // The validation of the former position leads to the same offset, and tells the program which records were lost.
      const { offset, leaderEpoch } = at.movedFrom ?? at;
      seek(partition, offset, leaderEpoch);
      partition.committed = offset;
    }
  }
}
