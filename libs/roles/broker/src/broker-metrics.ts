import { KafkaError } from "@moldau/base";
import type { Cell, Metrics } from "@moldau/telemetry";

/** Counters of one topic. Their names are those that Kafka's JMX exporter rules produce. */
export interface TopicCells {
  messagesIn: Cell;
  bytesIn: Cell;
  bytesOut: Cell;
  produceRequests: Cell;
  fetchRequests: Cell;
  failedProduceRequests: Cell;
  failedFetchRequests: Cell;
  replicationBytesIn: Cell;
  replicationBytesOut: Cell;
}

export interface BrokerMetrics {
  ofTopic(topic: string): TopicCells;
  isrShrinks: Cell;
  isrExpands: Cell;
  partitionReads: Cell;
  streamPushes: Cell;
  streamFallbacks(reason: string): Cell;
  mirroredBytes(mirror: string): Cell;
  forgetTopic(topic: string): void;
}

const OF_PLACEMENT = [
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  KafkaError.UNKNOWN_TOPIC_ID,
  KafkaError.INCONSISTENT_TOPIC_ID,
  KafkaError.NOT_LEADER_OR_FOLLOWER,
  KafkaError.UNKNOWN_LEADER_EPOCH,
  KafkaError.FENCED_LEADER_EPOCH,
  KafkaError.REPLICA_NOT_AVAILABLE,
  KafkaError.KAFKA_STORAGE_ERROR,
];

/**
 * The results that Kafka does not count as failed requests, so alerts on those counters fire at the first one.
 * Source: ReplicaManager.appendToLocalLog, which does not see the wait for the followers.
 */
export const EXPECTED_OF_APPENDS: ReadonlySet<number> = new Set([
  ...OF_PLACEMENT,
  KafkaError.MESSAGE_TOO_LARGE,
  KafkaError.RECORD_LIST_TOO_LARGE,
  KafkaError.CORRUPT_MESSAGE,
  KafkaError.REQUEST_TIMED_OUT,
  KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  KafkaError.DUPLICATE_RESOURCE,
]);

/** Source: ReplicaManager.readFromLog. A new leader's OFFSET_NOT_AVAILABLE has no counterpart there. */
export const EXPECTED_OF_READS: ReadonlySet<number> = new Set([
  ...OF_PLACEMENT,
  KafkaError.NONE,
  KafkaError.OFFSET_OUT_OF_RANGE,
  KafkaError.OFFSET_MOVED_TO_TIERED_STORAGE,
  KafkaError.OFFSET_NOT_AVAILABLE,
]);

const BROKER_TOPIC = "kafka_server_brokertopicmetrics";

export function brokerMetrics(metrics: Metrics): BrokerMetrics {
  const perTopic = (name: string, help: string) => metrics.counter(`${BROKER_TOPIC}_${name}_total`, help, ["topic"]);
  const messagesIn = perTopic("messagesin", "Records appended by producers.");
  const bytesIn = perTopic("bytesin", "Bytes appended by producers.");
  const bytesOut = perTopic("bytesout", "Bytes read by consumers.");
  const produceRequests = perTopic("totalproducerequests", "Appends, one per partition of a request.");
  const fetchRequests = perTopic("totalfetchrequests", "Reads, one per partition of a request.");
  const failedProduce = perTopic(
    "failedproducerequests",
    "Failed appends, except for a moved leader, an offline disk, an oversized or corrupt batch, and failures of replication.",
  );
  const failedFetch = perTopic(
    "failedfetchrequests",
    "Failed reads, except for a moved leader, an offline disk, and an offset that is out of range.",
  );
  const replicationIn = perTopic("replicationbytesin", "Bytes that followers on this broker received.");
  const replicationOut = perTopic("replicationbytesout", "Bytes that leaders on this broker sent to followers.");
  const shrinks = metrics.counter(
    "kafka_server_replicamanager_isrshrinks_total",
    "Changes that removed replicas from the ISR of a partition that this broker leads.",
  );
  const expands = metrics.counter(
    "kafka_server_replicamanager_isrexpands_total",
    "Changes that added replicas to the ISR of a partition that this broker leads.",
  );
  const reads = metrics.counter(
    "moldau_broker_partition_reads_total",
    "Partitions that this broker examined for fetches and subscriptions, with or without records.",
  );
  const pushes = metrics.counter(
    "moldau_replication_stream_pushes_total",
    "Messages that leaders on this broker sent on replication streams.",
  );
  const fallbacks = metrics.counter(
    "moldau_replication_stream_fallbacks_total",
    "Times that a follower on this broker went back from a replication stream to fetching.",
    ["reason"],
  );
  const mirrored = metrics.counter(
    "moldau_mirror_copied_bytes_total",
    "Bytes that leaders on this broker have received from a mirror's source.",
    ["mirror"],
  );
  const cells = new Map<string, TopicCells>();
  return {
    isrShrinks: shrinks.cell(),
    isrExpands: expands.cell(),
    partitionReads: reads.cell(),
    streamPushes: pushes.cell(),
    streamFallbacks: (reason) => fallbacks.cell(reason),
    mirroredBytes: (mirror) => mirrored.cell(mirror),
    ofTopic(topic) {
      let found = cells.get(topic);
      if (!found) {
        found = {
          messagesIn: messagesIn.cell(topic),
          bytesIn: bytesIn.cell(topic),
          bytesOut: bytesOut.cell(topic),
          produceRequests: produceRequests.cell(topic),
          fetchRequests: fetchRequests.cell(topic),
          failedProduceRequests: failedProduce.cell(topic),
          failedFetchRequests: failedFetch.cell(topic),
          replicationBytesIn: replicationIn.cell(topic),
          replicationBytesOut: replicationOut.cell(topic),
        };
        cells.set(topic, found);
      }
      return found;
    },
    forgetTopic(topic) {
      cells.delete(topic);
      metrics.forget("topic", topic);
    },
  };
}
