/** How often a node reports to a ledger of the active controller. */
export const LEDGER_REPORT_MS = 1_000;
/** Two intervals, so that each node has reported even if its first call went to the former controller. */
const LEARNING_MS = 2 * LEDGER_REPORT_MS;
const EXPIRY_MS = 5 * LEDGER_REPORT_MS;

/** The latest report of each node, for a ledger that is kept in memory and rebuilt from reports after a failover. */
export class NodeReports<Report> {
  readonly #latest = new Map<number, { readonly atMs: number; readonly report: Report }>();

  constructor(private readonly startedMs: number) {}

  /** A new ledger must decide nothing yet. The first node to report would get what the others still hold. */
  isLearning(nowMs: number): boolean {
    return nowMs - this.startedMs < LEARNING_MS;
  }

  set(nodeId: number, report: Report, nowMs: number): void {
    this.#latest.set(nodeId, { atMs: nowMs, report });
  }

  /** The reports by node id. A node that has fallen silent is forgotten, so that the others get what it held. */
  current(nowMs: number): Map<number, Report> {
    for (const [nodeId, { atMs }] of this.#latest) if (nowMs - atMs >= EXPIRY_MS) this.#latest.delete(nodeId);
    return new Map(Array.from(this.#latest, ([nodeId, { report }]) => [nodeId, report]));
  }
}
