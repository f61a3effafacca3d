import type { PartitionLog } from "../log/partition-log";
import type { Checkpoints } from "../store/log-directory";

/** A log directory as the start found it. Logs are named `topic-partition`. */
export interface FoundDirectory {
  path: string;
  cleanStop: boolean;
  checkpoints: Checkpoints;
  /** Logs that were being deleted or moved. After an unclean stop, their checkpoints may be outdated. */
  inTransit: Set<string>;
}

/** The logs that lack records which the directory's checkpoints prove they had, for example because files were removed by hand. */
export function lostLogs(
  { path, cleanStop, checkpoints, inTransit }: FoundDirectory,
  logs: ReadonlyMap<string, PartitionLog>,
): string[] {
  const lost: string[] = [];
  for (const [name, recoveryPoint] of checkpoints.recoveryPoints) {
    const log = logs.get(name);
    if (log ? log.directory !== path : !cleanStop && inTransit.has(name)) continue;
    // A truncation may have followed the last checkpoint, but it keeps the committed records.
    const expectedEnd = cleanStop ? recoveryPoint : (checkpoints.highWatermarks.get(name) ?? 0);
    if ((log?.logEndOffset ?? 0) < expectedEnd) lost.push(name);
  }
  return lost;
}
