import { until } from "@moldau/e2e-support";
import { ApiKey, apis } from "@moldau/protocol";
import { FakeCluster } from "../testing/fake-cluster";
import { fetched } from "../testing/group-client";

let cluster: FakeCluster;
afterEach(() => cluster.stop());

/** Two groups have committed the offsets 4 and 7 long ago. The log has the offsets 5 to 8. */
async function start(options: Record<string, string> = {}) {
  cluster = new FakeCluster(1);
  const at = await cluster.startCoordinator(1, { "offsets.retention.check.interval.ms": "20", ...options });
  cluster.assignAll(1, 1);
  await at.ready();
  const partition = `${cluster.image.topicsByName.get("orders")!.id}:0`;
  cluster.starts.set(partition, 5);
  cluster.ends.set(partition, 9);
  // Version 1 of OffsetCommit has the time of the commit.
  const { writeRequest: write, readResponse: read } = apis.get(ApiKey.OffsetCommit)!;
  for (const [groupId, committedOffset] of Object.entries({ unread: 7, overtaken: 4 })) {
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset, commitTimestamp: 1 }] }];
    await at.call({ key: ApiKey.OffsetCommit, version: 1, write, read }, { groupId, topics });
  }
  await until(async () => (await fetched(at, "overtaken")) === -1);
  return { at, partition };
}

it("keeps an offset after its retention, until its records are deleted", async () => {
  const { at, partition } = await start();
  expect(await fetched(at, "unread")).toBe(7);
  cluster.starts.set(partition, 8);
  await until(async () => (await fetched(at, "unread")) === -1);
});

it("follows a retention that is set, even to the default's value", async () => {
  const { at } = await start({ "offsets.retention.minutes": "10080" });
  expect(await fetched(at, "unread")).toBe(-1);
});
