import { performance } from "node:perf_hooks";
import type { Metrics } from "./telemetry";

/** How long an event loop has been idle and active since its process started. Unit: ms. */
export interface LoopTimes {
  readonly idle: number;
  readonly active: number;
}

/**
 * A reading covers one to two windows, or the time since the previous reading if that is longer, so that scrapers do not disturb
 * each other.
 */
const WINDOW_MS = 10_000;

/** Apache Kafka has one thread pool for each of these metrics. Here one event loop does the work of both. */
const KAFKA_POOLS = [
  "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
  "kafka_network_socketserver_networkprocessoravgidle_percent",
];

export function registerIdleShare(metrics: Metrics): void {
  const share = idleShare(() => performance.eventLoopUtilization());
  const help = "Fraction of time that the process's event loop was idle, from 0 to 1.";
  for (const name of KAFKA_POOLS) metrics.gauge(name, help, [], () => [[[], share()]]);
  const busy = "Fraction of time that the process's event loop was busy, from 0 to 1.";
  metrics.gauge("moldau_event_loop_utilization", busy, [], () => [[[], 1 - share()]]);
}

/** Returns a function that reads the recent idle share, from 0 to 1. */
export function idleShare(read: () => LoopTimes): () => number {
  let older = read();
  let newer = older;
  return () => {
    const now = read();
    if (elapsedMs(newer, now) >= WINDOW_MS) [older, newer] = [newer, now];
    const elapsed = elapsedMs(older, now);
    return elapsed === 0 ? 1 : (now.idle - older.idle) / elapsed;
  };
}

function elapsedMs(from: LoopTimes, to: LoopTimes): number {
  return to.idle + to.active - from.idle - from.active;
}
