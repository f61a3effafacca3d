import {
  CLOSED_WITHOUT_BYTES,
  type Connection,
  type EndedBy,
  type KafkaServer,
  type RejectionReason,
} from "@moldau/net";
import type { Metrics, Telemetry } from "@moldau/telemetry";
import { CloseConnection } from "../requests/channel";
import { CountedLog } from "../counted-log";

/** The ordinary ends of connections, logged at debug level. Failed authentications are logged separately. */
const ordinary: ReadonlySet<EndedBy> = new Set([
  "client",
  "owner",
  "idle",
  "refused_login",
  "port_closed",
  "moved",
  "max_age",
]);

type Ended = Pick<Connection, "remoteAddress" | "localPort">;

/**
 * Metrics and log lines about clients' connections: each end and each rejection is counted by its reason, and logged at most once a
 * minute per reason.
 */
export class ConnectionRecords {
  private readonly log: CountedLog;
  private readonly closedBy: ReturnType<Metrics["counter"]>;
  private readonly refusedFor: ReturnType<Metrics["counter"]>;

  constructor(private readonly telemetry: Pick<Telemetry, "log" | "metrics">) {
    const { metrics } = telemetry;
    this.log = new CountedLog(telemetry.log);
    const name = (rest: string) => `moldau_gateway_connections_${rest}_total`;
    this.closedBy = metrics.counter(name("closed"), "Client connections that ended, by reason.", ["reason"]);
    this.refusedFor = metrics.counter(name("refused"), "New connections that were rejected, by reason.", ["reason"]);
  }

  closed({ remoteAddress: client, localPort: port }: Ended, reason: string, endedBy: EndedBy): void {
    this.closedBy.cell(endedBy).value++;
    // `failed` logs these, with the error.
    if (endedBy === "refused_request") return;
    const level = ordinary.has(endedBy) ? "debug" : "warn";
    this.log.write(level, `closed: ${endedBy}`, { client, port, reason }, "connection closed");
  }

  refused(client: string, port: number, reason: string, refusedFor: RejectionReason): void {
    this.refusedFor.cell(refusedFor).value++;
    // Handshakes and headers fail for a few reasons, each with a remedy of its own.
    const kind = refusedFor === "tls_handshake" || refusedFor === "proxy_protocol" ? reason : refusedFor;
    const level = reason === CLOSED_WITHOUT_BYTES ? "debug" : "warn";
    this.log.write(level, `refused: ${kind}`, { client, port, reason }, "connection rejected");
  }

  /** New connections wait until others are closed (max.connections). */
  blocked(port: number, connections: number): void {
    this.log.write(
      "warn",
      "blocked",
      { port, connections },
      "new connections are waiting: max.connections has been reached",
    );
  }

  /** Logs a request that has failed in a way that closes its connection. */
  failed({ remoteAddress: client, localPort: port }: Ended, error: unknown): void {
    if (error instanceof CloseConnection) {
      if (error.reason === "login") return;
      this.log.write("warn", "refused request", { client, port }, `closing a connection: ${error.message}`);
    } else {
      this.log.write("error", "failed request", { err: error, client }, "a request failed; closing its connection");
    }
  }

  /** Registers gauges for the clients' connections and memory, under Kafka's names. */
  follow(
    server: Pick<KafkaServer<unknown>, "connections" | "queuedBytes">,
    memoryBytesMax: number,
    listeners: readonly string[],
  ): void {
    const gauge = (name: string, help: string, value: () => number) =>
      this.telemetry.metrics.gauge(name, help, [], () => [[[], value()]]);
    this.telemetry.metrics.gauge(
      "kafka_server_socket_server_metrics_connection_count",
      "Open client connections",
      ["listener"],
      () => {
        const counts = new Map(listeners.map((name) => [name, 0]));
        for (const { label } of server.connections) counts.set(label, (counts.get(label) ?? 0) + 1);
        return [...counts].map(([name, count]) => [[name], count]);
      },
    );
    gauge(
      "kafka_network_socketserver_memorypoolused",
      "Memory used by client requests and unread responses. Unit: bytes.",
      () => server.queuedBytes,
    );
    gauge(
      "kafka_network_socketserver_memorypoolavailable",
      "Unused part of queued.max.request.bytes. Unit: bytes.",
      () => Math.max(0, memoryBytesMax - server.queuedBytes),
    );
  }

  stop(): void {
    this.log.stop();
  }
}
