// A broker that restarts with another bucket than it had, or with none, must neither lose nor hide records.
import type { Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { ObjectStoreError } from "@moldau/object-store";
import { noContext } from "../testing/test-cluster";
import { FIRST_MS, tiered, TieredCluster, values } from "../testing/tiered-cluster";
import { consumeCommitted } from "../testing/transactional";

let cluster: TieredCluster;
beforeEach(async () => {
  cluster = new TieredCluster();
  await cluster.startBroker(1);
});
afterEach(() => cluster.stop());

const consume = async (topicId: Uuid, from = 0) => (await consumeCommitted(cluster, 1, topicId, { from })).values;
const down = () => Promise.reject(new ObjectStoreError("unavailable", "the store is down"));
const untilProblem = (topicId: Uuid, text: string, nodeId = 1) =>
  eventually(async () => expect((await cluster.described(nodeId, topicId)).remoteError).toContain(text));

/** 13 records, of which the first 10 are in the bucket only. */
async function history(): Promise<Uuid> {
  const topicId = cluster.createTopic("t", 1, [1], tiered);
  await cluster.produce(1, topicId, 0, 13);
  await cluster.untilLocalStart(1, topicId, 10);
  return topicId;
}

async function restartWith(objects: ReadonlyMap<string, Buffer>): Promise<Map<string, Buffer>> {
  await cluster.stopBroker(1);
  const former = await cluster.exchangeObjects(objects);
  await cluster.startBroker(1);
  return former;
}

it.each([
  ["has no cluster/owner", new Map<string, Buffer>()],
  ["belongs to another cluster", new Map([["cluster/owner", Buffer.from('{"generation":0,"id":"other"}')]])],
])("does not use a bucket that %s", async (problem, objects) => {
  const topicId = await history();
  const right = await restartWith(objects);
  await untilProblem(topicId, problem);
  await cluster.produce(1, topicId, 13, 23);
  expect(await cluster.offset(1, topicId, -2)).toBe("KAFKA_STORAGE_ERROR");
  expect(await restartWith(right)).toEqual(objects);
  await cluster.untilLocalStart(1, topicId, 20);
  expect(await consume(topicId)).toEqual(values(0, 23));
});

describe("an outdated copy of the bucket", () => {
  /** The bucket ends at 10, and the local log begins at 20. */
  async function withGap(): Promise<Uuid> {
    const topicId = await history();
    const outdated = await cluster.objects();
    await cluster.produce(1, topicId, 13, 23);
    await cluster.untilLocalStart(1, topicId, 20);
    await restartWith(outdated);
    await untilProblem(topicId, ".json ends at offset 10, but the local log begins at 20");
    return topicId;
  }

  it("keeps its records, and reads of the missing ones fail", async () => {
    const topicId = await withGap();
    expect(await cluster.keys("segments/")).toHaveLength(4);
    const offsets = [-2, FIRST_MS + 3, FIRST_MS + 15].map((timestamp) => cluster.offset(1, topicId, timestamp));
    expect(await Promise.all(offsets)).toEqual([0, 3, "CORRUPT_MESSAGE"]);
    for (const from of [0, 15]) await expect(consume(topicId, from)).rejects.toThrow("CORRUPT_MESSAGE");
    expect(await consume(topicId, 20)).toEqual(values(20, 23));
  });

  const request = (topicId: Uuid) => ({ timeoutMs: 30_000, partitions: [{ topicId, partition: 0, offset: 20 }] });
  it.each<[string, (topicId: Uuid) => unknown]>([
    ["DeleteRecords", (topicId) => cluster.broker(1).deleteRecords(request(topicId), noContext)],
    ["retention", () => cluster.configure("t", "retention.bytes", "100")],
    ["remote.log.delete.on.disable", () => cluster.configure("t", "remote.log.delete.on.disable", "true")],
  ])("is continued after %s has removed them", async (_, remove) => {
    const topicId = await withGap();
    await remove(topicId);
    await eventually(async () => expect(await cluster.keys("segments/")).toEqual([]));
    expect(await cluster.offset(1, topicId, -2)).toBe(20);
    await cluster.produce(1, topicId, 23, 27);
    await cluster.untilLocalStart(1, topicId, 25);
  });
});

it("lets the only replica lead after a crash while the store is down", async () => {
  const topicId = await history();
  await cluster.stopBroker(1);
  cluster.electUncleanly(topicId, 1);
  cluster.intercept = down;
  await cluster.startBroker(1);
  await untilProblem(topicId, "the store is down");
  await cluster.produce(1, topicId, 13, 23);
  cluster.intercept = () => undefined;
  await cluster.untilLocalStart(1, topicId, 20);
  expect(await consume(topicId)).toEqual(values(0, 23));
});

it("does not lead with a part of a compacted log whose download was interrupted", async () => {
  const configs = { "cleanup.policy": "compact", "moldau.remote.upload.interval.ms": "0" };
  const topicId = cluster.createTopic("t", 1, [1, 2], configs);
  cluster.elect(topicId, 0, 1, [1]);
  await eventually(async () => expect(await cluster.offset(1, topicId, -1)).toBe(0));
  await cluster.produce(1, topicId, 0, 10);
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(10));
  await cluster.stopBroker(1);

  // Without ELRs, the last member of the ISR is elected cleanly even if it has lost its disk.
  cluster.elect(topicId, 0, 2, [2]);
  let chunks = 0;
  cluster.intercept = (method, key) => (method === "get" && key.endsWith(".log") && ++chunks > 1 ? down() : undefined);
  await cluster.startBroker(2);
  await untilProblem(topicId, "the store is down", 2);
  await cluster.stopBroker(2);
  cluster.intercept = () => undefined;
  await cluster.startBroker(2);
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(10));
});

it.each([
  ["tiered", { "remote.storage.enable": "true" }],
  ["compacted", { "cleanup.policy": "compact" }],
])("stops a %s partition whose log turns out to be older than the bucket", async (_, configs) => {
  const topicId = cluster.createTopic("t", 1, [1, 2], { ...configs, "moldau.remote.upload.interval.ms": "0" });
  await cluster.startBroker(2);
  await cluster.produce(1, topicId, 0, 2);
  await cluster.stopBroker(2);
  cluster.elect(topicId, 0, 1, [1]);
  await cluster.produce(1, topicId, 2, 4);
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(4));
  await cluster.stopBroker(1);
  const segments = await cluster.keys("segments/");

  cluster.intercept = down;
  cluster.elect(topicId, 0, 2, [2]);
  await cluster.startBroker(2);
  await untilProblem(topicId, "the store is down", 2);
  await cluster.produce(2, topicId, 2, 6);
  cluster.intercept = () => undefined;
  await untilProblem(topicId, "the partition is stopped", 2);
  expect(await cluster.offset(2, topicId, -1)).toBe("NOT_LEADER_OR_FOLLOWER");
  expect(await cluster.keys("segments/")).toEqual(segments);
});

it("compares the snapshot of a disk with the bucket before it leads, although it has stayed in the ISR", async () => {
  const topicId = cluster.createTopic("t", 1, [1, 2], { ...tiered, "moldau.remote.upload.interval.ms": "0" });
  await cluster.startBroker(2);
  await cluster.produce(1, topicId, 0, 2);
  const snapshot = cluster.crashImage(2);
  await cluster.produce(1, topicId, 2, 4);
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(4));
  await cluster.stopBroker(1);
  await cluster.stopBroker(2);

  // The broker starts as a follower in the ISR, which must not count as having caught up with a leader.
  await cluster.startBroker(2, snapshot);
  cluster.elect(topicId, 0, 2, [2, 1]);
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(4));
  expect((await consumeCommitted(cluster, 2, topicId, { from: 0 })).values).toEqual(values(0, 4));
});
