import type { Refused } from "@moldau/sasl";
import type { AuditLog } from "@moldau/host";
import type { Metrics, Telemetry } from "@moldau/telemetry";
import { CountedLog } from "../counted-log";
import type { Authenticated } from "./login";

/** The most pairs of address and user that the log distinguishes. It is bounded, because clients choose both. */
const KINDS_MAX = 1_000;

interface Client {
  readonly remoteAddress: string;
  /** The listener. */
  readonly label: string;
}

/** Counts authentications under Kafka's metric names. Failures are logged at most once a minute for each address and user. */
export class LoginRecords {
  private readonly log: CountedLog;
  private readonly count: (name: string, help: string) => (listener: string) => void;
  private readonly succeeded: (listener: string) => void;
  private readonly succeededAgain: (listener: string) => void;
  private readonly withoutSessions: (listener: string) => void;
  private readonly refusedLogins: (listener: string) => void;
  private readonly expiredSessions: (listener: string) => void;
  private readonly againMs: ReturnType<Metrics["histogram"]>;

  constructor(
    telemetry: Pick<Telemetry, "log" | "metrics">,
    private readonly audit?: AuditLog,
  ) {
    const { metrics } = telemetry;
    this.log = new CountedLog(telemetry.log, KINDS_MAX);
    this.count = (name, help) => {
      const counter = metrics.counter(`kafka_server_socket_server_metrics_${name}`, help, ["listener"]);
      return (listener) => void counter.cell(listener).value++;
    };
    this.succeeded = this.count("successful_authentication_total", "Connections that authenticated successfully.");
    this.succeededAgain = this.count(
      "successful_reauthentication_total",
      "Connections that reauthenticated successfully.",
    );
    this.withoutSessions = this.count(
      "successful_authentication_no_reauth_total",
      "Authenticated connections whose client does not support reauthentication.",
    );
    this.refusedLogins = this.count("failed_authentication_total", "Connections that failed authentication.");
    this.expiredSessions = this.count(
      "expired_connections_killed_count",
      "Connections that were closed because their SASL session had expired.",
    );
    this.againMs = metrics.histogram(
      "kafka_server_socket_server_metrics_reauthentication_latency",
      "How long clients took to reauthenticate. Unit: ms.",
      ["listener"],
    );
  }

  entered({ label, remoteAddress }: Client, { account, mechanism, again, knowsSessions }: Authenticated): void {
    this.audit?.write({
      event: "login",
      outcome: "accepted",
      principal: `User:${account.user}`,
      host: remoteAddress,
      listener: label,
      mechanism,
      ...(again !== undefined && { reauthentication: true }),
    });
    if (again !== undefined) {
      this.succeededAgain(label);
      this.againMs.of(label).observe(again.tookMs);
      return;
    }
    this.succeeded(label);
    if (!knowsSessions) this.withoutSessions(label);
  }

  refused({ remoteAddress: client, label: listener }: Client, { user, reason }: Refused): void {
    this.refusedLogins(listener);
    // The user's name is whatever the client has sent.
    const name = user?.slice(0, 100);
    this.audit?.write({
      event: "login",
      outcome: "refused",
      principal: name && `User:${name}`,
      host: client,
      listener,
      reason,
    });
    const kind = `${client} ${name ?? ""}`;
    this.log.write("warn", kind, { client, listener, user: name, reason }, "a client failed to authenticate");
  }

  expired({ label }: Client): void {
    this.expiredSessions(label);
  }

  stop(): void {
    this.log.stop();
  }
}
