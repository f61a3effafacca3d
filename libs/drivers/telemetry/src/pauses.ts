import { timerMs } from "@moldau/base";
import type { Pause } from "./telemetry";

const TICK_MS = 200;
/** A timer that is later than this was held up by more than an ordinary iteration of the event loop. */
const PAUSE_MS_MIN = 200;

/**
 * Notices when the event loop has stood still: the process was stopped, or got no CPU, or one task took long. Without this, a
 * process would blame the pause on the peer that it was waiting for.
 */
export class Pauses {
  readonly #last = { fromMs: -Infinity, toMs: -Infinity };
  #dueMs = performance.now() + TICK_MS;
  readonly #timer = setInterval(() => {
    this.#check();
    this.#dueMs = performance.now() + TICK_MS;
  }, timerMs(TICK_MS)).unref();

  /** The latest pause. The responses that arrived during a pause may be handled before the timer runs, so this checks too. */
  last(nowMs: number): Pause {
    if (nowMs - this.#dueMs > PAUSE_MS_MIN) this.#check();
    return this.#last;
  }

  #check(): void {
    const nowMs = performance.now();
    if (nowMs - this.#dueMs <= PAUSE_MS_MIN) return;
    this.#last.fromMs = this.#dueMs;
    this.#last.toMs = nowMs;
    this.#dueMs = nowMs + TICK_MS;
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#dueMs = Infinity;
  }
}

/** How much of the time from `fromMs` to `toMs` lies in the pause. */
export function pausedMs(pause: Pause, fromMs: number, toMs: number): number {
  return Math.max(0, Math.min(toMs, pause.toMs) - Math.max(fromMs, pause.fromMs));
}
