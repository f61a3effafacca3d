import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import * as client from "@moldau/client";
import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { remedied, simulateDelay } from "@moldau/e2e-support";
import { type KafkaStreams, StreamsBuilder, StreamsRuntime, TimeWindows, type Topology } from "@moldau/streams";
import { eventually, Fixture, text, wordCount } from "./testing/fixture";

jest.setTimeout(60_000);
const fixture = new Fixture();

async function wordTopics(app: string, partitions = 2): Promise<() => Promise<Record<string, string>>> {
  await fixture.createTopics(partitions, `${app}.lines`, `${app}.counts`);
  return fixture.table(`${app}.counts`);
}

function copy(from: string, to: string, map = (value: string): string => value): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream(from, text)
    .mapValues((value) => map(value), { name: "convert" })
    .to(to, text);
  return builder.build();
}

const rejectPoison = (value: string): string => {
  if (value === "poison") throw new Error("not edible");
  return value;
};

const tasksOf = (streams: KafkaStreams, role: string): string[] =>
  streams.status().tasks.flatMap((task) => (task.role === role && task.phase === "running" ? task.id : []));

describe("state", () => {
  test.each(["exactly_once_v2", "at_least_once"] as const)(
    "%s: a restart continues from local state, or from the changelog",
    async (processingGuarantee) => {
      const app = `count_${processingGuarantee}`;
      const counts = await wordTopics(app);
      const states: string[] = [];
      await fixture.send(`${app}.lines`, "a b", "b c");
      const first = await fixture.start(app, wordCount(app), {
        processingGuarantee,
        onStateChange: (state) => states.push(state),
      });
      await eventually(counts, { a: "1", b: "2", c: "1" });
      expect(first.getKeyValueStore("counts").get("b")).toBe(2);
      const [group] = await fixture.admin.describeGroups([app]);
      expect(group).toMatchObject({
        protocolType: "consumer",
        members: [{ assignment: expect.arrayContaining([{ topic: `${app}.lines`, partitions: [0, 1] }]) }],
      });
      await first.close();
      expect(states).toEqual(["REBALANCING", "RUNNING", "PENDING_SHUTDOWN", "NOT_RUNNING"]);

      await fixture.send(`${app}.lines`, "a");
      const second = await fixture.start(app, wordCount(app), { processingGuarantee });
      await eventually(counts, { a: "2", b: "2", c: "1" });
      await second.close();
      expect(second.status()).toMatchObject({ restored: 0, processed: 2 });

      await second.cleanUp();
      await fixture.send(`${app}.lines`, "c");
      const third = await fixture.start(app, wordCount(app), { processingGuarantee });
      await eventually(counts, { a: "2", b: "2", c: "2" });
      expect(third.metrics().find(({ name }) => name === "restore-total")!.value).toBeGreaterThanOrEqual(4);
      expect(fixture.warnings).toEqual([]);
    },
  );

  test("damaged files are rebuilt, and a deleted changelog and a deleted offset are reported", async () => {
    const counts = await wordTopics("lost", 1);
    await fixture.send("lost.lines", "a a");
    const first = await fixture.start("lost", wordCount("lost"));
    await eventually(counts, { a: "2" });
    await first.close();
    const directory = join(fixture.options().stateDir, "lost");
    for (const name of readdirSync(directory).filter((each) => each.endsWith(".sqlite"))) {
      writeFileSync(join(directory, name), Buffer.alloc(20_000, 7));
    }
    await fixture.send("lost.lines", "a");
    const second = await fixture.start("lost", wordCount("lost"));
    await eventually(counts, { a: "3" });
    await second.close();
    expect(fixture.warningCodes()).toEqual(["STATE_REBUILT"]);

    await fixture.admin.deleteTopic("lost-counts-changelog");
    await fixture.send("lost.lines", "skipped", "a");
    await fixture.admin.deleteRecords([{ topic: "lost.lines", partition: 0, beforeOffset: 3 }]);
    await expect(fixture.start("lost", wordCount("lost"), { offsetReset: "none" })).rejects.toThrow(
      "offsets 2 to 2 were deleted",
    );
    await fixture.start("lost", wordCount("lost"));
    await eventually(counts, { a: "1" });
    expect(fixture.warningCodes()).toEqual(["OFFSET_RESET", "STATE_LOST", "STATE_REBUILT"]);
  });

  test("a global table is loaded before the first record, and then followed", async () => {
    await fixture.createTopics(2, "global.names", "global.in", "global.out");
    await fixture.send("global.names", "Ada", "Bob");
    await fixture.send("global.in", "1");
    const builder = new StreamsBuilder();
    const names = builder.globalTable("global.names", { name: "names", ...text });
    builder
      .stream("global.in", text)
      .join(
        names,
        (_key, id) => id,
        (_id, name) => name,
      )
      .to("global.out", text);
    const streams = await fixture.start("global", builder.build());
    await eventually(await fixture.table("global.out"), { 0: "Bob" });
    await fixture.send("global.names", "Eve");
    await eventually(() => streams.getKeyValueStore("names").get("0"), "Eve");
  });
});

describe("exactly once", () => {
  test("counts stay exact when the producer is fenced and the cluster restarts", async () => {
    const counts = await wordTopics("fenced");
    const streams = await fixture.start("fenced", wordCount("fenced"));
    await fixture.send("fenced.lines", "a b", "a");
    await eventually(counts, { a: "2", b: "1" });
    const own = (await fixture.admin.listTransactions()).find(({ transactionalId }) =>
      transactionalId.startsWith("fenced-"),
    );
    await fixture.admin.fenceProducer(own!.transactionalId);
    await fixture.send("fenced.lines", "a b", "a");
    await eventually(counts, { a: "4", b: "2" });
    expect(fixture.warningCodes()).toEqual(["ROLLED_BACK"]);
    await fixture.send("fenced.lines", "a b", "a");
    await fixture.cluster.restart();
    await fixture.send("fenced.lines", "c");
    await eventually(counts, { a: "6", b: "3", c: "1" });
    await eventually(() => streams.state, "RUNNING");
  });

  test("the open transaction of a departed instance is aborted, without waiting for its timeout", async () => {
    const counts = await wordTopics("orphan", 1);
    await (await fixture.start("orphan", wordCount("orphan"))).close();
    const transactionalId = "orphan-00000000-0000-0000-0000-000000000000-1";
    const departed = fixture.closeLater(
      client.createTransactionalProducer({
        bootstrap: fixture.cluster.bootstrap,
        transactionalId,
        transactionTimeoutMs: 600_000,
      }),
    );
    await departed.beginTransaction();
    await departed.send({ topic: "orphan-counts-changelog", key: "a", value: Buffer.from("0000000000000063", "hex") });
    await fixture.send("orphan.lines", "a");
    await fixture.start("orphan", wordCount("orphan"), { instance: "new" });
    await eventually(counts, { a: "1" });
  });

  test("asynchronous steps finish before their offsets are committed", async () => {
    await fixture.createTopics(1, "async.in", "async.out");
    const values = Array.from({ length: 40 }, (_, i) => String(i));
    await fixture.send("async.in", ...values);
    const build = (): Topology => {
      const builder = new StreamsBuilder();
      builder
        .stream("async.in", text)
        .mapValuesAsync((value) => simulateDelay(10, value), { concurrency: 4 })
        .to("async.out", text);
      return builder.build();
    };
    await (await fixture.start("async", build())).close();
    await fixture.start("async", build());
    const records = await fixture.follow("async.out");
    await eventually(async () => (await records()).map(({ value }) => String(value)).sort(), values.toSorted());
  });
});

test("instances share tasks through warm-ups, keep standbys, forward queries and take over", async () => {
  const counts = await wordTopics("pair");
  const instance = async (name: string): Promise<{ streams: KafkaStreams; url: string }> => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    fixture.closeLater({ close: async () => void (await once(server.close(), "close")) });
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/state`;
    const options = { instance: name, applicationServer: url, standbyReplicas: 1, acceptableRecoveryLag: 0 };
    const streams = await fixture.start("pair", wordCount("pair"), options);
    server.on("request", streams.queryHandler({ authenticate: ({ headers }) => headers.authorization === "secret" }));
    return { streams, url };
  };
  const words = ["a", "b", "c", "d", "e", "f"];
  const expected = (count: number) => Object.fromEntries(words.map((word) => [word, String(count)]));
  const a = await instance("a");
  await fixture.send("pair.lines", ...words);
  await eventually(counts, expected(1));
  const joining = instance("b");
  await fixture.send("pair.lines", ...words);
  const b = await joining;
  const roles = () =>
    [a, b].flatMap(({ streams }) => [
      streams.state,
      tasksOf(streams, "active").length,
      tasksOf(streams, "standby").length,
    ]);
  await eventually(roles, ["RUNNING", 2, 1, "RUNNING", 2, 1]);
  await eventually(counts, expected(2));

  const get = async (path: string, headers: Record<string, string> = { authorization: "secret" }) => {
    const response = await fetch(`${a.url}/${path}`, { headers });
    return [response.status, ((await response.json()) as { value?: number }).value];
  };
  const remote = words.find((word) => !a.streams.queryMetadataForKey("counts", word).isLocal)!;
  expect(a.streams.queryMetadataForKey("counts", remote)).toMatchObject({ activeHost: b.url, standbyHosts: [a.url] });
  for (const word of words) expect(await get(`counts/${word}`)).toEqual([200, 2]);
  expect(await get("counts/absent")).toEqual([404, undefined]);
  expect(await get("other/a")).toEqual([404, undefined]);
  expect(await get("counts/%ff")).toEqual([400, undefined]);
  expect(await get("counts/a", {})).toEqual([401, undefined]);
  expect(await get(`counts/${remote}`, { authorization: "secret", "x-moldau-forwarded": "1" })).toEqual([
    503,
    undefined,
  ]);

  await b.streams.close();
  await fixture.send("pair.lines", ...words);
  await eventually(counts, expected(3));
  expect(fixture.warnings).toEqual([]);
});

describe("bad input", () => {
  test("a failing record stops the application with its position, or goes to the dead-letter topic", async () => {
    await fixture.createTopics(1, "poison.in", "poison.out", "poison.dead");
    const topology = copy("poison.in", "poison.out", rejectPoison);
    const errors: Error[] = [];
    const failing = await fixture.start("poison", topology, { onError: (error) => errors.push(error) });
    await fixture.send("poison.in", "tea", "poison", "cake");
    await expect(failing.stopped).rejects.toMatchObject({
      step: "convert",
      topic: "poison.in",
      partition: 0,
      offset: 1,
    });
    expect([failing.state, errors.length]).toEqual(["ERROR", 1]);

    await fixture.start("poison", topology, { deadLetterTopic: "poison.dead" });
    const out = await fixture.follow("poison.out");
    await eventually(async () => (await out()).map(({ value }) => String(value)), ["tea", "cake"]);
    await eventually(await fixture.table("poison.dead"), { 1: "poison" });
  });

  test("startup names missing topics, inputs that are not co-partitioned, and a directory in use", async () => {
    await Promise.all([fixture.createTopics(1, "one"), fixture.createTopics(2, "two")]);
    await expect(fixture.start("checks", copy("absent", "one"))).rejects.toThrow(
      "reads topics that do not exist: absent",
    );
    await expect(fixture.start("checks", copy("one", "absent"))).rejects.toThrow(
      "writes topics that do not exist: absent",
    );
    const builder = new StreamsBuilder();
    builder
      .stream("one", text)
      .join(builder.table("two", { name: "two", ...text }), (value) => value)
      .to("one", text);
    await expect(fixture.start("checks", builder.build())).rejects.toMatchObject({ code: "NOT_COPARTITIONED" });
    await fixture.start("checks", copy("one", "two"));
    await expect(fixture.start("checks", copy("one", "two"))).rejects.toMatchObject({ code: "IN_USE" });
  });

  test("a topology that does not fit its state is rejected, also without local state", async () => {
    await fixture.createTopics(1, "fit.in");
    const windowed = (name: string, sizeMs: number): Topology => {
      const builder = new StreamsBuilder();
      builder.stream("fit.in", text).groupByKey().windowedBy(TimeWindows.of({ sizeMs })).count({ name });
      return builder.build();
    };
    await (await fixture.start("fit", windowed("clicks", 1000))).close();
    const start = (topology: Topology) => fixture.start("fit", topology, { instance: "new" });
    await expect(start(windowed("clicks", 2000))).rejects.toThrow("Store clicks was written as");
    await expect(start(windowed("visits", 1000))).rejects.toThrow("no longer has the logged store clicks");
    await fixture.admin.createPartitions("fit.in", 2);
    await expect(start(windowed("clicks", 1000))).rejects.toThrow("has 1 partitions, but the topology needs 2");
  });
});

test("topologies of one runtime are added, paused and removed, and fail alone", async () => {
  await fixture.createTopics(1, "many.lines", "many.counts", "many.copy", "many.strict", "many.large");
  const runtime = fixture.closeLater(new StreamsRuntime({ groupId: "shared", ...fixture.options() }));
  await runtime.start();
  const quiet = { onError: () => undefined };
  const counting = runtime.add("q1", wordCount("many"));
  const strict = runtime.add("q2", copy("many.lines", "many.strict", rejectPoison), quiet);
  const large = runtime.add(
    "q3",
    copy("many.lines", "many.large", (value) => value.repeat(value === "b" ? 2 ** 21 : 1)),
    quiet,
  );
  await Promise.all([counting.started, strict.started, large.started]);
  const counts = await fixture.table("many.counts");
  await fixture.send("many.lines", "a", "poison", "a", "b");
  await expect(strict.stopped).rejects.toThrow("not edible");
  await expect(large.stopped).rejects.toThrow("failed to write to many.large");
  await eventually(counts, { a: "2", b: "1", poison: "1" });

  counting.pause();
  runtime.add("q4", copy("many.lines", "many.copy"));
  await fixture.send("many.lines", "a");
  const copies = await fixture.follow("many.copy");
  await eventually(async () => (await copies()).length, 5);
  expect(counting.getKeyValueStore("counts").get("a")).toBe(2);
  counting.resume();
  await eventually(counts, { a: "3", b: "1", poison: "1" });
  await runtime.remove("q4");
  expect(await fixture.admin.committedOffsets("q4", { requireStable: true })).toMatchObject([
    { topic: "many.lines", offset: 5 },
  ]);
  await expect(runtime.add("q5", copy("absent", "many.copy"), quiet).started).rejects.toMatchObject({
    code: "MISSING_TOPIC",
  });
  const looping = runtime.add("q6", copy("many.lines", "many.copy"), { ...quiet, deadLetterTopic: "many.lines" });
  await expect(looping.started).rejects.toThrow("deadLetterTopic many.lines is an input");
  await eventually(() => counting.state, "RUNNING");
});

test("after kafka-streams-application-reset the application counts from the start, without cleanUp", async () => {
  await wordTopics("reset", 1);
  const records = await fixture.follow("reset.counts");
  const counts = async () => (await records()).map(({ value }) => String(value));
  await fixture.send("reset.lines", "a");
  const first = await fixture.start("reset", wordCount("reset"));
  await eventually(counts, ["1"]);
  await first.close();
  expect(await fixture.reset("reset", "reset.lines")).toBe(0);
  await fixture.start("reset", wordCount("reset"));
  await eventually(counts, ["1", "1"]);
  expect(fixture.warningCodes()).toEqual(["STATE_REBUILT"]);
});

test("on a secured cluster the documented ACLs suffice, and a missing one stops the start", async () => {
  const counts = await wordTopics("secured", 1);
  const allow = (
    resourceType: client.Acl["resourceType"],
    resourceName: string,
    ...operations: client.Acl["operation"][]
  ) => {
    const patternType = resourceName.endsWith("-") ? "prefixed" : "literal";
    const acl = {
      principal: "User:alice",
      host: "*",
      permission: "allow",
      resourceType,
      resourceName,
      patternType,
    } as const;
    return fixture.admin.createAcls(operations.map((operation) => ({ ...acl, operation })));
  };
  await allow("topic", "secured.lines", "read");
  await allow("topic", "secured.counts", "write");
  await allow("topic", "secured-", "create", "read", "write", "delete");
  await allow("group", "secured", "read");
  const sasl = { mechanism: "PLAIN", username: "alice", password: "a" } as const;
  const start = () => fixture.start("secured", wordCount("secured"), { bootstrap: [fixture.securedAddress], sasl });
  await expect(start()).rejects.toThrow(
    /TRANSACTIONAL_ID_AUTHORIZATION_FAILED.* needs the permission Write .* prefix secured-/,
  );
  const options = { bootstrap: [fixture.securedAddress], sasl, processingGuarantee: "at_least_once" } as const;
  const withoutTransactions = await fixture.start("secured", wordCount("secured"), options);
  await fixture.send("secured.lines", "a");
  await eventually(counts, { a: "1" });
  await withoutTransactions.close();
  expect(fixture.warnings).toMatchObject([{ code: "NO_TRANSACTIONS" }]);
  await remedied(
    "NO_TRANSACTIONS",
    () => fixture.reported(),
    async () => {
      fixture.warnings.length = 0;
      await allow("transactional-id", "secured-", "write");
      await start();
      await fixture.send("secured.lines", "a");
      await eventually(counts, { a: "2" });
    },
  );
  expect(fixture.warnings).toEqual([]);
});

// This test is the last, because a tracer provider stays registered.
test("a record's trace continues through the repartition topic", async () => {
  await wordTopics("traced", 1);
  const exporter = new InMemorySpanExporter();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  await fixture.start("traced", wordCount("traced"));
  await fixture.send("traced.lines", "a");
  const records = await fixture.follow("traced.counts");
  await eventually(async () => (await records()).length, 1);
  const [sent, read, counted] = ["send traced.lines", "process traced.lines", "process traced-words-repartition"].map(
    (name) => exporter.getFinishedSpans().find((span) => span.name === name)!,
  );
  expect(read!.parentSpanContext?.spanId).toBe(sent!.spanContext().spanId);
  expect(counted!.parentSpanContext?.spanId).toBe(read!.spanContext().spanId);
  const header = (await records())[0]!.headers.find(({ name }) => name === "traceparent");
  expect(String(header?.value)).toBe(`00-${sent!.spanContext().traceId}-${counted!.spanContext().spanId}-01`);
});
