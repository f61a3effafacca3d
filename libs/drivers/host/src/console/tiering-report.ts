import type { StoreRequests, TieringReport } from "@moldau/console-api";
import type { Metrics } from "@moldau/telemetry";
import { type LoadHistory, STORE_REQUESTS } from "./load-history";

/** Returns undefined for a process that does not use an object store. */
export function tieringReport(metrics: Pick<Metrics, "read">, history: LoadHistory): TieringReport | undefined {
  const requests = new Map<string, StoreRequests>();
  for (const [labels, count] of metrics.read(STORE_REQUESTS)) {
    const [operation = "", outcome] = labels;
    const sum = requests.get(operation) ?? { operation, total: 0, failed: 0, perSecond: 0 };
    sum.total += count;
    if (outcome === "error") sum.failed += count;
    sum.perSecond += history.storeRateOf(labels);
    requests.set(operation, sum);
  }
  const byTopic = (name: string, combine = (a: number, b: number) => a + b) => {
    const values = new Map<string, number>();
    for (const [[topic = ""], value] of metrics.read(name)) values.set(topic, combine(values.get(topic) ?? 0, value));
    return values;
  };
  const sizes = byTopic("kafka_server_brokertopicmetrics_remotelogsizebytes");
  if (requests.size === 0 && sizes.size === 0) return undefined;
  const lagBytes = byTopic("kafka_server_brokertopicmetrics_remotecopylagbytes");
  const lagSeconds = byTopic("moldau_broker_remote_copy_lag_seconds", Math.max);
  const sumOf = (name: string) => [...metrics.read(name)].reduce((sum, [, value]) => sum + value, 0);
  return {
    topics: [...sizes].map(([topic, sizeBytes]) => [
      topic,
      { sizeBytes, lagBytes: lagBytes.get(topic) ?? 0, lagSeconds: lagSeconds.get(topic) ?? 0 },
    ]),
    requests: [...requests.values()],
    failingPartitions: sumOf("moldau_broker_remote_storage_failing_partitions"),
    cacheBytes: sumOf("moldau_broker_remote_cache_bytes"),
  };
}
