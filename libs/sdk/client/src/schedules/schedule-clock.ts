// Gives schedules the cluster's time, which is the process's time corrected by the last comparison of the two clocks.
import type { ScheduleOptions } from "../api";

export type ClockSource = NonNullable<ScheduleOptions["clock"]>;

/** Smaller differences between two clocks are ignored. */
const TOLERANCE_MS = 2_000;
const COMPARISON_VALID_MS = 600_000;
/** A comparison that took longer than the tolerance delays jobs by as much, so it is soon repeated. */
const SLOW_COMPARISON_VALID_MS = 30_000;

interface Instant {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

interface Comparison extends Instant {
  /** Negative if this machine's clock is behind the cluster's. */
  readonly aheadMs: number;
  readonly validMs: number;
}

export interface Reading {
  /** Unit: ms since the epoch. */
  readonly nowMs: number;
  /** The process's clock was set back since the last comparison, so `nowMs` may be too early, and waiting for a time may be too long. */
  readonly wasSetBack: boolean;
  /** Whether the time may be used without another comparison. */
  readonly isChecked: boolean;
  readonly monotonicMs: number;
}

export class ScheduleClock {
  private compared: Comparison | undefined;
  private comparing: Promise<unknown> | undefined;

  constructor(private readonly source: ClockSource) {}

  read(): Reading {
    const now = instant();
    const { compared, source } = this;
    const { wallMs, monotonicMs } = now;
    if (compared === undefined) return { nowMs: wallMs, wasSetBack: false, isChecked: source === "local", monotonicMs };
    const jumpMs = jumpBetween(compared, now);
    const isChecked = Math.abs(jumpMs) <= TOLERANCE_MS && monotonicMs - compared.monotonicMs < compared.validMs;
    // After a jump forward, the later of the two possible times makes a schedule compare the clocks no later than it is due.
    const aheadMs = jumpMs > TOLERANCE_MS ? Math.min(0, compared.aheadMs) : compared.aheadMs;
    return { nowMs: wallMs - aheadMs, wasSetBack: jumpMs < -TOLERANCE_MS, isChecked, monotonicMs };
  }

  /** A time that is not in the cluster's future even if the clock has just been set. Brokers may reject other timestamps (KIP-937). */
  timestampMs(): number {
    const { nowMs, monotonicMs } = this.read();
    const { compared } = this;
    if (compared === undefined) return nowMs;
    return Math.min(nowMs, Math.floor(compared.wallMs - compared.aheadMs + monotonicMs - compared.monotonicMs));
  }

  /** Compares the clock with the cluster's if that is due. Concurrent callers use the first one's result. */
  async check(clusterTimeMs: () => Promise<number>, warn: (message: string) => void): Promise<void> {
    if (!this.read().isChecked) await this.comparing;
    if (this.read().isChecked) return;
    const comparison = this.compare(clusterTimeMs, warn);
    this.comparing = comparison.catch(() => undefined);
    await comparison;
  }

  private async compare(clusterTimeMs: () => Promise<number>, warn: (message: string) => void): Promise<void> {
    const before = instant();
    const clusterMs = await clusterTimeMs();
    const after = instant();
    if (Math.abs(jumpBetween(before, after)) > TOLERANCE_MS) return;
    const isClose = clusterMs >= before.wallMs - TOLERANCE_MS && clusterMs <= after.wallMs + TOLERANCE_MS;
    const aheadMs = isClose ? 0 : after.wallMs - clusterMs;
    if (!isClose && Math.abs(aheadMs - (this.compared?.aheadMs ?? 0)) > TOLERANCE_MS) warn(warningOf(aheadMs));
    const validMs = after.wallMs - before.wallMs > TOLERANCE_MS ? SLOW_COMPARISON_VALID_MS : COMPARISON_VALID_MS;
    this.compared = { ...after, aheadMs, validMs };
  }
}

function instant(): Instant {
  return { wallMs: Date.now(), monotonicMs: performance.now() };
}

/** How far the wall clock has jumped forward between two instants, because it was set or the machine was suspended. Unit: ms. */
function jumpBetween(before: Instant, after: Instant): number {
  return after.wallMs - before.wallMs - (after.monotonicMs - before.monotonicMs);
}

function warningOf(aheadMs: number): string {
  const difference = `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs < 0 ? "behind" : "ahead of"}`;
  const remedy = 'correct the wrong clock, or set clock to "local" in a test';
  return `this machine's clock is ${difference} the cluster's, which the schedule follows; ${remedy}`;
}
