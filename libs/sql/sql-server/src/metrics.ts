import { createServiceMetrics, type ServiceMetrics } from "@moldau/services-kit";
import { addQueryMetrics } from "./persistent/query-metrics";
import type { SqlNode } from "./sql-node";

export function createMetrics({ store, runner, processingLog }: SqlNode): ServiceMetrics {
  const metrics = createServiceMetrics("moldau_sql");
  const inError = (): number => [...runner.queries.values()].filter(({ hasError }) => hasError).length;
  metrics.gauge("is_leader", "1 in the server that stores statements.", () => Number(store.election.isLeader));
  metrics.gauge("command_sequence", "The number of the last applied command.", () => store.state.sequence);
  metrics.gauge("sources", "Streams and tables in the catalog.", () => store.state.catalog.sources.size);
  metrics.gauge("persistent_queries", "Persistent queries in any state.", () => store.state.queries.size);
  metrics.gauge("failed_queries", "Persistent queries in the state ERROR on this server.", () => inError());
  metrics.counter(
    "processing_log_written_total",
    "Entries written to the processing log.",
    () => processingLog.written,
  );
  metrics.counter("processing_log_lost_total", "Entries that the processing log has lost.", () => processingLog.lost);
  addQueryMetrics(metrics.registry, runner);
  return metrics;
}
