import { type Timeline, TimelineMap } from "@moldau/timeline";

interface Guard {
  readonly id: string;
  readonly sinceMs: number;
}

/** Unused guards are deleted after this time. */
const GUARD_KEPT_MS = 300_000;

/**
 * Makes sure that a transaction is still open when its first offsets are written. After the transaction was verified at its
 * coordinator, its marker may be written before the offsets, which would then stay pending forever. The caller therefore takes a
 * guard before the verification, and a marker of the producer invalidates the guard. Only the owner of the shard can do this,
 * because only it writes to the log. Guards are not in the log.
 * Source: VerificationGuard, ProducerStateManager.maybeCreateVerificationStateEntry (KIP-890).
 */
export class TransactionGuards {
  private readonly guards: TimelineMap<number, Guard>;
  private drawn = 0;

  constructor(timeline: Timeline) {
    this.guards = new TimelineMap(timeline);
  }

  /** Concurrent callers get the same guard, whatever their epochs, so that a fenced producer cannot invalidate its successor's. */
  take(producerId: number, nowMs: number): string {
    const present = this.guards.get(producerId);
    if (present !== undefined) {
      this.guards.set(producerId, { ...present, sinceMs: nowMs });
      return present.id;
    }
    const guard = { id: `${nowMs}/${++this.drawn}`, sinceMs: nowMs };
    this.guards.set(producerId, guard);
    return guard.id;
  }

  holds(producerId: number, id: string): boolean {
    return this.guards.get(producerId)?.id === id;
  }

  drop(producerId: number): void {
    this.guards.delete(producerId);
  }

  dropOld(nowMs: number): void {
    for (const [producerId, { sinceMs }] of [...this.guards]) {
      if (nowMs - sinceMs >= GUARD_KEPT_MS) this.guards.delete(producerId);
    }
  }
}
