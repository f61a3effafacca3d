// Where watermarks begin: the time of an input partition is its highest timestamp that later records have not contradicted.
//
// A timestamp that is ahead of the task's clock is doubted: it does not advance the time at once. A later record contradicts it
// if its own timestamp stays behind.
import type { InputRecord } from "../ports";

/** Correct clocks differ from each other by less than this. */
export const CLOCK_SKEW_MS = 1000;
/** The size from which a jump in a backlog is compared with the records after it. The grace period is added. */
const JUMP_MS = 120_000;
/** The default of the option `futureMsMax`. */
export const FUTURE_MS_MAX = 300_000;
/** A doubtful timestamp is compared with this many records after it, or with fewer if they are large. */
export const SUCCESSORS = { min: 5, max: 1000, bytesMax: 262_144 } as const;
/** This many records that stay behind show that a timestamp was wrong. Fewer could as well be late ones. */
const CONTRADICTIONS = 3;
/** How long a doubted timestamp waits for the next record that could contradict it. */
const DOUBT_MS = 5000;
/** How often the time advances while it follows the clock. */
const STEP_MS = 1000;

/** A timestamp that is this far ahead of the records before and after it comes from a wrong clock. */
export function jumpMsMaxOf({
  futureMsMax,
  graceMsMax = 0,
}: {
  futureMsMax: number;
  graceMsMax: number | undefined;
}): number {
  return Math.min(futureMsMax, JUMP_MS) + graceMsMax;
}

/**
 * Whether the records after a jump in time show that it came from a wrong clock. This is for a backlog, where the task's clock
 * no longer shows that. `timeMs` is the time before the jump. Records that directly continue it count wherever they are. Other
 * records that stay behind could come from a slow clock, so they count only if they are close together.
 */
export function isContradicted(
  { timestampMs, timeMs, jumpMsMax }: Record<"timestampMs" | "timeMs" | "jumpMsMax", number>,
  successors: number,
  timestampAt: (index: number) => number,
): boolean {
  const behind: number[] = [];
  let following = 0;
  for (let index = 0; index < successors && index < SUCCESSORS.max; index++) {
    const laterMs = timestampAt(index);
    if (laterMs < timeMs - jumpMsMax || laterMs >= timestampMs - jumpMsMax) continue;
    if (timeMs >= 0 && laterMs >= timeMs && laterMs <= timeMs + jumpMsMax && ++following >= CONTRADICTIONS) return true;
    behind.push(index);
    if (behind.length >= CONTRADICTIONS && index - behind.at(-CONTRADICTIONS)! < SUCCESSORS.min) return true;
  }
  return false;
}

interface DoubtRules {
  /**
   * A timestamp that is at most this far ahead advances the time only as fast as the clock does. Timestamps get further ahead only
   * in several steps, as those of a simulation do.
   */
  readonly waitMsMax: number;
  onWrong(wrong: Doubted): void;
}

export interface Doubted {
  readonly timestampMs: number;
  /** Undefined after a restart. */
  readonly record: InputRecord | undefined;
}

export class SourceTime {
  /** The highest timestamp that is ahead of the clock, and neither accepted nor contradicted yet. */
  doubted: Doubted | undefined;
  /** When the time next advances toward that timestamp. */
  deadlineMs = Infinity;
  private contradictions = 0;
  private reported: Doubted | undefined;

  /** `rules` is undefined if every timestamp is accepted at once. */
  constructor(
    public timeMs: number,
    doubtedMs: number | undefined,
    private readonly rules: DoubtRules | undefined,
  ) {
    if (doubtedMs !== undefined) this.doubted = { timestampMs: doubtedMs, record: undefined };
  }

  /** Once the time itself is ahead of the clock, as in a simulation, the clock says nothing about a record. */
  doubts(timestampMs: number, nowMs: number): boolean {
    return timestampMs > nowMs + CLOCK_SKEW_MS && this.timeMs <= nowMs + CLOCK_SKEW_MS && this.rules !== undefined;
  }

  add(record: InputRecord, timestampMs: number, nowMs: number): void {
    const { doubted } = this;
    if (this.doubts(timestampMs, nowMs)) {
      if (timestampMs > (doubted?.timestampMs ?? -1)) this.doubted = { timestampMs, record };
      return void this.poll(nowMs);
    }
    this.advanceTo(timestampMs);
    if (doubted === undefined) return;
    if (timestampMs >= doubted.timestampMs - CLOCK_SKEW_MS) return this.endDoubt();
    this.deadlineMs = nowMs + DOUBT_MS;
    if (++this.contradictions < CONTRADICTIONS) return;
    this.endDoubt();
    this.report(doubted);
  }

  advanceTo(timeMs: number): void {
    if (timeMs > this.timeMs) this.timeMs = timeMs;
  }

  /** Returns whether the time has advanced. The caller must have no unprocessed record that could contradict it. */
  poll(nowMs: number): boolean {
    if (this.doubted === undefined) return false;
    if (this.deadlineMs === Infinity) this.deadlineMs = nowMs + DOUBT_MS;
    if (nowMs < this.deadlineMs) return false;
    const { timestampMs } = this.doubted;
    const aheadMs = timestampMs - nowMs;
    if (aheadMs > -DOUBT_MS && aheadMs <= (this.rules?.waitMsMax ?? -Infinity)) {
      // The distance leaves correct records the time to arrive.
      this.advanceTo(nowMs - DOUBT_MS);
      this.deadlineMs = nowMs + STEP_MS;
      if (aheadMs > 0) this.report(this.doubted);
    } else {
      this.advanceTo(timestampMs);
      this.endDoubt();
    }
    return true;
  }

  private report(wrong: Doubted): void {
    if (wrong === this.reported || this.rules === undefined) return;
    this.reported = wrong;
    this.rules.onWrong(wrong);
  }

  private endDoubt(): void {
    this.doubted = undefined;
    this.deadlineMs = Infinity;
    this.contradictions = 0;
  }
}
