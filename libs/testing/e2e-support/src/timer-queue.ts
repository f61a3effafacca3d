import type { Timer } from "@moldau/base";

interface PendingTimer {
  readonly delayMs: number;
  readonly dueMs: number;
  readonly fire: () => void;
}

/** The pending timers of a test's clock. */
export class TimerQueue {
  /** By their time, and then in the order of their creation. */
  readonly #pending: PendingTimer[] = [];

  constructor(private readonly monotonicMs: () => number) {}

  get pending(): readonly Omit<PendingTimer, "fire">[] {
    return this.#pending;
  }

  /** Infinity if no timer is pending. */
  get nextDueMs(): number {
    return this.#pending[0]?.dueMs ?? Infinity;
  }

  add(wantedMs: number, work: () => void, how: "once" | "repeatedly"): Timer {
    // As in Node, a timer takes at least a millisecond, so that one that sets itself again lets the time move.
    const delayMs = wantedMs >= 1 ? wantedMs : 1;
    const fire = (): void => {
      if (how === "repeatedly") entry = this.#insert(delayMs, fire);
      work();
    };
    let entry = this.#insert(delayMs, fire);
    const timer: Timer = { cancel: () => this.#remove(entry), unref: () => timer };
    return timer;
  }

  fireNext(): void {
    this.#pending.shift()?.fire();
  }

  #insert(delayMs: number, fire: () => void): PendingTimer {
    const entry = { delayMs, dueMs: this.monotonicMs() + delayMs, fire };
    this.#pending.splice(this.#pending.findLastIndex(({ dueMs }) => dueMs <= entry.dueMs) + 1, 0, entry);
    return entry;
  }

  #remove(entry: PendingTimer): void {
    const index = this.#pending.indexOf(entry);
    if (index >= 0) this.#pending.splice(index, 1);
  }
}
