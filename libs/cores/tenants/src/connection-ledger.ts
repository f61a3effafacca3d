// Enforces a tenant's limit on connections across all gateways. Each gateway reports its open and its waiting connections to
// the active controller, which decides how many of the waiting ones are admitted.

/** How often a gateway reports all of its counts. */
export const COUNT_INTERVAL_MS = 1_000;
/** A new ledger decides nothing for this long, because it does not know what the other gateways hold. */
const LEARNING_MS = 2 * COUNT_INTERVAL_MS;
/** The connections of a gateway that is silent for this long no longer count. */
const EXPIRY_MS = 5 * COUNT_INTERVAL_MS;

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
  private readonly gateways = new Map<number, { atMs: number; open: Map<string, number> }>();

  constructor(private readonly startedMs: number) {}

  /** Returns each tenant's open connections at all gateways. */
  totals(nowMs: number): Map<string, number> {
    const totals = new Map<string, number>();
    for (const { atMs, open } of this.gateways.values()) {
      if (nowMs - atMs >= EXPIRY_MS) continue;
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
    const { gateways } = this;
    for (const [id, { atMs }] of gateways) if (nowMs - atMs >= EXPIRY_MS) gateways.delete(id);
    const openByTenant = (isComplete ? undefined : gateways.get(nodeId)?.open) ?? new Map<string, number>();
    gateways.set(nodeId, { atMs: nowMs, open: openByTenant });
    const admitted = counts.map(({ tenant, open, waiting }) => {
      openByTenant.set(tenant, open);
      if (waiting === 0) return 0;
      let room = limitOf(tenant) ?? Infinity;
      for (const gateway of gateways.values()) room -= gateway.open.get(tenant) ?? 0;
      const granted = Math.max(0, Math.min(waiting, room));
      openByTenant.set(tenant, open + granted);
      return granted;
    });
    return nowMs - this.startedMs < LEARNING_MS ? [] : admitted;
  }
}

/** Without a decision of the controller, each gateway may have an equal part of the limit. */
export function admittedAlone(
  { open, waiting }: ConnectionCount,
  cluster: { limit: number; gateways: number },
): number {
  return Math.max(0, Math.min(waiting, Math.ceil(cluster.limit / cluster.gateways) - open));
}
