import { setImmediate as nextIteration } from "node:timers/promises";
import type { Clock, Timer } from "@moldau/base";
import { until } from "./waiting";

interface PendingTimer {
  readonly delayMs: number;
  readonly repeats: boolean;
  readonly work: () => void;
  dueMs: number;
}

/** 2026-01-01. */
const WALL_START_MS = Date.UTC(2026, 0, 1);

/**
 * A clock that moves only when its test advances it, so that no limit expires because the machine is slow. Unlike Jest's fake
 * timers it replaces no globals: sockets, files and the waits of the test keep working in real time.
 */
export class VirtualClock implements Clock {
  #elapsedMs = 0;
  /** In the order of their creation, which decides among timers that are due at the same time. */
  readonly #pending = new Set<PendingTimer>();

  constructor(private readonly wallStartMs = WALL_START_MS) {}

  readonly nowMs = (): number => this.wallStartMs + Math.floor(this.#elapsedMs);
  readonly monotonicMs = (): number => this.#elapsedMs;
  readonly after = (delayMs: number, work: () => void): Timer => this.#set(delayMs, work, false);
  readonly every = (periodMs: number, work: () => void): Timer => this.#set(periodMs, work, true);

  /** The number of timers that have neither fired nor been cancelled. */
  get timerCount(): number {
    return this.#pending.size;
  }

  /**
   * Moves the time forward, and fires the timers that become due, in their order. Pending promise callbacks run before the first
   * timer and after each one. Work that waits for I/O does not, so wait for its result with `until`.
   */
  async advance(durationMs: number): Promise<void> {
    const endMs = this.#elapsedMs + durationMs;
    await nextIteration();
    for (let timer = this.#earliest(); timer !== undefined && timer.dueMs <= endMs; timer = this.#earliest()) {
      this.#elapsedMs = Math.max(this.#elapsedMs, timer.dueMs);
      if (timer.repeats) timer.dueMs += timer.delayMs;
      else this.#pending.delete(timer);
      timer.work();
      await nextIteration();
    }
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
  }

  /** Waits until the code under test has set a timer of this length, which it may do only after some I/O, and advances to its end. */
  async expire(delayMs: number): Promise<void> {
    const timer = await until(
      () => `a timer of ${delayMs} ms is set; the pending ones have ${this.#delays().join(", ") || "no"} ms`,
      () => [...this.#pending].find((each) => each.delayMs === delayMs),
    );
    await this.advance(timer.dueMs - this.#elapsedMs);
  }

  /** Advances from timer to timer until `work` has ended, and returns its result. For work that does no I/O. */
  async runUntil<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = () => void (hasEnded = true);
    work.then(end, end);
    for (await nextIteration(); !hasEnded;) {
      const timer = this.#earliest();
      if (timer === undefined) throw new Error("the work waits for something other than a timer of the virtual clock");
      await this.advance(timer.dueMs - this.#elapsedMs);
    }
    return work;
  }

  #set(wantedMs: number, work: () => void, repeats: boolean): Timer {
    // As in Node, a timer takes at least a millisecond, so that one that sets itself again lets the time move.
    const delayMs = Math.max(1, wantedMs);
    const pending: PendingTimer = { delayMs, repeats, work, dueMs: this.#elapsedMs + delayMs };
    this.#pending.add(pending);
    const timer: Timer = { cancel: () => void this.#pending.delete(pending), unref: () => timer };
    return timer;
  }

  #earliest(): PendingTimer | undefined {
    let earliest: PendingTimer | undefined;
    for (const timer of this.#pending) if (earliest === undefined || timer.dueMs < earliest.dueMs) earliest = timer;
    return earliest;
  }

  #delays(): number[] {
    return [...this.#pending].map(({ delayMs }) => delayMs);
  }
}
