// The OffsetForLeaderEpoch request of a consumer (KIP-320).
import { KafkaError } from "@moldau/base";
import { calls } from "../calls";
import { isClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName, type TopicPartition } from "../topic-partition";
import type { EpochEndOffset } from "./read-epochs";

export interface WantedEpochEnd extends TopicPartition {
  readonly currentLeaderEpoch: number;
  readonly leaderEpoch: number;
}

export type FoundEpochEnd = EpochEndOffset & { readonly errorCode: number };

/** Earlier versions are for brokers, and need a permission on the cluster. */
const CALL = { ...calls.offsetForLeaderEpoch, min: 3 };
const CONSUMER_REPLICA_ID = -1;
const NO_END = { leaderEpoch: -1, endOffset: -1 };

/**
 * Requests the end offsets of leader epochs, without retries. The results are in the order of `wanted`. If the cluster does not
 * support the request, their epochs and offsets are -1.
 */
export async function findEpochEnds(
  cluster: Pick<Cluster, "call">,
  nodeId: number,
  wanted: readonly WantedEpochEnd[],
  lane: "main" | "fetch",
): Promise<FoundEpochEnd[]> {
  const topics = [...Map.groupBy(wanted, ({ topic }) => topic)].map(([topic, partitions]) => ({ topic, partitions }));
  const found = new Map<string, FoundEpochEnd>();
  try {
    const options = { lane, asLeader: { partitions: wanted, waitMs: 0 } };
    const response = await cluster.call(nodeId, CALL, { replicaId: CONSUMER_REPLICA_ID, topics }, options);
    for (const { topic, partitions } of response.topics) {
      for (const end of partitions) found.set(partitionName({ topic, partition: end.partition }), end);
    }
  } catch (error) {
    if (!isClientError(error, KafkaError.UNSUPPORTED_VERSION)) throw error;
    return wanted.map(() => ({ ...NO_END, errorCode: KafkaError.NONE }));
  }
  const missing = { ...NO_END, errorCode: KafkaError.UNKNOWN_TOPIC_OR_PARTITION };
  return wanted.map((each) => found.get(partitionName(each)) ?? missing);
}
