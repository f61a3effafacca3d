import type { MemoryDisk } from "@moldau/memory-disk";
import { appendOne, createLog, openStore, readAll, smallSegments, TOPIC_ID } from "../testing/harness";

const LOGS = 40;
const SEGMENT = "/data/orders-0/00000000000000000000";
const syncsOf = ({ counts }: MemoryDisk) => (counts.get("sync") ?? 0) + (counts.get("syncDirectory") ?? 0);

async function storeWithRecords() {
  const opened = await openStore();
  const logs = await Promise.all(Array.from({ length: LOGS }, (_, i) => createLog(opened.store, smallSegments, i)));
  await Promise.all(logs.map((log) => appendOne(log, { epoch: 3 })));
  return { ...opened, log: logs[0]! };
}

it("creates the logs of a topic with one sync, after which all have its id", async () => {
  const { store, disk } = await openStore();
  disk.counts.clear();
  const logs = await Promise.all(Array.from({ length: LOGS }, (_, i) => createLog(store, smallSegments, i)));
  expect([syncsOf(disk), disk.counts.get("list"), disk.counts.get("link")]).toEqual([1, undefined, LOGS - 1]);
  await appendOne(logs[7]!, { epoch: 3 });
  await logs[7]!.flush();
  await store.writeCheckpoints();
  expect((await openStore({ disk: disk.crash("onlySynced") })).store.log(TOPIC_ID, 7)!.logEndOffset).toBe(1);
});

it("writes the topic id of each log where hard links fail", async () => {
  const { store, disk } = await openStore();
  disk.failing = (operation) => (operation === "link" ? "EPERM" : undefined);
  await Promise.all([0, 1].map((partition) => createLog(store, smallSegments, partition)));
  expect(String(disk.contentOf("/data/orders-1/partition.metadata"))).toContain(TOPIC_ID);
});

it("takes no topic id from a path that now belongs to another topic", async () => {
  const { store, disk } = await openStore();
  await createLog(store);
  await store.deleteLog(TOPIC_ID, 0);
  await store.createLog({ topic: "orders", topicId: "B".repeat(22), partition: 0, config: smallSegments });
  await createLog(store, smallSegments, 1);
  expect(String(disk.contentOf("/data/orders-1/partition.metadata"))).toContain(TOPIC_ID);
});

it("creates only the segment for the first batch", async () => {
  const { disk } = await storeWithRecords();
  expect((await disk.list("/data/orders-0")).map(({ name }) => name)).toEqual([
    "partition.metadata",
    "00000000000000000000.log",
  ]);
});

it("recovers without a sync for each log, and has every file of Kafka's format after the next clean stop", async () => {
  const { store, disk } = await openStore({ disk: (await storeWithRecords()).disk.crash("process") });
  expect(syncsOf(disk)).toBeLessThan(LOGS / 4);
  await store.close();
  const again = await openStore({ disk: disk.crash("onlySynced") });
  expect(again.events.filter(({ type }) => type === "indexRebuilt" || type === "segmentRecovered")).toEqual([]);
  expect(String(again.disk.contentOf("/data/orders-0/leader-epoch-checkpoint"))).toBe("0\n1\n3 0\n");
  expect((await readAll(again.store.log(TOPIC_ID, 0)!)).baseOffsets).toEqual([0]);
});

it("saves recovered epochs before the recovery point passes them", async () => {
  const first = await storeWithRecords();
  await first.log.flush();
  await appendOne(first.log, { epoch: 5 });
  const { store, disk } = await openStore({ disk: first.disk.crash("process") });
  await store.log(TOPIC_ID, 0)!.flush();
  expect(String(disk.crash("onlySynced").contentOf("/data/orders-0/leader-epoch-checkpoint"))).toBe("0\n2\n3 0\n5 1\n");
});

it("replaces wrong index entries during the recovery", async () => {
  const { store, disk } = await storeWithRecords();
  await store.close();
  await disk.unlink("/data/.kafka_cleanshutdown");
  disk.setContent(`${SEGMENT}.index`, Buffer.alloc(8, 1));
  await openStore({ disk });
  expect(disk.crash("onlySynced").contentOf(`${SEGMENT}.index`)).toHaveLength(0);
});

it("closes only the logs that have changed since a clean stop", async () => {
  const first = await storeWithRecords();
  await first.store.close();
  const { store, disk } = await openStore({ disk: first.disk.crash("onlySynced") });
  await appendOne(store.log(TOPIC_ID, 0)!, { epoch: 3 });
  await store.close();
  expect(syncsOf(disk)).toBeLessThan(LOGS / 2);
  expect((await openStore({ disk: disk.crash("onlySynced") })).store.log(TOPIC_ID, 0)!.logEndOffset).toBe(2);
});

it("rewrites a checkpoint of all logs only when one of its offsets has changed", async () => {
  const { store, disk, log } = await storeWithRecords();
  await store.writeCheckpoints();
  const replaced: string[] = [];
  disk.failing = (operation, path) =>
    void (operation === "rename" && !path.includes("log-start") && replaced.push(path));
  await store.writeCheckpoints();
  log.highWatermark = 1;
  await store.writeCheckpoints();
  expect(replaced).toEqual(["/data/replication-offset-checkpoint.tmp"]);
});

it("deletes many logs durably with a few syncs", async () => {
  const { store, disk, log } = await storeWithRecords();
  await log.flush();
  const before = syncsOf(disk);
  await Promise.all([...store.logs()].map(({ partition }) => store.deleteLog(TOPIC_ID, partition)));
  expect(syncsOf(disk) - before).toBeLessThan(LOGS / 2);
  expect([...(await openStore({ disk: disk.crash("onlySynced") })).store.logs()]).toEqual([]);
});

it("lets other work run while it deletes hundreds of logs", async () => {
  const { store, disk } = await openStore();
  const logs = await Promise.all(Array.from({ length: 300 }, (_, i) => createLog(store, smallSegments, i)));
  disk.counts.clear();
  const deleted = Promise.all(logs.map(({ partition }) => store.deleteLog(TOPIC_ID, partition)));
  await new Promise((resolve) => setImmediate(resolve));
  expect(disk.counts.get("rename")).toBeLessThanOrEqual(100);
  await deleted;
});
