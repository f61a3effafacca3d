import { createHash, randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { backUp, listSnapshots, pruneSnapshots, restore, verifySnapshot } from "@moldau/backup";
import { type Acl, createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import { OPERATING_SYSTEMS, writeFile } from "@moldau/disk";
import { story } from "@moldau/e2e-support";
import { MemoryDisk } from "@moldau/memory-disk";
import { directoryStore, type ObjectStore } from "@moldau/object-store";
import { startCluster } from "@moldau/testkit";
import { contentOf, folder, scene, source, target, topicsOf } from "./testing/two-clusters";

jest.setTimeout(120_000);

async function keysIn(store: ObjectStore, prefix: string): Promise<string[]> {
  const keys = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys.sort();
}

function stopAtFirstProgress() {
  const stop = new AbortController();
  return { signal: stop.signal, onProgress: () => stop.abort(new Error("stopped")) };
}

const step = story("backups of one cluster, and their restores into another");

step("restores committed records, offsets over gaps, and settings", async () => {
  const { admin, client } = source;
  const at = { topic: "orders", partition: 1 };
  await admin.createTopic({ name: "orders", partitions: 3, configs: { "segment.ms": "777777" } });
  await admin.createTopic({ name: "stamped", configs: { "message.timestamp.type": "LogAppendTime" } });
  await source.producer.send({ topic: "stamped", value: "x", timestampMs: 5 });
  const headers = [null, Buffer.of(), Buffer.of(255)].map((value) => ({ name: "ü", value }));
  await source.producer.send({ topic: "orders", partition: 0, key: "", value: null, headers, timestampMs: 1000 });
  const producer = createTransactionalProducer({ ...client, transactionalId: "t" });
  // Offsets: a 0, aborted 2, b 4, open 6; markers between them.
  for (const value of ["a", "aborted", "b", "open"]) {
    await producer.beginTransaction();
    await producer.send({ ...at, value });
    if (value !== "open") await (value === "aborted" ? producer.abortTransaction() : producer.commitTransaction());
  }
  const translated = [0, 1, 1, 1, 1, 2, 2, 2];
  for (const offset of translated.keys()) await admin.commitOffsets(`g${offset}`, [{ ...at, offset, metadata: "m" }]);
  const acl: Acl = {
    resourceType: "topic",
    resourceName: "ord",
    patternType: "prefixed",
    principal: "User:ada",
    host: "*",
    operation: "read",
    permission: "allow",
  };
  await admin.createAcls([acl]);
  await admin.alterUserScramCredentials([{ user: "ada", mechanism: "SCRAM-SHA-256", password: "secret" }]);
  await admin.alterClientQuotas({ user: null }, { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 });
  await target.admin.alterClientQuotas({ user: null }, { consumer_byte_rate: 2e9 });
  const configs = [
    [{ type: "broker", name: "" }, "log.cleaner.backoff.ms", "12345"],
    [{ type: "group", name: "g1" }, "consumer.session.timeout.ms", "50000"],
    [{ type: "client-metrics", name: "all" }, "interval.ms", "5000"],
  ] as const;
  for (const [resource, key, value] of configs) await admin.alterConfigs(resource, { [key]: value });

  const warnings: string[] = [];
  const onWarning = (text: string) => void warnings.push(text);
  const store = directoryStore(join(folder, "all"));
  await backUp(store, { client, onWarning });
  await producer.close();
  await restore(store, { client: target.client, onWarning });

  expect((await contentOf(target, "orders", 1)).map(({ value }) => value)).toEqual(["a", "b"]);
  for (const topic of ["orders", "stamped"])
    expect(await contentOf(target, topic)).toEqual(await contentOf(source, topic));
  for (const [before, offset] of translated.entries()) {
    expect(await target.admin.committedOffsets(`g${before}`)).toMatchObject([{ ...at, offset, metadata: "m" }]);
  }
  const own = (await target.admin.describeConfigs({ type: "topic", name: "orders" })).filter(
    ({ source }) => source === 1,
  );
  expect(own.map(({ name, value }) => `${name}=${value}`).sort()).toEqual([
    expect.stringMatching(/^retention.ms=\d{13}$/),
    "segment.ms=777777",
  ]);
  for (const [resource, name, value] of configs) {
    expect(await target.admin.describeConfigs(resource)).toContainEqual(expect.objectContaining({ name, value }));
  }
  expect(await target.admin.describeAcls()).toEqual([acl]);
  expect(await target.admin.describeClientQuotas({})).toEqual([
    { entity: { user: null }, quotas: { producer_byte_rate: 1e9, consumer_byte_rate: 2e9 } },
  ]);
  expect(warnings.join("\n")).toMatch(
    /open in orders-1\n.*stays 2000000000.*\n.*create for ada\norders gets retention.ms=\d+, because 3600000000 would/,
  );
  expect(await topicsOf(target)).not.toContain("unfinished");
});

step("copies only what is new, forgets what was deleted, and prunes what no snapshot needs", async () => {
  const { store, send, save, load, expectSame } = await scene("growing", 6);
  await save();
  expect(await save()).toMatchObject({ snapshot: 2, records: 6, newRecords: 0 });
  await send(2);
  await source.admin.deleteRecords([{ topic: "growing", partition: 0, beforeOffset: 3 }]);
  expect(await save()).toMatchObject({ records: 5, newRecords: 3 });
  await load({ snapshot: 1, prefix: "old." });
  expect(await contentOf(target, "old.growing")).toHaveLength(6);
  expect(await pruneSnapshots(store, { keep: 1 })).toMatchObject({ snapshots: 2, files: 2 });
  await load();
  await expectSame();
});

step("starts again for a topic that was made anew, and where a tombstone may have been missed", async () => {
  const { save, send } = await scene("anew", 1);
  await save();
  await source.admin.deleteTopic("anew");
  await source.admin.createTopic({
    name: "anew",
    configs: { "cleanup.policy": "compact", "delete.retention.ms": "0" },
  });
  await send(2);
  for (const snapshot of [2, 3]) expect(await save()).toMatchObject({ snapshot, records: 2, newRecords: 2 });
});

step("follows retention that overtakes it", async () => {
  const { store, save, load, expectSame } = await scene("overtaken", 30);
  const put: ObjectStore["put"] = async (path, bytes) => {
    if (path.endsWith(".log"))
      await source.admin.deleteRecords([{ topic: "overtaken", partition: 0, beforeOffset: 27 }]);
    await store.put(path, bytes);
  };
  expect(await save({}, { ...store, put })).toMatchObject({ records: 3 });
  await load();
  await expectSame();
});

step("goes on after interruptions, and never looks whole before", async () => {
  const { store, save, load, expectSame } = await scene("stopped", 20);
  await expect(save(stopAtFirstProgress())).rejects.toThrow("stopped");
  expect(await listSnapshots(store)).toEqual({ snapshots: [], unfinished: 1 });
  await expect(load()).rejects.toThrow("is unfinished");
  expect((await save()).newRecords).toBeLessThan(20);
  await expect(save({ full: true, ...stopAtFirstProgress() })).rejects.toThrow("stopped");
  const { newRecords } = await save({ full: true });
  expect(newRecords).toBeGreaterThan(0);
  expect(newRecords).toBeLessThan(20);

  await expect(load(stopAtFirstProgress())).rejects.toThrow("stopped");
  expect(await topicsOf(target)).toContain("moldau-restore-unfinished-2-");
  expect(await load()).toMatchObject({ resumed: true, records: 20 });
  await expectSame();
  expect(await topicsOf(target)).not.toContain("unfinished");
});

step("continues within a batch, and sends less at a time if the topic stores more than was sent", async () => {
  const topic = "halved";
  const { save, load, expectSame } = await scene(topic, 6, { "compression.type": "uncompressed" });
  await save();
  const configs = { "segment.bytes": "300000" };
  await expect(load({ configs, ...stopAtFirstProgress() })).rejects.toThrow("stopped");
  const [, , third] = await contentOf(source, topic);
  await target.producer.send({ topic, ...third!, value: third!.value! });
  expect(await load({ configs })).toMatchObject({ resumed: true, records: 6 });
  await expectSame();
});

step("gives the topics of a single broker the default replication factor", async () => {
  const { save, load } = await scene("single", 1, { "min.insync.replicas": "2" });
  await save();
  await using cluster = await startCluster({ brokers: 3 });
  const client = { bootstrap: cluster.bootstrap };
  await using admin = createAdmin(client);
  await load({ client, without: ["acls"] });
  await load({ client, without: ["acls"], prefix: "one.", replicationFactor: 1 });
  const store = directoryStore(join(folder, "three"));
  await backUp(store, { client });
  await restore(store, { client, prefix: "again." });
  const topics = await admin.describeTopics(["single", "one.single", "again.single", "again.one.single"]);
  expect(topics.map(({ partitions }) => partitions[0]!.replicas.length)).toEqual([3, 1, 3, 1]);
});

step("does not restore into topics with other data", async () => {
  const { save, load, expectSame } = await scene("mixed", 4);
  await save();
  await expect(save({ client: target.client })).rejects.toThrow("has backups of cluster");
  await expect(save({ topics: ["mixd*"] })).rejects.toThrow("no topic that matches --topic mixd*");
  await expect(load({ client: source.client })).rejects.toThrow("already has mixed");
  await expect(load({ replicationFactor: 3 })).rejects.toThrow("--replication-factor");
  await load({ dryRun: true });
  expect(await topicsOf(target)).not.toMatch(/mixed|unfinished/);

  await expect(load(stopAtFirstProgress())).rejects.toThrow("stopped");
  await target.producer.send({ topic: "mixed", value: "from elsewhere" });
  await expect(load()).rejects.toThrow("mixed-0 differs from the backup at offset 2");
  expect(await contentOf(target, "mixed")).toHaveLength(3);
  await target.admin.deleteTopic("mixed");
  await load();
  await expectSame();
});

step("finds damage, and a newer format", async () => {
  const { store, save, load } = await scene("damaged", 4);
  await save();
  const [first, second] = (await keysIn(store, "records/")) as [string, string];
  await store.put(first, (await store.get(first))!.fill(7, 100, 101));
  await expect(load()).rejects.toThrow("does not match its checksum");
  await store.delete(second);
  expect((await verifySnapshot(store)).damaged).toEqual([
    { path: first, problem: "does not match its checksum" },
    { path: second, problem: "is missing" },
  ]);
  await save();
  expect((await verifySnapshot(store)).damaged).toEqual([]);

  const file = join(store.location, "snapshots/000002.json");
  const text = readFileSync(file, "utf8");
  for (const [changed, message] of [
    [text.replace('"records":2', '"records":1'), "wrong checksum"],
    [text.slice(0, 200), "not JSON"],
    [text.replace('"version":2', '"version":3'), "use a newer one"],
  ] as const) {
    writeFileSync(file, changed);
    await expect(verifySnapshot(store)).rejects.toThrow(message);
  }
});

/** Gives a backup the paths of release 43dd64d, which used topic names unchanged. */
async function useFormerPaths(disk: MemoryDisk, store: ObjectStore): Promise<void> {
  const path = "snapshots/000001.json";
  const document = JSON.parse(String(await store.get(path))) as {
    content: { topics: { name: string; partitions: { files: { path: string }[] }[] }[] };
  };
  for (const { name, partitions } of document.content.topics) {
    const [file] = partitions[0]!.files as [{ path: string }];
    const bytes = (await store.get(file.path))!;
    await store.delete(file.path);
    await disk.makeDirectory(`/backup/records/1/${name}-0`);
    file.path = `records/1/${name}-0/${file.path.split("/").at(-1)}`;
    await writeFile(disk, `/backup/${file.path}`, bytes, true);
  }
  const sha256 = createHash("sha256").update(JSON.stringify(document.content)).digest("hex");
  await store.put(path, Buffer.from(JSON.stringify({ ...document, sha256 })));
}

const twins = ["Twin", "twin"];
const all = [...twins, "con.log", "L".repeat(230)];
step("topic names that a file system confuses or rejects are prepared", async () => {
  for (const topic of all) {
    await source.admin.createTopic({ name: topic });
    await source.producer.send({ topic, value: topic });
  }
});

async function continueAndRestore(disk: MemoryDisk, topics: string[], prefix: string): Promise<void> {
  const store = directoryStore("/backup", disk);
  await source.producer.send({ topic: "twin", value: prefix });
  expect(await backUp(store, { client: source.client, topics })).toMatchObject({ snapshot: 2, newRecords: 1 });
  expect(await pruneSnapshots(store, { keep: 1 })).toMatchObject({ snapshots: 1, files: 0 });
  const afterPowerFailure = directoryStore("/backup", disk.crash("onlySynced"));
  expect(await verifySnapshot(afterPowerFailure)).toMatchObject({ snapshot: 2, damaged: [] });
  await restore(afterPowerFailure, { client: target.client, prefix });
  for (const topic of topics) expect(await contentOf(target, prefix + topic)).toEqual(await contentOf(source, topic));
}

step.each<[(typeof OPERATING_SYSTEMS)[number]]>(OPERATING_SYSTEMS.map((system) => [system]))(
  "topic names that a file system confuses or rejects are backed up, pruned and restored",
  async (system) => {
    const disk = new MemoryDisk({ system });
    await backUp(directoryStore("/backup", disk), { client: source.client, topics: all });
    expect(await disk.list("/backup/records/1")).toHaveLength(all.length);
    await continueAndRestore(disk, all, `${system}.`);
  },
);

step(
  "topic names that a file system confuses or rejects are found where an earlier release put them into one folder",
  async () => {
    const disk = new MemoryDisk({ system: "windows" });
    const store = directoryStore("/backup", disk);
    await backUp(store, { client: source.client, topics: twins });
    await useFormerPaths(disk, store);
    expect(await disk.list("/backup/records/1")).toHaveLength(1);
    await continueAndRestore(disk, twins, "former.");
  },
);

step("restores records that fit the topic's limits only in their own codec, or no longer fit at all", async () => {
  const topic = "limited";
  const { save, load, expectSame } = await scene(topic, 0);
  const producer = createProducer({ ...source.client, compression: "gzip", lingerMs: 0 });
  for (const value of ["a", randomBytes(30_000).toString("hex"), "b", randomBytes(90_000).toString("hex"), "c"]) {
    await producer.send({ topic, value, timestampMs: -1 });
  }
  await producer.close();
  await source.admin.alterConfigs({ type: "topic", name: topic }, { "segment.bytes": "50000" });
  await save({ fileBytes: 1e6 });
  const warnings: string[] = [];
  await load({ onWarning: (text) => warnings.push(text) });
  await expectSame();
  expect(warnings).toEqual([expect.stringContaining("segment.bytes no longer admits")]);
  const own = (await target.admin.describeConfigs({ type: "topic", name: topic })).filter(({ source }) => source === 1);
  expect(own.map(({ name, value }) => `${name}=${value}`).sort()).toEqual([
    "retention.ms=3600000000",
    "segment.bytes=50000",
  ]);

  // With this limit the large record fits in gzip, though not in lz4.
  await load({ prefix: "fitting.", configs: { "segment.bytes": "130000" }, onWarning: (text) => warnings.push(text) });
  await expectSame("fitting.");
  expect(warnings).toHaveLength(1);
});

step.each([[true], [false]])(
  "never replaces the snapshot of a backup that finished first; hard links",
  async (hasLinks) => {
    const disk = new MemoryDisk();
    disk.failing = (operation) => (operation === "link" && !hasLinks ? "EPERM" : undefined);
    const store = directoryStore("/backup", disk);
    const { save, send } = await scene(`overlapping-${hasLinks}`, 1);
    const put: ObjectStore["put"] = async (path, bytes) => {
      await store.put(path, bytes);
      if (!path.endsWith(".log")) return;
      await send(1);
      await save({}, store);
      await pruneSnapshots(store, { keep: 1 });
    };
    expect(await save({}, { ...store, put })).toMatchObject({ snapshot: 2, records: 2 });
    for (const snapshot of [1, 2]) expect((await verifySnapshot(store, { snapshot })).damaged).toEqual([]);
  },
);

step("passes its signal to every call to the store", async () => {
  const { store, save } = await scene("hanging", 1);
  await save();
  const { client } = target;
  const commands = [
    (to: ObjectStore, signal: AbortSignal) => save({ signal, full: true }, to),
    (to: ObjectStore, signal: AbortSignal) => verifySnapshot(to, { signal }),
    (to: ObjectStore, signal: AbortSignal) => restore(to, { client, signal, prefix: "signalled." }),
    (to: ObjectStore, signal: AbortSignal) => pruneSnapshots(to, { keep: 1, signal }),
  ];
  for (const command of commands) {
    const stop = new AbortController();
    const signals: (AbortSignal | undefined)[] = [];
    const watched = Object.entries(store).map(([name, method]) => [
      name,
      typeof method !== "function"
        ? method
        : (...args: { signal?: AbortSignal }[]) => (signals.push(args.at(-1)?.signal), method(...args)),
    ]);
    await command(Object.fromEntries(watched) as ObjectStore, stop.signal);
    stop.abort();
    expect(new Set(signals.map((signal) => signal?.aborted))).toEqual(new Set([true]));
  }
});
