import { type Expiring, ExpiringClients } from "./expiring";
import type { QuotaClient, QuotaEntry } from "./quota-entry";
import type { QuotaShare } from "./quota-share";
import type { QuotaShares } from "./quota-shares";
import { QuotaTable } from "./quota-table";
import { metricsWindow, type SampleOptions, SampledSum } from "./sampled-sum";
import { throttleTimeMs } from "./throttle-time";

interface RatedClient extends Expiring {
  limit: number | undefined;
  /**
   * This gateway's part of the quota, if the quota is divided among all gateways of the cluster. `rate` then serves only the
   * metrics.
   */
  share: QuotaShare | undefined;
  readonly rate: SampledSum;
  /** Recorded from the first throttling on. Unit: ms. */
  throttled: SampledSum | undefined;
}

type QuotaConnection = QuotaClient & { readonly channel: { readonly id?: number } };

/** Statistics of a client, for metrics. */
export interface ClientReading {
  readonly user: string;
  readonly clientId: string;
  /** Counted units per second. */
  readonly rate: number;
  /** Recent average of the throttle times. Unit: ms. */
  readonly throttleTimeMs: number;
}

export interface RateQuotasOptions extends SampleOptions {
  /** The quota key with the limits. */
  readonly key: string;
  /** Maximum throttle time. Unit: ms. */
  readonly throttleMsMax?: number;
  readonly clientsMax?: number;
  readonly shares?: QuotaShares | undefined;
}

/**
 * Compares clients' rates with their quotas, for one quota key. Without any quota `enabled` is false, and callers need not record
 * anything. Source: ClientQuotaManager, ClientRequestQuotaManager; KIP-13, 55, 124, 219.
 */
export class RateQuotas {
  private table: QuotaTable;
  private readonly clients: ExpiringClients<RatedClient>;
  /** Whether there is any quota of this key. Kafka leaves a key enabled until the broker restarts. */
  enabled = false;

  constructor(private readonly options: RateQuotasOptions) {
    this.table = new QuotaTable(options.key, []);
    this.clients = new ExpiringClients(options.clientsMax);
  }

  /** Replaces the quotas. Values already counted stay. */
  update(entries: Iterable<QuotaEntry>): void {
    this.table = new QuotaTable(this.options.key, entries);
    this.enabled = !this.table.empty;
  }

  /** Counts `value` and returns how long the client has to wait. Unit: ms. */
  record(client: QuotaClient, value: number, nowMs: number): number {
    const { limit, rate, share } = this.add(client, value, nowMs);
    if (limit === undefined) return 0;
    const { throttleMsMax = Infinity, samples } = this.options;
    // A limited throttle time may not slow a client enough, and its debt would then grow without end.
    if (throttleMsMax !== Infinity) share?.limitDebt(samples * throttleMsMax);
    return Math.min(share?.throttleMs(nowMs) ?? throttleTimeMs(rate, limit, nowMs), throttleMsMax);
  }

  /**
   * Works like `record`, for data that a throttled client does not get, such as a fetch response. Under a cluster-wide quota,
   * only earlier debt throttles the client, because one response may be larger than this gateway's share can ever save up.
   */
  recordWithholdable(client: QuotaConnection, value: number, nowMs: number): number {
    const { share } = this.stateOf(client, nowMs);
    if (share === undefined) return this.record(client, value, nowMs);
    const waitMs = value === 0 ? share.throttleMs(nowMs) : share.takeTurn(client.channel.id ?? 0, nowMs);
    this.add(client, value, nowMs);
    return waitMs;
  }

  /**
   * The most to give a client at once under a cluster-wide quota: one second of this gateway's share, or 1 if the response will
   * be withheld. It is Infinity without such a quota.
   */
  shareMax(client: QuotaConnection, nowMs: number): number {
    const { shares, key } = this.options;
    const share = shares?.of(key, this.table.of(client), nowMs);
    if (share === undefined) return Infinity;
    return share.turnInMs(client.channel.id ?? 0, nowMs) > 0 ? 1 : Math.ceil(share.assuredRate);
  }

  /** Counts without checking the quota; a negative value corrects an earlier one with the same time. */
  recordUnchecked(client: QuotaClient, value: number, nowMs: number): void {
    this.add(client, value, nowMs);
  }

  /** Records, for metrics, that a client was throttled for this time. */
  throttled(client: QuotaClient, throttleMs: number, nowMs: number): void {
    const state = this.stateOf(client, nowMs);
    state.throttled ??= new SampledSum(metricsWindow);
    state.throttled.record(throttleMs, nowMs);
  }

  /** The most that a client can get at once. More would certainly be throttled, even after a pause. */
  windowMax(client: QuotaClient): number {
    const { limit } = this.table.of(client);
    const { samples, sampleMs } = this.options;
    return limit === undefined ? Infinity : (limit * (samples - 1) * sampleMs) / 1000;
  }

  *readings(nowMs: number): Generator<ClientReading> {
    if (!this.enabled) return;
    this.clients.sweep(nowMs);
    for (const [user, clientId, { rate, throttled }] of this.clients.entries()) {
      yield { user, clientId, rate: rate.rate(nowMs), throttleTimeMs: throttled?.average(nowMs) ?? 0 };
    }
  }

  private add(client: QuotaClient, value: number, nowMs: number): RatedClient {
    const state = this.stateOf(client, nowMs);
    state.rate.record(value, nowMs);
    state.share?.spend(value, nowMs);
    return state;
  }

  private stateOf(client: QuotaClient, nowMs: number): RatedClient {
    const applied = this.table.of(client);
    const state = this.clients.get(applied, nowMs, () => new Rated(this.options));
    state.limit = applied.limit;
    state.share = this.options.shares?.of(this.options.key, applied, nowMs);
    return state;
  }
}

class Rated implements RatedClient {
  lastUsedMs = 0;
  share: QuotaShare | undefined;
  limit: number | undefined;
  throttled: SampledSum | undefined;
  readonly rate: SampledSum;

  constructor(options: SampleOptions) {
    this.rate = new SampledSum(options);
  }

  get limited(): boolean {
    return this.limit !== undefined;
  }
}
