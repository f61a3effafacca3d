import { performance } from "node:perf_hooks";
import { clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } from "node:timers";
import { type Clock, type Timer, timerMs } from "@moldau/base";
import { TimerQueue } from "./timer-queue";

const TICK_MS = 2;
/** The most time that one iteration of the event loop takes, unless it keeps reading the clock. */
const STEP_MS_MAX = 4;
/** The least time between two readings, so that a loop that works for a while, and watches the clock, ends. */
const READING_MS = 0.01;
/** The names under which Node lists the pending calls of its thread pool. */
const FILE_CALL = /^(FSReq|FileHandleCloseReq|CloseReq|GetAddrInfo)/;

/**
 * A clock that follows real time, but omits the time in which the process computes, is paused, or waits for its disk. What
 * passes between parts of one process thus takes a bounded time on any machine. It never runs faster than real time.
 */
export class StallFreeClock implements Clock {
  #wallOriginMs = Date.now() - performance.now();
  readonly #queue = new TimerQueue(() => this.monotonicMs());
  readonly #ticker = setInterval(() => this.#tick(), TICK_MS).unref();
  /** The real and the own time at the last tick, and how far the own time may move until the next one. */
  #last = { realMs: performance.now(), ownMs: performance.now(), stepMsMax: STEP_MS_MAX };
  #alarm: { readonly dueMs: number; readonly timeout: NodeJS.Timeout } | undefined;
  #unlistedFileCalls = 0;

  readonly nowMs = (): number => Math.floor(this.#wallOriginMs + this.monotonicMs());
  readonly monotonicMs = (): number => {
    const realMs = performance.now();
    const last = this.#last;
    if (realMs - last.realMs > last.stepMsMax) last.stepMsMax += READING_MS;
    return this.#ownMsAt(realMs);
  };
  readonly after = (delayMs: number, work: () => void): Timer => this.#armed(this.#queue.add(delayMs, work, "once"));
  readonly every = (periodMs: number, work: () => void): Timer =>
    this.#armed(this.#queue.add(periodMs, work, "repeatedly"));

  /** Lets time pass at once, as if the process were blocked: the timers that become due fire afterwards. */
  skip(durationMs: number): void {
    this.#last.ownMs += durationMs;
    this.#arm();
  }

  /** Moves only the wall-clock time, so no timer fires and no timeout expires. */
  shiftWallTime(offsetMs: number): void {
    this.#wallOriginMs += offsetMs;
  }

  /** Omits the time of a file call that Node does not list among its pending calls. */
  omit<T>(fileCall: Promise<T>): Promise<T> {
    this.#unlistedFileCalls++;
    return fileCall.finally(() => this.#unlistedFileCalls--);
  }

  /** From now on, the clock has the speed of real time. Its timers still fire. */
  release(): void {
    clearInterval(this.#ticker);
    this.#restart(Infinity);
  }

  #ownMsAt(realMs: number): number {
    return this.#last.ownMs + Math.min(realMs - this.#last.realMs, this.#last.stepMsMax);
  }

  #tick(): void {
    const waitsForDisk =
      this.#unlistedFileCalls > 0 || process.getActiveResourcesInfo().some((name) => FILE_CALL.test(name));
    this.#restart(waitsForDisk ? 0 : STEP_MS_MAX);
  }

  #restart(stepMsMax: number): void {
    const realMs = performance.now();
    this.#last = { realMs, ownMs: this.#ownMsAt(realMs), stepMsMax };
  }

  #armed(timer: Timer): Timer {
    if (this.#queue.nextDueMs < (this.#alarm?.dueMs ?? Infinity)) this.#arm();
    return timer;
  }

  #arm(): void {
    clearTimeout(this.#alarm?.timeout);
    const dueMs = this.#queue.nextDueMs;
    const delayMs = Math.max(1, dueMs - this.monotonicMs());
    this.#alarm = dueMs === Infinity ? undefined : { dueMs, timeout: setTimeout(this.#fire, timerMs(delayMs)).unref() };
  }

  /** As in Node, all due timers fire before any I/O is handled, and promise callbacks run between two of them. */
  readonly #fire = (): void => {
    const nowMs = this.monotonicMs();
    const fireNext = (): void => {
      // An earlier timer may have cancelled this one.
      if (this.#queue.nextDueMs <= nowMs) this.#queue.fireNext();
    };
    for (const { dueMs } of this.#queue.pending) {
      if (dueMs > nowMs) break;
      setImmediate(fireNext);
    }
    setImmediate(() => this.#arm());
  };
}
