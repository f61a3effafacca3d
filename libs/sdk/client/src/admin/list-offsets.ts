import { KafkaError } from "@moldau/base";
import type { Draft, ListOffsetsRequest } from "@moldau/protocol";
import { type RequestFor, calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName, type TopicPartition } from "../topic-partition";

/** The first record at or after a time. */
export interface FoundOffset {
  offset: number;
  leaderEpoch: number;
}

const LATEST = -1;
const EARLIEST = -2;

/**
 * Offsets by `topic-partition`. For a time after the last record Kafka finds none, and the offset is -1. All leaders are asked at
 * once; partitions that failed with a retriable error are asked for again.
 */
export async function listOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number | "earliest" | "latest",
  { isolation = "read_uncommitted" }: { isolation?: "read_uncommitted" | "read_committed" } = {},
): Promise<Map<string, number>> {
  const found = await findOffsets(cluster, partitions, timestamp, isolation === "read_committed" ? 1 : 0);
  return new Map([...found].map(([name, { offset }]) => [name, offset]));
}

/**
 * Works like `listOffsets`, and also returns leader epochs. `isolationLevel` is 0 for read_uncommitted and 1 for
 * read_committed.
 */
export async function findOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number | "earliest" | "latest",
  isolationLevel = 0,
): Promise<Map<string, FoundOffset>> {
  const found = new Map<string, FoundOffset>();
  const time = wireTimestampOf(timestamp);
  // Brokers reject a partition that a request names twice.
  const distinct = [...new Map(partitions.map((at) => [partitionName(at), at])).values()];
  await cluster.retry(
    async (number) => {
      const left = distinct.filter((at) => !found.has(partitionName(at)));
      if (left.length === 0) return;
      const topics = [...new Set(left.map(({ topic }) => topic))];
      if (number > 0 || topics.some((topic) => cluster.topic(topic) === undefined)) await cluster.metadata(topics);
      const outcomes = await Promise.allSettled(
        [...byLeader(cluster, left)].map(async ([nodeId, mine]) => {
          const answer = await cluster.call(nodeId, calls.listOffsets, requestFor(cluster, mine, time, isolationLevel));
          for (const { name, partitions: answers } of answer.topics) {
            for (const { partitionIndex, errorCode, offset, leaderEpoch, oldStyleOffsets } of answers) {
              const at = { topic: name, partition: partitionIndex };
              check(`offsets of ${partitionName(at)}`, errorCode);
              found.set(partitionName(at), { offset: oldStyleOffsets[0] ?? offset, leaderEpoch });
            }
          }
        }),
      );
      for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
    },
    { again: isWorthRetrying },
  );
  return found;
}

/** Groups partitions by leader, as far as metadata is known; throws for a partition that is unknown or has no leader. */
export function byLeader<T extends TopicPartition>(cluster: Cluster, partitions: readonly T[]): Map<number, T[]> {
  return Map.groupBy(partitions, (at) => {
    const info = cluster.topic(at.topic)?.partitions[at.partition];
    if (info === undefined) throw refused(partitionName(at), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    if (info.leader < 0) throw refused(partitionName(at), KafkaError.LEADER_NOT_AVAILABLE);
    return info.leader;
  });
}

function requestFor(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  isolationLevel: number,
): RequestFor<Draft<ListOffsetsRequest>> {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  return (version) => ({
    replicaId: -1,
    isolationLevel: version >= 2 ? isolationLevel : 0,
    topics: [...topics].map(([name, list]) => ({
      name,
      partitions: list.map(({ partition }) => ({ partitionIndex: partition, currentLeaderEpoch: -1, timestamp })),
    })),
    timeoutMs: cluster.timeoutMs,
  });
}

function wireTimestampOf(timestamp: number | "latest" | "earliest"): number {
  if (timestamp === "latest") return LATEST;
  return timestamp === "earliest" ? EARLIEST : timestamp;
}

/** A node may not have heard of a new topic yet, so an unknown topic is retried this many times. */
const UNKNOWN_TOPIC_RETRIES = 3;

/** Whether a request to partition leaders is sent again after this error. */
export function isWorthRetrying(error: { retriable: boolean; code: number }, retries: number): boolean {
  return error.retriable && (error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION || retries < UNKNOWN_TOPIC_RETRIES);
}
