// OpenTelemetry's own instrumentation of kafkajs, with each span printed as a line.
const { KafkaJsInstrumentation } = require("@opentelemetry/instrumentation-kafkajs");
const { NodeTracerProvider, SimpleSpanProcessor } = require("@opentelemetry/sdk-trace-node");

const exporter = {
  export(spans, done) {
    for (const span of spans) {
      const { traceId, spanId } = span.spanContext();
      console.log(
        `span ${JSON.stringify({ name: span.name, traceId, spanId, parentId: span.parentSpanContext?.spanId })}`,
      );
    }
    done({ code: 0 });
  },
  shutdown: async () => {},
};
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
new KafkaJsInstrumentation().enable();
