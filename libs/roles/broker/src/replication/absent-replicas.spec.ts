import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { noContext, TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";

const cluster = new TestCluster();
const { append } = requestsTo(() => cluster);
afterAll(() => cluster.stop());

it("notes how far a fenced replica reaches only after the in-sync followers have fetched", async () => {
  await Promise.all([1, 2, 3].map((nodeId) => cluster.startBroker(nodeId)));
  const topicId = cluster.createTopic("orders", 1, [1, 2, 3]);
  expect(await append(1, topicId, batch(["a"]))).toBe(0);
  const request = { partitions: [{ topicId, partition: 0, batchOffsets: [] }], includeSetAside: false };
  const described = async () => (await cluster.broker(2).describeReplicas(request, noContext)).logs[0];

  const releaseFollower = cluster.holdMetadata(3);
  await cluster.stopBroker(1);
  cluster.apply([record("FenceBrokerRecord", { id: 1, epoch: cluster.image.brokers.get(1)!.epoch })]);
  cluster.elect(topicId, 0, 2, [2, 3]);
  const { leaderEpoch } = cluster.image.partition(topicId, 0)!;
  await eventually(async () => expect(await described()).toMatchObject({ leaderEpoch, absent: [] }));

  releaseFollower();
  await eventually(async () => expect((await described())?.absent).toMatchObject([{ brokerId: 1, offset: 1 }]));
});
