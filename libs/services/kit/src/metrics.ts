import { createMetrics, type MetricsRegistry, METRICS_CONTENT_TYPE } from "@moldau/metrics";
import { type CompletedRequest, Reply } from "./routes";

/** The metrics of one service. Its methods add the service's prefix to each name. */
export interface ServiceMetrics {
  /** The registry for metrics with labels, and for libraries that register their own. It adds no prefix. */
  readonly registry: MetricsRegistry;
  /** Updates `PREFIX_requests_total` and `PREFIX_request_seconds`, for `createHandler`. */
  readonly onCompleted: (request: CompletedRequest) => void;
  gauge(name: string, help: string, read: () => number): void;
  /** `read` returns the total so far. */
  counter(name: string, help: string, read: () => number): void;
  /** The response to `GET /metrics`. */
  reply(): Promise<Reply>;
}

const BUCKETS_SECONDS = [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10];

export function createServiceMetrics(prefix: string): ServiceMetrics {
  const registry = createMetrics();
  const requests = registry.counter(`${prefix}_requests_total`, "Completed HTTP requests.", ["route", "status"]);
  const durations = registry.histogram(
    `${prefix}_request_seconds`,
    "Duration of HTTP requests.",
    ["route"],
    BUCKETS_SECONDS,
  );
  return {
    registry,
    onCompleted({ route, status, seconds }) {
      // The label is the pattern instead of the path, so that callers cannot add series.
      const name = route === undefined ? "none" : `${route.method} ${route.path}`;
      requests.cell(name, `${status}`).value++;
      durations.of(name).observe(seconds);
    },
    gauge: (name, help, read) => registry.gauge(`${prefix}_${name}`, help, [], () => [[[], read()]]),
    counter: (name, help, read) => registry.observedCounter(`${prefix}_${name}`, help, [], () => [[[], read()]]),
    reply: async () => new Reply(200, await registry.render(), { "content-type": METRICS_CONTENT_TYPE }),
  };
}
