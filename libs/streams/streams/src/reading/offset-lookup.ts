import { setImmediate as nextIteration } from "node:timers/promises";
import type { Admin, CommittedOffset, TopicPartitionName } from "@moldau/client";

export interface LogRange {
  readonly start: number;
  /** The high watermark: records of open transactions are below it. */
  readonly end: number;
}

/** Looks up offsets for the tasks of one topology. Tasks that start together share their requests. */
export class OffsetLookup {
  /** Waits until no open transaction can change the offset (KIP-447). Undefined if nothing was committed. */
  readonly committed: (at: TopicPartitionName) => Promise<CommittedOffset | undefined>;
  readonly range: (at: TopicPartitionName) => Promise<LogRange>;
  readonly lastStable: (at: TopicPartitionName) => Promise<number>;

  constructor(admin: Admin, groupId: string) {
    this.committed = batched(async (partitions) => {
      const offsets = await admin.committedOffsets(groupId, { requireStable: true, partitions });
      const byName = new Map(offsets.filter(({ offset }) => offset >= 0).map((at) => [nameOf(at), at]));
      return (name) => byName.get(name);
    });
    this.range = batched(async (partitions) => {
      const starts = await admin.listOffsets(partitions, "earliest");
      const ends = await admin.listOffsets(partitions, "latest");
      return (name) => ({ start: starts.get(name)!, end: ends.get(name)! });
    });
    this.lastStable = batched(async (partitions) => {
      const ends = await admin.listOffsets(partitions, "latest", { isolation: "read_committed" });
      return (name) => ends.get(name)!;
    });
  }
}

/** Each result comes from a request that was sent after the call. */
function batched<T>(
  request: (partitions: TopicPartitionName[]) => Promise<(name: string) => T>,
): (at: TopicPartitionName) => Promise<T> {
  let open: { partitions: Map<string, TopicPartitionName>; results: Promise<(name: string) => T> } | undefined;
  return async ({ topic, partition }) => {
    if (open === undefined) {
      const partitions = new Map<string, TopicPartitionName>();
      const results = nextIteration().then(() => {
        open = undefined;
        return request([...partitions.values()]);
      });
      open = { partitions, results };
    }
    const name = nameOf({ topic, partition });
    open.partitions.set(name, { topic, partition });
    return (await open.results)(name);
  };
}

function nameOf({ topic, partition }: TopicPartitionName): string {
  return `${topic}-${partition}`;
}
