// Waking up costs an idle process more than the periodic work that follows. Periods therefore end at multiples of their length
// by the wall clock: the timers of a process then share a wake-up, and so do the messages that its peers send at those times.
import { timerMs } from "@moldau/base";

/** A period with less than this part left counts as over, because a timer may fire slightly early. */
const REMAINDER_MIN = 0.1;

/** The time until the next multiple of `periodMs`: between a tenth of the period, and a tenth more than the period. */
export function alignedDelayMs(periodMs: number, nowMs = Date.now()): number {
  const leftMs = periodMs - (nowMs % periodMs);
  return Math.round(leftMs < REMAINDER_MIN * periodMs ? leftMs + periodMs : leftMs);
}

export interface Repetition {
  stop(): void;
}

/**
 * Calls `work` at each multiple of `periodMs`, with the number of that period. Periods that a paused process has missed are
 * skipped. The wall clock is read only once, so setting it changes no interval. The timer does not keep the process alive.
 */
export function repeatAligned(periodMs: number, work: (period: number) => void): Repetition {
  // Like an interval, it must outlast a test that replaces these globals for a while.
  const { setTimeout, clearTimeout, performance } = globalThis;
  const originMs = Date.now() - performance.now();
  let timer: NodeJS.Timeout;
  const arm = (nowMs: number): void => {
    timer = setTimeout(run, timerMs(alignedDelayMs(periodMs, nowMs))).unref();
  };
  const run = (): void => {
    const nowMs = originMs + performance.now();
    arm(nowMs);
    work(Math.floor(nowMs / periodMs + REMAINDER_MIN));
  };
  arm(originMs + performance.now());
  return { stop: () => clearTimeout(timer) };
}
