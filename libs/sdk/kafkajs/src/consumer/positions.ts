import type { Admin } from "@moldau/client";
import type { TopicPartition } from "../api";
import { EARLIEST, LATEST } from "../arguments";
import { nameOf } from "../partitions";
import type { RunContext } from "./run-context";

/** Where the subscription says to read a partition that has no committed offset, or one beyond its end. */
export function resetOffsetOf({ topics }: RunContext, { topic }: TopicPartition): number {
  return topics.get(topic)!.fromBeginning ? EARLIEST : LATEST;
}

/** Looks up `EARLIEST` or `LATEST`. */
export function findEnds(
  { config }: RunContext,
  admin: Admin,
  partitions: readonly TopicPartition[],
  end: number,
): Promise<Map<string, number>> {
  return admin.listOffsets(partitions, end, {
    isolation: config.readUncommitted ? "read_uncommitted" : "read_committed",
  });
}

export interface Position {
  readonly offset: number;
  /** The leader epoch of the record before it, if the offset was committed with one. */
  readonly leaderEpoch: number | undefined;
}

/** The offsets at which newly assigned partitions are read, by `nameOf`. */
export async function findPositions(
  context: RunContext,
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<Map<string, Position>> {
  if (partitions.length === 0) return new Map();
  const stored = await admin.committedOffsets(context.config.groupId, { partitions, requireStable: true });
  // The validation of a former position leads to the same offset, and logs which records were lost.
  const committed = stored.map((at) => ({ ...at, ...at.movedFrom }));
  // `EARLIEST` and `LATEST` stand in for a missing offset until the second loop looks them up. `context.starts` remembers the
  // result for as long as the partition has no committed offset.
  const positions = new Map(committed.map((at) => [nameOf(at), at.offset]));
  for (const at of partitions) {
    const offset = positions.get(nameOf(at)) ?? LATEST;
    if (offset >= 0) context.starts.delete(nameOf(at));
    else if (offset !== EARLIEST) positions.set(nameOf(at), uncommittedStartOf(context, at));
  }
  for (const end of [EARLIEST, LATEST]) {
    const wanted = partitions.filter((at) => positions.get(nameOf(at)) === end);
    for (const [name, offset] of await findEnds(context, admin, wanted, end)) {
      positions.set(name, offset);
      context.starts.set(name, offset);
    }
  }
  const epochs = new Map(committed.filter(({ offset }) => offset >= 0).map((at) => [nameOf(at), at.leaderEpoch]));
  return new Map([...positions].map(([name, offset]) => [name, { offset, leaderEpoch: epochs.get(name) }]));
}

/**
 * Returns where to read a partition without a committed offset. With `autoCommit`, it is where this consumer first started,
 * because going to the end again would skip a first message that has failed. A new partition is read from its start. A consumer
 * without `autoCommit` may never commit, and would then repeat everything after each rebalance.
 */
function uncommittedStartOf(context: RunContext, at: TopicPartition): number {
  if (!context.options.autoCommit) return resetOffsetOf(context, at);
  const isNew = at.partition >= context.topics.get(at.topic)!.partitionCount;
  return context.starts.get(nameOf(at)) ?? (isNew ? EARLIEST : resetOffsetOf(context, at));
}
