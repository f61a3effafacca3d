export { createMetrics } from "./create-metrics";
export { METRICS_CONTENT_TYPE } from "./exposition";
export type { Cell, GaugeReading, Metrics, MetricsRegistry } from "./metrics";
