import type { ServiceMetrics } from "@moldau/services-kit";
import type { QueryStatus } from "./hosted-query";
import type { QueryRunner } from "./query-runner";

/** The series of each persistent query on this server. */
export function addQueryMetrics(metrics: ServiceMetrics["registry"], runner: QueryRunner): void {
  // A status visits all tasks of its query, so the metrics of one scrape share it.
  let statuses: [string, QueryStatus][] | undefined;
  const current = (): [string, QueryStatus][] => {
    if (statuses === undefined) setImmediate(() => (statuses = undefined));
    return (statuses ??= Object.entries(runner.statuses()));
  };
  const byQuery = (field: "lag" | "processed" | "failedRecords" | "restarts") =>
    current().map(([id, status]) => [[id], status[field]] as const);
  metrics.gauge("moldau_sql_query_lag", "Input offsets that this server has yet to read.", ["query"], () =>
    byQuery("lag"),
  );
  metrics.observedCounter("moldau_sql_query_records_total", "Processed input records.", ["query"], () =>
    byQuery("processed"),
  );
  metrics.observedCounter("moldau_sql_query_errors_total", "Errors in single records.", ["query"], () =>
    byQuery("failedRecords"),
  );
  metrics.observedCounter(
    "moldau_sql_query_dropped_total",
    "Records that were skipped, or that got a NULL or an incomplete value.",
    ["query", "reason"],
    () =>
      current().flatMap(([id, { droppedRecords }]) =>
        Object.entries(droppedRecords).map(([reason, count]) => [[id, reason], count] as const),
      ),
  );
  metrics.observedCounter("moldau_sql_query_restarts_total", "Restarts after a failure.", ["query"], () =>
    byQuery("restarts"),
  );
}
