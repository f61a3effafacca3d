import { createRequire } from "node:module";
import { createMetrics as createRegistry, type Metrics } from "@moldau/metrics";
import { registerDiskBytes } from "./disk-bytes";
import { registerIdleShare } from "./event-loop";

/** The part of prom-client that is used. */
interface ProcessMetrics {
  metrics(): Promise<string>;
}

export interface MetricsOptions {
  /** Whether to include memory, CPU time, the event loop's lag and idle share, and garbage collection of the process. */
  process?: boolean;
}

/** The metrics of the roles in a process. */
export function createMetrics(options: MetricsOptions = {}): Metrics {
  const metrics = createRegistry();
  if (!options.process) return metrics;
  registerIdleShare(metrics);
  registerDiskBytes(metrics);
  metrics.gauge("moldau_metric_series_omitted", "Series omitted from the last scrape of a gauge.", ["metric"], () =>
    metrics.omittedSeries(),
  );
  let processMetrics: ProcessMetrics | undefined;
  return {
    ...metrics,
    render: async () => `${await metrics.render()}${await (processMetrics ??= loadProcessMetrics()).metrics()}\n`,
  };
}

/** prom-client reads the process's own metrics. It is loaded at the first scrape, since that costs 30 ms. */
function loadProcessMetrics(): ProcessMetrics {
  const client = createRequire(__filename)("prom-client") as typeof import("prom-client");
  const register = new client.Registry();
  client.collectDefaultMetrics({ register });
  return register;
}
