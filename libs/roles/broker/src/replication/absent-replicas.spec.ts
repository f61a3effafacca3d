import { NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { noContext, TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";

let cluster: TestCluster;
let topicId: Uuid;
let releaseFollower: () => void;
const { append } = requestsTo(() => cluster);

// Broker 1 has led, and is fenced. Broker 3 does not learn of the next leader, so it does not fetch.
beforeEach(async () => {
  cluster = new TestCluster();
  await Promise.all([1, 2, 3].map((nodeId) => cluster.startBroker(nodeId)));
  topicId = cluster.createTopic("orders", 1, [1, 2, 3]);
  await append(1, topicId, batch(["a"]));
  releaseFollower = cluster.holdMetadata(3);
  await cluster.stopBroker(1);
  cluster.apply([record("FenceBrokerRecord", { id: 1, epoch: cluster.image.brokers.get(1)!.epoch })]);
});
afterEach(() => cluster.stop());

/** Returns the bounds that broker 2 reports in the new leader epoch. */
async function elect(leader: NodeId, isr: NodeId[]) {
  cluster.elect(topicId, 0, leader, isr);
  const { leaderEpoch } = cluster.image.partition(topicId, 0)!;
  const request = { partitions: [{ topicId, partition: 0, batchOffsets: [] }], includeSetAside: false };
  const described = async () => (await cluster.broker(2).describeReplicas(request, noContext)).logs[0];
  await eventually(async () => expect(await described()).toMatchObject({ leaderEpoch }));
  return (await described())?.absent;
}

describe.each([
  ["inside", [2, 3]],
  ["outside", [2]],
])("if a follower %s the ISR has not fetched, the bound of a fenced replica", (_, isr) => {
  beforeEach(() => elect(2, isr));

  it("ends when that follower leads", async () => {
    expect(await elect(3, [3])).toEqual([]);
    expect(await elect(NO_NODE, [])).toEqual([]);
  });

  it("holds until the next leader is elected, also after a restart", async () => {
    await cluster.stopBroker(2);
    await cluster.startBroker(2);
    expect(await elect(NO_NODE, [])).toMatchObject([{ brokerId: 1, offset: 1 }]);
    expect(await elect(3, [3])).toEqual([]);
  });

  it("is noted again in the leader's next epoch", async () => {
    await elect(3, [3]);
    expect(await elect(2, isr)).toMatchObject([{ brokerId: 1, offset: 1 }]);
  });
});

it("the bound of a fenced replica holds under later leaders once the other followers have fetched", async () => {
  await elect(2, [2, 3]);
  releaseFollower();
  expect(await append(2, topicId, batch(["b"]))).toBe(1);
  await elect(3, [2, 3]);
  expect(await elect(NO_NODE, [])).toMatchObject([{ brokerId: 1, offset: 1 }]);
});
