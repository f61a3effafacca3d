export { auditedNames, type AuditEvent, type AuditLog, auditServiceLine, openAuditLog } from "./audit-log";
export type { Logger } from "pino";
export { createTelemetry, createTestTelemetry, type OwnedTelemetry, type TelemetryOptions } from "./create-telemetry";
export { createLogger, type LoggingOptions } from "./logging";
export { Loggers, logLevels, ROOT_LOGGER } from "./loggers";
export { createMetrics, type MetricsOptions } from "./metrics";
export { rateLimited, type RateLimitedLog } from "./rate-limited";
export { writeStandard } from "./standard-streams";
export { startClientMetricsReceiver } from "./client-metrics-receiver";
export type {
  AttributeValue,
  Attributes,
  Cell,
  ClientMetricsReceiver,
  FinishedSpan,
  GaugeReading,
  Metrics,
  Pause,
  Span,
  SpanKind,
  SpanOptions,
  Telemetry,
  TraceSettings,
  Tracing,
} from "./telemetry";
export { formatTraceparent, parseTraceparent, type TraceContext } from "./traceparent";
export { querySpans, type SpanQuery, spanQueryOf } from "./query-spans";
export { noTracing, startTracing, TRACE_KEYS, traceSettingsOf } from "./tracing";
export { pausedMs } from "./pauses";
export { OtelVariables } from "./otel-variables";
export { type RecordSpans, RecordTracer, setPlace, type TracedRecord, traceHeadersOf } from "./record-tracer";
export { ServiceTracing } from "./service-tracing";
export { logProcessWarnings } from "./process-warnings";
