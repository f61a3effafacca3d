import { NodeReports } from "@moldau/base";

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
  private readonly reports: NodeReports<ReadonlyMap<string, number>>;

  constructor(startedMs: number) {
    this.reports = new NodeReports(startedMs);
  }

  /** Replaces a gateway's demands. Returns a grant for each in their order, or none if the gateway is to keep its shares. */
  report(gatewayId: number, demands: readonly Demand[], nowMs: number): Grant[] {
    const { reports } = this;
    reports.set(gatewayId, new Map(demands.map(({ quota, fraction }) => [quota, fraction])), nowMs);
    if (reports.isLearning(nowMs)) return [];
    const gateways = reports.current(nowMs);
    return demands.map(({ quota, fraction }) => {
      const all: number[] = [];
      for (const wanted of gateways.values()) if (wanted.has(quota)) all.push(wanted.get(quota)!);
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
