import { setImmediate as nextIteration } from "node:timers/promises";
import { TimerQueue } from "./timer-queue";
import type { Clock, Timer } from "@moldau/base";
import { until } from "./waiting";

/** 2026-01-01. */
const WALL_START_MS = Date.UTC(2026, 0, 1);

/**
 * A clock that moves only when its test advances it, so that no limit expires because the machine is slow. Unlike Jest's fake
 * timers it replaces no globals: sockets, files and the waits of the test keep working in real time.
 */
export class VirtualClock implements Clock {
  #elapsedMs = 0;
  readonly #queue = new TimerQueue(() => this.#elapsedMs);

  constructor(private readonly wallStartMs = WALL_START_MS) {}

  readonly nowMs = (): number => this.wallStartMs + Math.floor(this.#elapsedMs);
  readonly monotonicMs = (): number => this.#elapsedMs;
  readonly after = (delayMs: number, work: () => void): Timer => this.#queue.add(delayMs, work, "once");
  readonly every = (periodMs: number, work: () => void): Timer => this.#queue.add(periodMs, work, "repeatedly");

  /** The number of timers that have neither fired nor been cancelled. */
  get timerCount(): number {
    return this.#queue.pending.length;
  }

  /**
   * Moves the time forward, and fires the timers that become due, in their order. Pending promise callbacks run before the first
   * timer and after each one. Work that waits for I/O does not, so wait for its result with `until`.
   */
  async advance(durationMs: number): Promise<void> {
    const endMs = this.#elapsedMs + durationMs;
    await nextIteration();
    while (this.#queue.nextDueMs <= endMs) {
      this.#elapsedMs = Math.max(this.#elapsedMs, this.#queue.nextDueMs);
      this.#queue.fireNext();
      await nextIteration();
    }
    this.#elapsedMs = Math.max(this.#elapsedMs, endMs);
  }

  /** Waits until the code under test has set a timer of this length, which it may do only after some I/O, and advances to its end. */
  async expire(delayMs: number): Promise<void> {
    const { pending } = this.#queue;
    const timer = await until(
      () =>
        `a timer of ${delayMs} ms is set; the pending ones have ${pending.map((each) => each.delayMs).join(", ") || "no"} ms`,
      () => pending.find((each) => each.delayMs === delayMs),
    );
    await this.advance(timer.dueMs - this.#elapsedMs);
  }

  /** Advances from timer to timer until `work` has ended, and returns its result. For work that does no I/O. */
  async runUntil<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = () => void (hasEnded = true);
    work.then(end, end);
    for (await nextIteration(); !hasEnded;) {
      if (this.timerCount === 0)
        throw new Error("the work waits for something other than a timer of the virtual clock");
      await this.advance(this.#queue.nextDueMs - this.#elapsedMs);
    }
    return work;
  }
}
