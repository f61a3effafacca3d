import type { TenantLimits } from "@moldau/extensions";
import type { QuotaShare, QuotaShares } from "@moldau/quotas";
import type { Cell, Metrics } from "@moldau/telemetry";
import type { Channel } from "../requests/channel";

/** A pause of the whole process counts for the request that it has interrupted, and must not block that tenant for long. */
const WORK_DEBT_MS_MAX = 1_000;

/** A client that repeats a rejected request at once would otherwise cost the nodes more than one that is served. */
const REJECTION_PAUSE_MS = 100;

/** The counters of all tenants at this gateway. */
export function trafficCounters(metrics: Metrics) {
  return {
    produced: metrics.counter("moldau_tenant_produced_bytes_total", "Bytes of a tenant's Produce requests.", [
      "tenant",
    ]),
    consumed: metrics.counter("moldau_tenant_consumed_bytes_total", "Bytes of records that a tenant has fetched.", [
      "tenant",
    ]),
    throttled: metrics.counter(
      "moldau_tenant_throttled_requests_total",
      "Requests that were throttled by a tenant's rates or request percentage, or after a rejection.",
      ["tenant"],
    ),
    rejected: metrics.counter(
      "moldau_tenant_rejected_connections_total",
      "Connections that were closed because of a tenant's limit.",
      ["tenant"],
    ),
  };
}

/** One tenant's use of this gateway. Its rates are shares of cluster-wide quotas, whatever `moldau.quota.scope` is. */
export class TenantTraffic {
  limits: TenantLimits = {};
  /** The admitted connections that are open. */
  connections = 0;
  readonly rejected: Cell;
  /** The last rejection of a connection, with the limit of that time. */
  lastRejection: { atMs: number; limit: number } | undefined;
  private readonly produced: Cell;
  private readonly consumed: Cell;
  private readonly throttled: Cell;

  constructor(
    readonly name: string,
    private readonly shares: QuotaShares,
    counters: ReturnType<typeof trafficCounters>,
  ) {
    this.produced = counters.produced.cell(name);
    this.consumed = counters.consumed.cell(name);
    this.throttled = counters.throttled.cell(name);
    this.rejected = counters.rejected.cell(name);
  }

  /** Counts a Produce request, and mutes the connection if the tenant is too fast. Returns the throttle time. Unit: ms. */
  countProduce(channel: Channel, bytes: number, nowMs: number): number {
    this.produced.value += bytes;
    const share = this.shareOf("produceRate", nowMs);
    if (share === undefined) return 0;
    share.spend(bytes, nowMs);
    return this.mute(channel, share.throttleMs(nowMs));
  }

  /** Whether the tenant has a limit on an amount, at which its requests can fail with POLICY_VIOLATION. */
  get pausesRejections(): boolean {
    const { partitions, storedBytes, groups, transactionalIds, users, acls } = this.limits;
    return (partitions ?? storedBytes ?? groups ?? transactionalIds ?? users ?? acls) !== undefined;
  }

  /** Pauses a connection whose request has failed with POLICY_VIOLATION. Returns the throttle time. Unit: ms. */
  countRejection(channel: Channel): number {
    return this.pausesRejections ? this.mute(channel, REJECTION_PAUSE_MS) : 0;
  }

  /** Returns a fetch's size limit: one second of this gateway's share, or the minimum if the response will be withheld. */
  fetchBytesMax(channel: Channel, nowMs: number): number {
    const share = this.shareOf("consumeRate", nowMs);
    if (share === undefined) return Infinity;
    return share.turnInMs(channel.id ?? 0, nowMs) > 0 ? 1 : Math.ceil(share.assuredRate);
  }

  /** The throttle time if a fetch of this size must be withheld, and otherwise 0. It counts no bytes. Unit: ms. */
  withholdFetch(channel: Channel, bytes: number, nowMs: number): number {
    const share = this.shareOf("consumeRate", nowMs);
    if (share === undefined) return 0;
    return this.mute(channel, bytes === 0 ? share.throttleMs(nowMs) : share.takeTurn(channel.id ?? 0, nowMs));
  }

  /** Counts records that are sent. */
  countFetched(bytes: number, nowMs: number): void {
    this.consumed.value += bytes;
    this.shareOf("consumeRate", nowMs)?.spend(bytes, nowMs);
  }

  /** Counts processing time, in percent of a second. Returns the throttle time. Unit: ms. */
  countWork(channel: Channel, percentage: number, nowMs: number): number {
    const share = this.shareOf("requestPercentage", nowMs);
    if (share === undefined) return 0;
    share.spend(percentage, nowMs);
    share.limitDebt(WORK_DEBT_MS_MAX);
    return this.mute(channel, share.throttleMs(nowMs));
  }

  /** Returns this gateway's part of one of the tenant's rates, or undefined if that rate has no limit. */
  private shareOf(rate: "produceRate" | "consumeRate" | "requestPercentage", nowMs: number): QuotaShare | undefined {
    const limit = this.limits[rate];
    return limit === undefined ? undefined : this.shares.divided(rate, { user: this.name, clientId: "", limit }, nowMs);
  }

  private mute(channel: Channel, throttleMs: number): number {
    if (throttleMs === 0) return 0;
    this.throttled.value++;
    channel.mute(throttleMs);
    return throttleMs;
  }
}
