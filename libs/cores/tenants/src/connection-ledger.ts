// Enforces a tenant's limit on connections across all gateways. Each gateway reports its open and its waiting connections to
// the active controller, which decides how many of the waiting ones are admitted.

import { NodeReports } from "@moldau/base";

/** The connections of one tenant at one gateway. */
export interface ConnectionCount {
  readonly tenant: string;
  readonly open: number;
  /** New connections, whose first request waits for the decision. */
  readonly waiting: number;
}

export interface ConnectionReport {
  readonly nodeId: number;
  readonly counts: readonly ConnectionCount[];
  /** Whether the gateway has no connections of the tenants that it omits. */
  readonly isComplete: boolean;
}

/** The active controller's count of each tenant's connections at each gateway. It is rebuilt from reports after a failover. */
export class ConnectionLedger {
  private readonly reports: NodeReports<Map<string, number>>;

  constructor(startedMs: number) {
    this.reports = new NodeReports(startedMs);
  }

  /** Returns each tenant's open connections at all gateways. */
  totals(nowMs: number): Map<string, number> {
    const totals = new Map<string, number>();
    for (const open of this.reports.current(nowMs).values()) {
      for (const [tenant, count] of open) totals.set(tenant, (totals.get(tenant) ?? 0) + count);
    }
    return totals;
  }

  /**
   * Stores a gateway's counts, and returns for each how many of its waiting connections are admitted. While the ledger is new,
   * it returns an empty list, and the gateway decides with `admittedAlone`.
   */
  report(
    { nodeId, counts, isComplete }: ConnectionReport,
    limitOf: (tenant: string) => number | undefined,
    nowMs: number,
  ): number[] {
    const { reports } = this;
    const openByTenant = (isComplete ? undefined : reports.current(nowMs).get(nodeId)) ?? new Map<string, number>();
    reports.set(nodeId, openByTenant, nowMs);
    const gateways = reports.current(nowMs);
    const admitted = counts.map(({ tenant, open, waiting }) => {
      openByTenant.set(tenant, open);
      if (waiting === 0) return 0;
      let room = limitOf(tenant) ?? Infinity;
      for (const gateway of gateways.values()) room -= gateway.get(tenant) ?? 0;
      const granted = Math.max(0, Math.min(waiting, room));
      openByTenant.set(tenant, open + granted);
      return granted;
    });
    return reports.isLearning(nowMs) ? [] : admitted;
  }
}

/** Without a decision of the controller, each gateway may have an equal part of the limit. */
export function admittedAlone(
  { open, waiting }: ConnectionCount,
  cluster: { limit: number; gateways: number },
): number {
  return Math.max(0, Math.min(waiting, Math.ceil(cluster.limit / cluster.gateways) - open));
}
