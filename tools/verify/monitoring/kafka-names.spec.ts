// Dashboards made for Kafka read these names, and none of this project's panels or alerts would miss most of them.
import { randomBytes } from "node:crypto";
import { createAdmin, createConsumer, createProducer, createWorker } from "@moldau/client";
import { createMetrics, createTestTelemetry } from "@moldau/telemetry";
import { startCluster } from "@moldau/testkit";
import { eventually } from "@moldau/e2e-support";
import { calls } from "../../../libs/sdk/client/src/calls";
import { Cluster as Connections } from "../../../libs/sdk/client/src/cluster";

it("has the metrics of Strimzi's and kafka_exporter's dashboards, once for each partition", async () => {
  const telemetry = { ...createTestTelemetry(), metrics: createMetrics({ process: true }) };
  const cluster = await startCluster({ telemetry, brokers: 3 });
  const client = { bootstrap: [...cluster.bootstrap] };
  const [admin, connections] = [createAdmin(client), new Connections(client)];
  try {
    await admin.createTopic({ name: "tight", assignments: [[1, 2]], configs: { "min.insync.replicas": "2" } });
    await admin.createTopic({ name: "roomy", assignments: [[1, 2, 3]], configs: { "min.insync.replicas": "2" } });
    // Another order leaves the leader where it is.
    await connections.callAny(calls.alterPartitionReassignments, {
      timeoutMs: connections.timeoutMs,
      topics: [{ name: "roomy", partitions: [{ partitionIndex: 0, replicas: [3, 2, 1] }] }],
    });
    await eventually(async () => {
      const lines = (await cluster.metrics()).split("\n");
      const values = (start: string) =>
        lines.filter((line) => line.startsWith(start)).map((line) => Number(line.split(" ").at(-1)));
      const byTopic = (name: string) => ["tight", "roomy"].flatMap((topic) => values(`${name}{topic="${topic}"`));
      const expected = {
        kafka_topic_partitions: [1, 1],
        kafka_topic_partition_replicas: [2, 3],
        kafka_topic_partition_in_sync_replica: [2, 3],
        kafka_topic_partition_leader_is_preferred: [1, 0],
        kafka_cluster_partition_atminisr: [1, 0],
        kafka_cluster_partition_underminisr: [0, 0],
      };
      expect(Object.fromEntries(Object.keys(expected).map((name) => [name, byTopic(name)]))).toEqual(expected);
      expect(values("kafka_controller_controllerstats_uncleanleaderelections_total ")).toEqual([0]);
      expect(values("kafka_log_logmanager_offlinelogdirectorycount ")).toEqual([0]);
      expect(values("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent ")).toHaveLength(1);
      expect(values("kafka_network_socketserver_networkprocessoravgidle_percent ")).toHaveLength(1);
    });
  } finally {
    await Promise.all([admin.close(), connections.close()]);
    await cluster.stop();
  }
}, 90_000);

it("counts what Kafka counts under these names", async () => {
  await using cluster = await startCluster();
  const client = { bootstrap: [...cluster.bootstrap] };
  await using admin = createAdmin(client);
  await using producer = createProducer(client);
  await admin.createTopic({
    name: "t",
    partitions: 1,
    configs: { "max.message.bytes": "200", "cleanup.policy": "compact" },
  });
  // Kafka counts the record without a key as a failed request, and the oversized one only as an error code.
  await expect(producer.send({ topic: "t", key: "k", value: randomBytes(1_000) })).rejects.toThrow();
  await expect(producer.send({ topic: "t", value: "v" })).rejects.toThrow();
  await using consumer = createConsumer({ ...client, groupId: "g", groupProtocol: "consumer" });
  await consumer.subscribe(["t"]);
  await eventually(async () => {
    await consumer.poll(10);
    expect((await cluster.metrics()).split("\n")).toEqual(
      expect.arrayContaining([
        'kafka_network_requestmetrics_errors_total{request="Produce",error="MESSAGE_TOO_LARGE"} 1',
        'kafka_server_brokertopicmetrics_failedproducerequests_total{topic="t"} 1',
        "kafka_coordinator_group_groupmetadatamanager_numgroups 0",
        'kafka_server_group_coordinator_metrics_group_count{protocol="consumer"} 1',
        "kafka_server_group_coordinator_metrics_group_completed_rebalance_count 0",
        expect.stringMatching(/^kafka_server_group_coordinator_metrics_consumer_group_rebalance_count [1-9]/),
      ]),
    );
  });
});

it("counts share requests for each topic, not for each partition, and dead letters by group", async () => {
  await using cluster = await startCluster();
  const client = { bootstrap: [...cluster.bootstrap] };
  await using admin = createAdmin(client);
  await using producer = createProducer(client);
  const queue = await admin.createQueue({ name: "jobs", partitions: 8, attempts: 1 });
  await producer.send({ topic: "jobs", value: "v" });
  const stopping = new AbortController();
  const running = createWorker({ ...client, ...queue, signal: stopping.signal, onFailure: () => undefined }).run(() => {
    throw new Error("the job fails");
  });
  const sumOf = (text: string, start: string) =>
    text
      .split("\n")
      .filter((line) => line.startsWith(start))
      .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  const ofLetters = async () => {
    const text = await cluster.metrics();
    const names = ["recordcount", "totalproducerequests", "failedproducerequests"];
    return names.map((name) =>
      sumOf(text, `kafka_server_sharegroupmetrics_deadletterqueue${name}_total{group="jobs"}`),
    );
  };
  await eventually(async () => expect(await ofLetters()).toEqual([1, 1, 0]));
  stopping.abort();
  await running;
  const text = await cluster.metrics();
  const atBroker = sumOf(text, "kafka_server_brokertopicmetrics_totalsharefetchrequests_total{");
  const atGateway = sumOf(text, 'kafka_network_requestmetrics_requests_total{request="ShareFetch"');
  expect(atBroker).toBeGreaterThan(0);
  // A long poll reaches the broker in a few calls.
  expect(atBroker).toBeLessThan(4 * atGateway);
});
