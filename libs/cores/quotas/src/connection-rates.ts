import { type Expiring, ExpiringClients } from "./expiring";
import { IP, type QuotaEntry } from "./quota-entry";
import { QuotaKey } from "./quota-keys";
import type { QuotaShares } from "./quota-shares";
import { metricsWindow, type SampleOptions, SampledSum } from "./sampled-sum";
import { throttleTimeMs } from "./throttle-time";

/** What to do with a new connection. */
export type Admission =
  /** Accept it after this delay; later ones on its listener wait as well. */
  | { readonly kind: "accept"; readonly afterMs: number }
  /** Close it after this delay, without a response, to slow down clients that reconnect at once. */
  | { readonly kind: "close"; readonly afterMs: number };

const atOnce: Admission = { kind: "accept", afterMs: 0 };

interface Address extends Expiring {
  readonly rate: SampledSum;
}

interface Listener {
  readonly rate: SampledSum;
  /** Delays due to the rate of the process or listener, and due to that of an address. Unit: ms. */
  readonly throttled: SampledSum;
  readonly throttledByIp: SampledSum;
}

/** Statistics of a listener, for metrics. */
export interface ListenerReading {
  readonly listener: string;
  /** Connections per second. */
  readonly rate: number;
  /** Recent averages of the delays. Unit: ms. */
  readonly throttleTimeMs: number;
  readonly ipThrottleTimeMs: number;
}

/**
 * Limits the rate of new connections: in total, per listener (`max.connection.creation.rate`), and per address
 * (`connection_creation_rate`). Source: ConnectionQuotas, KIP-402, KIP-612.
 */
export class ConnectionRates {
  private readonly broker: SampledSum;
  private readonly listeners = new Map<string, Listener>();
  private readonly addresses: ExpiringClients<Address>;
  private readonly limitOf = new Map<string, number>();
  private defaultLimit: number | undefined;

  /** `limits` returns the current limits in connections per second, in total and for one listener. */
  constructor(
    private readonly options: SampleOptions & { readonly shares?: QuotaShares | undefined },
    private readonly limits: { broker(): number; listener(name: string): number },
    addressesMax?: number,
  ) {
    this.broker = new SampledSum(options);
    this.addresses = new ExpiringClients(addressesMax);
  }

  /**
   * Replaces the quotas of addresses. `canonical` returns an address in the form that sockets report, or undefined for an unknown
   * name.
   */
  update(entries: Iterable<QuotaEntry>, canonical: (ip: string) => string | undefined): void {
    this.limitOf.clear();
    this.defaultLimit = undefined;
    for (const { entity, values } of entries) {
      const ip = entity.get(IP);
      const limit = values.get(QuotaKey.CONNECTION_CREATION_RATE);
      if (ip === undefined || limit === undefined) continue;
      if (ip === null) this.defaultLimit = limit;
      else {
        const address = canonical(ip);
        if (address !== undefined) this.limitOf.set(address, limit);
      }
    }
  }

  /** Counts a new connection and decides what to do with it. */
  arrived({ address, listener }: { address: string; listener: string }, nowMs: number): Admission {
    const ofListener = this.listener(listener);
    this.broker.record(1, nowMs);
    ofListener.rate.record(1, nowMs);
    const afterMs = Math.max(
      this.throttle(this.broker, this.limits.broker(), nowMs),
      this.throttle(ofListener.rate, this.limits.listener(listener), nowMs),
    );
    if (afterMs > 0) ofListener.throttled.record(afterMs, nowMs);
    const limit = this.limitOf.get(address) ?? this.defaultLimit;
    if (limit !== undefined) {
      // The wait for the listener comes first.
      const thenMs = nowMs + afterMs;
      // `ExpiringClients` is keyed by user and client id, so the address takes the place of the client id.
      const { rate } = this.addresses.get({ user: "", clientId: address }, thenMs, () => newAddress(this.options));
      rate.record(1, thenMs);
      const closeAfterMs = this.takeFromShare(address, limit, thenMs) ?? this.throttle(rate, limit, thenMs);
      if (closeAfterMs > 0) {
        // A rejected connection does not count.
        rate.record(-1, thenMs);
        this.broker.record(-1, nowMs);
        ofListener.rate.record(-1, nowMs);
        ofListener.throttledByIp.record(closeAfterMs, nowMs);
        return { kind: "close", afterMs: afterMs + closeAfterMs };
      }
    }
    return afterMs > 0 ? { kind: "accept", afterMs } : atOnce;
  }

  /** Connections per second. */
  brokerRate(nowMs: number): number {
    return this.broker.rate(nowMs);
  }

  *listenerReadings(nowMs: number): Generator<ListenerReading> {
    for (const [listener, { rate, throttled, throttledByIp }] of this.listeners) {
      const throttleTimeMs = throttled.average(nowMs);
      yield { listener, rate: rate.rate(nowMs), throttleTimeMs, ipThrottleTimeMs: throttledByIp.average(nowMs) };
    }
  }

  *addressRates(nowMs: number): Generator<[address: string, rate: number]> {
    this.addresses.sweep(nowMs);
    for (const [, address, { rate }] of this.addresses.entries()) yield [address, rate.rate(nowMs)];
  }

  /** Counts a connection against a cluster-wide quota unless it has to wait. Returns the wait, or undefined without such a quota. */
  private takeFromShare(address: string, limit: number, nowMs: number): number | undefined {
    const { shares, sampleMs } = this.options;
    const share = shares?.of(QuotaKey.CONNECTION_CREATION_RATE, { user: "", clientId: address, limit }, nowMs);
    if (share === undefined) return undefined;
    const throttleMs = share.throttleMs(nowMs);
    if (throttleMs === 0) share.spend(1, nowMs);
    return Math.min(throttleMs, sampleMs);
  }

  /** Returns the delay for a rate. It is at most one sample, so that an acceptor is not blocked for long. */
  private throttle(rate: SampledSum, limit: number, nowMs: number): number {
    return Math.min(throttleTimeMs(rate, limit, nowMs), this.options.sampleMs);
  }

  private listener(name: string): Listener {
    let listener = this.listeners.get(name);
    if (listener === undefined) {
      listener = {
        rate: new SampledSum(this.options),
        throttled: new SampledSum(metricsWindow),
        throttledByIp: new SampledSum(metricsWindow),
      };
      this.listeners.set(name, listener);
    }
    return listener;
  }
}

function newAddress(options: SampleOptions): Address {
  return { rate: new SampledSum(options), lastUsedMs: 0, limited: true };
}
