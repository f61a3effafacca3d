// Some limits of a tenant apply to an amount that is spread over many nodes, such as its stored bytes. Each node reports its
// part to the active controller, and gets the sum of the other nodes' parts in return.

import type { NodeId } from "@moldau/base";
import { hasRole, isActive, type MetadataImage } from "@moldau/metadata";

/** The role that measures each amount. */
export const MEASURED_BY = { storedBytes: "broker", groups: "coordinator", transactionalIds: "coordinator" } as const;

export type MeasuredAmount = keyof typeof MEASURED_BY;
/** An amount for each tenant. */
export type Amounts = ReadonlyMap<string, number>;

/** A new ledger waits only this long for all nodes, so that one whose reports fail does not suspend the limits. */
const LEARNING_MS = 10_000;

/** The active controller's record of each node's amounts. It is kept in memory, and rebuilt from reports after a failover. */
export class UsageLedger {
  private readonly reports = new Map<MeasuredAmount, Map<NodeId, Amounts>>();

  constructor(private readonly startedMs: number) {}

  report(amount: MeasuredAmount, nodeId: NodeId, amounts: Amounts): void {
    this.reports.set(amount, (this.reports.get(amount) ?? new Map<NodeId, Amounts>()).set(nodeId, amounts));
  }

  /**
   * The sums over the running nodes; undefined while reports are awaited. A failed node does not count, because other
   * nodes take over its shards and replicas.
   */
  totals(
    amount: MeasuredAmount,
    { brokers }: Pick<MetadataImage, "brokers">,
    { nowMs, except }: { nowMs: number; except?: NodeId | undefined },
  ): Amounts | undefined {
    const reports = this.reports.get(amount);
    for (const nodeId of reports?.keys() ?? []) if (!brokers.has(nodeId)) reports!.delete(nodeId);
    const totals = new Map<string, number>();
    for (const node of brokers.values()) {
      if (node.nodeId === except || !isActive(node) || !hasRole(node, MEASURED_BY[amount])) continue;
      const amounts = reports?.get(node.nodeId);
      if (amounts === undefined && nowMs - this.startedMs < LEARNING_MS) return undefined;
      for (const [tenant, value] of amounts ?? []) totals.set(tenant, (totals.get(tenant) ?? 0) + value);
    }
    return totals;
  }
}
