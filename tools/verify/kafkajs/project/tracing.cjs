// OpenTelemetry's own instrumentation of kafkajs, with each span printed as a line.
const { context, propagation, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { KafkaJsInstrumentation } = require("@opentelemetry/instrumentation-kafkajs");
const { SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");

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
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
new KafkaJsInstrumentation().enable();
