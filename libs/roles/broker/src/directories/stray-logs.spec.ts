import { readdirSync } from "node:fs";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";

let cluster: TestCluster;
beforeEach(() => void (cluster = new TestCluster()));
afterEach(() => cluster.stop());
const { append } = requestsTo(() => cluster);
const logsOfBroker1 = () =>
  readdirSync(cluster.directory("1"))
    .filter((name) => name.startsWith("t-"))
    .map((name) => name.replace(/\.\w{32}/, ""))
    .sort();

it("a returning broker deletes only the logs whose records are safely elsewhere", async () => {
  for (const id of [1, 2]) await cluster.startBroker(id);
  const lost = cluster.createTopic("t-lost", 1, [1]);
  const weak = cluster.createTopic("t-weak", 1, [1, 2]);
  const safe = cluster.createTopic("t-safe", 1, [1, 2]);
  for (const topic of [lost, weak, safe]) expect(await append(1, topic, batch(["a"]))).toBe(0);
  await cluster.stopBroker(1);
  const place = (topicId: string, replicas: number[]) =>
    cluster.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, replicas, isr: [2], leader: 2 })]);
  place(lost, [2]);
  place(weak, [2, 3]);
  place(safe, [2]);
  await eventually(async () => expect(await append(2, lost, batch(["other", "records"]))).toBe(0));

  await cluster.startBroker(1);
  await eventually(() => expect(logsOfBroker1()).toEqual(["t-lost-0-stray", "t-weak-0-stray"]));
  place(weak, [2]);
  await eventually(() => expect(logsOfBroker1()).toEqual(["t-lost-0-stray"]));
});

it.each([
  [true, []],
  [false, ["t-gone-0-stray"]],
])("a topic that is gone after a restart is freed only with the controller's proof (%s)", async (isProven, kept) => {
  cluster.hasAppliedMetadata = isProven;
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t-gone", 1, [1]);
  expect(await append(1, topicId, batch(["a"]))).toBe(0);
  await cluster.stopBroker(1);
  cluster.apply([record("RemoveTopicRecord", { topicId })]);
  await cluster.startBroker(1);
  await eventually(() => expect(logsOfBroker1()).toEqual(kept));
});
