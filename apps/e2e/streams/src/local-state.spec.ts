import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import { JoinWindows, type StreamsBuilder, TimeWindows } from "@moldau/streams";
import { counting, eventually, Fixture, text, topologyOf } from "./testing/fixture";

const fixture = new Fixture();
const k = ["k", "x"] as const;
const eager = {
  "cleanup.policy": "compact",
  "segment.ms": "50",
  "min.cleanable.dirty.ratio": "0",
  "delete.retention.ms": "1",
};

test.each(["table", "global"])(
  "%s: files that are older than the tombstones are rebuilt, and current ones are kept",
  async (app) => {
    const topic = `${app}.rows`;
    await fixture.admin.createTopic({ name: topic, partitions: 1, configs: app === "global" ? eager : {} });
    await fixture.createTopics(1, `${app}.in`);
    const topology = topologyOf((builder) => {
      builder.stream(`${app}.in`);
      if (app === "global") builder.globalTable(topic, { name: "state", ...text });
      else builder.table(topic, { name: "state", ...text, logging: eager });
    });
    const write = async (key: string, value: string | null): Promise<void> => {
      await fixture.producer.send({ topic, key, value });
      if (app === "table") await fixture.processed(app, topic);
    };
    const first = await fixture.start(app, topology);
    await write("kept", "1");
    await write("deleted", "1");
    await eventually(() => first.getKeyValueStore("state").get("deleted"), "1");
    await first.close();
    expect(await fixture.run(app, topology, {})).toEqual({ kept: "1", deleted: "1" });
    expect(fixture.warnings).toEqual([]);

    const second = await fixture.start(app, topology, { instance: "b" });
    await write("deleted", null);
    await until("the tombstone is removed", async () => {
      await write("other", "1");
      const records = await fixture.follow(app === "global" ? topic : "table-state-changelog");
      const has = async (name: string) => (await records()).some(({ key }) => String(key) === name);
      await until(() => has("other"));
      return !(await has("deleted"));
    });
    await second.close();
    expect(await fixture.run(app, topology, {})).toEqual({ kept: "1", other: "1" });
    expect(fixture.warningCodes()).toEqual(["STATE_REBUILT"]);
  },
);

test("an open window outlasts the retention of its changelog, and an instance without it reports the loss", async () => {
  await fixture.createTopics(1, "idle.in");
  const windows = TimeWindows.of({ sizeMs: 2 ** 45 });
  const topology = topologyOf((builder) =>
    builder.stream("idle.in", text).groupByKey().windowedBy(windows).count({ name: "state" }),
  );
  await fixture.run("idle", topology, {}, [k]);
  const topic = "idle-state-changelog";
  await eventually(() => fixture.endOf(topic), 2);
  await fixture.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 2 }]);
  expect(await fixture.run("idle", topology, {})).toEqual({ k: 1 });
  expect(fixture.warnings).toEqual([]);
  await fixture.run("idle", topology, { instance: "b" });
  expect(fixture.warningCodes()).toEqual(["STATE_LOST"]);
});

test("an acknowledged loss of state is reported again only if more is lost", async () => {
  const { admin } = fixture;
  const topology = topologyOf((builder) => builder.stream("known.in", text).groupByKey().count({ name: "state" }));
  const topic = "known-state-changelog";
  const loseBefore = (beforeOffset: number) =>
    admin.deleteRecords([0, 1].map((partition) => ({ topic, partition, beforeOffset })));
  const openAfterRun = async (instance: string) => {
    await fixture.run("known", topology, { instance });
    const { incidents } = (await admin.describeWorkloads())!.workloads.find(({ name }) => name === "known")!;
    await admin.changeWorkload({ action: "acknowledge", workload: { kind: "streams", name: "known" } });
    return incidents.filter(({ isAcknowledged }) => !isAcknowledged).map(({ key }) => key);
  };
  await fixture.createTopics(2, "known.in");
  await fixture.send("known.in", ...Array<string>(20).fill("x"));
  await fixture.run("known", topology, {});
  await admin.alterConfigs({ type: "topic", name: topic }, { "cleanup.policy": "compact,delete" });
  await loseBefore(1);
  expect([await openAfterRun("b"), await openAfterRun("c")]).toEqual([["lost-state"], []]);
  await loseBefore(2);
  expect(await openAfterRun("d")).toEqual(["lost-state"]);
});

test("stores keep their files when subtopologies are renumbered", async () => {
  await fixture.createTopics(1, "moved.in", "moved.other");
  const count = (builder: StreamsBuilder) =>
    builder.stream("moved.in", text).groupByKey().count({ name: "state", logging: false });
  const table = (builder: StreamsBuilder) => builder.table("moved.other", { name: "other" });
  for (const [i, steps] of [[count], [table, count], [count, table]].entries()) {
    const topology = topologyOf((builder) => steps.map((step) => step(builder)));
    expect(await fixture.run("moved", topology, {}, [k])).toEqual({ k: i + 1 });
  }
  expect(fixture.warnings).toEqual([]);
});

test("a store without a changelog is emptied only if another instance has processed records since", async () => {
  await fixture.createTopics(1, "own.in");
  const topology = counting("own", { logging: false });
  await fixture.run("own", topology, {}, [k]);
  await fixture.run("own", topology, { instance: "b" });
  expect(await fixture.run("own", topology, {})).toEqual({ k: 1 });
  await fixture.run("own", topology, { instance: "b" }, [k]);
  expect(await fixture.run("own", topology, {})).toEqual({});
  expect(fixture.warningCodes()).toEqual(["STATE_LOST"]);
});

test.each(["exactly_once_v2", "at_least_once"] as const)(
  "%s: a changelog that is turned on later gets the earlier entries",
  async (app) => {
    await fixture.createTopics(1, `${app}.in`);
    const earlier = Array.from({ length: 1500 }, (_, i) => [`key${i}`, "x"] as const);
    const before = await fixture.run(app, counting(app, { logging: false }), {}, earlier);
    await fixture.run(app, counting(app), { processingGuarantee: app, commitIntervalMs: 0 }, [k]);
    expect(await fixture.run(app, counting(app), { instance: "b" })).toEqual({ ...before, k: 1 });
    expect(Object.keys(before)).toHaveLength(1500);
  },
);

test("the retention of a changelog grows to what its store needs, and does not shrink", async () => {
  await fixture.createTopics(1, "longer.in", "longer.other");
  const topic = "longer-pairs-this-join-store-changelog";
  const retentions = [];
  for (const retentionMs of ["1000", "5000", "1000", undefined]) {
    const logging = retentionMs === undefined || { "retention.ms": retentionMs };
    const options = { name: "pairs", logging, window: JoinWindows.of({ timeDifferenceMs: 100 }) };
    const topology = topologyOf((builder) =>
      builder.stream("longer.in", text).join(builder.stream("longer.other", text), (value) => value, options),
    );
    await (await fixture.start("longer", topology)).close();
    retentions.push((await fixture.admin.topicConfigValues([topic], "retention.ms")).get(topic));
  }
  expect(retentions).toEqual(["1000", "5000", "5000", "-1"]);
});

test("instances with copies of one state directory do not fence each other", async () => {
  await fixture.createTopics(2, "copied.in");
  const topology = counting("copied");
  await fixture.run("copied", topology, { instance: "original" });
  cpSync(fixture.options("original").stateDir, fixture.options("copy").stateDir, { recursive: true });
  const instances = await Promise.all(
    ["original", "copy"].map((instance) => fixture.start("copied", topology, { instance })),
  );
  await eventually(
    () => instances.map((each) => [each.state, each.status().tasks.length]),
    [
      ["RUNNING", 1],
      ["RUNNING", 1],
    ],
  );
  await fixture.producer.send([0, 1].map((partition) => ({ topic: "copied.in", partition, key: "k", value: "x" })));
  await eventually(async () => (await fixture.admin.committedOffsets("copied")).map(({ offset }) => offset), [1, 1]);
  expect(fixture.warnings).toEqual([]);
});

test("files are rebuilt if their changelog was truncated and has grown past their offset", async () => {
  await fixture.createTopics(1, "regrown.in");
  const topology = counting("regrown", { caching: false });
  const records = (key: string, length: number) => Array.from({ length }, () => [key, "x"] as const);
  await fixture.run("regrown", topology, {}, [k]);
  await fixture.whileStopped((dataDir) => cpSync(dataDir, `${dataDir}.copy`, { recursive: true }));
  await fixture.run("regrown", topology, {}, records("lost", 3));
  await fixture.whileStopped((dataDir) => {
    rmSync(dataDir, { recursive: true });
    renameSync(`${dataDir}.copy`, dataDir);
  });
  await fixture.run("regrown", topology, { instance: "b" }, records("new", 9));
  fixture.warnings.length = 0;
  expect(await fixture.run("regrown", topology, {})).toEqual({ k: 1, new: 9 });
  expect(fixture.warningCodes()).toEqual(["STATE_REBUILT"]);
});

test("a file is rebuilt when a query finds it damaged while its task is idle", async () => {
  await fixture.createTopics(1, "queried.in");
  const topology = counting("queried");
  await fixture.run("queried", topology, {}, [["precious", "x"]]);
  const streams = await fixture.start("queried", topology);
  const entries = () => [...streams.getKeyValueStore("state").all()].map(({ key, value }) => [key, value]);
  await eventually(entries, [["precious", 1]]);
  const path = join(fixture.options().stateDir, "queried", "0_0.sqlite");
  // A query takes the key from the index, and the bytes after the key from the row, which comes first in the file.
  const damaged = readFileSync(path);
  damaged[damaged.indexOf("precious") + "precious".length]! ^= 1;
  writeFileSync(path, damaged, { flag: "r+" });
  expect(entries).toThrow("is damaged");
  await eventually(entries, [["precious", 1]]);
  expect(fixture.warnings).toMatchObject([
    { code: "STATE_REBUILT", message: expect.stringContaining("an entry does not match its checksum") },
  ]);
});
