// Compares a process's clock with the cluster's. `clock-roles.ts` decides which of them a schedule follows.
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
  readonly source: ClockSource;
  /** The earlier of the process's time and the cluster's, in ms since the epoch. */
  readonly nowMs: number;
  /** How much later the process's time is. */
  readonly aheadMs: number;
  /** Whether the time may be used without another comparison. */
  readonly isChecked: boolean;
  readonly monotonicMs: number;
}

export class ScheduleClock {
  private compared: Comparison | undefined;
  private comparing: Promise<unknown> | undefined;

  constructor(private readonly source: ClockSource) {}

  get isBehind(): boolean {
    return this.compared !== undefined && this.compared.aheadMs < 0;
  }

  read(): Reading {
    const now = instant();
    const { compared, source } = this;
    const { wallMs, monotonicMs } = now;
    if (compared === undefined || wasSetBetween(compared, now))
      return { source, nowMs: wallMs, aheadMs: 0, isChecked: source === "local", monotonicMs };
    const isChecked = monotonicMs - compared.monotonicMs < compared.validMs;
    const aheadMs = Math.max(0, compared.aheadMs);
    return { source, nowMs: wallMs - aheadMs, aheadMs, isChecked, monotonicMs };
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
    if (wasSetBetween(before, after)) return;
    const isClose = clusterMs >= before.wallMs - TOLERANCE_MS && clusterMs <= after.wallMs + TOLERANCE_MS;
    const aheadMs = isClose ? 0 : after.wallMs - clusterMs;
    if (!isClose && Math.abs(aheadMs - (this.compared?.aheadMs ?? 0)) > TOLERANCE_MS)
      warn(warningOf(aheadMs, this.source));
    const validMs = after.wallMs - before.wallMs > TOLERANCE_MS ? SLOW_COMPARISON_VALID_MS : COMPARISON_VALID_MS;
    this.compared = { ...after, aheadMs, validMs };
  }
}

function instant(): Instant {
  return { wallMs: Date.now(), monotonicMs: performance.now() };
}

/** Whether the wall clock has jumped between two instants, because it was set or the machine was suspended. */
function wasSetBetween(before: Instant, after: Instant): boolean {
  return Math.abs(after.wallMs - before.wallMs - (after.monotonicMs - before.monotonicMs)) > TOLERANCE_MS;
}

function warningOf(aheadMs: number, source: ClockSource): string {
  const difference = `this machine's clock is ${Math.round(Math.abs(aheadMs) / 1000)} s`;
  if (aheadMs < 0)
    return `${difference} behind the cluster's, and this instance sends jobs by its own; correct the wrong clock`;
  const effect =
    source === "cluster"
      ? "so jobs wait for the cluster's"
      : "and applies unless another instance's agrees with the cluster's";
  return `${difference} ahead of the cluster's, ${effect}; correct the wrong clock, or set clock to "local" in a test`;
}
