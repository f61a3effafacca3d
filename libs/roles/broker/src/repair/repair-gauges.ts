import { sharedGauges } from "../shared-gauges";
import type { LogChecker } from "./log-checker";
import type { LogRepairs } from "./log-repairs";

/** Gauges of repairs and of the background check. Returns a function that removes them. */
export const repairGauges = sharedGauges<{ repairs: LogRepairs; checker: LogChecker }>((metrics, all) => {
  metrics.gauge(
    "moldau_damaged_replicas",
    "Replicas with corrupt or missing records that are not repaired yet.",
    [],
    () => [[[], [...all].reduce((sum, { repairs }) => sum + repairs.damaged().length, 0)]],
  );
  metrics.gauge("moldau_repaired_replicas", "Damaged replicas that were repaired since the broker started.", [], () => [
    [[], [...all].reduce((sum, { repairs }) => sum + repairs.repairedCount, 0)],
  ]);
  metrics.gauge(
    "moldau_log_check_timestamp_seconds",
    "When the background check last completed a pass over all logs, or the broker started.",
    [],
    () => (all.size === 0 ? [] : [[[], Math.min(...[...all].map(({ checker }) => checker.lastPassMs)) / 1_000]]),
  );
});
