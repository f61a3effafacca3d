import { LEDGER_REPORT_MS } from "@moldau/base";
import { ExpiringClients } from "./expiring";
import { QuotaShare } from "./quota-share";
import type { AppliedQuota } from "./quota-table";
import type { Demand } from "./share-ledger";

type LimitedQuota = AppliedQuota & { readonly limit: number };

/** A gateway's parts of all cluster-wide quotas. */
export class QuotaShares {
  /** Whether client quotas hold for the cluster. If not, they hold for each gateway, and have no shares. */
  enabled = false;
  /** The number of live gateways. A client without a grant has an equal part of its quota at each. */
  gateways = 1;
  private readonly byKey = new Map<string, ExpiringClients<QuotaShare>>();
  private reportedMs: number | undefined;

  /** Returns undefined unless the client has a cluster-wide quota. */
  of(key: string, quota: AppliedQuota, nowMs: number): QuotaShare | undefined {
    const { limit } = quota;
    return this.enabled && limit !== undefined ? this.divided(key, quota as LimitedQuota, nowMs) : undefined;
  }

  /** The share of a quota that holds for the cluster even if `enabled` is false, as a tenant's does. */
  divided(key: string, quota: LimitedQuota, nowMs: number): QuotaShare {
    const { limit } = quota;
    let clients = this.byKey.get(key);
    if (clients === undefined) {
      clients = new ExpiringClients();
      this.byKey.set(key, clients);
    }
    const share = clients.get(quota, nowMs, () => new QuotaShare(limit, this, nowMs));
    share.limit = limit;
    return share;
  }

  /** Ends a reporting interval. Returns what to request from the controller, with the shares that take its grants. */
  demands(nowMs: number): (Demand & { readonly share: QuotaShare })[] {
    const intervalMs = Math.max(LEDGER_REPORT_MS, nowMs - (this.reportedMs ?? nowMs));
    this.reportedMs = nowMs;
    const demands = [];
    for (const [key, clients] of this.byKey) {
      clients.sweep(nowMs);
      for (const [user, clientId, share] of clients.entries()) {
        const fraction = share.demand({ nowMs, intervalMs });
        if (fraction !== undefined) demands.push({ quota: JSON.stringify([key, user, clientId]), fraction, share });
      }
    }
    return demands;
  }
}
