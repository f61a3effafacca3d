import type { Cell, Metrics } from "@moldau/telemetry";

export function skippedCell(metrics: Metrics, what: "traced_batch" | "record" | "delivery"): Cell {
  const help =
    "What the tracing budgets have left out: a traced_batch that was not searched to its end, a sampled record, or its delivery.";
  return metrics.counter("moldau_trace_skipped_total", help, ["what"]).cell(what);
}
