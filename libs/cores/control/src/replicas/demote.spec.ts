import { type Demotions, partitionKey } from "@moldau/metadata";
import { heartbeat } from "../nodes/heartbeat";
import { NodeSessions } from "../nodes/sessions";
import { on, World } from "../testing/world";
import { balanceLeaders } from "./elect-leaders";

const diskOf = (nodeId: number) => `${nodeId}A`.padStart(22, "D");
const full = (nodeId: number): Demotions => ({ fullLogDirs: [diskOf(nodeId)], partitions: [] });
let world: World;

function report(nodeId: number, demotions?: Demotions): number {
  const nodeEpoch = world.image.brokers.get(nodeId)!.epoch;
  const state = { metadataOffset: nodeEpoch, wantFence: false, wantShutDown: false, offlineLogDirs: [] };
  const request = { nodeId, nodeEpoch, demotions, ...state };
  const { records } = heartbeat(world.image, world.settings, new NodeSessions(9_000), request, 0);
  world.apply(records);
  return records.length;
}
const leaders = (topic = "t") => world.image.topicsByName.get(topic)!.partitions.map(({ leader }) => leader);
const balance = () => world.decide(balanceLeaders(world.image, world.settings, { imbalancePercent: 0, limit: 10 }));

beforeEach(() => {
  world = new World();
  for (const nodeId of [1, 2, 3]) world.node(nodeId, { logDirs: [diskOf(nodeId)] });
  world.create({ assignments: on([1, 2, 3], [1, 3, 2]) });
});

test("a broker with a full disk hands over its partitions until it has space", () => {
  report(1, full(1));
  expect(world.partition("t")).toBe("2/1,2,3/");
  expect(report(1, full(1))).toBe(0);
  balance();
  expect(leaders()).toEqual([2, 3]);
  report(1);
  balance();
  expect(leaders()).toEqual([1, 1]);
});

test("a single replica can be demoted", () => {
  const topicId = world.image.topicsByName.get("t")!.id;
  report(1, { fullLogDirs: [], partitions: [partitionKey({ topicId, partition: 1 })] });
  expect(leaders()).toEqual([1, 3]);
});

test("a demoted replica is elected last", () => {
  report(2, full(2));
  world.fence(1);
  expect(leaders()).toEqual([3, 3]);
  world.fence(3);
  expect(leaders()).toEqual([2, 2]);
});

test("the leader stays while all replicas are demoted", () => {
  for (const nodeId of [3, 2, 1]) report(nodeId, full(nodeId));
  expect(leaders()).toEqual([1, 1]);
  report(3);
  report(1, full(1));
  expect(leaders()).toEqual([3, 3]);
});

test("new partitions avoid a full broker, which leads none of them", () => {
  report(1, full(1));
  world.create({ name: "placed", numPartitions: 6, replicationFactor: 2 }, { name: "own", assignments: on([1, 2]) });
  expect(world.image.topicsByName.get("placed")!.partitions.flatMap(({ replicas }) => replicas)).not.toContain(1);
  expect(leaders("own")).toEqual([2]);
});
