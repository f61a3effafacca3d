import type { FetchResponse } from "@moldau/protocol";
import type { Admin } from "../api";
import type { Cluster } from "../cluster";
import { FetchedRecords } from "../consumer/fetched-records";
import { partitionName, type TopicPartition } from "../topic-partition";
import { byLeader } from "./list-offsets";
import { fetchOnce } from "./read-records";

type Position = Parameters<Admin["recordTimestamps"]>[0][number];

/** Enough for most batches; a partition with a larger batch is fetched alone, and then the broker sends the whole batch. */
const PARTITION_BYTES = 65_536;

/**
 * Fetches the batch at each offset, from all leaders at once, and reads the timestamp of the first record at or after the offset.
 */
export async function recordTimestamps(
  cluster: Cluster,
  positions: readonly Position[],
): ReturnType<Admin["recordTimestamps"]> {
  const times = new Map<string, number>();
  if (positions.length === 0) return times;
  await cluster.retry(async (number) => {
    const topics = [...new Set(positions.map(({ topic }) => topic))];
    if (number > 0 || topics.some((topic) => cluster.topic(topic) === undefined)) await cluster.metadata(topics);
    const left = positions.filter((at) => !times.has(partitionName(at)));
    await Promise.all(
      [...byLeader(cluster, left)].map(async ([nodeId, mine]) => {
        await fetchTimes(cluster, nodeId, mine, times);
        for (const one of mine) if (!times.has(partitionName(one))) await fetchTimes(cluster, nodeId, [one], times);
      }),
    );
  });
  return times;
}

async function fetchTimes(
  cluster: Cluster,
  nodeId: number,
  positions: readonly Position[],
  times: Map<string, number>,
): Promise<void> {
  const response = await fetchOnce(cluster, nodeId, positions, PARTITION_BYTES);
  for (const at of positions) {
    const bytes = recordsFor(cluster, response, at);
    if (bytes === undefined) continue;
    const record = new FetchedRecords({
      topic: at.topic,
      partition: at.partition,
      bytes,
      fromOffset: at.offset,
    }).read();
    if (record !== undefined) times.set(partitionName(at), record.timestampMs);
  }
}

/** Returns undefined if there is nothing to read, or the partition has an error: the result then omits the partition. */
function recordsFor(cluster: Cluster, { responses }: FetchResponse, at: TopicPartition): Uint8Array | undefined {
  const topicId = cluster.topic(at.topic)?.topicId;
  const topic = responses.find(({ topic: name, topicId: id }) => (name === "" ? id === topicId : name === at.topic));
  const data = topic?.partitions.find(({ partitionIndex }) => partitionIndex === at.partition);
  return data === undefined || data.errorCode !== 0 ? undefined : (data.records ?? undefined);
}
