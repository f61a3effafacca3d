import type { RoleContext } from "@moldau/host";
import type { Random } from "@moldau/base";
import type { Call } from "../requests/call";
import { ClientMetrics, type ReportingClient } from "./client-metrics";
import { receiveReport } from "./receive-report";

/** The handling of clients' own metrics at this gateway; undefined without a receiver for them (no moldau.otlp.endpoint). */
export function gatewayClientMetrics(context: RoleContext<"gateway">, random: Random): ClientMetrics | undefined {
  const { config, clock, observer, telemetry } = context;
  const receiver = telemetry.clientMetrics;
  if (receiver === undefined) return undefined;
  const maxBytes = (): number => config.number("telemetry.max.bytes");
  const clients = new ClientMetrics({
    image: () => observer.image,
    nowMs: () => clock.monotonicMs(),
    random,
    maxBytes,
    receive: (push, client) => receiveReport(receiver, { push, client, maxBytes: maxBytes() }),
  });
  const { metrics } = telemetry;
  const gauge = (name: string, help: string, read: () => number) =>
    metrics.gauge(`kafka_server_client_metrics_${name}`, help, [], () => [[[], read()]]);
  gauge("instance_count", "Clients that push their metrics (KIP-714)", () => clients.instances);
  gauge("throttle_count", "Requests that arrived before the push interval had elapsed", () => clients.counts.throttled);
  gauge(
    "unknown_subscription_request_count",
    "Reports for an outdated subscription",
    () => clients.counts.unknownSubscription,
  );
  gauge("plugin_export_count", "Accepted reports", () => clients.counts.exported);
  gauge("plugin_error_count", "Invalid reports", () => clients.counts.failed);
  return clients;
}

/** The client of a request, as the subscriptions and the receiver of its metrics need it. */
export function reportingClient(call: Call): ReportingClient {
  const { client } = call;
  return {
    attributes: {
      client_id: call.clientId ?? undefined,
      client_software_name: client.softwareName,
      client_software_version: client.softwareVersion,
      client_source_address: call.requester.host,
      client_source_port: String(client.port),
    },
    connection: client,
  };
}
