import { Chain, type Link, type TimeOrder } from "./time-order";

/** A topology that is replaced is first removed, and its readers must continue waiting for it meanwhile. */
const KEPT_AFTER_REMOVAL_MS = 10_000;

/**
 * The topologies of a runtime whose output other topologies may wait for, each as a `Link`. A topology that has failed stays
 * listed, because it is likely to be added again.
 */
export class Links {
  private readonly links = new Map<string, Link>();
  private readonly removedAtMs = new Map<string, number>();
  private chain: Chain | undefined;

  constructor(private readonly ordersOutput: boolean) {}

  add(link: Link): void {
    this.links.set(link.plan.applicationId, link);
    this.removedAtMs.delete(link.plan.applicationId);
    this.chain = undefined;
  }

  orderOf(applicationId: string): TimeOrder {
    const own = this.links.get(applicationId)!;
    const chain = this.ordersOutput ? (this.chain ??= new Chain(this.links.values())) : new Chain([own]);
    return chain.orderOf(own, this.ordersOutput);
  }

  onRemoved(applicationId: string, nowMs: number): void {
    if (this.links.has(applicationId)) this.removedAtMs.set(applicationId, nowMs);
  }

  /** Returns whether the topology was known. */
  forget(applicationId: string): boolean {
    this.removedAtMs.delete(applicationId);
    this.chain = undefined;
    return this.links.delete(applicationId);
  }

  /** Returns whether any topology was forgotten. */
  expire(nowMs: number): boolean {
    const expired = [...this.removedAtMs].filter(([, atMs]) => nowMs - atMs >= KEPT_AFTER_REMOVAL_MS);
    for (const [applicationId] of expired) this.forget(applicationId);
    return expired.length > 0;
  }
}
