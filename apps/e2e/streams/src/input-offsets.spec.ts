import { createProducer } from "@moldau/client";
import { markLogEnds } from "@moldau/e2e-support";
import { StreamsRuntime } from "@moldau/streams";
import { counting, eventually, Fixture, text, topologyOf, wordCount } from "./testing/fixture";

const fixture = new Fixture();
const k = ["k", "x"] as const;

/** Uses a new producer, which has no outdated metadata. */
async function write(topic: string, partition: number, ...keys: string[]): Promise<void> {
  const producer = fixture.closeLater(createProducer({ bootstrap: fixture.cluster.bootstrap }));
  await producer.send(keys.map((key) => ({ topic, partition, key, value: key })));
}

test("an application with state and without offsets stops on any instance, until the offsets are set", async () => {
  await fixture.createTopics(1, "expired.in");
  await fixture.run("expired", counting("expired"), {}, [k, k]);
  await fixture.admin.deleteGroup("expired");
  for (const instance of ["a", "new"]) {
    await expect(fixture.start("expired", counting("expired"), { instance })).rejects.toMatchObject({
      code: "NO_OFFSET",
      message: expect.stringContaining("--group expired --reset-offsets --topic expired.in"),
    });
  }
  await fixture.admin.commitOffsets("expired", [{ topic: "expired.in", partition: 0, offset: 2 }]);
  expect(await fixture.run("expired", counting("expired"), {}, [k])).toEqual({ k: 3 });

  await fixture.admin.deleteGroup("expired");
  await fixture.admin.deleteTopic("expired-state-changelog");
  expect(await fixture.run("expired", counting("expired"), {})).toEqual({ k: 3 });
  expect(fixture.warningCodes()).toEqual(["OFFSET_RESET", "STATE_REBUILT"]);
  expect((await fixture.admin.describeWorkloads())!.workloads).toMatchObject([
    {
      name: "expired",
      target: "stopped",
      inputs: ["expired.in"],
      stateTopics: ["expired-state-changelog"],
      incidents: [],
    },
  ]);
});

test.each(["latest", "earliest"] as const)(
  "skipping to the %s offset is an incident until a reset to the beginning",
  async (app) => {
    const topic = `${app}.in`;
    const run = async () => {
      const topology = topologyOf((builder) => builder.stream(topic, text).foreach(() => {}));
      const streams = await fixture.start(app, topology, { offsetReset: app });
      await fixture.processed(app, topic);
      await streams.close();
    };
    const incidents = async () =>
      (await fixture.admin.describeWorkloads())!.workloads.find(({ name }) => name === app)!.incidents;
    await fixture.createTopics(1, topic);
    await run();
    await fixture.admin.deleteGroup(app);
    await fixture.send(topic, "a", "b");
    if (app === "earliest") await fixture.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 1 }]);
    await run();
    const open = await incidents();
    expect(open).toMatchObject([{ key: "lost-input" }]);
    expect(await fixture.reset(app, topic, "--to-latest")).toBe(0);
    expect(await incidents()).toEqual(open);
    expect(await fixture.reset(app, topic)).toBe(0);
    expect(await incidents()).toEqual([]);
  },
);

test("a new instance tells deleted offsets from a recreated input by the commits that remain", async () => {
  await fixture.createTopics(1, "partial.lines", "partial.counts");
  const counts = await fixture.table("partial.counts");
  const start = (instance: string) =>
    fixture.start("partial", wordCount("partial"), { offsetReset: "latest", instance });
  const first = await start("a");
  await write("partial.lines", 0, "a");
  await eventually(counts, { a: "1" });
  await first.close();
  await fixture.admin.commitOffsets("partial", [{ topic: "partial.lines", partition: 0, offset: -1 }]);
  await expect(start("b")).rejects.toMatchObject({ code: "NO_OFFSET" });
  await fixture.admin.deleteTopic("partial.lines");
  await fixture.createTopics(1, "partial.lines");
  await write("partial.lines", 0, "a");
  await start("c");
  await eventually(counts, { a: "2" });
});

test("a runtime commits the offsets of a topology again when their group is deleted", async () => {
  await fixture.createTopics(1, "hosted.in");
  await fixture.send("hosted.in", "x");
  const runtime = fixture.closeLater(new StreamsRuntime({ groupId: "host", ...fixture.options() }));
  await runtime.start();
  runtime.add("hosted", counting("hosted"));
  await fixture.processed("hosted", "hosted.in");
  await fixture.admin.deleteGroup("hosted");
  await runtime.close();
  expect(await fixture.admin.committedOffsets("hosted", { requireStable: true })).toMatchObject([{ offset: 1 }]);
});

test("the topologies of a runtime declare themselves, and each has its own incidents", async () => {
  const { admin } = fixture;
  await fixture.createTopics(1, "whole.in", "cut.in");
  await write("cut.in", 0, "a", "b");
  await admin.commitOffsets("cut", [{ topic: "cut.in", partition: 0, offset: 0 }]);
  await admin.deleteRecords([{ topic: "cut.in", partition: 0, beforeOffset: 1 }]);
  const runtime = fixture.closeLater(new StreamsRuntime({ groupId: "both", ...fixture.options() }));
  await runtime.start();
  await Promise.all(["cut", "whole"].map((name) => runtime.add(name, counting(name)).started));
  const records = async () =>
    (await admin.describeWorkloads())!.workloads
      .filter(({ groups }) => groups.includes("both"))
      .map(({ inputs, target, incidents }) => [...inputs, target, ...incidents.map(({ key }) => key)].join(" "))
      .sort();
  await runtime.remove("whole");
  await eventually(records, ["cut.in running lost-input", "whole.in stopped"]);
  await runtime.close();
  await eventually(records, ["cut.in stopped lost-input", "whole.in stopped"]);
});

test.each(["deleted", "late"])("a recreated input is read from its start after a %s commit", async (app) => {
  const topic = `${app}.in`;
  await fixture.createTopics(1, topic);
  await fixture.run(app, counting(app), { offsetReset: "latest" }, [k]);
  const offsets = await fixture.admin.committedOffsets(app);
  await fixture.admin.deleteTopic(topic);
  await eventually(() => fixture.admin.committedOffsets(app), []);
  await fixture.createTopics(1, topic);
  await write(topic, 0, "first", "second");
  if (app === "late") await fixture.admin.commitOffsets(app, offsets);
  const options = { offsetReset: "latest", instance: app === "late" ? "new" : "a" } as const;
  expect(await fixture.run(app, counting(app), options)).toEqual({ k: 1, first: 1, second: 1 });
});

test("an added partition is read from its start, and the state behind a repartition topic continues", async () => {
  await fixture.createTopics(1, "grown.lines", "grown.counts");
  const counts = await fixture.table("grown.counts");
  await write("grown.lines", 0, "skipped");
  const first = await fixture.start("grown", wordCount("grown"), { offsetReset: "latest" });
  await write("grown.lines", 0, "a");
  await eventually(counts, { a: "1" });
  await first.close();
  await fixture.admin.createPartitions("grown.lines", 2);
  await write("grown.lines", 1, "a");
  await fixture.start("grown", wordCount("grown"), { offsetReset: "latest", instance: "new" });
  await eventually(counts, { a: "2" });
});

test("a source can be added to a store, with an offsetReset of its own", async () => {
  await fixture.createTopics(1, "added.in", "added.new", "added.all");
  await fixture.run("added", counting("added"), {}, [k]);
  await write("added.new", 0, "skipped");
  await write("added.all", 0, "read");
  const topology = topologyOf((builder) =>
    builder
      .stream(["added.in", "added.all"], text)
      .merge(builder.stream("added.new", { ...text, offsetReset: "latest" }))
      .groupByKey()
      .count({ name: "state" }),
  );
  expect(await fixture.run("added", topology, {}, [k])).toEqual({ k: 2, read: 1 });
});

test("a reset deletes only the topics of its own application", async () => {
  await fixture.createTopics(1, "orders.in");
  const changelogs = async () =>
    (await fixture.admin.listTopics()).flatMap(({ name }) => (name.startsWith("orders-") ? name : []));
  const start = async (app: string, name: string): Promise<void> => {
    const streams = await fixture.start(app, counting("orders", { name }));
    await fixture.send("orders.in", "x");
    await fixture.processed(app, "orders.in");
    await streams.close();
  };
  await start("orders", "v2-totals");
  await start("orders-v2", "counts");
  await fixture.reset("orders", "orders.in");
  await eventually(changelogs, ["orders-v2-counts-changelog"]);
  await start("orders", "v2-totals");
  await fixture.reset("orders-v2", "orders.in");
  await eventually(changelogs, ["orders-v2-totals-changelog"]);
});

test("the lag includes records that are queued, and those that have not been fetched", async () => {
  await fixture.createTopics(1, "lag.in");
  const streams = await fixture.start("lag", counting("lag"));
  streams.pause();
  for (const total of [1000, 2000]) {
    await fixture.send("lag.in", ...Array<string>(1000).fill("x"));
    await eventually(() => streams.status().lag, total);
  }
  streams.resume();
  await eventually(() => streams.status().lag, 0);
});

test("after its input has lost processed records, an application reads their successors and has an incident", async () => {
  await fixture.createTopics(1, "shortened.in");
  await write("shortened.in", 0, "kept");
  const loseEnd = markLogEnds(fixture.cluster.dataDir, ["shortened.in-0"]);
  await fixture.run("shortened", counting("shortened"), {}, [k, k]);
  await fixture.whileStopped(loseEnd);
  await write("shortened.in", 0, "new", "new", "new");
  expect(await fixture.run("shortened", counting("shortened"), {})).toEqual({ kept: 1, k: 2, new: 3 });
  expect(fixture.warnings).toMatchObject([
    {
      code: "OFFSET_RESET",
      message: expect.stringContaining("at offset 1, because the log of shortened.in-0 was truncated"),
    },
  ]);
  const { workloads } = (await fixture.admin.describeWorkloads())!;
  expect(workloads.find(({ name }) => name === "shortened")).toMatchObject({ incidents: [{ key: "lost-input" }] });
});
