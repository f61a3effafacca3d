import {
  failureOfLate,
  FUTURE_MS_MAX,
  type RecordFailure,
  type TaskOptions,
  type UntimelyRecord,
} from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsWarning } from "../api/status";

/** Each step causes at most one warning of a kind in this time. */
const WARNING_MS = 60_000;

type Details = Pick<StreamsWarning, "isLossless">;

function describe({ record, timestampMs, streamTimeMs }: UntimelyRecord): string {
  const subject = record ? `the record at offset ${record.offset} of ${record.topic}-${record.partition}` : "a result";
  return `${subject} has the timestamp ${timestampMs}, and stream time is ${streamTimeMs}`;
}

/** Reports the records of one topology that are late, ahead of time, or skipped. */
export class UntimelyRecords {
  private readonly warnings = new Map<string, { atMs: number; count: number }>();

  constructor(
    private readonly options: TopologyOptions,
    private readonly warn: (code: StreamsWarning["code"], message: string, details: Details) => void,
    private readonly hasTooManyWriters: (topic: string) => boolean,
  ) {}

  /**
   * Returns the options and callbacks by which a task reports such records. `write` adds a dead letter to the task's
   * transaction.
   */
  taskOptions(
    write: (topic: string, failure: RecordFailure) => void,
  ): Pick<TaskOptions, "futureMsMax" | "onLate" | "onAhead" | "onSkipped"> {
    const { streamTime, futureMsMax, lateRecordTopic, onLateRecord, onSkippedRecord } = this.options;
    const remedy =
      lateRecordTopic === undefined
        ? "Lengthen the grace period, or set lateRecordTopic to keep such records."
        : `It is written to ${lateRecordTopic}.`;
    return {
      futureMsMax: futureMsMax ?? (streamTime === "java" ? Infinity : FUTURE_MS_MAX),
      onLate: (late) => {
        if (lateRecordTopic !== undefined) write(lateRecordTopic, failureOfLate(late));
        else this.reportIfUnmerged(late);
        this.report(
          "LATE_RECORD",
          late,
          () => `A record is too late for step ${late.step}: ${describe(late)}. ${remedy}`,
          { isLossless: (lateRecordTopic ?? onLateRecord) !== undefined },
        );
        try {
          onLateRecord?.(late);
        } catch (error) {
          this.report("LISTENER", late, () => `onLateRecord threw ${String(error)}.`);
        }
      },
      onSkipped: (skipped) => {
        try {
          onSkippedRecord?.(skipped);
        } catch (error) {
          this.report("LISTENER", skipped, () => `onSkippedRecord threw ${String(error)}.`);
        }
      },
      onAhead: (ahead) => {
        const advice =
          "It is processed, but closes no window early. Check the clock of its producer, or set futureMsMax to Infinity to accept it.";
        this.report("FUTURE_TIMESTAMP", ahead, () => `A record is ahead of time: ${describe(ahead)}. ${advice}`);
      },
    };
  }

  /**
   * Reports a late record of a topic that has too many writers to be merged. This loss is not the user's choice of a
   * grace period, because the application itself may have reordered the records.
   */
  private reportIfUnmerged(late: UntimelyRecord): void {
    const topic = late.record?.topic;
    if (topic === undefined || !this.hasTooManyWriters(topic)) return;
    this.report(
      "UNMERGED_INPUT",
      late,
      () =>
        `Step ${late.step} has dropped late records of ${topic}, which has too many writers to be merged by time. ` +
        "Use a longer grace period, or fewer partitions.",
    );
  }

  private report(
    code: StreamsWarning["code"],
    { step }: { step: string },
    message: () => string,
    details: Details = {},
  ): void {
    const kind = `${code} ${step}`;
    const last = this.warnings.get(kind);
    const atMs = performance.now();
    if (last !== undefined && atMs - last.atMs < WARNING_MS) return void last.count++;
    this.warnings.set(kind, { atMs, count: 0 });
    this.warn(
      code,
      last?.count ? `${message()} There were ${last.count} more since the last warning.` : message(),
      details,
    );
  }
}
