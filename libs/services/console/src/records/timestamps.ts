import type { Admin } from "@moldau/client";
import { partitionName } from "@moldau/inspect";

const KNOWN_MAX = 20_000;
/** The cache is cleared after this time, because a recreated topic has other records at the same offsets. */
const KEEP_MS = 300_000;

/**
 * Caches the results of `recordTimestamps`. A lag in seconds costs a fetch for each partition, which a refreshing page need not
 * repeat while the group's offsets are unchanged.
 */
export function rememberingTimestamps(admin: Admin): Admin["recordTimestamps"] {
  let known = new Map<string, number>();
  let sinceMs = performance.now();
  return async (positions) => {
    if (known.size > KNOWN_MAX || performance.now() - sinceMs > KEEP_MS)
      [known, sinceMs] = [new Map<string, number>(), performance.now()];
    const kept = known;
    const keyOf = (at: (typeof positions)[number]) => `${partitionName(at)} ${at.offset}`;
    const times = await admin.recordTimestamps(positions.filter((at) => !kept.has(keyOf(at))));
    for (const at of positions) {
      const time = times.get(partitionName(at)) ?? kept.get(keyOf(at));
      if (time === undefined) continue;
      kept.set(keyOf(at), time);
      times.set(partitionName(at), time);
    }
    return times;
  };
}
