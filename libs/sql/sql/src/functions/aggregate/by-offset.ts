// EARLIEST_BY_OFFSET and LATEST_BY_OFFSET, which keep the first or last values of a group in the order of processing.

import { Types, type Value } from "@moldau/rows";
import { aggregate, type Aggregator, bound, type CallSite } from "../definition";
import { checkedCount } from "./collecting";

/** The sequence number orders the values when sessions merge. */
type Entry = readonly [sequence: number, value: Value];
type End = "earliest" | "latest";

/** Keeps the first or last `count` values. */
function byOffset(
  end: End,
  site: CallSite,
  count: number,
  ignoresNull: Value | undefined,
): Aggregator<readonly Entry[]> {
  const keep = (entries: Entry[]) => (end === "earliest" ? entries.slice(0, count) : entries.slice(-count));
  // Starting from the clock keeps the numbers rising across restarts.
  let sequence = 0;
  return {
    stateType: Types.array(
      Types.struct([
        { name: "SEQ", type: Types.BIGINT },
        { name: "VAL", type: site.types[0]! },
      ]),
    ),
    initial: [],
    add(entries, value: Value) {
      if (value === null && ignoresNull !== false) return entries;
      if (end === "earliest" && entries.length >= count) return entries;
      sequence = Math.max(sequence + 1, site.environment.now() * 1000);
      return count === 1 ? [[sequence, value]] : keep([...entries, [sequence, value]]);
    },
    merge: (a, b) => keep([...a, ...b].sort(([x], [y]) => x - y)),
    result: (entries) => entries.map(([, value]) => value),
  };
}

export const byOffsetFunctions = (["earliest", "latest"] as const).map((end) =>
  aggregate(
    `${end.toUpperCase()}_BY_OFFSET`,
    `The ${end} value, or an array of the ${end} n values. By default, NULL is ignored.`,
    bound("value T, [ignore_nulls CONST BOOLEAN]", "T", (site) => ({
      ...byOffset(end, site, 1, site.constants[1]),
      result: (entries: readonly Entry[]) => entries[0]?.[1] ?? null,
    })),
    bound("value T, n CONST INT, [ignore_nulls CONST BOOLEAN]", "ARRAY<T>", (site) =>
      byOffset(end, site, checkedCount(site.constants[1], "n"), site.constants[2]),
    ),
  ),
);
