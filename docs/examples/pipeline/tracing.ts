// Load this before main.ts to export the spans of the streams application and of the jobs to OTEL_EXPORTER_OTLP_ENDPOINT.
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import {
  AlwaysOffSampler,
  BatchSpanProcessor,
  NodeTracerProvider,
  ParentBasedSampler,
} from "@opentelemetry/sdk-trace-node";

new NodeTracerProvider({
  resource: resourceFromAttributes({ "service.name": process.env.OTEL_SERVICE_NAME ?? "pipeline" }),
  // The shop decides which orders are traced.
  sampler: new ParentBasedSampler({ root: new AlwaysOffSampler() }),
  spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
}).register();
