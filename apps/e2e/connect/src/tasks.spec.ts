// The task runtime against a real cluster, with plug-ins from plugin.path.
import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { Properties } from "@moldau/connect";
import type { TaskRuntime } from "@moldau/connect-tasks";
import { eventually, freePort, useStallFreeTime } from "@moldau/e2e-support";
import { createTestTelemetry, ServiceTracing, startTracing } from "@moldau/telemetry";
import { Fixture, headersOf, range } from "./tasks-support/fixture";

useStallFreeTime();

jest.setTimeout(90_000);
const fixture = new Fixture();
let runtime: TaskRuntime;
beforeAll(() => void (runtime = fixture.runtime()));

const source = (name: string, more?: Properties): Properties => ({
  name,
  "connector.class": "Counter",
  topic: name,
  ...more,
});
const sink = (name: string, more?: Properties): Properties => ({
  name,
  "connector.class": "Lines",
  topics: name,
  file: join(fixture.folder, name),
  ...more,
});
const tolerant = (name: string) => ({ "errors.tolerance": "all", "errors.deadletterqueue.topic.name": `${name}.dead` });
const picky = (key: string, n: number) => ({
  transforms: "p",
  "transforms.p.type": "Picky",
  [`transforms.p.${key}`]: `${n}`,
});

function fault(name: string, kind: string): Properties {
  const file = join(fixture.folder, `${name}.fault`);
  writeFileSync(file, "");
  // The plug-in's error quotes this password, and concurrent tests share one log.
  return { fault: kind, "fault.file": file, password: "hunter2" };
}

async function committed(name: string): Promise<number | undefined> {
  return (await fixture.admin.committedOffsets(`connect-${name}`))[0]?.offset;
}

describe("validation", () => {
  test.concurrent("reports all problems, each beside its key", async () => {
    const { keys } = await runtime.validate({
      properties: source("v", { count: "many", cuont: "1", ...picky("drop", 1.5), "value.converter": "JsonConvertor" }),
    });
    const problems = keys.flatMap(({ name, errors, warnings }) =>
      [...errors, ...warnings].map((each) => `${name}: ${each}`),
    );
    expect(problems.sort()).toEqual([
      "count: Invalid value many for configuration count: The value must be an integer.",
      "cuont: cuont is unknown and has no effect. Did you mean count?",
      "transforms.p.drop: Invalid value 1.5 for configuration transforms.p.drop: The value must be an integer.",
      "value.converter: There is no such plug-in: JsonConvertor. Did you mean org.apache.kafka.connect.json.JsonConverter?",
    ]);
  });

  test.concurrent("tests the connection, and hides the password", async () => {
    const { keys } = await runtime.validate({ properties: source("v", { password: "wrong-password" }) });
    expect(keys.find(({ name }) => name === "password")).toMatchObject({
      value: "[hidden]",
      errors: ["[hidden] was rejected."],
    });
  });

  test.concurrent("returns the warnings that a plug-in logs", async () => {
    const { warnings } = await runtime.validate({ properties: source("v", { password: "weak-password" }) });
    expect(warnings).toEqual(["[hidden] is weak."]);
  });

  test.concurrent("warns of a sink's missing topics", async () => {
    const { warnings } = await runtime.validate({ properties: sink("misspelled") });
    expect(warnings).toEqual([expect.stringMatching(/will wait for these topics.*: misspelled\.$/)]);
  });

  test.concurrent("a dry run shows ten records and the failures, and writes nothing", async () => {
    const { records, errors } = await runtime.dryRun({
      properties: source("dry", { count: "50", ...picky("reject", 1) }),
    });
    expect(records.map(({ value }) => value)).toEqual([0, ...range(11, 2)].map((n) => `{"n":${n},"text":"small"}`));
    expect(errors).toMatchObject([
      { message: expect.stringContaining("1 is unlucky"), record: { sourceOffset: '{"next":2}' } },
    ]);
    expect((await fixture.admin.listTopics()).map(({ name }) => name)).not.toContain("dry");
  });
});

describe("a source", () => {
  test.concurrent("continues from Java's offsets, restarts after a failure, and has offsets that can be changed", async () => {
    await fixture.send("offsets", ['{"next":2}'], '["resume",{"table":"t","db":"d"}]');
    const properties = source("resume", fault("resume", "throw"));
    const { task, statuses, topics, failure } = fixture.start(runtime, properties, { isPaused: true });
    await eventually(() => expect(statuses).toEqual([{ state: "PAUSED" }]));
    task.setPaused(false);
    expect(await failure()).toBe("the connection with the password [hidden] was lost.");
    await eventually(async () => expect(await fixture.numbers("resume")).toEqual(range(10, 2)));
    await task.stop();
    expect(JSON.stringify([statuses, fixture.logs])).not.toContain("hunter2");
    expect([task.statistics(), topics[0]]).toMatchObject([{ records: 8, restarts: 1 }, "resume"]);

    const partition = { db: "d", table: "t" };
    expect(await runtime.offsets({ properties })).toEqual([{ partition, offset: { next: 10 } }]);
    await runtime.alterOffsets({ properties }, [{ partition, offset: { next: 2n ** 60n } }]);
    expect(await runtime.offsets({ properties })).toEqual([{ partition, offset: { next: 2n ** 60n } }]);
    await expect(runtime.alterOffsets({ properties }, [{ partition }])).rejects.toMatchObject({
      name: "ConfigError",
    });
    await runtime.resetOffsets({ properties });
    expect(await runtime.offsets({ properties })).toEqual([]);
  });

  test.concurrent("writes dead letters, which a replay processes after the cause is fixed", async () => {
    const base = source("letters", {
      ...tolerant("letters"),
      "large.at": "6",
      "topic.creation.default.max.message.bytes": "10000",
    });
    const { task } = fixture.start(runtime, { ...base, ...picky("reject", 3) });
    await eventually(async () => expect(await fixture.numbers("letters")).toEqual([0, 1, 2, 4, 5, 7, 8, 9]));
    await task.stop();
    expect((await fixture.read("letters.dead")).map(headersOf)).toMatchObject([
      { topic: "letters", stage: "TRANSFORMATION", "exception.message": "3 is unlucky" },
      { stage: "KAFKA_PRODUCE", "exception.message": expect.stringContaining("max.message.bytes is 10000") },
    ]);
    await fixture.admin.alterConfigs({ type: "topic", name: "letters" }, { "max.message.bytes": null });
    expect(await runtime.replay({ properties: base })).toEqual({ replayed: 2, failed: 0, superseded: 0 });
    expect((await fixture.numbers("letters")).slice(8)).toEqual([3, 6]);
  });

  test.concurrent("a replay into a compacted topic skips the letters whose keys have later records", async () => {
    const keyed = { transforms: "k,p", "transforms.k.type": "ValueToKey", "transforms.k.fields": "text" };
    const base = source("keyed", { ...tolerant("keyed"), "topic.creation.default.cleanup.policy": "compact" });
    const properties = { ...base, ...picky("drop", -1), ...keyed };
    for (const [count, more] of [
      ["1", { "transforms.p.reject": "0" }],
      ["2", {}],
    ] as const) {
      const { task } = fixture.start(runtime, { ...properties, count, ...more });
      await eventually(async () =>
        expect(await runtime.offsets({ properties })).toMatchObject([{ offset: { next: Number(count) } }]),
      );
      await task.stop();
    }
    expect(await runtime.replay({ properties })).toEqual({ replayed: 0, failed: 0, superseded: 1 });
    expect(await fixture.numbers("keyed")).toEqual([1]);
  });

  test.concurrent("in a new group, fails instead of committing records without an offset", async () => {
    const endless = { count: "1000000", "offset.every": "1000000", "pause.ms": "100" };
    const properties = source("keyless", { ...endless, "producer.override.transaction.timeout.ms": "6000" });
    const { task, failure } = fixture.start(fixture.runtime({}, undefined, { isNewGroup: true }), properties);
    expect(await failure()).toMatch(/has given no offset.*Raise producer\.override\.transaction\.timeout\.ms/);
    await task.stop();
    expect(await fixture.numbers("keyless")).toEqual([]);
  });

  test.concurrent("delivers exactly once, although its thread ends between two offsets", async () => {
    const exact = fixture.runtime({ "exactly.once.source.support": "enabled" });
    const properties = source("once", { count: "12", "offset.every": "4", "fault.at": "6", ...fault("once", "exit") });
    const { task, failure } = fixture.start(exact, properties);
    expect(await failure()).toBe("A plug-in ended its thread with status 3.");
    await eventually(async () => expect((await fixture.numbers("once")).at(-1)).toBe(11));
    await task.stop();
    expect(await fixture.numbers("once")).toEqual(range(12));
    // The aborted records are in the log.
    expect(
      [...(await fixture.admin.listOffsets([{ topic: "once", partition: 0 }], "latest")).values()][0],
    ).toBeGreaterThan(14);
  });

  test.concurrent("commits where the connector's transactions end, in its own offsets topic", async () => {
    const exact = fixture.runtime({ "exactly.once.source.support": "enabled", "task.restart.backoff.ms": "30000" });
    const shared = source("bounds", { count: "8", "transaction.boundary": "connector", "transaction.every": "4" });
    const properties = { ...shared, "offsets.storage.topic": "bounds.offsets" };
    const { task, failure } = fixture.start(exact, { ...properties, "fault.at": "7", ...fault("bounds", "throw") });
    await failure();
    // The first transaction of the source may share its Kafka transaction with the second.
    expect([[], range(4)]).toContainEqual(await fixture.numbers("bounds"));
    await task.restart();
    await eventually(async () => expect(await fixture.numbers("bounds")).toEqual(range(8)));
    const offsets = [{ partition: { db: "d", table: "t" }, offset: { next: 8 } }];
    await eventually(async () => expect(await exact.offsets({ properties: shared })).toEqual(offsets));
    await task.stop();
    expect(Buffer.from((await fixture.read("bounds.offsets")).at(-1)!.value!).toString()).toBe('{"next":8}');
    await exact.resetOffsets({ properties });
    expect([await exact.offsets({ properties }), await exact.offsets({ properties: shared })]).toEqual([[], []]);
  });

  test.concurrent("a fenced task cannot commit the records of its interval", async () => {
    const exact = fixture.runtime({ "exactly.once.source.support": "enabled" });
    const every = (ms: number) =>
      source("fenced", {
        "transaction.boundary": "interval",
        "transaction.boundary.interval.ms": `${ms}`,
        count: "4",
        stays: "true",
      });
    expect((await exact.validate({ properties: every(300_000) })).errors).toEqual([
      expect.stringContaining("must be less than"),
    ]);
    const properties = every(200_000);
    const { task } = fixture.start(exact, properties);
    await eventually(() => expect(task.statistics().records).toBe(4));
    await exact.fence({ properties }, 1);
    await task.stop();
    expect(await fixture.numbers("fenced")).toEqual([]);
  });

  test.concurrent.each([
    ["leak", { "task.memory.max.mb": "96" }, /more than 96 MB of memory/],
    ["spin", { "task.hang.timeout.ms": "1000" }, /blocked its thread/],
  ])("%s: its thread is ended", async (kind, keys, expected) => {
    const limited = fixture.runtime({ ...keys, "task.restart.backoff.ms": "30000" });
    const { task, failure } = fixture.start(limited, source(kind, fault(kind, kind)));
    expect(await failure()).toMatch(expected);
    await task.stop();
  });
});

describe("a sink", () => {
  test.concurrent("reports the records that were deleted while it failed at its first one", async () => {
    const properties = sink("overtaken");
    await fixture.send("overtaken", range(5));
    const failing = fixture.start(runtime, { ...properties, reject: "0" });
    expect(await failing.failure()).not.toContain("errors.tolerance");
    await failing.task.stop();
    await fixture.admin.deleteRecords([{ topic: "overtaken", partition: 0, beforeOffset: 3 }]);
    const { task } = fixture.start(runtime, properties);
    await eventually(() => expect(fixture.lines(properties.file!)).toEqual([3, 4]));
    await task.stop();
    expect(fixture.logs).toContainEqual(expect.stringContaining("missed offsets 0 to 2 of overtaken-0"));
  });

  test.concurrent("reads a partition that was added during a stop, although it began at the latest offsets", async () => {
    const properties = sink("added", { "consumer.override.auto.offset.reset": "latest" });
    await fixture.send("added", [0]);
    const first = fixture.start(runtime, properties);
    await eventually(async () => expect(await committed("added")).toBe(1));
    await first.task.stop();
    await fixture.admin.createPartitions("added", 2);
    await fixture.send("added", [1, 2], undefined, 2);
    const { task } = fixture.start(runtime, properties);
    await eventually(() => expect(fixture.lines(properties.file!).sort()).toEqual([1, 2]));
    await task.stop();
  });

  test.concurrent("that never waits for I/O stays in its group for longer than its session", async () => {
    const properties = sink("busy", {
      "block.ms": "50",
      "consumer.override.session.timeout.ms": "10000",
      "consumer.override.heartbeat.interval.ms": "500",
    });
    await fixture.send("busy", range(240));
    const { task } = fixture.start(fixture.runtime({ "offset.flush.interval.ms": "60000" }), properties);
    await eventually(() => expect(fixture.lines(properties.file!)).toContain(239), { timeoutMs: 60_000 });
    await task.stop();
    expect(await committed("busy")).toBe(240);
    expect(fixture.lines(properties.file!)).toEqual(range(240));
  });

  test.concurrent("writes a file before retention can delete its records", async () => {
    await fixture.admin.createTopic({ name: "expiring", configs: { "retention.bytes": "1000" } });
    await fixture.send("expiring", range(10));
    const { task } = fixture.start(fixture.runtime({ "connector.allowed.paths": fixture.folder }), {
      ...{ name: "expiring", "connector.class": "DirectorySinkConnector", topics: "expiring" },
      ...{ directory: fixture.folder, "format.class": "JsonFormat" },
    });
    await eventually(async () => expect(await committed("expiring")).toBe(10));
    await task.stop();
  });

  test.concurrent("outlasts an outage without dead letters, isolates bad records, and replays them", async () => {
    const properties = sink("isolate", {
      ...tolerant("isolate"),
      "errors.retry.delay.max.ms": "20",
      ...picky("drop", 20),
    });
    await fixture.send("isolate", [...range(10), "{not json", ...range(21, 10)]);
    writeFileSync(`${properties.file}.down`, "");
    const { task } = fixture.start(runtime, { ...properties, reject: "4,17" });
    await eventually(() =>
      expect(fixture.logs.filter((line) => line.includes("The disk is full.")).length).toBeGreaterThan(1),
    );
    // The task commits its start position if its first poll is empty.
    expect((await committed("isolate")) ?? 0).toBe(0);
    rmSync(`${properties.file}.down`);
    await eventually(async () => expect(await committed("isolate")).toBe(22));
    await task.stop();
    expect(fixture.lines(properties.file!)).toEqual(range(20).filter((n) => n !== 4 && n !== 17));
    expect(task.statistics()).toMatchObject({
      records: 18,
      filtered: 1,
      skipped: 3,
      deadLetters: 3,
      restarts: 0,
      lagRecords: 0,
    });
    expect((await fixture.read("isolate.dead")).map(headersOf)).toMatchObject([
      { offset: "10", stage: "VALUE_CONVERTER" },
      { offset: "4", stage: "TASK_PUT", "exception.message": "n is not welcome" },
      { offset: "18", stage: "TASK_PUT" },
    ]);

    expect(await runtime.replay({ properties })).toEqual({ replayed: 2, failed: 1, superseded: 0 });
    expect(await runtime.replay({ properties })).toEqual({ replayed: 0, failed: 1, superseded: 0 });
    expect(fixture.lines(properties.file!).slice(18)).toEqual([4, 17]);
  });

  test.concurrent("a replay skips the letters whose rows have later records, or may have", async () => {
    const properties = sink("rows", { ...tolerant("rows"), "rows.by.last.digit": "true" });
    await fixture.send("rows", [4, 5, 1, 2, 3, 13, 11]);
    const { task } = fixture.start(runtime, { ...properties, reject: "4,1,2,3,13" });
    await eventually(async () => expect(await committed("rows")).toBe(7));
    await task.stop();
    await fixture.admin.deleteRecords([{ topic: "rows", partition: 0, beforeOffset: 2 }]);
    expect(await runtime.replay({ properties })).toEqual({ replayed: 2, failed: 1, superseded: 2 });
    expect(fixture.lines(properties.file!)).toEqual([5, 11, 2, 13]);
    const last = headersOf((await fixture.read("rows.dead")).at(-1)!);
    expect(last).toMatchObject({ offset: "0", "exception.message": expect.stringContaining("are gone") });
  });

  test.concurrent("a replay writes a record again that has arrived while it wrote the letter", async () => {
    const properties = sink("raced", { ...tolerant("raced"), "rows.by.last.digit": "true" });
    await fixture.send("raced", [1]);
    const { task } = fixture.start(runtime, { ...properties, reject: "1" });
    await eventually(async () => expect(await committed("raced")).toBe(1));
    await task.stop();
    writeFileSync(`${properties.file}.down`, "");
    const replaying = runtime.replay({ properties });
    await eventually(() => expect(fixture.logs).toContainEqual(expect.stringMatching(/raced.*disk is full/)));
    await fixture.send("raced", [2, 11]);
    rmSync(`${properties.file}.down`);
    await replaying;
    expect(fixture.lines(properties.file!)).toEqual([1, 11]);
  });

  test.concurrent("without tolerance, stops exactly at the bad record, which the offsets API can skip", async () => {
    const properties = sink("strict", { reject: "5" });
    await fixture.send("strict", range(8));
    const { task, failure } = fixture.start(fixture.runtime({ "task.restart.backoff.ms": "30000" }), properties);
    expect(await failure()).toMatch(
      /^The sink rejected the record at offset 5 of strict-0: n is not welcome\. When the cause is fixed/,
    );
    expect(task.statistics().lastError?.record).toMatchObject({ offset: 5, excerpt: '{"n":5}' });
    const partition = { kafka_topic: "strict", kafka_partition: 0 };
    expect(await runtime.offsets({ properties })).toEqual([{ partition, offset: { kafka_offset: 5 } }]);
    await runtime.alterOffsets({ properties }, [{ partition, offset: { kafka_offset: 6 } }]);
    await task.restart();
    await eventually(() => expect(fixture.lines(properties.file!)).toEqual([0, 1, 2, 3, 4, 6, 7]));
    await task.stop();
    await runtime.resetOffsets({ properties });
    expect(await runtime.offsets({ properties })).toEqual([]);
  });

  test.concurrent("a slow sink commits, and hands partitions over, before it has written all that it has polled", async () => {
    await fixture.admin.createTopic({ name: "slow", partitions: 2 });
    await fixture.send("slow", range(200), undefined, 2);
    const keys = { "consumer.override.max.poll.records": "200", "consumer.override.heartbeat.interval.ms": "100" };
    const properties = sink("slow", keys);
    const slow = fixture.start(runtime, { ...properties, "put.ms": "300" }, { taskCount: 2 });
    await eventually(async () => expect(await committed("slow")).toBeGreaterThan(0));
    const fast = fixture.start(runtime, properties, { taskId: 1, taskCount: 2 });
    await eventually(() => expect(fast.task.statistics().records).toBeGreaterThan(0));
    await slow.task.stop();
    await eventually(() => expect(new Set(fixture.lines(properties.file!)).size).toBe(200));
    await fast.task.stop();
    const lines = fixture.lines(properties.file!);
    for (const partition of [0, 1]) {
      expect(lines.filter((n) => n % 2 === partition)).toEqual(range(200).filter((n) => n % 2 === partition));
    }
  });

  test.concurrent("starts where the target says, and commits only what the target has confirmed", async () => {
    const properties = sink("held", { "start.at": "2", "hold.from": "6" });
    await fixture.send("held", range(10));
    const { task } = fixture.start(runtime, properties);
    await eventually(() => expect(fixture.lines(properties.file!)).toEqual(range(6, 2)));
    await task.stop();
    expect([await committed("held"), task.statistics().records]).toEqual([6, 8]);
  });
});

test.concurrent("a record's trace leads from the source to the sink, and a collector that is down is logged", async () => {
  const tracing = startTracing({ ...createTestTelemetry(), service: "test", nodeId: 0, url: "", sampleRatio: 0 });
  const keys = { "moldau.otlp.endpoint": `http://127.0.0.1:${await freePort()}`, "moldau.trace.sample.ratio": "1" };
  const traced = fixture.runtime(keys, new ServiceTracing(tracing, "moldau-connect"));
  await fixture.admin.createTopic({ name: "traced" });
  fixture.start(traced, source("tracer", { topic: "traced", count: "1" }));
  fixture.start(traced, sink("traced"));
  await eventually(() => expect(fixture.lines(join(fixture.folder, "traced"))).toEqual([0]));
  await traced.close();
  const spans = tracing.recent();
  const { traceId, spanId } = spans.find(({ name }) => name === "send traced")!;
  expect(spans.find(({ name }) => name === "process traced")).toMatchObject({ traceId, parentSpanId: spanId });
  expect(fixture.logs).toContainEqual(expect.stringMatching(/^warn traces /));
});

test("the HTTP sink writes responses to its default report topics, never reads them, and needs them only if they are required", async () => {
  const server = createServer((request, response) => {
    void json(request).then((body) => response.writeHead((body as { n: number }).n === 1 ? 422 : 200).end("seen"));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const config = {
    name: "hook",
    "connector.class": "HttpSinkConnector",
    topics: "hook",
    "http.api.url": `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    "behavior.on.error": "log",
    "reporter.bootstrap.servers": "unused",
  };
  await fixture.send("hook", range(3));
  fixture.start(runtime, config);
  await eventually(async () => expect(await committed("hook")).toBe(3));
  expect((await fixture.read("hook-success")).map(headersOf)).toMatchObject([
    { input_record_offset: "0" },
    { input_record_offset: "2" },
  ]);
  expect((await fixture.read("hook-error")).map(headersOf)).toMatchObject([
    { input_record_topic: "hook", status_code: "422" },
  ]);
  const looping = fixture.start(runtime, { ...config, name: "loop", "reporter.result.topic.name": "hook" });
  expect(await looping.failure()).toContain("would read its own reports");

  const rejected = { ...config, "reporter.error.topic.replication.factor": "9" };
  fixture.start(runtime, { ...rejected, name: "optional" });
  await eventually(async () => expect(await fixture.read("optional-success")).toHaveLength(2));
  expect(fixture.logs).toContainEqual(expect.stringMatching(/^warn .*without their reports to optional-error/));
  const required = fixture.start(runtime, { ...rejected, name: "required", "reporter.required": "true" });
  expect(await required.failure()).toMatch(/replication.factor/i);
  server.close();
});

test.concurrent("the offset of a barrier is stored before the next record, whatever the interval is", async () => {
  const rare = fixture.runtime({ "offset.flush.interval.ms": "3600000" });
  fixture.start(rare, source("barrier", { "barrier.at": "3", stays: "true", ...fault("barrier", "exit") }));
  await eventually(async () => expect((await fixture.numbers("barrier")).at(-1)).toBe(9));
  expect((await fixture.numbers("barrier")).filter((n) => n < 3)).toEqual(range(3));
});
