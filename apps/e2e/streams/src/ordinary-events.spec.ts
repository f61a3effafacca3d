import { openIncidents, remedied, useStallFreeTime } from "@moldau/e2e-support";
import { type Serde, TimeWindows } from "@moldau/streams";
import { eventually, Fixture, text, topologyOf } from "./testing/fixture";

useStallFreeTime();

const fixture = new Fixture();
const DAY_MS = 86_400_000;

test("an outage of a serde and a call that fails twice cause no dead letter", async () => {
  await fixture.createTopics(1, "outage.in", "outage.out", "outage.dead");
  const failing = (times: number) => (value: string) =>
    times-- > 0 ? Promise.reject(Object.assign(new Error("unavailable"), { retriable: true })) : Promise.resolve(value);
  const read = failing(1);
  const value: Serde<string> = { deserialize: (bytes) => read(Buffer.from(bytes!).toString()), serialize: failing(1) };
  const topology = topologyOf((builder) =>
    builder
      .stream("outage.in", { ...text, value })
      .mapValuesAsync(failing(2), { retries: 2, backoffMs: 1 })
      .to("outage.out", { ...text, value }),
  );
  await fixture.send("outage.in", "a", "b");
  const streams = await fixture.start("outage", topology, { deadLetterTopic: "outage.dead" });
  const records = await fixture.follow("outage.out");
  await eventually(async () => (await records()).map((record) => String(record.value)), ["a", "b"]);
  expect([streams.status().failed, fixture.warningCodes()]).toEqual([0, ["RETRY"]]);
});

test.each([
  { app: "waits", options: {} },
  { app: "continues", options: { onFailure: () => "continue" as const } },
])("an application with $options skips no record during an outage", async ({ app, options }) => {
  await fixture.createTopics(1, `${app}.in`);
  const outage = Object.assign(new Error("unavailable"), { retriable: true });
  const value = { ...text.value, deserialize: jest.fn().mockRejectedValueOnce(outage).mockResolvedValue("read") };
  const topology = topologyOf((builder) => builder.stream(`${app}.in`, { value }).foreach(() => {}));
  const streams = await fixture.start(app, topology, options);
  await fixture.send(`${app}.in`, "a", "b");
  await eventually(() => streams.status(), expect.objectContaining({ failed: 0, processed: 2 }));
});

test("a result waits in order while a synchronous serializer has an outage", async () => {
  await fixture.createTopics(1, "sync.in", "sync.out");
  let isDown = true;
  const serialize = (value: string): string => {
    if (isDown && value === "a") throw Object.assign(new Error("unavailable"), { retriable: true });
    return value;
  };
  const topology = topologyOf((builder) =>
    builder.stream("sync.in", text).to("sync.out", { value: { ...text.value, serialize } }),
  );
  const streams = await fixture.start("sync", topology);
  await fixture.send("sync.in", "a", "b");
  await eventually(() => streams.outage?.message, "unavailable");
  isDown = false;
  const records = await fixture.follow("sync.out");
  await eventually(async () => (await records()).map(({ value }) => String(value)), ["a", "b"]);
  expect(streams.outage).toBeUndefined();
});

test("a last record that is ahead of the clock closes windows only without a limit for the future", async () => {
  await fixture.createTopics(1, "ahead.in");
  const closed: string[] = [];
  for (const [app, options] of Object.entries({ "ahead-default": {}, "ahead-unlimited": { futureMsMax: Infinity } })) {
    const topology = topologyOf((builder) =>
      builder
        .stream("ahead.in", text)
        .groupByKey()
        .windowedBy(TimeWindows.of({ sizeMs: 1000, graceMs: 200_000 }), { emit: "onWindowClose" })
        .count({ name: "counts" })
        .toStream()
        .foreach(() => void closed.push(app)),
    );
    await fixture.start(app, topology, options);
  }
  await fixture.producer.send(
    [0, 240_000].map((aheadMs) => ({ topic: "ahead.in", key: "k", value: "", timestampMs: Date.now() + aheadMs })),
  );
  await eventually(() => [closed, fixture.warningCodes()], [["ahead-unlimited"], ["FUTURE_TIMESTAMP"]]);
});

test("a table of another partitioner stops its join at each start, until it is repartitioned", async () => {
  await fixture.createTopics(2, "placed.users", "placed.in", "placed.out");
  const partition = 1 - (await fixture.producer.send({ topic: "placed.out", key: "ada", value: "none" })).partition;
  await fixture.producer.send({ topic: "placed.users", partition, key: "ada", value: "Ada" });
  const joining = (repartition: boolean) =>
    topologyOf((builder) => {
      const users = builder.table("placed.users", { name: "users", repartition, ...text });
      builder
        .stream("placed.in", text)
        .leftJoin(users, (_visit, found) => found ?? "unknown")
        .to("placed.out", text);
    });
  // The table is committed before there is evidence, so no later start receives its record.
  const first = await fixture.start("placed", joining(false));
  await fixture.processed("placed", "placed.users");
  await first.close();
  await fixture.producer.send({ topic: "placed.in", key: "ada", value: "visit" });
  for (const instance of ["a", "b"]) {
    const streams = fixture.create("placed", joining(false), { instance });
    await expect(Promise.all([streams.start(), streams.stopped])).rejects.toThrow(
      /same key.* Repartition placed.users:/,
    );
  }
  await fixture.reset("placed", "placed.in,placed.users");
  await fixture.start("placed", joining(true));
  const records = await fixture.follow("placed.out");
  await eventually(async () => (await records()).map(({ value }) => String(value)), ["none", "Ada"]);
});

test.each([
  { partitions: 2, incidents: ["late-records"] },
  { partitions: 257, incidents: ["late-records", "unmerged-input"] },
])("a late record after $partitions upstream tasks opens $incidents", async ({ partitions, incidents }) => {
  const app = `writers-${partitions}`;
  await fixture.createTopics(partitions, `${app}.in`);
  const counts = (graceMs: number) =>
    topologyOf((builder) =>
      builder
        .stream(`${app}.in`, text)
        .repartition({ name: "all", partitions: 1 })
        .groupByKey()
        .windowedBy(TimeWindows.of({ sizeMs: 1000, graceMs }))
        .count({ name: "counts" }),
    );
  const send = (ageMs: number) =>
    fixture.producer.send({ topic: `${app}.in`, key: "k", value: "", timestampMs: Date.now() - ageMs });
  await send(0);
  const streams = await fixture.start(app, counts(0));
  await eventually(async () => {
    await send(DAY_MS);
    return streams.status().droppedLate > 0;
  }, true);
  await streams.close();
  const { workloads } = (await fixture.admin.describeWorkloads())!;
  expect(
    workloads
      .find(({ name }) => name === app)!
      .incidents.map(({ key }) => key)
      .sort(),
  ).toEqual(incidents);
  if (!incidents.includes("unmerged-input")) return;
  await remedied(
    "UNMERGED_INPUT",
    () => fixture.reported(),
    async () => {
      await remedied("unmerged-input", openIncidents(fixture.admin, app), () => fixture.reset(app, `${app}.in`));
      fixture.warnings.length = 0;
      const patient = await fixture.start(app, counts(2 * DAY_MS));
      const total = () => [...patient.store("counts").all()].length;
      await eventually(() => total() > 1, true);
      expect(patient.status().droppedLate).toBe(0);
    },
  );
});

test("an idle window stays in its changelog, and an option closes it", async () => {
  await fixture.createTopics(1, "idle.in", "idle.out");
  const topology = topologyOf((builder) =>
    builder
      .stream("idle.in", text)
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: 1000, graceMs: 0 }), { emit: "onWindowClose" })
      .count({ name: "counts" })
      .toStream()
      .map(({ key }, count) => [key, String(count)])
      .to("idle.out", text),
  );
  const send = (key: string, days: number) =>
    fixture.producer.send({ topic: "idle.in", key, value: "x", timestampMs: Date.now() - days * DAY_MS });
  await send("closed", 6);
  await send("open", 3);
  const first = await fixture.start("idle", topology);
  const topic = "idle-counts-changelog";
  await eventually(
    async () => [...(await fixture.admin.listOffsets([{ topic, partition: 0 }], "earliest")).values()],
    [1],
  );
  expect((await fixture.admin.topicConfigValues([topic], "retention.ms")).get(topic)).toBe("-1");
  await first.close();
  const second = await fixture.start("idle", topology, { instance: "b", closeWindowsAfterIdleMs: 1 });
  await eventually(await fixture.table("idle.out"), { closed: "1", open: "1" });
  expect(second.metrics().find(({ name }) => name === "watermark-ms")!.value).toBeGreaterThan(Date.now() - DAY_MS);
});
