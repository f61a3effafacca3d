// See ../application.ts.
const { randomUUID } = require("node:crypto");
const { readFileSync } = require("node:fs");
const { createInterface } = require("node:readline");
const { setTimeout: delay } = require("node:timers/promises");

if (process.env.OTEL_EXPORTER_OTLP_ENDPOINT) {
  const { context, propagation, trace } = require("@opentelemetry/api");
  const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
  const { W3CTraceContextPropagator } = require("@opentelemetry/core");
  const { OTLPTraceExporter } = require("@opentelemetry/exporter-trace-otlp-proto");
  const { KafkaJsInstrumentation } = require("@opentelemetry/instrumentation-kafkajs");
  const { BatchSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  trace.setGlobalTracerProvider(
    new TracerProvider({ spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })] }),
  );
  new KafkaJsInstrumentation().enable();
}
const { CompressionTypes, Kafka, logLevel } = require("kafkajs");

const PARTITIONS = 3;
const [caFile, password, topic] = process.argv.slice(2);
let next = 0;
let isStopping = false;

const fail = (error) => console.log(`error ${error}`);
/** `failures` receives what the client logs. */
const clientOf = (bootstrap, clientId, failures = []) =>
  new Kafka({
    clientId,
    brokers: bootstrap.split(","),
    ssl: { ca: readFileSync(caFile) },
    sasl: { mechanism: "scram-sha-512", username: "admin", password },
    // The default of one second is too short for 100 clients and their cluster on one machine.
    connectionTimeout: 20_000,
    logLevel: logLevel.ERROR,
    logCreator:
      () =>
      ({ log }) => {
        console.error(clientId, log.message, log.error ?? "");
        failures.push([log.timestamp, log.broker, log.message, log.error].filter(Boolean).join(" "));
      },
  });

async function produce([bootstrap, codec, rate], clientId) {
  const name = randomUUID();
  const failures = [];
  const producer = clientOf(bootstrap, clientId, failures).producer();
  const compression = codec === "gzip" ? CompressionTypes.GZIP : CompressionTypes.None;
  await producer.connect();
  const beganMs = performance.now();
  for (let sent = 0; !isStopping; await delay(20)) {
    const length = Math.ceil(((performance.now() - beganMs) * rate) / 1_000) - sent;
    if (length === 0) continue;
    const messages = Array.from({ length }, () => ({
      key: String(next++),
      value: "tea ".repeat(50),
      partition: sent++ % PARTITIONS,
    }));
    // kafkajs forgets a broker whose request fails while a retry connects to another one, and resolves without its records.
    // Source: producer/sendMessages.js, responsePerBroker.
    const report = (responses) => {
      const omitted = messages.find(({ partition }) => !responses.some((each) => each?.partition === partition));
      if (omitted) throw new Error(`send() resolved without a response for record ${omitted.key}`);
      console.log(messages.map(({ key }) => `acknowledged ${key} ${name}`).join("\n"));
    };
    failures.length = 0;
    await producer
      .send({ topic, compression, messages })
      .then(report)
      .catch((error) => fail(`${error}, after ${failures.join("; ")}`));
  }
  await producer.disconnect();
}

async function consume([bootstrap, groupId, minBytes]) {
  const consumer = clientOf(bootstrap, `${groupId}-reader`).consumer({
    groupId,
    minBytes: Number(minBytes),
    maxWaitTimeInMs: 500,
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fail(payload.error));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message: { key, headers } }) =>
      console.log(`consumed ${groupId} ${key} ${headers.traceparent ?? ""}`),
  });
}

async function main() {
  const producers = [];
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, ...words] = line.split(" ");
    if (command === "consume") consume(words).catch(fail);
    else if (command === "produce") producers.push(...words.slice(3).map((id) => produce(words, id).catch(fail)));
    else {
      isStopping = true;
      await Promise.all(producers);
      isStopping = false;
    }
    console.log("done");
  }
  process.exit(0);
}

void main();
