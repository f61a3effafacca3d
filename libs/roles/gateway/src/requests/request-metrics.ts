import { kafkaErrorName } from "@moldau/base";
import { apis, type ErrorCounts } from "@moldau/protocol";
import type { Cell, Metrics } from "@moldau/telemetry";
import type { CloseReason } from "./channel";
import { PhaseMetrics } from "./phase-metrics";

/** Counts requests by API, under the metric names that dashboards for Kafka use. */
export class RequestMetrics {
  private readonly cells = new Map<number, Cell>();
  private readonly errors = new Map<number, Cell>();

  readonly phases: PhaseMetrics;

  constructor(private readonly metrics: Metrics) {
    this.phases = new PhaseMetrics(metrics, (apiKey) => this.nameOf(apiKey));
  }

  /** Kafka's name of an API, or its key where it has none. */
  nameOf(apiKey: number): string {
    return apis.get(apiKey)?.name ?? String(apiKey);
  }

  answered(apiKey: number, version: number): void {
    const key = apiKey * 64 + version;
    let cell = this.cells.get(key);
    if (!cell) {
      cell = this.metrics
        .counter("kafka_network_requestmetrics_requests_total", "Completed requests", ["request", "version"])
        .cell(this.nameOf(apiKey), String(version));
      this.cells.set(key, cell);
    }
    cell.value++;
  }

  /** Counts the error codes of a response, or those that a request without a response would have had. */
  countErrors(apiKey: number, errors: ErrorCounts | undefined): void {
    if (errors === undefined) return;
    if (errors.none > 0) this.errorCell(apiKey, 0).value += errors.none;
    if (errors.failed === undefined) return;
    for (const [code, count] of errors.failed) this.errorCell(apiKey, code).value += count;
  }

  errorCell(apiKey: number, code: number): Cell {
    const key = (apiKey << 16) | (code & 0xffff);
    let cell = this.errors.get(key);
    if (!cell) {
      cell = this.metrics
        .counter(
          "kafka_network_requestmetrics_errors_total",
          "Error codes in responses, one for each topic, partition or group that has its own. NONE counts the successes.",
          ["request", "error"],
        )
        .cell(this.nameOf(apiKey), kafkaErrorName(code));
      this.errors.set(key, cell);
    }
    return cell;
  }

  /** Counts a request that closes its connection for this reason. */
  closing(reason: CloseReason): void {
    this.metrics
      .counter(
        "moldau_gateway_refused_requests_total",
        "Requests that caused their connection to be closed, by reason",
        ["reason"],
      )
      .cell(reason).value++;
  }
}
