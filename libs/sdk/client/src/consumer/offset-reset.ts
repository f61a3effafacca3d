import type { OffsetReset } from "../api";
import { partitionName } from "../topic-partition";

export function describeOffsetReset(reset: OffsetReset): string {
  const { offset, nextOffset } = reset;
  const what =
    nextOffset > offset
      ? `is no longer in the log, as after retention, so offsets ${offset} to ${nextOffset - 1} were not read`
      : "is beyond the end of the log";
  return `offset ${offset} of ${partitionName(reset)} ${what}; continuing at offset ${nextOffset}`;
}
