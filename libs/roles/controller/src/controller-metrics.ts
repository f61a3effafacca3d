import { NO_NODE, type NodeId } from "@moldau/base";
import { hasRole, type MetadataImage, type PartitionImage } from "@moldau/metadata";
import type { GaugeReading, Metrics } from "@moldau/telemetry";
import { tenantsOf, topicUsageOf } from "@moldau/tenants";
import type { ControllerQueue } from "./metadata/controller-queue";
import type { MetadataLog } from "./metadata/metadata-log";
import type { Quorum } from "./quorum";

export interface ControllerMetricsOptions {
  metrics: Metrics;
  nodeId: NodeId;
  metadata: Pick<MetadataLog, "image">;
  quorum: Pick<Quorum, "isActive" | "leaderId" | "epoch" | "describe">;
  queue: Pick<ControllerQueue, "commitLatencyMs">;
}

interface Counts {
  activeBrokers: number;
  fencedBrokers: number;
  topics: number;
  partitions: number;
  offline: number;
  notPreferred: number;
}

/**
 * The controller's metrics, with the names of Kafka's JMX exporter. Only the active controller reports the metrics of the cluster, so that
 * their sum over all controllers is right. The metrics of quorum members have the node id as a label.
 */
export function registerControllerMetrics(options: ControllerMetricsOptions): void {
  const { metrics, nodeId, metadata, quorum, queue } = options;
  const controller = (name: string, help: string, count: (counts: Counts) => number) =>
    metrics.gauge(`kafka_controller_kafkacontroller_${name}`, help, [], () =>
      quorum.isActive ? [[[], count(countsOf(metadata.image))]] : [],
    );
  metrics.gauge(
    "kafka_controller_kafkacontroller_activecontrollercount",
    "1 on the active controller, 0 on the others.",
    [],
    () => [[[], quorum.isActive ? 1 : 0]],
  );
  controller("activebrokercount", "Brokers that are not fenced.", (counts) => counts.activeBrokers);
  controller("fencedbrokercount", "Registered brokers that are fenced.", (counts) => counts.fencedBrokers);
  controller("globaltopiccount", "Topics in the cluster.", (counts) => counts.topics);
  controller("globalpartitioncount", "Partitions in the cluster.", (counts) => counts.partitions);
  controller("offlinepartitionscount", "Partitions without a leader.", (counts) => counts.offline);
  controller(
    "preferredreplicaimbalancecount",
    "Partitions whose leader is not the preferred replica.",
    (counts) => counts.notPreferred,
  );

  metrics.gauge("kafka_topic_partitions", "Partitions of the topic.", ["topic"], function* () {
    if (!quorum.isActive) return;
    for (const { name, partitions } of metadata.image.topicsById.values()) yield [[name], partitions.length] as const;
  });
  // Leaders report these for their partitions. kafka_exporter also has them for a partition without a leader, so alerts rely on that.
  const ofOffline = (name: string, help: string, value: (state: PartitionImage) => number) =>
    metrics.gauge(`kafka_topic_partition_${name}`, help, ["topic", "partition"], function* () {
      if (!quorum.isActive || countsOf(metadata.image).offline === 0) return;
      for (const { name: topic, partitions } of metadata.image.topicsById.values())
        for (const [partition, state] of partitions.entries())
          if (state.leader === NO_NODE) yield [[topic, String(partition)], value(state)] as const;
    });
  ofOffline("replicas", "Replicas of the partition.", ({ replicas }) => replicas.length);
  ofOffline("in_sync_replica", "Replicas in the ISR.", ({ isr }) => isr.length);
  ofOffline(
    "under_replicated_partition",
    "1 where a replica is out of the ISR, even one that a reassignment adds.",
    ({ isr, replicas }) => Number(isr.length < replicas.length),
  );
  ofOffline("leader_is_preferred", "1 where the preferred replica is the leader.", () => 0);
  metrics.gauge("moldau_tenant_partitions", "Partitions of a tenant's topics.", ["tenant"], function* () {
    if (!quorum.isActive) return;
    for (const { name, isDeleted } of tenantsOf(metadata.image).values())
      if (!isDeleted) yield [[name], topicUsageOf(metadata.image, name).partitions] as const;
  });
  metrics.gauge("kafka_broker_info", "1 for each broker that is not fenced.", ["id"], function* () {
    if (!quorum.isActive) return;
    for (const node of metadata.image.brokers.values()) {
      if (hasRole(node, "broker") && !node.fenced) yield [[String(node.nodeId)], 1] as const;
    }
  });
  const member = (name: string, help: string, read: () => number) =>
    metrics.gauge(`kafka_server_raftmetrics_${name}`, help, ["node_id"], (): GaugeReading[] => [
      [[String(nodeId)], read()],
    ]);
  member("current_leader", "Node id of the leader of the metadata quorum; -1 if unknown.", () => quorum.leaderId);
  member("current_epoch", "Epoch of the metadata quorum.", () => quorum.epoch);
  member("high_watermark", "Offset below which the metadata log is committed.", () => quorum.describe().highWatermark);
  member("log_end_offset", "End offset of this member's metadata log.", () => quorum.describe().logEndOffset);
  member("commit_latency_avg", "Average time from a proposal to its commit. Unit: ms.", () => queue.commitLatencyMs);
  member("number_of_voters", "Voters of the metadata quorum.", () => quorum.describe().voters.length);
  member("current_vote", "Node id that this member has voted for; -1 for none.", () => quorum.describe().votedId);
  metrics.gauge(
    "kafka_server_raftmetrics_current_state",
    "Always 1; the label holds this member's state.",
    ["node_id", "current_state"],
    () => [[[String(nodeId), quorum.describe().state], 1]],
  );
}

/** Counted once for each image, for all metrics. */
const counted = new WeakMap<MetadataImage, Counts>();

function countsOf(image: MetadataImage): Counts {
  const known = counted.get(image);
  if (known !== undefined) return known;
  const counts: Counts = {
    activeBrokers: 0,
    fencedBrokers: 0,
    topics: image.topicsById.size,
    partitions: 0,
    offline: 0,
    notPreferred: 0,
  };
  for (const node of image.brokers.values()) {
    if (!hasRole(node, "broker")) continue;
    if (node.fenced) counts.fencedBrokers++;
    else counts.activeBrokers++;
  }
  for (const topic of image.topicsById.values()) {
    for (const partition of topic.partitions) {
      counts.partitions++;
      if (partition.leader === NO_NODE) counts.offline++;
      if (partition.leader !== partition.replicas[0]) counts.notPreferred++;
    }
  }
  counted.set(image, counts);
  return counts;
}
