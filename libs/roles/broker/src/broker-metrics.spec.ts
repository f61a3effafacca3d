// What a broker says about its work: the metrics with Kafka's names, and the phases in its replies.
import { KafkaError } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { ObjectStoreError } from "@moldau/object-store";
import { noContext, readOf } from "./testing/test-cluster";
import { FIRST_MS, tiered, TieredCluster } from "./testing/tiered-cluster";

let cluster: TieredCluster;
beforeEach(async () => {
  cluster = new TieredCluster();
  await cluster.startBroker(1);
});
afterEach(() => cluster.stop());

function valueOf(name: string, firstLabel = "t"): number {
  const readings = [...cluster.nodes.get(1)!.telemetry.metrics.read(`kafka_${name}`)];
  return readings.find(([labels]) => labels[0] === firstLabel)![1];
}

it("counts a waiting fetch for each partition, and an offset that is out of range as no failure", async () => {
  const topicId = cluster.createTopic("t", 2, [1]);
  await cluster.produce(1, topicId, 0, 1);
  const { partitions } = await cluster.broker(1).read(readOf(topicId, { fetchOffset: 5 }), noContext);
  expect(partitions[0]!.errorCode).toBe(KafkaError.OFFSET_OUT_OF_RANGE);
  expect(valueOf("server_brokertopicmetrics_totalfetchrequests_total")).toBe(1);
  expect(valueOf("server_brokertopicmetrics_failedfetchrequests_total")).toBe(0);
  const request = readOf(topicId, { fetchOffset: 1, maxWaitMs: 60_000, minBytes: 1 });
  request.partitions.push({ ...request.partitions[0]!, partition: 1, fetchOffset: 0 });
  const waiting = cluster.broker(1).read(request, noContext);
  await eventually(() => expect(valueOf("server_delayedoperationpurgatory_purgatorysize", "Fetch")).toBe(2));
  await cluster.produce(1, topicId, 1, 2);
  await waiting;
});

it("counts a replica that is being added as kafka_exporter does, but not under the names of Kafka", async () => {
  const topicId = cluster.createTopic("t", 1, [1]);
  await cluster.produce(1, topicId, 0, 1);
  cluster.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, replicas: [1, 2], addingReplicas: [2] })]);
  await eventually(() => expect(valueOf("topic_partition_replicas")).toBe(2));
  expect(valueOf("topic_partition_under_replicated_partition")).toBe(1);
  expect(valueOf("cluster_partition_replicascount")).toBe(1);
});

it("counts failed uploads and failed deletions separately", async () => {
  const topicId = cluster.createTopic("t", 1, [1], tiered);
  const errors = () => ["copy", "delete"].map((what) => valueOf(`server_brokertopicmetrics_remote${what}errors_total`));
  const fail = (failing: string) => (method: string) => {
    if (method === failing) throw new ObjectStoreError("denied", "not allowed");
  };
  await cluster.produce(1, topicId, 0, 20);
  await cluster.untilLocalStart(1, topicId, 10);
  cluster.intercept = fail("deleteMany");
  const partitions = [{ topicId, partition: 0, offset: 10 }];
  await cluster.broker(1).deleteRecords({ timeoutMs: 30_000, partitions }, noContext);
  await eventually(() => expect(errors().map(Math.sign)).toEqual([0, 1]));
  cluster.intercept = fail("put");
  await cluster.produce(1, topicId, 20, 40);
  await eventually(() => expect(errors()[0]).toBeGreaterThan(0));
});

it("reports the wait for the bucket of a search that has timed out", async () => {
  const topicId = cluster.createTopic("t", 1, [1], tiered);
  await cluster.produce(1, topicId, 0, 20);
  await cluster.untilLocalStart(1, topicId, 10);
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  cluster.intercept = (method) => (method === "get" ? released : undefined);
  const partitions = [{ topicId, partition: 0, currentLeaderEpoch: -1, timestamp: FIRST_MS + 1 }];
  // eslint-disable-next-line tests/no-sleep -- The search must time out.
  const request = { replicaId: -1, isolationLevel: 0, timeoutMs: 50, partitions };
  const reply = await cluster.broker(1).listOffsets(request, noContext);
  release();
  expect(reply.partitions[0]!.errorCode).toBe(KafkaError.REQUEST_TIMED_OUT);
  expect([reply.phases!.downloadUs > 0, reply.phases!.diskUs]).toEqual([true, 0]);
});

it("names the follower for which a deletion has waited", async () => {
  for (const nodeId of [2, 3]) await cluster.startBroker(nodeId);
  const topicId = cluster.createTopic("t", 1, [1, 2, 3]);
  await cluster.produce(1, topicId, 0, 2);
  await cluster.stopBroker(3);
  const partitions = [{ topicId, partition: 0, offset: 1 }];
  // Follower 2 may need more than one attempt to report its new start.
  await eventually(async () => {
    // eslint-disable-next-line tests/no-sleep -- The deletion must time out.
    const { phases } = await cluster.broker(1).deleteRecords({ timeoutMs: 50, partitions }, noContext);
    expect([phases!.replicationUs > 0, phases!.peerId]).toEqual([true, 3]);
  });
});
