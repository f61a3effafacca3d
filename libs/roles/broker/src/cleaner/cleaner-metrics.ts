import { sharedGauges } from "../shared-gauges";
import type { LogCleaner } from "./log-cleaner";

interface Observed {
  cleaner: LogCleaner;
  nowMs: () => number;
}

/** Gauges of the log cleaner, by the names that Kafka's JMX exporter rules produce. Returns a function that removes them. */
export const cleanerGauges = sharedGauges<Observed>((metrics, all) => {
  const perDirectory = (name: string, help: string, of: (sum: { partitions: number; bytes: number }) => number) =>
    metrics.gauge(`kafka_log_logcleanermanager_${name}`, help, ["logDirectory"], function* () {
      for (const { cleaner } of all) {
        for (const [path, sum] of cleaner.report().uncleanable) yield [[path], of(sum)] as const;
      }
    });
  perDirectory("uncleanable_partitions_count", "Logs that could not be compacted.", ({ partitions }) => partitions);
  perDirectory("uncleanable_bytes", "Uncompacted bytes in logs that could not be compacted.", ({ bytes }) => bytes);
  const most = (name: string, help: string, value: (one: Observed) => number) =>
    metrics.gauge(`kafka_log_${name}`, help, [], () => [[[], Math.max(0, ...[...all].map(value))]]);
  most("logcleanermanager_max_dirty_percent", "Dirty ratio of the dirtiest log.", ({ cleaner }) =>
    Math.floor(100 * cleaner.report().dirtiestRatio),
  );
  most(
    "logcleanermanager_time_since_last_run_ms",
    "Time since the log cleaner last checked the logs.",
    ({ cleaner, nowMs }) => Math.max(0, nowMs() - cleaner.report().lastRunMs),
  );
  most(
    "logcleaner_max_compaction_delay_secs",
    "How long compaction was delayed beyond max.compaction.lag.ms.",
    ({ cleaner }) => Math.floor(cleaner.report().maxDelayMs / 1_000),
  );
  most("logcleaner_max_clean_time_secs", "Duration of the last compaction round.", ({ cleaner }) =>
    Math.floor((cleaner.report().lastRound?.elapsedMs ?? 0) / 1_000),
  );
  most(
    "logcleaner_max_buffer_utilization_percent",
    "Utilization of the deduplication buffer in the last compaction round.",
    ({ cleaner }) => Math.floor(100 * (cleaner.report().lastRound?.utilization ?? 0)),
  );
  most(
    "logcleaner_cleaner_recopy_percent",
    "Fraction of bytes retained by the last compaction round.",
    ({ cleaner }) => {
      const { bytesRead = 0, bytesWritten = 0 } = cleaner.report().lastRound ?? {};
      return Math.floor((100 * bytesWritten) / Math.max(1, bytesRead));
    },
  );
});
