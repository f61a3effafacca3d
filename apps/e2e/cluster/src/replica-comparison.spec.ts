// Elections after all replicas have stopped, with real processes and files.
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { runMoldau } from "./testing/run-moldau";

jest.setTimeout(420_000);

let cluster: TestCluster;
let admin: Admin;
const moldau = async (line: string, ...more: string[]) => (await runMoldau(cluster, line, ...more)).output;
const diskOf = (brokerId: number) => join(cluster.dataDir, `broker-${brokerId}`);
const state = async () => (await admin.describeTopics(["orders"]))[0]!.partitions[0]!;
const values = async () => (await cluster.waitForRecords("orders", 2)).map(({ value }) => String(value));

async function begin(config: Record<string, string> = {}, replicas = [1, 2]): Promise<void> {
  cluster = await startCluster({ mode: "split", brokers: replicas.length, readyMs: 90_000, config });
  admin = createAdmin(cluster.client);
  // On a slow machine, the client repeats the request, and finds the topic.
  await admin
    .createTopic({ name: "orders", assignments: [replicas] })
    .catch((error: unknown) => expect(String(error)).toMatch("TOPIC_ALREADY_EXISTS"));
  const producer = createProducer(cluster.client);
  for (const value of ["first", "second"]) await producer.send({ topic: "orders", value });
  await producer.close();
}

afterEach(async () => {
  await admin.close();
  await cluster.stop();
});

it("does not wait for a broker that is known to be behind, unless the last leader has lost records", async () => {
  // Without a checkpoint, the broker cannot notice the loss itself.
  await begin({ "replica.high.watermark.checkpoint.interval.ms": "3600000" });
  await cluster.killNode(2);
  await until(() => existsSync(join(diskOf(1), ".moldau_absent_replicas")));
  await cluster.killNode(1);
  await cluster.startNode(1);
  expect(await values()).toEqual(["first", "second"]);

  await cluster.killNode(1);
  const segment = join(diskOf(1), "orders-0", `${"0".repeat(20)}.log`);
  truncateSync(segment, 12 + readFileSync(segment).readInt32BE(8));
  await cluster.startNode(1);
  await eventually(async () => expect(await moldau("cluster health")).toMatch(/wait for broker 2/));
  await cluster.startNode(2);
  await until(async () => (await state()).isr.length === 2);
  expect(await values()).toEqual(["first", "second"]);
});

it("waits for the third of three killed brokers, until the printed option accepts two witnesses", async () => {
  await begin({ "min.insync.replicas": "3" }, [1, 2, 3]);
  await Promise.all([1, 2, 3].map((id) => cluster.killNode(id)));
  for (const id of [1, 2]) await cluster.startNode(id);
  const advice = /wait for broker 3.*`moldau (config set .*=2)`.* reverted snapshots/;
  const command = await until(async () => advice.exec(await moldau("cluster health"))?.[1]);
  expect((await state()).leader).toBe(-1);
  await moldau(command!);
  await until(async () => (await state()).leader > 0);
  // The high watermark needs min.insync.replicas.
  await cluster.startNode(3);
  expect(await values()).toEqual(["first", "second"]);
});

it("keeps a partition offline while its volumes are missing, and recovers with one of them", async () => {
  await begin();
  for (const id of [2, 1]) await cluster.stopNode(id);
  for (const id of [2, 1]) renameSync(diskOf(id), `${diskOf(id)}.volume`);
  for (const id of [2, 1]) await cluster.startNode(id);
  await eventually(async () =>
    expect(await moldau("cluster health")).toMatch(/only empty replicas: .*orders-0.*not mounted.*--stop-waiting/),
  );
  await cluster.stopNode(1);
  rmSync(diskOf(1), { recursive: true });
  renameSync(`${diskOf(1)}.volume`, diskOf(1));
  await cluster.startNode(1);
  expect(await values()).toEqual(["first", "second"]);
});

it("ends the wait on request, and keeps the records of the broker that returns later until they expire", async () => {
  await begin({ "log.retention.check.interval.ms": "1000" });
  await eventually(async () => expect(await moldau("cluster replicas orders")).toMatch(/2 +in-sync +0 +2 +2 /));
  await cluster.stopNode(2);
  await cluster.stopNode(1);
  rmSync(diskOf(1), { recursive: true });
  await cluster.startNode(1);
  await eventually(async () =>
    expect(await moldau("cluster replicas")).toMatch(/most complete\n.*awaited: the broker is down/),
  );
  expect(await moldau("cluster replicas --stop-waiting")).toMatch(/orders-0: the most complete/);
  await cluster.startNode(2);
  await until(async () => (await state()).isr.length === 2);

  await cluster.restartNode(2);
  await eventually(async () => expect(await moldau("cluster health")).toMatch(/lost committed records.*orders-0/));
  const { setAside } = (await admin.compareReplicas())!;
  expect(setAside).toMatchObject([{ brokerId: 2, from: 0, to: 2, committedTo: 2 }]);
  const { path } = setAside[0]!;
  expect(await moldau("log dump --print-data-log --files", path)).toMatch(/payload: first[^]*payload: second/);

  // The file's name ends with the time of its creation.
  const expired = path.replace(/\d+\.log$/, "1.log");
  renameSync(path, expired);
  const health = await moldau("cluster health");
  expect(health).not.toMatch(/lost committed records/);
  // The incident outlasts the file.
  expect(health).toMatch(/offsets 0-1 of orders-0.* run moldau cluster replicas orders --acknowledge/);
  expect(await moldau("cluster replicas orders --acknowledge")).toMatch(
    /orders-0: acknowledged the loss of offsets 0-1/,
  );
  await eventually(async () => expect(await moldau("cluster health")).not.toMatch(/orders-0/));
  await cluster.restartNode(2);
  await until(() => !existsSync(expired));
});

it("restores a topic with its groups after all brokers have lost their disks", async () => {
  await begin({ "offsets.topic.num.partitions": "2" });
  await admin.commitOffsets("billing", [{ topic: "orders", partition: 0, offset: 1 }]);
  const backup = join(cluster.dataDir, "backup");
  expect(await moldau("backup", backup)).toMatch(/1 group/);
  for (const id of [2, 1]) await cluster.stopNode(id);
  for (const id of [2, 1]) rmSync(diskOf(id), { recursive: true });
  for (const id of [2, 1]) await cluster.startNode(id);
  await eventually(async () =>
    expect(await moldau("restore --topic orders --prefix old.", backup)).toMatch(/offline.*--stop-waiting/),
  );
  await admin.deleteTopic("orders");
  expect(await moldau("restore --topic orders", backup)).toMatch(/restored and verified/);
  expect(await values()).toEqual(["first", "second"]);
  expect(await admin.committedOffsets("billing")).toMatchObject([{ offset: 1 }]);
});

it("continues from the bucket when a partition's directories are removed, and names only the offsets that it lacks", async () => {
  const bucket = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
  try {
    await begin({
      "remote.log.storage.system.enable": "true",
      "moldau.remote.storage.url": pathToFileURL(bucket).href,
      "remote.log.manager.task.interval.ms": "100",
    });
    const orders = { type: "topic", name: "orders" } as const;
    await admin.alterConfigs(orders, { "remote.storage.enable": "true" });
    await eventually(async () => {
      await moldau("cluster upload");
      const [last] = await admin.offsetsFor([{ topic: "orders", partition: 0, timestamp: "latest-tiered" }]);
      expect(last!.offset).toBe(1);
    });
    await using producer = createProducer(cluster.client);
    await producer.send({ topic: "orders", value: "third" });
    const checkpoint = join(diskOf(1), "replication-offset-checkpoint");
    await until(() => existsSync(checkpoint) && readFileSync(checkpoint, "utf8").includes("orders 0 3"));
    await Promise.all([2, 1].map((id) => cluster.killNode(id)));
    for (const id of [2, 1]) rmSync(join(diskOf(id), "orders-0"), { recursive: true });
    for (const id of [2, 1]) await cluster.startNode(id);
    await eventually(async () =>
      expect((await admin.compareReplicas())!.losses).toEqual([{ topic: "orders", partition: 0, from: 2, to: 3 }]),
    );
    expect(await values()).toEqual(["first", "second"]);
  } finally {
    await cluster.stop();
    rmSync(bucket, { recursive: true });
  }
});
