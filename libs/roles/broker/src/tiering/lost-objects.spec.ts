// Objects that disappear from the bucket are noticed without a reader, and each remedy in the manual works.
import type { Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { ObjectStoreError } from "@moldau/object-store";
import { noContext } from "../testing/test-cluster";
import { tiered, TieredCluster, values } from "../testing/tiered-cluster";
import { consumeCommitted } from "../testing/transactional";

const compacted = { "cleanup.policy": "compact", "moldau.remote.upload.interval.ms": "0" };

let cluster: TieredCluster;
beforeEach(async () => {
  cluster = new TieredCluster({ "moldau.remote.storage.sweep.interval.ms": "20" });
  await cluster.startBroker(1);
});
afterEach(() => cluster.stop());

const consume = async (nodeId: number, topicId: Uuid, from = 0) =>
  (await consumeCommitted(cluster, nodeId, topicId, { from })).values;
const problemOf = async (topicId: Uuid, nodeId = 1) => (await cluster.described(nodeId, topicId)).remoteError;
const logs = async () => (await cluster.keys("segments/")).filter((key) => key.endsWith(".log"));

async function replaceCluster(config: Record<string, string>): Promise<void> {
  await cluster.stop();
  cluster = new TieredCluster(config);
  await cluster.startBroker(1);
}

async function untilManifestReads(count: number): Promise<void> {
  let reads = 0;
  cluster.intercept = (method) => void (method === "getVersioned" && reads++);
  await eventually(() => expect(reads).toBeGreaterThanOrEqual(count));
}

it.each([
  ["tiered", { "remote.storage.enable": "true", "moldau.remote.upload.interval.ms": "0" }],
  ["compacted", compacted],
])("lets the only replica of a %s topic lead after a crash, although its last index is lost", async (_, configs) => {
  const topicId = cluster.createTopic("t", 1, [1], configs);
  await cluster.produce(1, topicId, 0, 3);
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(3));
  await cluster.stopBroker(1);
  await cluster.bucket.deleteMany((await cluster.keys("segments/")).filter((key) => key.endsWith(".index")));
  cluster.electUncleanly(topicId, 1);
  await cluster.startBroker(1);
  await eventually(async () => expect(await consume(1, topicId)).toEqual(values(0, 3)));
});

it("keeps an inherited retention in the manifest, in case the broker's configuration file is lost", async () => {
  await replaceCluster({ "log.retention.hours": "720" });
  const topicId = cluster.createTopic("t", 1, [1], { "remote.storage.enable": "true" });
  await cluster.produce(1, topicId, 0, 1);
  await eventually(async () => expect((await cluster.manifest(topicId))?.retentionMs).toBe(720 * 3_600_000));
});

describe("a tiered partition", () => {
  /** Four remote segments of five records. */
  async function history(): Promise<Uuid> {
    const topicId = cluster.createTopic("t", 1, [1], tiered);
    await cluster.produce(1, topicId, 0, 23);
    await cluster.untilLocalStart(1, topicId, 20);
    return topicId;
  }

  it("reports a lost segment with its offsets, until the object is back", async () => {
    const topicId = await history();
    const key = (await logs())[1]!;
    const bytes = (await cluster.bucket.get(key))!;
    await cluster.bucket.put(key, bytes.subarray(0, 10));
    const problem = `${key} in /bucket has 10 bytes instead of ${bytes.length} (offsets 5 to 9)`;
    await eventually(async () => expect(await problemOf(topicId)).toContain(problem));
    await cluster.bucket.put(key, bytes);
    await eventually(async () => expect(await problemOf(topicId)).toBeUndefined());
  });

  it("continues its uploads, and is healthy once DeleteRecords has passed the lost segments", async () => {
    const topicId = await history();
    const keys = await logs();
    await cluster.stopBroker(1);
    await cluster.bucket.deleteMany([keys[0]!, keys[2]!]);
    await cluster.startBroker(1);
    const problem = "is missing (the first of 2 lost segments within offsets 0 to 14)";
    await eventually(async () => expect(await problemOf(topicId)).toContain(problem));
    await expect(consume(1, topicId)).rejects.toThrow("CORRUPT_MESSAGE");
    await cluster.produce(1, topicId, 23, 28);
    await cluster.untilLocalStart(1, topicId, 25);
    const partitions = [{ topicId, partition: 0, offset: 15 }];
    await cluster.broker(1).deleteRecords({ timeoutMs: 30_000, partitions }, noContext);
    await eventually(async () => expect(await problemOf(topicId)).toBeUndefined());
    expect(await consume(1, topicId, 15)).toEqual(values(15, 28));
  });

  it("reports the loss of all its objects while idle", async () => {
    const topicId = await history();
    const objects = await cluster.objects();
    await cluster.bucket.deleteMany([...(await cluster.keys("manifests/")), ...(await logs())]);
    await eventually(async () => expect(await problemOf(topicId)).toContain("4 lost segments within offsets 0 to 19"));
    expect(await cluster.offset(1, topicId, -2)).toBe(0);
    for (const [key, bytes] of objects) await cluster.bucket.put(key, bytes);
    await eventually(async () => expect(await problemOf(topicId)).toBeUndefined());
  });

  it.each([".index", ".page", ".json"])("rebuilds a corrupt or missing %s object for a reader", async (suffix) => {
    await replaceCluster({});
    const topicId = await history();
    const key = (await cluster.keys("")).find((each) => each.endsWith(suffix) && !each.startsWith("cluster/"))!;
    const corrupt = (await cluster.bucket.get(key))!.fill(7, 3, 4);
    for (const damage of [() => cluster.bucket.put(key, corrupt), () => cluster.bucket.delete(key)]) {
      await cluster.stopBroker(1);
      await damage();
      await cluster.startBroker(1);
      expect(await consume(1, topicId)).toEqual(values(0, 23));
      await eventually(async () => expect(String(await cluster.bucket.get(key))).toContain('{"format"'));
    }
  });

  it("keeps a local segment until its corrupt remote one is replaced", async () => {
    await replaceCluster({});
    const topicId = cluster.createTopic("t", 1, [1], { ...tiered, "local.retention.bytes": "-2" });
    await cluster.produce(1, topicId, 0, 13);
    await eventually(async () => expect(await cluster.offset(1, topicId, -6)).toBe(10));
    await cluster.stopBroker(1);
    const key = (await logs())[1]!;
    await cluster.bucket.put(key, (await cluster.bucket.get(key))!.fill(7, 65, 66));
    cluster.intercept = (method) => (method === "put" ? Promise.reject(new Error("no writes")) : undefined);
    cluster.configure("t", "local.retention.bytes", "1");
    await cluster.startBroker(1);
    await eventually(async () => expect(await problemOf(topicId)).toContain("no writes"));
    expect(await cluster.offset(1, topicId, -4)).toBe(5);
    cluster.intercept = () => undefined;
    await cluster.untilLocalStart(1, topicId, 10);
    expect(await consume(1, topicId)).toEqual(values(0, 13));
  });

  it.each<[string, (topicId: Uuid) => void]>([
    ["retention", () => cluster.configure("t", "retention.ms", "1")],
    ["turning tiering off", () => cluster.configure("t", "remote.storage.enable", "false")],
    ["deleting the topic", (topicId) => cluster.apply([record("RemoveTopicRecord", { topicId })])],
  ])("frees space in a full store by %s, also after a restart", async (_, remove) => {
    const topicId = await history();
    await cluster.stopBroker(1);
    const full = new ObjectStoreError("rejected", "over quota", { reason: "full" });
    cluster.intercept = (method) => (method === "put" || method === "swap" ? Promise.reject(full) : undefined);
    await cluster.startBroker(1);
    await eventually(async () => expect(await problemOf(topicId)).toContain("over quota"));
    expect(await consume(1, topicId)).toEqual(values(0, 23));
    remove(topicId);
    await eventually(async () => expect(await logs()).toEqual([]));
  });

  it("keeps its later segments if an earlier version of the manifest is put back", async () => {
    const topicId = await history();
    const key = (await cluster.keys("manifests/"))[0]!;
    const earlier = (await cluster.bucket.get(key))!;
    await cluster.produce(1, topicId, 23, 33);
    await cluster.untilLocalStart(1, topicId, 30);
    const segments = await logs();
    await cluster.bucket.put(key, earlier);
    await cluster.produce(1, topicId, 33, 38);
    await untilManifestReads(3);
    expect(await logs()).toEqual(expect.arrayContaining(segments));
    await cluster.untilLocalStart(1, topicId, 35);
    expect(await consume(1, topicId)).toEqual(values(0, 38));
  });

  it("deletes the segments after an earlier version of the manifest only when it has uploaded their records again", async () => {
    const interval = "moldau.remote.upload.interval.ms";
    const topicId = cluster.createTopic("t", 1, [1], { "remote.storage.enable": "true", [interval]: "0" });
    const untilUploaded = (offset: number) =>
      eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(offset));
    await cluster.produce(1, topicId, 0, 2);
    await untilUploaded(2);
    const key = (await cluster.keys("manifests/"))[0]!;
    const earlier = (await cluster.bucket.get(key))!;
    await cluster.produce(1, topicId, 2, 4);
    await untilUploaded(4);
    // Only a new leader trusts the earlier version, because a running one remembers what it has written.
    await cluster.stopBroker(1);
    await cluster.bucket.put(key, earlier);
    cluster.configure("t", interval, "3600000");

    const endsAtDeletions: (number | undefined)[] = [];
    cluster.intercept = async (method, keys) => {
      if (method === "deleteMany" && keys.includes(".log"))
        endsAtDeletions.push((await cluster.manifest(topicId))?.endOffset);
    };
    await cluster.startBroker(1);
    cluster.elect(topicId, 0, 1);
    await eventually(() => expect(endsAtDeletions).not.toEqual([]));
    expect(new Set(endsAtDeletions)).toEqual(new Set([4]));
  });

  it("does not list all segments at each attempt to purge a corrupt manifest", async () => {
    await replaceCluster({});
    const topicId = await history();
    await cluster.stopBroker(1);
    await cluster.bucket.put((await cluster.keys("manifests/"))[0]!, Buffer.from("corrupt"));
    cluster.apply([record("RemoveTopicRecord", { topicId })]);
    const list = jest.fn(cluster.bucket.list.bind(cluster.bucket));
    const { openStore, sizes } = cluster.tiering;
    cluster.tiering = {
      sizes,
      openStore: (...args) =>
        openStore!(...args).then((opened) => ({ ...opened, objects: { ...opened.objects, list } })),
    };
    await cluster.startBroker(1);
    await untilManifestReads(3);
    expect(list.mock.calls.filter(([prefix]) => prefix === "segments/")).toHaveLength(1);
  });

  it("begins with its local log after its manifest and segments were deleted", async () => {
    const topicId = await history();
    await cluster.stopBroker(1);
    await cluster.bucket.deleteMany([...(await cluster.keys("manifests/")), ...(await cluster.keys("segments/"))]);
    await cluster.startBroker(1);
    await cluster.produce(1, topicId, 23, 28);
    await cluster.untilLocalStart(1, topicId, 25);
    expect(await cluster.offset(1, topicId, -2)).toBe(20);
  });
});

describe("the copy of a compacted partition", () => {
  async function copied(): Promise<Uuid> {
    const topicId = cluster.createTopic("t", 1, [1], compacted);
    await cluster.produce(1, topicId, 0, 3);
    await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(3));
    return topicId;
  }

  it("is uploaded again if it has lost a segment", async () => {
    const topicId = await copied();
    const lost = await logs();
    await cluster.bucket.deleteMany(lost);
    await eventually(async () =>
      expect(lost.join()).not.toContain((await cluster.manifest(topicId))!.segments[0]!.name),
    );
    await cluster.stopBroker(1);
    cluster.electUncleanly(topicId, 2);
    await cluster.startBroker(2);
    await eventually(async () => expect(await consume(2, topicId)).toEqual(values(0, 3)));
  });

  it("keeps an empty leader waiting if it is damaged, until the operator deletes it", async () => {
    const topicId = await copied();
    await cluster.stopBroker(1);
    await cluster.bucket.deleteMany(await logs());
    cluster.electUncleanly(topicId, 2);
    await cluster.startBroker(2);
    await eventually(async () => expect(await problemOf(topicId, 2)).toContain("is missing"));
    expect(await cluster.offset(2, topicId, -1)).toBe("NOT_LEADER_OR_FOLLOWER");
    await cluster.stopBroker(2);
    await cluster.bucket.deleteMany([...(await cluster.keys("manifests/")), ...(await cluster.keys("segments/"))]);
    await cluster.startBroker(2);
    await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(0));
  });
});
