import type { Metrics } from "@moldau/telemetry";
import type { HostedPartition } from "./partitions/hosted-partition";
import type { Partitions } from "./partitions/partitions";
import type { ReplicaFetchers } from "./replication/replica-fetchers";
import { sharedGauges } from "./shared-gauges";

interface Observed {
  partitions: Partitions;
  fetchers: ReplicaFetchers;
  nowMs: () => number;
  transactionTimeoutMaxMs: number;
}

/**
 * Registers the gauges over a broker's partitions, which are computed at each scrape, and returns a function that removes
 * them. Brokers that share a process share the gauges, so `all` has one entry for each of them.
 */
export const partitionGauges = sharedGauges<Observed>((metrics, all) => {
  registerGauges(metrics, function* () {
    for (const some of all) yield* some.partitions.all();
  });
  metrics.gauge(
    "kafka_server_replicamanager_partitionswithlatetransactionscount",
    "Partitions led by this broker with an open transaction that its coordinator should have ended.",
    [],
    () => {
      let n = 0;
      for (const { partitions, nowMs, transactionTimeoutMaxMs } of all) {
        for (const { replica } of partitions.all()) {
          if (replica.isLeader && replica.hasLateTransaction(nowMs(), transactionTimeoutMaxMs)) n++;
        }
      }
      return [[[], n]];
    },
  );
  metrics.gauge(
    "kafka_server_replicafetchermanager_maxlag",
    "Lag of a follower on this broker, in records.",
    [],
    () => [[[], Math.max(0, ...[...all].map((some) => some.fetchers.maxLag()))]],
  );
  metrics.gauge(
    "moldau_replication_streamed_partitions",
    "Followers on this broker to which the leader pushes batches. The other followers fetch.",
    [],
    () => [[[], [...all].reduce((sum, { fetchers }) => sum + fetchers.streamedCount(), 0)]],
  );
});

function registerGauges(metrics: Metrics, all: () => Iterable<HostedPartition>): void {
  const count = (name: string, help: string, counts: (hosted: HostedPartition) => boolean) =>
    metrics.gauge(`kafka_server_replicamanager_${name}`, help, [], () => {
      let n = 0;
      for (const hosted of all()) if (counts(hosted)) n++;
      return [[[], n]];
    });
  count("partitioncount", "Replicas on this broker.", () => true);
  count("leadercount", "Partitions led by this broker.", ({ replica }) => replica.isLeader);
  count("underreplicatedpartitions", "Under-replicated partitions led by this broker.", isUnderReplicated);
  count(
    "underminisrpartitioncount",
    "Partitions led by this broker whose ISR is smaller than min.insync.replicas.",
    ({ replica }) => replica.isUnderMinIsr,
  );
  count(
    "atminisrpartitioncount",
    "Partitions led by this broker whose ISR size equals min.insync.replicas.",
    isAtMinIsr,
  );

  metrics.gauge(
    "kafka_server_replicamanager_produceridcount",
    "Producer ids tracked by the partitions on this broker.",
    [],
    () => {
      let n = 0;
      for (const { replica } of all()) n += replica.producers.size;
      return [[[], n]];
    },
  );
  metrics.gauge(
    "kafka_server_delayedoperationpurgatory_purgatorysize",
    "Waiting Produce and Fetch requests, one for each of their partitions.",
    ["delayedOperation"],
    () => {
      let appends = 0;
      let reads = 0;
      for (const hosted of all()) {
        appends += hosted.waitingAppends;
        reads += new Set(hosted.readWaits.all()).size;
      }
      return [
        [["Produce"], appends],
        [["Fetch"], reads],
      ];
    },
  );

  const perPartition = (name: string, help: string, value: (hosted: HostedPartition) => number | undefined) =>
    metrics.gauge(name, help, ["topic", "partition"], function* () {
      for (const hosted of all()) {
        const reading = value(hosted);
        if (reading !== undefined) yield [[hosted.topic, String(hosted.partition)], reading] as const;
      }
    });
  const onLeader = (value: (hosted: HostedPartition) => number) => (hosted: HostedPartition) =>
    hosted.replica.isLeader ? value(hosted) : undefined;
  perPartition("kafka_log_log_size", "Size of the partition's log in bytes.", ({ log }) => log.sizeBytes);
  perPartition(
    "kafka_log_log_logstartoffset",
    "Log start offset.",
    ({ remote, replica }) => (remote ?? replica).logStartOffset,
  );
  perPartition("kafka_log_log_logendoffset", "Log end offset.", ({ replica }) => replica.logEndOffset);
  perPartition(
    "kafka_topic_partition_current_offset",
    "High watermark on the leader.",
    onLeader(({ replica }) => replica.highWatermark),
  );
  perPartition(
    "kafka_topic_partition_oldest_offset",
    "Log start offset on the leader.",
    onLeader((hosted) => hosted.logStartOffset),
  );
  perPartition(
    "kafka_topic_partition_replicas",
    "Replicas of the partition.",
    onLeader(({ replica }) => replica.replicas.length),
  );
  perPartition(
    "kafka_cluster_partition_replicascount",
    "Replicas of the partition, without those that a reassignment adds.",
    onLeader(({ replica }) => replica.replicationFactor),
  );
  perPartition(
    "kafka_topic_partition_in_sync_replica",
    "Replicas in the ISR.",
    onLeader(({ replica }) => replica.isr.size),
  );
  const leaderFlag = (name: string, what: string, is: (hosted: HostedPartition) => boolean) =>
    perPartition(
      name,
      `1 where ${what}.`,
      onLeader((hosted) => (is(hosted) ? 1 : 0)),
    );
  leaderFlag(
    "kafka_topic_partition_under_replicated_partition",
    "a replica is out of the ISR, even one that a reassignment adds",
    ({ replica }) => replica.isr.size < replica.replicas.length,
  );
  leaderFlag("kafka_topic_partition_leader_is_preferred", "the preferred replica is the leader", isLedByPreferred);
  leaderFlag("kafka_cluster_partition_underminisr", "the ISR is below min ISR", ({ replica }) => replica.isUnderMinIsr);
  leaderFlag("kafka_cluster_partition_atminisr", "the ISR is at min ISR", isAtMinIsr);
}

function isAtMinIsr({ replica }: HostedPartition): boolean {
  return replica.isLeader && replica.isr.size === replica.effectiveMinIsr;
}

function isLedByPreferred({ replica }: HostedPartition): boolean {
  return replica.replicas[0] === replica.leaderId;
}

function isUnderReplicated({ replica }: HostedPartition): boolean {
  return replica.isLeader && replica.isr.size < replica.replicationFactor;
}
