// A program with kafkajs and OpenTelemetry's own instrumentation of it: writes a record, reads it, and exports its spans.
// It is a process of its own, since the instrumentation hooks `require`, which Jest replaces.
//   OTEL_EXPORTER_OTLP_ENDPOINT=URL node instrumented-kafkajs.cjs HOST:PORT
const { context, propagation, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { OTLPTraceExporter } = require("@opentelemetry/exporter-trace-otlp-proto");
const { KafkaJsInstrumentation } = require("@opentelemetry/instrumentation-kafkajs");
const { resourceFromAttributes } = require("@opentelemetry/resources");
const { BatchSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");

const provider = new TracerProvider({
  resource: resourceFromAttributes({ "service.name": "shop" }),
  spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })],
});
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(provider);
new KafkaJsInstrumentation().enable();
const { Kafka, logLevel } = require("kafkajs");

async function main() {
  const kafka = new Kafka({ brokers: process.argv[2].split(","), logLevel: logLevel.NOTHING, clientId: "shop" });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: "orders", acks: -1, messages: [{ value: "tea" }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: "billing" });
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const value = await new Promise((resolve) =>
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }),
  );
  await consumer.disconnect();
  await provider.shutdown();
  console.log(String(value));
}

main();
