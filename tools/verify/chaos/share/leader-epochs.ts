// Tells afterwards which leader has served a delivery. A client cannot know that, because its metadata may be stale.
import type { HistoryEvent } from "@moldau/history";

/** A deposed leader may still serve fetches for a moment. */
const OVERLAP_MS = 3_000;

/**
 * Sets `leaderEpoch` on the deliveries that lie between the first and the last acknowledged send of one epoch.
 * `epochs` has the leader epoch of each record in the final log, by partition and offset.
 */
export function withLeaderEpochs(
  events: readonly HistoryEvent[],
  epochs: ReadonlyMap<string, ReadonlyMap<number, number>>,
): HistoryEvent[] {
  const terms = new Map<string, Map<number, { fromMs: number; toMs: number }>>();
  for (const event of events) {
    if (event.type !== "send" || event.outcome.kind !== "acked") continue;
    const epoch = epochs.get(event.partition)?.get(event.outcome.offset);
    if (epoch === undefined) continue;
    const byEpoch = terms.get(event.partition) ?? new Map<number, { fromMs: number; toMs: number }>();
    const { fromMs = Infinity, toMs = -Infinity } = byEpoch.get(epoch) ?? {};
    byEpoch.set(epoch, { fromMs: Math.min(fromMs, event.outcome.endMs), toMs: Math.max(toMs, event.invokeMs) });
    terms.set(event.partition, byEpoch);
  }
  return events.map((event) => {
    if (event.type !== "share-delivery") return event;
    const term = [...(terms.get(event.partition) ?? [])].find(
      ([, { fromMs, toMs }]) => event.invokeMs > fromMs + OVERLAP_MS && event.endMs < toMs,
    );
    return term === undefined ? event : { ...event, leaderEpoch: term[0] };
  });
}
