import { KafkaError } from "@moldau/base";
import type { PartitionOutcome } from "../api";
import { isClientError, type KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName, type TopicPartition } from "../topic-partition";

/** One partition's result in a leader's response. */
export interface Refusal extends TopicPartition {
  errorCode: number;
}

/** Attempts for a topic that a node does not know: the node may not have heard of a new topic yet. */
const UNKNOWN_TOPIC_ATTEMPTS = 2;
/** After this many attempts, a partition without a leader is reported as such: that may last for days. */
const NO_LEADER_ATTEMPTS = 5;

/**
 * Sends a request to the leader of every partition, to all leaders at once, and returns one result per partition, in the order
 * of `items`.
 * Partitions that failed with a retriable error are requested again. Rejects only if no node responds at all.
 */
export async function atLeaders<T extends TopicPartition, R extends object>(
  cluster: Cluster,
  items: readonly T[],
  work: {
    /** The text before the partition's name in its error, such as "delete records of". */
    what: string;
    /** The result's other fields where the partition has an error. */
    failed: R;
    /** Sends the request for the partitions that this node leads, and returns their results. */
    ask(nodeId: number, ofLeader: readonly T[]): Promise<(Refusal & R)[]>;
  },
): Promise<(PartitionOutcome & R)[]> {
  const outcomes = new Map<string, PartitionOutcome & R>();
  const fail = ({ topic, partition }: TopicPartition, error: KafkaClientError): void => {
    outcomes.set(partitionName({ topic, partition }), { topic, partition, error, ...work.failed });
  };
  let remaining = [...items];
  const attempt = async (attemptIndex: number): Promise<void> => {
    let retriableError: KafkaClientError | undefined;
    const topics = [...new Set(remaining.map(({ topic }) => topic))];
    if (attemptIndex > 0 || topics.some((topic) => cluster.topic(topic) === undefined)) await cluster.metadata(topics);
    const recordError = (at: TopicPartition, error: KafkaClientError): void => {
      fail(at, error);
      if (isRetriable(error, attemptIndex)) retriableError = error;
    };
    const withLeader = remaining.filter((at) => {
      const info = cluster.topic(at.topic)?.partitions[at.partition];
      const code = info === undefined ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : KafkaError.LEADER_NOT_AVAILABLE;
      if (info !== undefined && info.leader >= 0) return true;
      recordError(at, refused(`${work.what} ${partitionName(at)}`, code));
      return false;
    });
    const byNode = Map.groupBy(
      withLeader,
      ({ topic, partition }) => cluster.topic(topic)!.partitions[partition]!.leader,
    );
    await Promise.all(
      [...byNode].map(async ([nodeId, ofLeader]) => {
        try {
          for (const { errorCode, ...answer } of await work.ask(nodeId, ofLeader)) {
            const error = errorCode === 0 ? null : refused(`${work.what} ${partitionName(answer)}`, errorCode);
            const result: Refusal & R = { errorCode, ...(answer as unknown as TopicPartition & R) };
            outcomes.set(partitionName(answer), { ...withoutCode(result), error });
            if (error !== null) recordError(answer, error);
          }
        } catch (error) {
          if (!isClientError(error)) throw error;
          for (const at of ofLeader) recordError(at, error);
        }
      }),
    );
    remaining = remaining.filter((at) => {
      const error = outcomes.get(partitionName(at))?.error;
      return error && isRetriable(error as KafkaClientError, attemptIndex);
    });
    // Throwing makes `cluster.retry` pause, and then run another attempt for the remaining partitions.
    if (retriableError !== undefined && remaining.length > 0) throw retriableError;
  };
  if (items.length > 0) {
    await cluster.retry(attempt).catch((error: unknown) => {
      // If every partition has a result, the errors are reported in those results.
      if (items.some((at) => !outcomes.has(partitionName(at)))) throw error;
    });
  }
  return items.map((at) => outcomes.get(partitionName(at))!);
}

function isRetriable(error: KafkaClientError, attemptIndex: number): boolean {
  if (error.code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return attemptIndex + 1 < UNKNOWN_TOPIC_ATTEMPTS;
  if (error.code === KafkaError.LEADER_NOT_AVAILABLE) return attemptIndex + 1 < NO_LEADER_ATTEMPTS;
  return error.retriable;
}

function withoutCode<R extends object>({ errorCode: _, ...rest }: Refusal & R): TopicPartition & R {
  return rest as unknown as TopicPartition & R;
}
