import { rmSync } from "node:fs";
import { join } from "node:path";
import { KafkaError, type Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { ObjectStoreError } from "@moldau/object-store";
import { buildBatch } from "@moldau/record-batch";
import { bucketPartitionOf, encodeManifest, manifestKey } from "@moldau/tiering";
import { noContext, readOf } from "../testing/test-cluster";
import { FIRST_MS, tiered, TieredCluster, values } from "../testing/tiered-cluster";
import { appendTo, consumeCommitted, endTransaction, transactionalBatch } from "../testing/transactional";

let cluster: TieredCluster;
beforeEach(() => {
  cluster = new TieredCluster();
});
afterEach(() => cluster.stop());

const consume = async (nodeId: number, topicId: Uuid, from = 0) =>
  (await consumeCommitted(cluster, nodeId, topicId, { from })).values;
const down = () => Promise.reject(new ObjectStoreError("unavailable", "the store is down"));

/** 53 records on broker 1, of which the first 50 are in the bucket only. */
async function history(configs: Record<string, string> = {}): Promise<Uuid> {
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t", 1, [1], { ...tiered, ...configs });
  await cluster.produce(1, topicId, 0, 53);
  await cluster.untilLocalStart(1, topicId, 50);
  return topicId;
}

async function appendUnreplicated(nodeId: number, topicId: Uuid, count: number): Promise<void> {
  const records = [{ value: Buffer.from("lost"), timestamp: FIRST_MS }];
  for (let i = 0; i < count; i++) await appendTo(cluster, nodeId, topicId, buildBatch({ records }), { acks: 1 });
}

async function deleteRecords(topicId: Uuid, offset: number) {
  const request = { timeoutMs: 30_000, partitions: [{ topicId, partition: 0, offset }] };
  return (await cluster.broker(1).deleteRecords(request, noContext)).partitions[0]!;
}

it("serves records, searches and Kafka's special offsets from both tiers, also after a restart", async () => {
  const topicId = await history();
  const check = async () => {
    expect(await consume(1, topicId)).toEqual(values(0, 53));
    const timestamps = [-2, -3, -4, -5, -6, FIRST_MS + 17, FIRST_MS + 51, FIRST_MS + 99];
    const offsets = await Promise.all(timestamps.map((timestamp) => cluster.offset(1, topicId, timestamp)));
    expect(offsets).toEqual([0, 52, 50, 49, 50, 17, 51, -1]);
  };
  await check();
  expect((await cluster.manifest(topicId))!.pages).toHaveLength(3);
  await cluster.stopBroker(1);
  await cluster.startBroker(1);
  await check();
});

it("downloads each object once for ten readers", async () => {
  const topicId = await history();
  const gets: string[] = [];
  cluster.intercept = (method, key) => void (method === "get" && key.endsWith(".log") && gets.push(key));
  const read = await Promise.all(Array.from({ length: 10 }, () => consume(1, topicId)));
  expect(read).toEqual(Array(10).fill(values(0, 53)));
  // Ten segments of three chunks.
  expect(gets).toHaveLength(30);
});

it("keeps the bytes of a response while the memory of evicted chunks is reused", async () => {
  cluster = new TieredCluster({ "moldau.remote.storage.cache.bytes": `${16 * 1024 * 1024}` });
  cluster.tiering = { ...cluster.tiering, sizes: { ...cluster.tiering.sizes!, chunkBytes: 1024 * 1024 } };
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t", 1, [1], { ...tiered, "internal.segment.bytes": "3000000" });
  for (let offset = 0; offset <= 25; offset++) {
    await appendTo(cluster, 1, topicId, buildBatch({ records: [{ value: Buffer.alloc(530_000, offset) }] }));
  }
  await cluster.untilLocalStart(1, topicId, 25);
  const responses = [];
  for (let fetchOffset = 0; fetchOffset < 25; fetchOffset++) {
    const releases: (() => void)[] = [];
    const call = { ...noContext, lend: (release: () => void) => void releases.push(release) };
    const request = readOf(topicId, { fetchOffset, maxWaitMs: 5_000 });
    responses.push((await cluster.brokerInProcess(1).read(request, call)).partitions[0]!.records[0]!);
    // Only the first response is still being sent.
    if (fetchOffset > 0) for (const release of releases) release();
  }
  expect([responses[0]!.at(1_000), responses.at(-1)!.at(1_000)]).toEqual([0, 24]);
  expect(new Set(responses.map(({ buffer }) => buffer)).size).toBeLessThan(25);
});

it("keeps what is not uploaded while the store is down, serves new records, and reports why", async () => {
  const topicId = await history();
  const other = cluster.createTopic("local", 1, [1]);
  cluster.intercept = down;
  await cluster.produce(1, topicId, 53, 70);
  await cluster.produce(1, other, 0, 1);
  expect(await consume(1, topicId, 50)).toEqual(values(50, 70));
  await eventually(async () =>
    expect((await cluster.described(1, topicId)).remoteError).toContain("the store is down"),
  );
  expect((await cluster.described(1, topicId)).uploadLagBytes).toBeGreaterThan(1_000);
  expect((await deleteRecords(topicId, 10)).errorCode).toBe(KafkaError.KAFKA_STORAGE_ERROR);

  // A download that never ends does not delay the other partition of a fetch.
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  cluster.intercept = () => resumed;
  const partitions = [...readOf(topicId).partitions, ...readOf(other).partitions];
  const reply = await cluster.broker(1).read(readOf(topicId, { partitions, maxWaitMs: 60_000 }), noContext);
  expect(reply.partitions.map(({ errorCode, records }) => [errorCode, records.length])).toEqual([
    [0, 0],
    [0, 1],
  ]);
  resume();
  await cluster.untilLocalStart(1, topicId, 65);
  expect(await consume(1, topicId)).toEqual(values(0, 70));
  await eventually(async () => expect((await cluster.described(1, topicId)).remoteError).toBeUndefined());
});

it("names a missing or corrupt segment", async () => {
  const topicId = await history();
  const key = (await cluster.keys("")).find((each) => each.endsWith(".log"))!;
  const corrupt = (await cluster.bucket.get(key))!.fill(7, 3, 4);
  for (const damage of [() => cluster.bucket.put(key, corrupt), () => cluster.bucket.delete(key)]) {
    await cluster.stopBroker(1);
    await damage();
    await cluster.startBroker(1);
    await expect(consume(1, topicId)).rejects.toThrow("CORRUPT_MESSAGE");
    expect((await cluster.described(1, topicId)).remoteError).toContain(key);
  }
});

it("applies DeleteRecords and retention to the bucket, and leaves no object of a deleted topic", async () => {
  const topicId = await history();
  const logs = async () => (await cluster.keys("segments/")).filter((key) => key.endsWith(".log"));
  expect(await deleteRecords(topicId, 22)).toMatchObject({ errorCode: 0, lowWatermark: 22 });
  await expect(consume(1, topicId, 21)).rejects.toThrow("OFFSET_OUT_OF_RANGE");
  expect(await consume(1, topicId, 22)).toEqual(values(22, 53));
  expect(await cluster.offset(1, topicId, FIRST_MS)).toBe(22);
  await eventually(async () => expect(await logs()).toHaveLength(6));

  cluster.configure("t", "retention.bytes", "700");
  await eventually(async () => expect(await logs()).toHaveLength(2));
  expect(await cluster.offset(1, topicId, -2)).toBe(40);
  cluster.configure("t", "retention.ms", "1000");
  await eventually(async () => expect(await cluster.keys("segments/")).toEqual([]));
  expect(await cluster.offset(1, topicId, -2)).toBe(53);

  cluster.configure("t", "retention.ms", "-1");
  await cluster.produce(1, topicId, 53, 65);
  await cluster.untilLocalStart(1, topicId, 58);
  cluster.apply([record("RemoveTopicRecord", { topicId })]);
  await eventually(async () => expect(await cluster.keys("")).toEqual(["cluster/owner"]));
});

it("deletes the remote segments of a topic that is no longer tiered", async () => {
  const topicId = await history();
  cluster.configure("t", "remote.storage.enable", "false");
  expect(await cluster.offset(1, topicId, -2)).toBe(50);
  await eventually(async () => expect(await cluster.keys("segments/")).toEqual([]));
  cluster.configure("t", "remote.storage.enable", "true");
  await cluster.produce(1, topicId, 53, 62);
  await cluster.untilLocalStart(1, topicId, 60);
  expect(await consume(1, topicId, 50)).toEqual(values(50, 62));
});

it("changes nothing in the bucket once a later leader has claimed the manifest", async () => {
  const topicId = await history();
  const manifest = (await cluster.manifest(topicId))!;
  const taken = { ...manifest, claim: { ...manifest.claim, leaderEpoch: 1, number: manifest.claim.number + 1 } };
  await cluster.bucket.put(manifestKey(bucketPartitionOf({ topicId, partition: 0 })), encodeManifest(taken));
  await cluster.produce(1, topicId, 53, 65);
  await eventually(async () => expect((await cluster.described(1, topicId)).remoteError).toContain("epoch 1"));
  expect((await deleteRecords(topicId, 10)).errorCode).not.toBe(0);
  expect(await cluster.manifest(topicId)).toEqual(taken);
  expect(await cluster.offset(1, topicId, -4)).toBe(50);
});

it.each(["false", "true"])(
  "starts a new replica at the tail, with its producers (last tiered offset: %s)",
  async (flag) => {
    cluster = new TieredCluster({ "follower.fetch.last.tiered.offset.enable": flag });
    await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
    const topicId = cluster.createTopic("t", 1, [1], { ...tiered, "local.retention.bytes": "900" });
    const first = () => transactionalBatch("v0", { producerId: 7, baseSequence: 0, transactional: false });
    await appendTo(cluster, 1, topicId, first());
    await cluster.produce(1, topicId, 1, 53);
    await cluster.untilLocalStart(1, topicId, 40);
    await eventually(async () => expect(await cluster.offset(1, topicId, -6)).toBe(50));
    cluster.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, replicas: [1, 2] })]);
    await eventually(() => expect(cluster.image.partition(topicId, 0)!.isr).toEqual([1, 2]));
    cluster.elect(topicId, 0, 2);
    expect(await cluster.offset(2, topicId, -4)).toBe(flag === "true" ? 50 : 40);
    expect(await appendTo(cluster, 2, topicId, first())).toBe(0);
    await cluster.produce(2, topicId, 53, 75);
    await cluster.untilLocalStart(2, topicId, 60);
    expect(await consume(2, topicId)).toEqual(values(0, 75));
  },
);

it("takes the producers from the bucket if a diverged replica ends exactly at the leader's local start", async () => {
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
  const topicId = cluster.createTopic("t", 1, [2, 1], tiered);
  await cluster.stopBroker(1);
  await appendUnreplicated(2, topicId, 10);
  await cluster.stopBroker(2);
  cluster.elect(topicId, 0, 1, [1]);
  await cluster.startBroker(1);
  await eventually(async () => expect(await cluster.offset(1, topicId, -1)).toBe(0));
  const first = () => transactionalBatch("v0", { producerId: 7, baseSequence: 0, transactional: false });
  await appendTo(cluster, 1, topicId, first());
  await cluster.produce(1, topicId, 1, 12);
  await cluster.untilLocalStart(1, topicId, 10);
  await cluster.startBroker(2);
  await eventually(() => expect(cluster.image.partition(topicId, 0)!.isr).toContain(2));
  cluster.elect(topicId, 0, 2);
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(12));
  expect(await appendTo(cluster, 2, topicId, first())).toBe(0);
});

it("continues from the bucket after an unclean election, and ends the transactions that are open there", async () => {
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t", 1, [1, 2], { ...tiered, "moldau.remote.upload.interval.ms": "0" });
  cluster.elect(topicId, 0, 1, [1]);
  await eventually(async () => expect(await cluster.offset(1, topicId, -1)).toBe(0));
  const write = (producerId: number) =>
    appendTo(cluster, 1, topicId, transactionalBatch(`t${producerId}`, { producerId, baseSequence: 0 }));
  await cluster.produce(1, topicId, 0, 4);
  for (const producerId of [1, 2, 3]) await write(producerId);
  await endTransaction(cluster, 1, topicId, { producerId: 1, commit: false });
  await endTransaction(cluster, 1, topicId, { producerId: 2, commit: true });
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(6));
  await cluster.untilLocalStart(1, topicId, 5);
  expect(await consume(1, topicId)).toEqual([...values(0, 4), "t2"]);
  await cluster.stopBroker(1);
  await cluster.startBroker(2);

  cluster.intercept = down;
  cluster.electUncleanly(topicId, 2);
  await eventually(async () => expect((await cluster.described(2, topicId)).remoteError).toContain("down"));
  expect(await cluster.offset(2, topicId, -1)).toBe("NOT_LEADER_OR_FOLLOWER");
  cluster.intercept = () => undefined;
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(8));
  await cluster.produce(2, topicId, 8, 10);
  expect(await consume(2, topicId)).toEqual([...values(0, 4), "t2", "v8", "v9"]);
});

it("keeps the bucket's records if an unclean leader has others at the same offsets", async () => {
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
  const topicId = cluster.createTopic("t", 1, [2, 1], tiered);
  await cluster.stopBroker(1);
  await appendUnreplicated(2, topicId, 14);
  await cluster.stopBroker(2);
  cluster.elect(topicId, 0, 1, [1]);
  await cluster.startBroker(1);
  await eventually(async () => expect(await cluster.offset(1, topicId, -1)).toBe(0));
  await cluster.produce(1, topicId, 0, 12);
  await cluster.untilLocalStart(1, topicId, 10);
  await cluster.stopBroker(1);
  cluster.electUncleanly(topicId, 2);
  await cluster.startBroker(2);
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(10));
  expect(await consume(2, topicId)).toEqual(values(0, 10));
});

it("copies a compacted log again after compaction, and downloads it to an empty leader", async () => {
  cluster = new TieredCluster({ "log.cleaner.backoff.ms": "10", "log.cleaner.dedupe.buffer.size": "12000" });
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
  const compacted = { "cleanup.policy": "compact", "internal.segment.bytes": "400", "min.cleanable.dirty.ratio": "0" };
  const topicId = cluster.createTopic("t", 1, [1], { ...compacted, "moldau.remote.upload.interval.ms": "0" });
  await cluster.produce(1, topicId, 0, 22);
  await eventually(async () =>
    expect(await cluster.manifest(topicId)).toMatchObject({ cleanOffset: 20, endOffset: 22 }),
  );
  await cluster.produce(1, topicId, 22, 23);
  await eventually(async () =>
    expect(await cluster.manifest(topicId)).toMatchObject({ cleanOffset: 20, endOffset: 23 }),
  );
  await cluster.stopBroker(1);
  // The new leader would otherwise compact the downloaded segments further, before or after the read.
  cluster.configure("t", "min.compaction.lag.ms", "3600000");
  cluster.electUncleanly(topicId, 2);
  await eventually(async () => expect(await consume(2, topicId)).toEqual(values(17, 23)));
  await cluster.produce(2, topicId, 23, 24);
});

it("reports its recovery without a follower, and then leads after a restart while the store is down", async () => {
  const topicId = await history();
  await cluster.stopBroker(1);
  cluster.electUncleanly(topicId, 2);
  cluster.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, replicas: [2, 1] })]);
  await cluster.startBroker(2);
  await eventually(() =>
    expect(cluster.image.partition(topicId, 0)).toMatchObject({ leaderRecoveryState: 0, isr: [2] }),
  );
  await cluster.stopBroker(2);
  cluster.intercept = down;
  await cluster.startBroker(2);
  await eventually(async () => expect(await cluster.offset(2, topicId, -1)).toBe(50));
});

it("leads a compacted log after a crash before its first checkpoint, while the store is down", async () => {
  cluster = new TieredCluster({ "replica.high.watermark.checkpoint.interval.ms": "3600000" });
  await cluster.startBroker(1);
  const compacted = { "cleanup.policy": "compact", "moldau.remote.upload.interval.ms": "0" };
  const topicId = cluster.createTopic("t", 1, [1], compacted);
  await cluster.produce(1, topicId, 0, 3);
  await eventually(async () => expect(await cluster.manifest(topicId)).toMatchObject({ endOffset: 3 }));
  const killed = cluster.crashImage(1);
  // The image stands for the original disk, and must not count as a copy.
  rmSync(join(killed[0]!, ".moldau_original_broker"));
  await cluster.stopBroker(1);
  cluster.intercept = down;
  cluster.electUncleanly(topicId, 1);
  await cluster.startBroker(1, killed);
  await eventually(async () => expect(await consume(1, topicId)).toEqual(values(0, 3)));
});

it("deletes the copy of a compacted topic on request, and keeps the local log", async () => {
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t", 1, [1], {
    "cleanup.policy": "compact",
    "moldau.remote.upload.interval.ms": "0",
  });
  await cluster.produce(1, topicId, 0, 2);
  await eventually(async () => expect((await cluster.manifest(topicId))?.endOffset).toBe(2));
  cluster.configure("t", "remote.log.copy.disable", "true");
  cluster.configure("t", "remote.log.delete.on.disable", "true");
  await eventually(async () => expect(await cluster.keys("segments/")).toEqual([]));
  await cluster.produce(1, topicId, 2, 3);
  expect(await cluster.manifest(topicId)).toMatchObject({ mode: "disabled", segments: [] });
  expect(await consume(1, topicId)).toEqual(values(0, 3));
});

it("does not count the delay of remote.copy.lag.ms as upload lag", async () => {
  await cluster.startBroker(1);
  const delayed = { ...tiered, "local.retention.bytes": "-2", "remote.copy.lag.ms": "3600000" };
  const topicId = cluster.createTopic("t", 1, [1], delayed);
  await cluster.produce(1, topicId, 0, 23);
  await eventually(async () => expect(await cluster.manifest(topicId)).toBeDefined());
  expect((await cluster.described(1, topicId)).uploadLagMs).toBe(0);
  cluster.intercept = down;
  cluster.configure("t", "remote.copy.lag.bytes", "500");
  await eventually(async () => expect((await cluster.described(1, topicId)).uploadLagMs).toBeGreaterThan(0));
});

it("opens the store again if its thread failed to start", async () => {
  const openStore = jest.fn(cluster.tiering.openStore!).mockImplementationOnce(down);
  cluster.tiering = { ...cluster.tiering, openStore };
  expect(await consume(1, await history())).toEqual(values(0, 53));
});

it("rejects a store without conditional writes and wrong credentials at startup, but not a store that is down", async () => {
  const { openStore } = cluster.tiering;
  cluster.intercept = () => Promise.reject(new ObjectStoreError("denied", "the secret key is wrong"));
  await expect(cluster.startBroker(1)).rejects.toThrow("moldau.remote.storage.url: the secret key is wrong");
  cluster.intercept = down;
  await cluster.startBroker(1);
  cluster.tiering = {
    openStore: async (...args) => ({ ...(await openStore!(...args)), enforcesConditions: async () => false }),
  };
  await expect(cluster.startBroker(2)).rejects.toThrow("does not enforce conditional writes");
});
