import { createHash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  backUp,
  type BackupOptions,
  listSnapshots,
  pruneSnapshots,
  restore,
  type RestoreOptions,
  verifySnapshot,
} from "@moldau/backup";
import {
  type Acl,
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type Producer,
} from "@moldau/client";
import { OPERATING_SYSTEMS, writeFile } from "@moldau/disk";
import { openIncidents, remedied, story } from "@moldau/e2e-support";
import { MemoryDisk } from "@moldau/memory-disk";
import { directoryStore, type ObjectStore } from "@moldau/object-store";
import { startCluster, type TestCluster } from "@moldau/testkit";

jest.setTimeout(120_000);

interface Side {
  cluster: TestCluster;
  client: { bootstrap: readonly string[] };
  admin: Admin;
  producer: Producer;
}

const folder = mkdtempSync(join(tmpdir(), "moldau-backup-"));
let source: Side;
let target: Side;

async function startSide(config: Record<string, string>): Promise<Side> {
  const cluster = await startCluster({
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
      "transaction.state.log.num.partitions": "1",
      ...config,
    },
  });
  const client = { bootstrap: cluster.bootstrap };
  return { cluster, client, admin: createAdmin(client), producer: createProducer(client) };
}

beforeAll(async () => {
  [source, target] = [await startSide({ "log.retention.hours": "1000" }), await startSide({})];
});
afterAll(async () => {
  for (const { admin, producer, cluster } of [source, target]) {
    await Promise.all([admin.close(), producer.close()]);
    await cluster.stop();
  }
  rmSync(folder, { recursive: true });
});

/** The committed records of a partition, without their offsets. */
async function contentOf({ client, admin }: Side, topic: string, partition = 0) {
  const isolation = "read_committed";
  const [end] = (await admin.listOffsets([{ topic, partition }], "latest", { isolation })).values();
  const consumer = createConsumer({ ...client, isolation });
  await consumer.assign([{ topic, partition, offset: "earliest" }]);
  const records = [];
  while (consumer.assignment()[0]!.position < end!) records.push(...(await consumer.poll(20)));
  await consumer.close();
  return records.map(({ key, value, headers, timestampMs }) => ({
    key,
    value: value?.toString(),
    headers,
    timestampMs,
  }));
}

/** A topic with its own backup store. Each file holds two of its records. */
async function scene(topic: string, count: number, configs: Record<string, string> = {}) {
  const store = directoryStore(join(folder, topic));
  let sent = 0;
  const send = (length: number) =>
    source.producer.sendAll(
      Array.from({ length }, () => ({ topic, key: `${sent}`, value: `${sent++}`.padEnd(200_000) })),
    );
  await source.admin.createTopic({ name: topic, configs });
  await send(count);
  return {
    store,
    send,
    save: (options: Partial<BackupOptions> = {}, to = store) =>
      backUp(to, { client: source.client, topics: [topic], fileBytes: 1, ...options }),
    load: (options: Partial<RestoreOptions> = {}) =>
      restore(store, { client: target.client, topics: [topic], ...options }),
    expectSame: async (prefix = "") =>
      expect(await contentOf(target, prefix + topic)).toEqual(await contentOf(source, topic)),
  };
}

async function keysIn(store: ObjectStore, prefix: string): Promise<string[]> {
  const keys = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys.sort();
}

function stopAtFirstProgress() {
  const stop = new AbortController();
  return { signal: stop.signal, onProgress: () => stop.abort(new Error("stopped")) };
}

const topicsOf = async ({ admin }: Side) => (await admin.listTopics()).map(({ name }) => name).join();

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

step("rejects records whose schema id has another meaning in the target", async () => {
  const { save, load } = await scene("framed", 0);
  for (const [side, schema] of [
    [source, '"int"'],
    [target, '"long"'],
  ] as const) {
    await side.admin.createTopic({ name: "_schemas", configs: { "cleanup.policy": "compact" } });
    await side.producer.send({
      topic: "_schemas",
      key: '{"keytype":"SCHEMA","subject":"a"}',
      value: JSON.stringify({ id: 3, schema }),
    });
  }
  await source.producer.send({ topic: "framed", value: Buffer.of(0, 0, 0, 0, 3, 14) });
  await save({ topics: ["framed", "_schemas"] });
  await expect(load()).rejects.toThrow(/framed \(id 3\).*--ignore-schema-ids/);
  expect(await load({ ignoreSchemaIds: true })).toMatchObject({ records: 1 });
});

step("stops an application whose offsets are restored without its state", async () => {
  const { save, load } = await scene("sums-input", 1);
  await source.admin.createTopic({ name: "sums-store-changelog" });
  await source.admin.commitOffsets("sums", [{ topic: "sums-input", partition: 0, offset: 1 }]);
  await save({ topics: ["sums-*"] });
  expect((await load({ topics: ["sums-*"], dryRun: true })).workloads).toMatchObject([
    { name: "sums", isStopped: false },
  ]);
  expect((await load()).workloads).toMatchObject([{ name: "sums", isStopped: true }]);
  expect(await topicsOf(target)).toContain("sums-stopped-by-restore");
});

step("restores the position of a redrive without the id of the saved topic", async () => {
  const { save, load } = await scene("dlq.mails", 1);
  const note = '{"sent":"1"}';
  const [saved] = await source.admin.describeTopics(["dlq.mails"]);
  const position = { topic: "dlq.mails", partition: 0, offset: 0 };
  const metadata = `${saved!.topicId} ${note}`;
  await source.admin.commitOffsets("moldau-redrive:dlq.mails", [{ ...position, metadata }]);
  await save();
  await load();
  expect(await target.admin.committedOffsets("moldau-redrive:dlq.mails")).toMatchObject([
    { ...position, metadata: ` ${note}` },
  ]);
});

step("protects a topic from defaults of the target that keep fewer records", async () => {
  const { save, load } = await scene("inheriting", 1);
  await save();
  await target.admin.alterConfigs(
    { type: "broker", name: "" },
    { "log.cleanup.policy": "compact", "log.retention.bytes": "1" },
  );
  await load();
  const entries = await target.admin.describeConfigs({ type: "topic", name: "inheriting" });
  expect(Object.fromEntries(entries.map(({ name, value }) => [name, value]))).toMatchObject({
    "cleanup.policy": "delete",
    "retention.bytes": "-1",
  });
});

step("raises the limits that would delete restored records at once, unless the user has chosen them", async () => {
  const topic = "expired";
  const dayMs = 24 * 3_600_000;
  const { save, load, send } = await scene(topic, 0, { "retention.ms": "-1" });
  await source.producer.send({ topic, value: "old", timestampMs: Date.now() - 3 * dayMs });
  await send(2);
  await source.admin.alterConfigs(
    { type: "topic", name: topic },
    { "retention.ms": `${dayMs}`, "retention.bytes": "100" },
  );
  await save();
  const limitsOf = async (name: string) => {
    const entries = await target.admin.describeConfigs({ type: "topic", name });
    return ["retention.ms", "retention.bytes"].map((key) => Number(entries.find((each) => each.name === key)!.value));
  };
  await load();
  const [ms, bytes] = await limitsOf(topic);
  expect(ms! / dayMs).toBeCloseTo(4);
  expect(bytes).toBeGreaterThan(100);
  await load({ prefix: "chosen.", configs: { "retention.ms": `${dayMs}`, "retention.bytes": "100" } });
  expect(await limitsOf(`chosen.${topic}`)).toEqual([dayMs, 100]);
});

step("saves the secrets of connectors only with a key, and names those that it omits", async () => {
  const topic = "worker-settings";
  const { save, load } = await scene(topic, 0);
  const config = (password: string) => JSON.stringify({ properties: { "connector.class": "Jdbc", password } });
  const onWarning = jest.fn();
  await source.producer.send({ topic, key: "connector-cable", value: '{"length":2}' });
  await source.producer.send({ topic, key: "connector-gone", value: config("first") });
  await source.producer.send({ topic, key: "connector-gone", value: null });
  await save({ onWarning });
  await source.producer.send({ topic, key: "connector-db", value: config("second") });
  await save({ onWarning, without: ["secrets"] });
  expect(onWarning).not.toHaveBeenCalledWith(expect.stringContaining("secrets"));
  await save({ onWarning });
  expect(onWarning).toHaveBeenCalledWith(expect.stringContaining("after a restore: db (password); pass"));

  const encryptionKey = "a key for this test only";
  await expect(save({ encryptionKey: "short" })).rejects.toThrow("at least 16 characters");
  await save({ encryptionKey });
  await expect(load()).rejects.toThrow(`in ${topic} are encrypted; pass`);
  await expect(load({ encryptionKey: "another key entirely" })).rejects.toThrow("with another key");
  await load({ encryptionKey: `${encryptionKey}\n` });
  expect(await contentOf(target, topic)).toEqual(await contentOf(source, topic));
});

step("restores the record and the incidents of a workload with its output", async () => {
  const workload = { kind: "streams", name: "declared" } as const;
  const incident = { key: "k", message: "m", repair: "r", atMs: 1 };
  const declaration = { groups: ["declared"], inputs: [], outputs: ["declared"], stateTopics: [] };
  await source.admin.changeWorkload({ action: "declare", workload, declaration });
  await source.admin.changeWorkload({ action: "open-incident", workload, incident });
  await source.admin.createTopic({ name: "declared" });
  const store = directoryStore(join(folder, "declared"));
  await backUp(store, { client: source.client, topics: ["declared"] });
  await restore(store, { client: target.client, topics: ["declared"] });
  expect(await target.admin.describeWorkloads()).toMatchObject({
    workloads: [{ ...declaration, target: "stopped", incidents: [incident] }],
  });
});

step("reports the input that a group had lost before the backup", async () => {
  const at = { topic: "outrun", partition: 0 };
  await source.admin.createTopic({ name: at.topic, partitions: 1 });
  for (const value of ["a", "b", "c"]) await source.producer.send({ ...at, value });
  for (const [name, offset] of Object.entries({ late: 1, punctual: 2 })) {
    const declaration = { groups: [name], inputs: [at.topic], outputs: [`${name}-out`], stateTopics: [] };
    await source.admin.changeWorkload({ action: "declare", workload: { kind: "streams", name }, declaration });
    await source.admin.commitOffsets(name, [{ ...at, offset }]);
  }
  await source.admin.deleteRecords([{ ...at, beforeOffset: 2 }]);
  const [store, onWarning] = [directoryStore(join(folder, at.topic)), jest.fn()];
  await backUp(store, { client: source.client, topics: [at.topic] });
  await restore(store, { client: target.client, topics: [at.topic], onWarning });
  expect(onWarning.mock.calls.join().match(/"\w+" skips records of \w+/g)).toEqual(['"late" skips records of outrun']);
  const { affectedTopics } = (await target.admin.describeWorkloads())!;
  expect(affectedTopics.filter((name) => name.endsWith("-out"))).toEqual(["late-out"]);
  await remedied("lost-input-before-restore", openIncidents(target.admin, "late"), async () => {
    await target.producer.send({ ...at, value: "b" });
    await target.admin.changeWorkload({ action: "acknowledge", workload: { kind: "streams", name: "late" } });
  });
  expect((await target.admin.describeWorkloads())!.affectedTopics).not.toContain("late-out");
});

step("opens an incident for each connector of the target whose offsets a restored topic invalidates", async () => {
  const { save, load } = await scene("captured", 1);
  const connectors = {
    capture: { outputs: ["captured"] },
    elsewhere: { outputs: ["other"] },
    lake: { groups: ["connect-lake"], inputs: ["captured"], offsetsTarget: "topics.dir" },
    webhook: { groups: ["connect-webhook"], inputs: ["captured"], offsetsTarget: "" },
  };
  for (const [name, topics] of Object.entries(connectors)) {
    const workload = { kind: "connector", name, service: "workers" } as const;
    const declaration = { groups: [], inputs: [], outputs: [], stateTopics: [], ...topics };
    await target.admin.changeWorkload({ action: "declare", workload, declaration });
  }
  const incidents = async () =>
    (await target.admin.describeWorkloads())!.workloads
      .filter(({ service }) => service === "workers")
      .flatMap((each) => each.incidents.map(({ key }) => `${each.name} ${each.target} ${key}`))
      .sort();
  await save();
  const { notes } = await load({ dryRun: true });
  expect(notes.join()).toMatch(/lake gets an incident.*a new topics\.dir/);
  await load({ prefix: "old." });
  expect(await incidents()).toEqual([]);
  await load();
  expect(await incidents()).toEqual([
    "capture running restored-topic:captured",
    "lake running restored-topic:captured",
  ]);
  await remedied("restored-topic", openIncidents(target.admin, "lake"), () =>
    target.admin.changeWorkload({
      action: "acknowledge",
      workload: { kind: "connector", name: "lake", service: "workers" },
    }),
  );
});
