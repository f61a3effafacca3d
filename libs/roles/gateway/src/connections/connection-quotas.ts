import { lookup } from "node:dns/promises";
import { isIP, SocketAddress } from "node:net";
import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import type { MetadataImage } from "@moldau/metadata";
import type { Admission } from "@moldau/net";
import { ConnectionRates, type QuotaEntry, type QuotaShares } from "@moldau/quotas";
import type { Metrics } from "@moldau/telemetry";

/**
 * Limits how fast clients may create connections to this gateway: `max.connection.creation.rate` in total, and the quotas of
 * addresses (KIP-612). The rate of the one client listener is also that of the process.
 */
export class ConnectionQuotas {
  private readonly rates: ConnectionRates;
  private known: ReadonlyMap<string, QuotaEntry> | undefined;
  /** Addresses of the host names that have quotas. */
  private readonly resolved = new Map<string, string>();

  constructor(
    config: Pick<Config, "number">,
    private readonly clock: Pick<Clock, "monotonicMs">,
    private readonly image: () => Pick<MetadataImage, "clientQuotas">,
    shares?: QuotaShares,
  ) {
    const limit = () => config.number("max.connection.creation.rate");
    this.rates = new ConnectionRates(
      {
        samples: config.number("quota.window.num"),
        sampleMs: config.number("quota.window.size.seconds") * 1000,
        shares,
      },
      { broker: limit, listener: limit },
    );
  }

  arrived(address: string, listener: string): Admission {
    const { clientQuotas } = this.image();
    if (clientQuotas !== this.known) this.applyQuotas(clientQuotas);
    return this.rates.arrived({ address: canonical(address), listener }, this.clock.monotonicMs());
  }

  register(metrics: Metrics): void {
    const name = (rest: string) => `kafka_server_socket_server_metrics_${rest}`;
    const nowMs = () => this.clock.monotonicMs();
    metrics.gauge(name("broker_connection_accept_rate"), "New connections per second.", [], () => [
      [[], this.rates.brokerRate(nowMs())],
    ]);
    metrics.gauge(
      name("connection_accept_rate"),
      "New connections per second on a listener, and from each address that has a quota.",
      ["listener", "ip"],
      () => [
        ...[...this.rates.listenerReadings(nowMs())].map(({ listener, rate }) => [[listener, ""], rate] as const),
        ...[...this.rates.addressRates(nowMs())].map(([ip, rate]) => [["", ip], rate] as const),
      ],
    );
    const waits = "delayed new connections, on average. Unit: ms.";
    metrics.gauge(
      name("connection_accept_throttle_time"),
      `How long the listener's rate limit ${waits}`,
      ["listener"],
      () => [...this.rates.listenerReadings(nowMs())].map((reading) => [[reading.listener], reading.throttleTimeMs]),
    );
    metrics.gauge(
      name("ip_connection_accept_throttle_time"),
      `How long the rate limit of an IP address ${waits}`,
      ["listener"],
      () => [...this.rates.listenerReadings(nowMs())].map((reading) => [[reading.listener], reading.ipThrottleTimeMs]),
    );
  }

  private applyQuotas(clientQuotas: ReadonlyMap<string, QuotaEntry>): void {
    this.known = clientQuotas;
    const names = [...clientQuotas.values()].flatMap(({ entity }) => entity.get("ip") ?? []);
    for (const name of names) if (isIP(name) === 0 && !this.resolved.has(name)) void this.resolve(name);
    this.rates.update(clientQuotas.values(), (ip) => (isIP(ip) === 0 ? this.resolved.get(ip) : canonical(ip)));
  }

  /** Resolves a name once, as Kafka does when the quota is set. */
  private async resolve(name: string): Promise<void> {
    try {
      const { address } = await lookup(name);
      this.resolved.set(name, canonical(address));
      this.known = undefined;
    } catch {
      // The controller could resolve the name, this process cannot: the quota applies to no address until the quotas change
      // again.
    }
  }
}

/** The comparable form of an address: IPv4 without the prefix that it has on dual-stack sockets, IPv6 shortened. */
function canonical(address: string): string {
  const plain = address.startsWith("::ffff:") && address.includes(".") ? address.slice("::ffff:".length) : address;
  return isIP(plain) === 6 ? new SocketAddress({ address: plain, family: "ipv6" }).address : plain;
}
