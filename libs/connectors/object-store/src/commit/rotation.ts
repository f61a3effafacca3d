// Decides when the open files of a topic partition are complete. The memory budget is handled in sink-task.ts.
import { DAY_MS, type Zone } from "@moldau/rows";
import type { SinkConfig } from "../config";

/** The records in the open files of a topic partition. */
export interface Span {
  /** When the wall clock ends the span. */
  readonly deadlineMs: number;
  appendedMs: number;
  recordCount: number;
  /** The first and the greatest time by `timestamp.extractor`. */
  firstTimeMs: number | undefined;
  timeMsMax: number;
}

export class Rotation {
  constructor(
    private readonly config: SinkConfig,
    private readonly layout: { readonly zone: Zone; readonly isTimeBased: boolean },
  ) {}

  open(nowMs: number): Span {
    const { "rotate.interval.ms": intervalMs, "rotate.schedule.interval.ms": scheduleMs } = this.config;
    let deadlineMs = intervalMs > 0 ? nowMs + intervalMs : Infinity;
    if (scheduleMs > 0) {
      const sinceMidnightMs = (nowMs + this.layout.zone.offsetMs(nowMs)) % DAY_MS;
      deadlineMs = Math.min(deadlineMs, nowMs + scheduleMs - (sinceMidnightMs % scheduleMs));
    }
    return { deadlineMs, appendedMs: nowMs, recordCount: 0, firstTimeMs: undefined, timeMsMax: -Infinity };
  }

  isDue(span: Span, nowMs: number): boolean {
    const { "flush.size": recordsMax, "rotate.idle.ms": idleMs } = this.config;
    const isIdle = idleMs > 0 && nowMs - span.appendedMs >= idleMs;
    return span.recordCount >= recordsMax || nowMs >= span.deadlineMs || isIdle;
  }

  /**
   * Whether a span ends before this record. A late record does not end the span, so that records out of order do not cause
   * many small files.
   */
  endsBefore(span: Span, record: { readonly timeMs: number | undefined; readonly opensFolder: boolean }): boolean {
    const intervalMs = this.config["rotate.interval.ms"];
    const { timeMs, opensFolder } = record;
    if (intervalMs <= 0 || timeMs === undefined || span.firstTimeMs === undefined) return false;
    const opensLaterFolder = this.layout.isTimeBased && opensFolder && timeMs > span.timeMsMax;
    return timeMs - span.firstTimeMs >= intervalMs || opensLaterFolder;
  }
}
