import { readdirSync } from "node:fs";
import { join } from "node:path";
import { createProducer, createTransactionalProducer, typedProducer } from "@moldau/client";
import { remedied, useStallFreeTime } from "@moldau/e2e-support";
import { eventually, Fixture, text, topologyOf } from "./testing/fixture";

const time = useStallFreeTime();

const fixture = new Fixture();
const guarantees = ["exactly_once_v2", "at_least_once"] as const;
const small = { "max.message.bytes": "2000" };

/** The runtime measures the real time for which its thread is blocked, and the cluster must see that time pass. */
function block(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
  time.skip(durationMs);
}

test("at least once: a deletion whose result is rejected is forwarded after the restart", async () => {
  await fixture.createTopics(1, "rejected.in");
  await fixture.admin.createTopic({ name: "rejected.out", partitions: 1, configs: small });
  const announcing = (notice: string) =>
    topologyOf((builder) =>
      builder
        .table("rejected.in", { name: "state", ...text })
        .toStream()
        .mapValues((value) => value ?? notice)
        .to("rejected.out", text),
    );
  const options = { processingGuarantee: "at_least_once", onError: () => undefined } as const;
  await fixture.run("rejected", announcing(""), options, [["k", "present"]]);
  const failing = await fixture.start("rejected", announcing("x".repeat(3000)), options);
  await fixture.producer.send({ topic: "rejected.in", key: "k", value: null });
  await expect(failing.stopped).rejects.toMatchObject({ code: "NOT_WRITTEN" });
  expect(await fixture.run("rejected", announcing("deleted"), options)).toEqual({});
  await eventually(await fixture.table("rejected.out"), { k: "deleted" });
});

test("at least once: work that outlasts the session writes nothing, and is repeated with a longer session", async () => {
  await fixture.createTopics(1, "blocked.in", "blocked.out");
  const sessionTimeoutMs = 1500;
  let attempts = 0;
  const topology = topologyOf((builder) => {
    const stream = builder.stream("blocked.in", text).peek(() => block(sessionTimeoutMs));
    stream.mapValues(() => `attempt ${++attempts}`).to("blocked.out", text);
    stream.groupByKey().count({ name: "state", caching: false });
  });
  const options = { processingGuarantee: "at_least_once", sessionTimeoutMs } as const;
  expect(await fixture.run("blocked", topology, options, [["k", "x"]])).toEqual({ k: 1 });
  const records = await fixture.follow("blocked.out");
  await eventually(async () => (await records()).map(({ value }) => String(value)), ["attempt 2"]);
  expect(fixture.warningCodes()).toEqual(["BLOCKED", "ROLLED_BACK"]);

  const warnings = () => fixture.reported();
  await remedied("BLOCKED", warnings, () =>
    remedied("ROLLED_BACK", warnings, async () => {
      fixture.warnings.length = 0;
      const patient = { ...options, sessionTimeoutMs: 30_000 };
      expect(await fixture.run("blocked", topology, patient, [["k", "y"]])).toEqual({ k: 2 });
    }),
  );
});

test("an aggregate that outgrows its changelog keeps its value, and the dead letter is cut to fit", async () => {
  await fixture.createTopics(1, "large.in");
  await fixture.admin.createTopic({ name: "large.dead", partitions: 1, configs: small });
  const topology = topologyOf((builder) =>
    builder
      .stream("large.in", text)
      .groupByKey()
      .reduce((all, value) => all + value, { name: "state", logging: small }),
  );
  const records = ["a", "x".repeat(3000), "b"].map((value) => ["k", value] as const);
  expect(await fixture.run("large", topology, { deadLetterTopic: "large.dead" }, records)).toEqual({ k: "ab" });
  const letters = await fixture.follow("large.dead");
  await eventually(async () => (await letters()).length, 1);
  const { value, headers } = (await letters())[0]!;
  expect(Object.fromEntries(headers.map((header) => [header.name, String(header.value)]))).toMatchObject({
    "__streams.errors.offset": "1",
    "__streams.errors.truncated": String(value!.length),
  });
});

test.each(guarantees)(
  "%s: a size limit that was unknown is learned from the rejection",
  async (processingGuarantee) => {
    const app = `learned_${processingGuarantee}`;
    await fixture.createTopics(1, `${app}.in`, `${app}.dead`);
    await fixture.admin.createTopic({ name: `${app}.out`, partitions: 1, configs: small });
    await fixture.send(`${app}.in`, "a", "x".repeat(3000), "b");
    const topology = topologyOf((builder) => builder.stream(`${app}.in`, text).to(() => `${app}.out`));
    await fixture.start(app, topology, { processingGuarantee, deadLetterTopic: `${app}.dead` });
    await eventually(await fixture.table(`${app}.dead`), { 1: "x".repeat(3000) });
    await eventually(await fixture.table(`${app}.out`), { 0: "a", 2: "b" });
  },
);

test.each(guarantees)(
  "%s: a fan-out that exceeds the buffer waits in a file, and keeps its order",
  async (processingGuarantee) => {
    const app = `fan_${processingGuarantee}`;
    await fixture.createTopics(1, `${app}.in`, `${app}.out`);
    const spools = () => readdirSync(join(fixture.options().stateDir, app)).filter((name) => name.endsWith(".spool"));
    const values = Array.from({ length: 600 }, (_, i) => `é${i}`.padEnd(1000));
    let during: string[] = [];
    const topology = topologyOf((builder) => {
      const stream = builder.stream(`${app}.in`, text);
      stream.flatMapValues(() => values).to(`${app}.out`, text);
      stream.foreach(() => void (during = spools()));
    });
    await fixture.producer.send({ topic: `${app}.in`, value: "x", timestampMs: 7, headers: { h: "1" } });
    await fixture.start(app, topology, { processingGuarantee, bufferBytesMax: 50_000 });
    const records = await fixture.follow(`${app}.out`);
    await eventually(async () => (await records()).length, values.length);
    expect((await records()).map(({ value }) => String(value))).toEqual(values);
    expect((await records())[300]).toMatchObject({
      key: null,
      timestampMs: 7,
      headers: [{ name: "h", value: Buffer.from("1") }],
    });
    expect([during, spools()]).toEqual([["overflow.spool"], []]);
  },
);

test("another producer's open transaction does not delay a global table", async () => {
  await fixture.createTopics(1, "open.rates");
  await fixture.send("open.rates", "committed");
  const other = fixture.closeLater(
    createTransactionalProducer({ bootstrap: fixture.cluster.bootstrap, transactionalId: "other" }),
  );
  await other.beginTransaction();
  await other.send({ topic: "open.rates", key: "0", value: "later" });
  const streams = await fixture.start(
    "open",
    topologyOf((builder) => builder.globalTable("open.rates", { name: "rates", ...text })),
  );
  expect(streams.getKeyValueStore("rates").get("0")).toBe("committed");
  await other.commitTransaction();
  await eventually(() => streams.getKeyValueStore("rates").get("0"), "later");
});

test.each([1, 20_000])("the client's producers copy values of %d bytes before send returns", async (length) => {
  const topic = `reused.${length}`;
  await fixture.createTopics(1, topic);
  const scratch = Buffer.alloc(length);
  const serde = { serialize: (letter: string) => scratch.fill(letter), deserialize: String };
  const typed = typedProducer(fixture.producer, { topic, key: serde, value: serde });
  await Promise.all(
    ["a", "b"].map((letter) => fixture.producer.send({ topic, key: scratch.fill(letter), value: scratch })),
  );
  await Promise.all([typed.send({ key: "c", value: "d" }), typed.send({ key: "e", value: "f" })]);
  const records = await fixture.follow(topic);
  await eventually(
    async () => (await records()).map(({ key, value }) => String(key)[0]! + String(value).at(-1)),
    ["aa", "bb", "cd", "ef"],
  );
});

test("enqueued records keep their order and their listeners when their batch is split or partly rejected", async () => {
  const topic = "enqueued";
  await fixture.admin.createTopic({ name: topic, partitions: 1, configs: { ...small, "cleanup.policy": "compact" } });
  const producer = fixture.closeLater(createProducer({ bootstrap: fixture.cluster.bootstrap }));
  await producer.send({ topic, key: "0", value: "" });
  const outcomes = ["0"];
  for (const keys of [
    ["1", "2"],
    ["3", null, "4"],
    ["5", "6", "7", "8", "9"],
  ]) {
    for (const key of keys) {
      const index = outcomes.push("pending") - 1;
      producer.enqueue(
        { topic, key, value: "x".repeat(500), timestampMs: 1, headers: [] },
        {
          onAcknowledged: ({ offset }) => void (outcomes[index] = String(offset)),
          onFailed: () => void (outcomes[index] = "-"),
        },
      );
    }
    await Promise.allSettled([producer.flush()]);
  }
  expect([outcomes.join(""), producer.pendingBytes]).toEqual(["0123-456789", 0]);
  const records = await fixture.follow(topic);
  await eventually(async () => (await records()).map(({ key }) => String(key)).join(""), "0123456789");
});
