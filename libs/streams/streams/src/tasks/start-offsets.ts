// Decides where a task starts to read its changelogs and its inputs.
import { type LogTruncation, LogTruncationError } from "@moldau/client";
import type { TopologyOptions } from "../api/options";
import type { LogRange } from "../reading/offset-lookup";

interface LocalOffset {
  readonly offset: number;
  readonly isSameTopic: boolean;
  /** Whether only transaction markers and aborted records are known to follow. */
  readonly isComplete?: boolean;
}

/** Why local state cannot be continued from its offset; undefined if it can. */
export function whyStale(local: LocalOffset, log: LogRange): string | undefined {
  if (!local.isSameTopic) return "was recreated";
  if (local.offset > log.end) return `ends at offset ${log.end}, before the local state's offset ${local.offset}`;
  if (local.offset < log.start && !local.isComplete)
    return `starts at offset ${log.start}, after the local state's offset ${local.offset}`;
  return undefined;
}

export interface InputStart {
  readonly at: number | "latest" | "none";
  /** Set if a committed offset cannot be used. */
  readonly problem?: string;
}

export function inputStart(
  committed: number | undefined,
  log: LogRange,
  reset: NonNullable<TopologyOptions["offsetReset"]>,
  truncation?: LogTruncation,
): InputStart {
  const at = reset === "earliest" ? log.start : reset;
  if (committed === undefined) return { at };
  // Under "none", an offset after the end is an error, whatever its cause.
  if (truncation !== undefined && (reset !== "none" || committed <= log.end))
    return { at: Math.max(log.start, truncation.divergingOffset), problem: new LogTruncationError(truncation).message };
  if (committed > log.end) return { at, problem: `its committed offset ${committed} is after its end, ${log.end}` };
  if (committed >= log.start) return { at: committed };
  return { at, problem: `its offsets ${committed} to ${log.start - 1} were deleted before they were processed` };
}
