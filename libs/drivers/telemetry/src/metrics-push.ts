import { createRequire } from "node:module";
import { timerMs } from "@moldau/base";
import { within } from "@moldau/timers";
import type * as Transformer from "@opentelemetry/otlp-transformer";
import type { Logger } from "pino";
import { Delivery } from "./collector";
import type { OtelVariables } from "./otel-variables";
import { openMetricsTransport } from "./otlp-metrics-transport";
import { type ScrapedPoint, scrapedPoints } from "./scraped-points";
import { detectResource } from "./span-export";
import type { Metrics } from "./telemetry";

export interface MetricsPushOptions {
  service: string;
  nodeId: number;
  instance?: string | undefined;
  /** URL for metrics at an OTLP receiver. */
  url: string;
  metrics: Metrics;
  log: Logger;
  variables: OtelVariables;
}

export interface MetricsPush {
  /** Also pushes the metrics of another registry. */
  readonly add: (metrics: Pick<Metrics, "render">) => void;
  /** Pushes once more, for at most a second. */
  shutdown(): Promise<void>;
}

type ResourceMetrics = Parameters<typeof Transformer.ProtobufMetricsSerializer.serializeRequest>[0];

/** OpenTelemetry's default for OTEL_METRIC_EXPORT_INTERVAL. */
const INTERVAL_MS = 60_000;
/** Encoding a request takes some milliseconds, and it stays far below the 4 MB that gRPC receivers accept. */
const POINTS_PER_REQUEST = 1_000;
const SHUTDOWN_MS = 1_000;
// The enumerations of OpenTelemetry's SDK.
const [CUMULATIVE, DOUBLE] = [1, 1];
const POINT_TYPES: Readonly<Record<string, number>> = { histogram: 0, gauge: 2, counter: 3 };

/** Pushes the process's metrics at intervals, under their Prometheus names. Counters are cumulative, so a failed push loses no count. */
export function startMetricsPush(options: MetricsPushOptions): MetricsPush {
  const { url, log, metrics, variables } = options;
  const counter = ["moldau_metric_points_pushed_total", "Data points of OTLP pushes, by outcome"] as const;
  const delivery = new Delivery({ what: "metrics", url, log, metrics, counter });
  const { ProtobufMetricsSerializer } = createRequire(__filename)(
    "@opentelemetry/otlp-transformer",
  ) as typeof Transformer;
  const transport = openMetricsTransport(url, variables.protocol("metrics", url) === "grpc");
  const resource = detectResource(options, variables);
  const sources: Pick<Metrics, "render">[] = [metrics];

  async function push(): Promise<void> {
    const text = (await Promise.all(sources.map((source) => source.render()))).join("\n");
    const times = { startTime: hrTimeOf(performance.timeOrigin), endTime: hrTimeOf(Date.now()) };
    const points = scrapedPoints(text);
    // `take` would close the generator.
    const remaining = Iterator.from({ next: () => points.next() });
    for (;;) {
      const batch = remaining.take(POINTS_PER_REQUEST).toArray();
      if (batch.length === 0) return;
      const scopeMetrics = [{ scope: { name: "moldau" }, metrics: metricsOf(batch, times) }];
      const request = ProtobufMetricsSerializer.serializeRequest({ resource, scopeMetrics } as ResourceMetrics)!;
      try {
        await transport.whenAllowed();
        delivery.accepted(batch.length, await transport.send(request));
      } catch (error) {
        // The next push has newer values.
        return delivery.failed(batch.length, error as Error);
      }
    }
  }

  let running: Promise<void> | undefined;
  const pushOnce = () =>
    (running ??= push()
      .catch((err: unknown) => log.error({ err }, "failed to read the metrics for a push"))
      .finally(() => (running = undefined)));
  const intervalMs = variables.integer("OTEL_METRIC_EXPORT_INTERVAL", 1) ?? INTERVAL_MS;
  const timer = setInterval(() => void pushOnce(), timerMs(intervalMs)).unref();
  return {
    add: (source) => void sources.push(source),
    async shutdown() {
      clearInterval(timer);
      await within(SHUTDOWN_MS, Promise.resolve(running).then(pushOnce), undefined);
      transport.close();
    },
  };
}

function metricsOf(points: readonly ScrapedPoint[], times: Record<"startTime" | "endTime", [number, number]>) {
  return Array.from(
    Map.groupBy(points, ({ metric }) => metric),
    ([{ name, help, type }, own]) => ({
      descriptor: { name, description: help, unit: "", valueType: DOUBLE },
      aggregationTemporality: CUMULATIVE,
      dataPointType: POINT_TYPES[type] ?? POINT_TYPES.gauge,
      isMonotonic: true,
      dataPoints: own.map(({ attributes, value }) => ({ attributes, value, ...times })),
    }),
  );
}

function hrTimeOf(ms: number): [seconds: number, nanoseconds: number] {
  return [Math.floor(ms / 1000), Math.floor(ms % 1000) * 1e6];
}
