import { setImmediate as nextIteration } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import {
  type Admin,
  type CommittedOffset,
  KafkaClientError,
  type LogTruncation,
  type TopicPartitionName,
} from "@moldau/client";

export interface LogRange {
  readonly start: number;
  /** The high watermark: records of open transactions are below it. */
  readonly end: number;
}

type EpochPosition = Parameters<Admin["findTruncations"]>[0][number];

/** Looks up offsets for the tasks of one topology. Tasks that start together share their requests. */
export class OffsetLookup {
  /** Waits until no open transaction can change the offset (KIP-447). Undefined if nothing was committed. */
  readonly committed: (at: TopicPartitionName) => Promise<CommittedOffset | undefined>;
  /** Does not wait, so a commit in progress may be missing. */
  readonly lastCommitted: OffsetLookup["committed"];
  private readonly topicId: (at: TopicPartitionName) => Promise<string>;
  readonly range: (at: TopicPartitionName) => Promise<LogRange>;
  readonly lastStable: (at: TopicPartitionName) => Promise<number>;
  readonly highWatermark: OffsetLookup["lastStable"];
  /** The first offset with at least this timestamp, or -1. */
  readonly firstSince: (at: TopicPartitionName, timestampMs: number) => Promise<number>;
  readonly truncation: (position: EpochPosition) => Promise<LogTruncation | undefined>;

  constructor(admin: Admin, groupId: string) {
    this.firstSince = async ({ topic, partition }, timestampMs) =>
      (await admin.listOffsets([{ topic, partition }], timestampMs)).get(nameOf({ topic, partition })) ?? -1;
    const committed = (requireStable: boolean) =>
      batched(async (partitions) => {
        const offsets = await admin.committedOffsets(groupId, { requireStable, partitions });
        // A task validates its position itself, and has to learn that it has processed records that are lost.
        const positions = offsets.filter(({ offset }) => offset >= 0).map((at) => ({ ...at, ...at.movedFrom }));
        const byName = new Map(positions.map((at) => [nameOf(at), at]));
        return (name) => byName.get(name);
      });
    this.truncation = batched(async (positions: EpochPosition[]) => {
      const byName = new Map((await admin.findTruncations(positions)).map((at) => [nameOf(at), at]));
      return (name) => byName.get(name);
    });
    this.committed = committed(true);
    this.lastCommitted = committed(false);
    this.topicId = batched(async (partitions) => {
      const topics = await admin.describeTopics([...new Set(partitions.map(({ topic }) => topic))]);
      const ids = new Map(partitions.map((at) => [nameOf(at), topics.find(({ name }) => name === at.topic)!.topicId]));
      return (name) => ids.get(name)!;
    });
    this.range = batched(async (partitions) => {
      const starts = await admin.listOffsets(partitions, "earliest");
      const ends = await admin.listOffsets(partitions, "latest");
      return (name) => ({ start: starts.get(name)!, end: ends.get(name)! });
    });
    const end = (isolation: "read_committed" | "read_uncommitted") =>
      batched(async (partitions) => {
        const ends = await admin.listOffsets(partitions, "latest", { isolation });
        return (name) => ends.get(name)!;
      });
    this.lastStable = end("read_committed");
    this.highWatermark = end("read_uncommitted");
  }

  /** Rejects with a transient error if the topic was recreated. The runtime soon notices that too, and replaces the tasks. */
  async confirmTopic(at: TopicPartitionName, topicId: string): Promise<void> {
    if ((await this.topicId(at)) === topicId) return;
    throw new KafkaClientError(`The topic ${at.topic} was recreated`, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
  }
}

/** Each result comes from a request that was sent after the call. */
function batched<T, At extends TopicPartitionName = TopicPartitionName>(
  request: (partitions: At[]) => Promise<(name: string) => T>,
): (at: At) => Promise<T> {
  let open: { partitions: Map<string, At>; results: Promise<(name: string) => T> } | undefined;
  return async (at) => {
    if (open === undefined) {
      const partitions = new Map<string, At>();
      const results = nextIteration().then(() => {
        open = undefined;
        return request([...partitions.values()]);
      });
      open = { partitions, results };
    }
    const name = nameOf(at);
    open.partitions.set(name, at);
    return (await open.results)(name);
  };
}

export function nameOf({ topic, partition }: TopicPartitionName): string {
  return `${topic}-${partition}`;
}
