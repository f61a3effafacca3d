import { imageOf, record } from "@moldau/metadata";
import { createTestTelemetry } from "@moldau/telemetry";
import { type ControllerMetricsOptions, registerControllerMetrics } from "./controller-metrics";

it("reports kafka_exporter's metrics for the partitions without a leader, which no broker does", () => {
  const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
  const partition = (partitionId: number, leader: number, isr: number[]) =>
    record("PartitionRecord", {
      ...{ topicId, partitionId, leader, isr, replicas: [1, 2], addingReplicas: [], removingReplicas: [] },
      ...{ leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 0, directories: [] },
    });
  const records = [record("TopicRecord", { name: "t", topicId }), partition(0, 1, [1]), partition(1, -1, [])];
  const metadata = { image: imageOf(records, { offset: 1, epoch: 1 }) };
  const { metrics } = createTestTelemetry();
  const quorum = { isActive: true };
  registerControllerMetrics({ metrics, nodeId: 101, metadata, quorum } as ControllerMetricsOptions);
  const names = ["replicas", "in_sync_replica", "under_replicated_partition", "leader_is_preferred"];
  const read = () => names.flatMap((name) => [...metrics.read(`kafka_topic_partition_${name}`)]);
  expect(read()).toEqual([2, 0, 1, 0].map((value) => [["t", "1"], value]));
  quorum.isActive = false;
  expect(read()).toEqual([]);
});
