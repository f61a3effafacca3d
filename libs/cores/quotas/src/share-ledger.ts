/** How often a gateway reports its demands. */
export const SHARE_INTERVAL_MS = 1_000;
/**
 * A new ledger grants nothing for this long. Otherwise the first gateway to report would get the shares that the others still
 * hold.
 */
const LEARNING_MS = 2 * SHARE_INTERVAL_MS;
/** The shares of a gateway that is silent for this long go to the others. */
const EXPIRY_MS = 5 * SHARE_INTERVAL_MS;

/** The part of a quota that a gateway wants, from 0 to 1. */
export interface Demand {
  /** Identifies the quota key and the client. */
  readonly quota: string;
  readonly fraction: number;
}

export interface Grant {
  readonly fraction: number;
  /** The number of gateways that divide the quota. */
  readonly gateways: number;
}

/** The active controller's record of which gateway wants how much of each quota. It is rebuilt from reports after a failover. */
export class ShareLedger {
  private readonly reports = new Map<number, { readonly atMs: number; readonly wanted: ReadonlyMap<string, number> }>();

  constructor(private readonly startedMs: number) {}

  /** Replaces a gateway's demands. Returns a grant for each in their order, or none if the gateway is to keep its shares. */
  report(gatewayId: number, demands: readonly Demand[], nowMs: number): Grant[] {
    const { reports } = this;
    for (const [id, { atMs }] of reports) if (nowMs - atMs >= EXPIRY_MS) reports.delete(id);
    reports.set(gatewayId, { atMs: nowMs, wanted: new Map(demands.map(({ quota, fraction }) => [quota, fraction])) });
    if (nowMs - this.startedMs < LEARNING_MS) return [];
    return demands.map(({ quota, fraction }) => {
      const all: number[] = [];
      for (const { wanted } of reports.values()) if (wanted.has(quota)) all.push(wanted.get(quota)!);
      return { fraction: fairShare(fraction, all), gateways: all.length };
    });
  }
}

/** Max-min fairness: small demands are met, and the others get equal parts of the rest. A surplus is divided equally. */
function fairShare(own: number, all: number[]): number {
  let left = 1;
  for (const [met, demand] of all.sort((a, b) => a - b).entries()) {
    const equal = left / (all.length - met);
    if (demand > equal) return Math.min(own, equal);
    left -= demand;
  }
  return own + left / all.length;
}
