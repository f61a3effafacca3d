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

/** prom-client would count these from the first scrape, when it is loaded. */
const CPU_TIMES: readonly [name: string, help: string, read: (usage: NodeJS.CpuUsage) => number][] = [
  ["process_cpu_user_seconds_total", "User CPU time since the start of the process.", ({ user }) => user],
  ["process_cpu_system_seconds_total", "System CPU time since the start of the process.", ({ system }) => system],
  ["process_cpu_seconds_total", "CPU time since the start of the process.", ({ user, system }) => user + system],
];

/** The metrics of the roles in a process. */
export function createMetrics(options: MetricsOptions = {}): Metrics {
  const metrics = createRegistry();
  if (!options.process) return metrics;
  registerIdleShare(metrics);
  registerDiskBytes(metrics);
  for (const [name, help, read] of CPU_TIMES)
    metrics.observedCounter(name, help, [], () => [[[], read(process.cpuUsage()) / 1e6]]);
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
  for (const [name] of CPU_TIMES) register.removeSingleMetric(name);
  return register;
}
