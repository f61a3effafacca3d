import { within } from "@moldau/timers";
import type { Logger } from "pino";
import { Delivery } from "./collector";
import { exportMetricsRequest } from "./otlp-metrics";
import { openMetricsTransport } from "./otlp-metrics-transport";
import type { OtlpTransport } from "./otlp-transport";
import type { ClientMetricsReceiver, Metrics } from "./telemetry";

export interface ClientMetricsReceiverOptions {
  /** URL for metrics at an OTLP receiver, e.g. http://127.0.0.1:4318/v1/metrics. */
  url: string;
  usesGrpc?: boolean;
  metrics: Metrics;
  log: Logger;
  /** Replaces OpenTelemetry's transport in tests. */
  transport?: OtlpTransport<Uint8Array>;
}

export interface RunningClientMetricsReceiver extends ClientMetricsReceiver {
  /** Waits for requests in progress, at most a second, and drops the rest. */
  shutdown(): Promise<void>;
}

/** Reports that may wait for the collector; further ones are dropped and counted. Unit: bytes. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/** Concurrent requests to the collector. */
const CONCURRENCY = 4;
const SHUTDOWN_MS = 1_000;

/**
 * Sends clients' own metrics (KIP-714) to an OTLP receiver, each report unchanged, with the gateway's information about
 * the client as resource attributes. A slow or unreachable collector costs reports, not memory.
 */
export function startClientMetricsReceiver(options: ClientMetricsReceiverOptions): RunningClientMetricsReceiver {
  const { url, log, metrics } = options;
  const counter = ["moldau_client_metrics_reports_total", "Metrics reports of clients, by outcome"] as const;
  const delivery = new Delivery({ what: "clients' metrics", url, log, metrics, counter });
  const transport = options.transport ?? openMetricsTransport(url, options.usesGrpc === true);
  const post = (body: Uint8Array) => transport.whenAllowed()?.then(() => transport.send(body)) ?? transport.send(body);
  const waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  const underWay = new Set<Promise<void>>();
  let stopped = false;

  const pump = (): void => {
    while (!stopped && underWay.size < CONCURRENCY && waiting.length > 0) {
      const body = waiting.shift()!;
      waitingBytes -= body.length;
      const task: Promise<void> = post(body)
        .then(
          (partial) => delivery.accepted(1, partial),
          (error: Error) => delivery.failed(1, error),
        )
        .finally(() => {
          underWay.delete(task);
          pump();
        });
      underWay.add(task);
    }
  };

  return {
    receive(payload, attributes) {
      const body = exportMetricsRequest(payload, attributes);
      if (stopped || waitingBytes + body.length > WAITING_BYTES_MAX) return delivery.dropped(1);
      waiting.push(body);
      waitingBytes += body.length;
      pump();
    },
    async shutdown() {
      stopped = true;
      await within(SHUTDOWN_MS, Promise.allSettled(underWay), undefined);
      transport.close();
    },
  };
}
