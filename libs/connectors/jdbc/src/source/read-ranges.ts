// A row that appears after a later row was read lies before the offset, so no poll returns it. It shows only when
// a range is counted again, and has more rows than were read.
import type { Position } from "@moldau/connect";

/** The rows after `from`, up to and including `to`. */
export interface ReadRange {
  readonly from: Position;
  readonly to: Position;
  /** How many of them have been read. */
  rows: number;
}

/** A range spans this many polls, so that counting adds little to the database's work. */
const POLLS = 12;
const PERIOD_MS = { min: 200, max: 60_000 };
const LAST_COUNT_MS = 300_000;

/** Each range is due twice: one period after its end, and after five minutes. */
export class ReadRanges {
  private readonly periodMs: number;
  private open: (ReadRange & { readonly endMs: number }) | undefined;
  private waiting: { readonly range: ReadRange; readonly dueMs: number }[] = [];

  constructor(pollIntervalMs: number) {
    this.periodMs = Math.min(Math.max(POLLS * pollIntervalMs, PERIOD_MS.min), PERIOD_MS.max);
  }

  /** Adds what a poll has read, and returns the ranges to count now. */
  add(polled: ReadRange, nowMs: number): ReadRange[] {
    const { from = polled.from, rows = 0, endMs = nowMs + this.periodMs } = this.open ?? {};
    if (polled.to !== polled.from) this.open = { from, to: polled.to, rows: rows + polled.rows, endMs };
    if (this.open && nowMs >= endMs) {
      for (const delayMs of [this.periodMs, LAST_COUNT_MS])
        this.waiting.push({ range: this.open, dueMs: nowMs + delayMs });
      this.open = undefined;
    }
    const due = this.waiting.filter(({ dueMs }) => dueMs <= nowMs);
    this.waiting = this.waiting.filter(({ dueMs }) => dueMs > nowMs);
    return [...new Set(due.map(({ range }) => range))];
  }
}
