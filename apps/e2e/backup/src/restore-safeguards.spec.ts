import { join } from "node:path";
import { backUp, restore } from "@moldau/backup";
import { openIncidents, remedied, story } from "@moldau/e2e-support";
import { directoryStore } from "@moldau/object-store";
import { contentOf, folder, scene, source, target, topicsOf } from "./testing/two-clusters";

jest.setTimeout(120_000);

const step = story("what backups and restores do for schemas, retention, secrets and workloads");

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
