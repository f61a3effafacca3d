// Where watermarks begin: the time of an input partition is its highest timestamp that later records have not contradicted.
import type { InputRecord } from "../ports";

/** Clocks that are right differ by less. */
export const CLOCK_SKEW_MS = 1000;
/** The size from which a jump in a backlog is compared with the records after it. The grace period is added. */
export const JUMP_MS = 120_000;
/** This many records that stay behind show that a timestamp was wrong. Fewer could as well be late ones. */
export const CONTRADICTIONS = 3;
/** How long a timestamp that is ahead of the clock waits for the next of them. */
const DOUBT_MS = 5000;

export interface Doubted {
  readonly timestampMs: number;
  /** Undefined after a restart. */
  readonly record: InputRecord | undefined;
}

export class SourceTime {
  /** The highest timestamp that is ahead of the clock, and neither accepted nor contradicted yet. */
  doubted: Doubted | undefined;
  /** When that timestamp is accepted. */
  deadlineMs = Infinity;
  private contradictions = 0;

  /** `onWrong` is undefined if every timestamp is accepted at once. */
  constructor(
    public timeMs: number,
    doubtedMs: number | undefined,
    private readonly onWrong: ((wrong: Doubted) => void) | undefined,
  ) {
    if (doubtedMs !== undefined) this.doubted = { timestampMs: doubtedMs, record: undefined };
  }

  /** Once the time itself is ahead of the clock, as in a simulation, the clock says nothing about a record. */
  doubts(timestampMs: number, nowMs: number): boolean {
    return timestampMs > nowMs + CLOCK_SKEW_MS && this.timeMs <= nowMs + CLOCK_SKEW_MS && this.onWrong !== undefined;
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
    this.onWrong?.(doubted);
  }

  advanceTo(timeMs: number): void {
    if (timeMs > this.timeMs) this.timeMs = timeMs;
  }

  /** Returns whether the time has advanced. The caller must have no unprocessed record that could contradict it. */
  poll(nowMs: number): boolean {
    if (this.doubted === undefined) return false;
    if (this.deadlineMs === Infinity) this.deadlineMs = nowMs + DOUBT_MS;
    if (nowMs < this.deadlineMs) return false;
    this.advanceTo(this.doubted.timestampMs);
    this.endDoubt();
    return true;
  }

  private endDoubt(): void {
    this.doubted = undefined;
    this.deadlineMs = Infinity;
    this.contradictions = 0;
  }
}
