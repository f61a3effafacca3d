import { context, type Span, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import {
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  createWorker,
  inTraceOf,
  KafkaError,
  text,
  typedProducer,
} from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

// The client inside an application that has classes, defaults and traces of its own.

/** An object that has no own property. */
const inherited = <T extends object>(fields: T): T => Object.create(fields) as T;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster(
    inherited({ config: inherited({ "transaction.state.log.num.partitions": "1", "log.retention.ms": "7200000" }) }),
  );
});
afterAll(() => cluster.stop());

async function reader(topic: string) {
  const consumer = createConsumer(inherited({ bootstrap: cluster.bootstrap, groupId: topic }));
  await consumer.assign([inherited({ topic, partition: 0, offset: 0 })]);
  return consumer;
}

it("inherited fields count in every argument", async () => {
  const options = inherited({ bootstrap: cluster.bootstrap });
  await using admin = createAdmin(options);
  const topic = inherited({ type: "topic" as const, name: "inherited" });
  await admin.createTopic(inherited({ name: topic.name, configs: inherited({ "max.message.bytes": "5000" }) }));
  await admin.alterConfigs(topic, inherited({ "retention.bytes": "70000" }));
  const configs = Object.fromEntries((await admin.describeConfigs(topic)).map(({ name, value }) => [name, value]));
  expect(configs).toMatchObject({ "max.message.bytes": "5000", "retention.bytes": "70000", "retention.ms": "7200000" });
  await expect(admin.createTopic({ name: topic.name })).rejects.toMatchObject({
    code: KafkaError.TOPIC_ALREADY_EXISTS,
  });

  await using producer = createProducer(options);
  const timestampMs = Date.now() - 1000;
  const typed = typedProducer(
    producer,
    inherited({ topic: topic.name, value: { ...text, serialize: () => "serialized" } }),
  );
  await typed.send(inherited({ value: "raw", timestampMs, headers: inherited({ tenant: "a" }) }));
  const { records } = await admin.readRecords(inherited({ topic: topic.name, partition: 0, offset: 0 }), {
    bytesMax: 1000,
  });
  expect([...records]).toMatchObject([
    { topic: topic.name, value: Buffer.from("serialized"), timestampMs, headers: [{ name: "tenant" }] },
  ]);

  await using consumer = await reader(topic.name);
  class Loop {
    readonly #stop = new AbortController();
    get signal() {
      return this.#stop.signal;
    }
    onFailure() {
      this.#stop.abort();
    }
  }
  await consumer.each(() => Promise.reject(new Error("no stock")), new Loop());
  await consumer.commit([inherited({ topic: topic.name, partition: 0, offset: 1, metadata: "note" })]);
  expect(await admin.committedOffsets(topic.name)).toMatchObject([{ offset: 1, metadata: "note" }]);
});

it("a trace continues through poll and transaction", async () => {
  const exporter = new InMemorySpanExporter();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  const { bootstrap } = cluster;
  await using producer = createProducer({ bootstrap });
  await producer.send({ topic: "orders", value: "tea" });
  await using consumer = await reader("orders");
  await using billing = createTransactionalProducer({ bootstrap, transactionalId: "billing" });
  await billing.transaction(async (transaction) => {
    const [record] = await consumer.poll(20_000);
    await transaction.commitPositionsOf(consumer);
    void inTraceOf(record!, () => transaction.send({ topic: "bills", value: "1" }));
    void transaction.send({ topic: "copies", value: record!.value, headers: record!.headers });
    void transaction.send({ topic: "totals", value: "1" });
  });
  const spans = exporter.getFinishedSpans();
  trace.disable();

  const nameOf = (id: string | undefined) => spans.find((span) => span.spanContext().spanId === id)?.name;
  const relations = spans.map(({ name, parentSpanContext, links }) => [
    name,
    [nameOf(parentSpanContext?.spanId), ...links.map(({ context }) => `link to ${nameOf(context.spanId)}`)],
  ]);
  expect(Object.fromEntries(relations)).toEqual({
    "send orders": [undefined],
    transaction: [undefined],
    "poll orders": ["transaction", "link to send orders"],
    "process orders": ["send orders", "link to transaction"],
    "send bills": ["process orders"],
    "send copies": ["send orders", "link to transaction"],
    "send totals": ["transaction"],
  });
  await using bills = await reader("bills");
  const [bill] = await bills.poll(20_000);
  expect(String(bill!.headers[0]!.value)).toContain(spans[0]!.spanContext().traceId);
});

it("a worker's handler runs in the producer's trace", async () => {
  const exporter = new InMemorySpanExporter();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  const { bootstrap } = cluster;
  await using producer = createProducer({ bootstrap });
  await producer.send({ topic: "jobs", value: "resize" });
  const worker = createWorker({ bootstrap, groupId: "jobs", topics: ["jobs"], offsetReset: "earliest" });
  const inHandler = await new Promise<Span | undefined>((resolve, reject) => {
    worker.run(() => resolve(trace.getActiveSpan())).catch(reject);
  });
  await worker.close();
  trace.disable();

  const [sent, processed] = ["send jobs", "process jobs"].map((name) =>
    exporter.getFinishedSpans().find((span) => span.name === name),
  );
  expect(inHandler!.spanContext()).toEqual(processed!.spanContext());
  expect(processed!.parentSpanContext!.spanId).toBe(sent!.spanContext().spanId);
});

it("from the sources, fake timers cause an error instead of a hang; the package test covers the built package", async () => {
  await using producer = createProducer({ bootstrap: cluster.bootstrap });
  jest.useFakeTimers();
  try {
    await expect(startCluster()).rejects.toThrow("fake timers");
    await expect(producer.send({ topic: "orders", value: "tea" })).rejects.toThrow("fake timers");
  } finally {
    jest.useRealTimers();
  }
});
