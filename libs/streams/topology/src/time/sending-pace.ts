// Decides when a source of records is idle. A producer that sends every 8 s is silent for most of the time, and yet its next records are
// older than those of a busy partition. A fixed idle time would make them late, or else delay the windows after every partition that has
// really stopped. So each source may pause for twice as long as it has recently paused.

/** A source is never idle before `minMs`, and always after `maxMs`. If they are equal, its pace is irrelevant. */
export interface IdleLimits {
  readonly minMs: number;
  readonly maxMs: number;
}

const DEFAULT_LIMITS: IdleLimits = { minMs: 1000, maxMs: 60_000 };
const PAUSE_FACTOR = 2;
/** The first records of a source do not show its pace, so it is observed for this long. */
const OBSERVATION_MS = 15_000;
/** A pause is remembered for one to two of these periods. */
const MEMORY_MS = 300_000;
/** Timestamps that are further from the clock belong to a backlog. */
const LIVE_MS = 60_000;

/**
 * Returns the limits of the wait for an idle upstream task. An explicit `upstreamIdleMs` is a fixed time. The pace never
 * delays a window that `closeWindowsAfterIdleMs` would close.
 */
export function idleLimitsOf(options: {
  readonly upstreamIdleMs?: number | undefined;
  readonly closeWindowsAfterIdleMs?: number | undefined;
}): IdleLimits {
  const { upstreamIdleMs, closeWindowsAfterIdleMs = Infinity } = options;
  if (upstreamIdleMs !== undefined) return { minMs: upstreamIdleMs, maxMs: upstreamIdleMs };
  const { minMs, maxMs } = DEFAULT_LIMITS;
  return { minMs, maxMs: Math.max(minMs, Math.min(maxMs, closeWindowsAfterIdleMs)) };
}

/** Whether producers are writing a topic now, judging by its highest timestamp. */
export function isLive({ highestMs, wallClockMs }: Record<"highestMs" | "wallClockMs", number>): boolean {
  return highestMs >= 0 && Math.abs(wallClockMs - highestMs) < LIVE_MS;
}

/** The pauses of one input partition or upstream task. All times are on a monotonic clock. */
export class SendingPace {
  /** When its position last changed. */
  sinceMs = -Infinity;
  private position: number | undefined;
  private observedUntilMs = -Infinity;
  private periodStartMs = -Infinity;
  private longestPauseMs = 0;
  private formerLongestPauseMs = 0;

  constructor(private readonly limits: IdleLimits) {}

  /** `position` is a log end or a watermark, and -1 or 0 before the first record. */
  observe(position: number, atMs: number): void {
    if (position === this.position) return;
    const pauseMs = atMs - this.sinceMs;
    // Waiting would not have bridged a longer pause than the limit, so what follows it counts as a new beginning.
    if (pauseMs > this.limits.maxMs || (this.position ?? 0) <= 0) {
      this.observedUntilMs = atMs + OBSERVATION_MS;
      this.periodStartMs = atMs;
      this.longestPauseMs = this.formerLongestPauseMs = 0;
    } else if (atMs - this.periodStartMs >= MEMORY_MS) {
      this.periodStartMs = atMs;
      this.formerLongestPauseMs = this.longestPauseMs;
      this.longestPauseMs = pauseMs;
    } else this.longestPauseMs = Math.max(this.longestPauseMs, pauseMs);
    this.position = position;
    this.sinceMs = atMs;
  }

  /** How long after `sinceMs` the source becomes idle. The results of a backlog do not wait for the observation of a pace. */
  idleAfterMs(isTopicLive: boolean): number {
    const { minMs, maxMs } = this.limits;
    const usualMs = PAUSE_FACTOR * Math.max(this.longestPauseMs, this.formerLongestPauseMs);
    const unobservedMs = isTopicLive ? this.observedUntilMs - this.sinceMs : 0;
    return Math.min(maxMs, Math.max(minMs, usualMs, unobservedMs));
  }
}
