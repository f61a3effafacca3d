import { setImmediate as nextTurn } from "node:timers/promises";
import { MOLDAU_VERSION } from "@moldau/base";
import type { Metrics } from "@moldau/telemetry";
import type { ActivityReport } from "./cluster-activity";
import type { LoadHistory } from "./load-history";
import { tieringReport } from "./tiering-report";

/** The number of metric readings after which other work may run on the event loop. */
const READINGS_A_TURN = 5_000;

/** Builds the requested part of a process's report for the console. A part that this release does not know is left empty. */
export async function processReport(
  part: string,
  { nodeIds, metrics, history }: { nodeIds: number[]; metrics: Metrics; history: LoadHistory },
): Promise<ActivityReport> {
  const sizes = part === "topics" ? await byFirstLabel(metrics, "kafka_log_log_size", (a, b) => a + b) : [];
  const groups = async (names: readonly string[], combine: (a: number, b: number) => number) =>
    (await Promise.all(names.map((name) => byFirstLabel(metrics, name, combine, -Infinity)))).flat();
  const report: ActivityReport = {
    nodeIds,
    version: MOLDAU_VERSION,
    uptimeSeconds: Math.round(process.uptime()),
    memoryBytes: process.memoryUsage.rss(),
    disk: fullestDisk(metrics),
    load: part === "load" ? [...history.samples] : [],
    topics: sizes.map(([name, sizeBytes]) => [name, { sizeBytes, ...history.ratesOf(name) }]),
    tiering: part === "topics" ? tieringReport(metrics, history) : undefined,
    groups: part === "groups" ? await byFirstLabel(metrics, "kafka_consumergroup_lag_seconds", Math.max) : [],
  };
  if (part !== "clients") return report;
  return {
    ...report,
    load: history.samples.slice(-1),
    groups: await groups(["kafka_consumergroup_lag_seconds", "moldau_share_group_oldest_record_age_seconds"], Math.max),
    lags: await groups(["kafka_consumergroup_lag", "moldau_share_group_lag"], (a, b) => a + b),
  };
}

/** Combines the readings of all partitions of a topic or group. By default, those that are 0 are left out. */
async function byFirstLabel(
  metrics: Metrics,
  name: string,
  combine: (a: number, b: number) => number,
  above = 0,
): Promise<[string, number][]> {
  const found = new Map<string, number>();
  let count = 0;
  for (const [[label = ""], value] of metrics.read(name)) {
    if (value > above) found.set(label, combine(found.get(label) ?? 0, value));
    if (++count % READINGS_A_TURN === 0) await nextTurn();
  }
  return [...found];
}

function fullestDisk(metrics: Metrics): ActivityReport["disk"] {
  const free = new Map([...metrics.read("moldau_log_directory_free_bytes")].map(([[path], bytes]) => [path, bytes]));
  const disks = [...metrics.read("moldau_log_directory_size_bytes")].map(([[path], sizeBytes]) => ({
    sizeBytes,
    freeBytes: free.get(path) ?? 0,
  }));
  return disks.sort((a, b) => a.freeBytes / a.sizeBytes - b.freeBytes / b.sizeBytes)[0] ?? null;
}
