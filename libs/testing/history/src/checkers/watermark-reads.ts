import { addTo } from "@moldau/base";
import type { LeaderEvent, PartitionName, WatermarkReadEvent } from "../events";
import type { Checker } from "../findings";
import { type AckedSend, isAcked } from "../history";

/**
 * A leader must not return a high watermark below a record that was acknowledged before the request was sent. Otherwise a program
 * that reads up to the high watermark would miss that record. Kafka has the same two exceptions:
 *
 * - A leader that does not know of its successor cannot know the successor's records, so only the earlier ones count.
 * - Below `min.insync.replicas`, a new leader's high watermark cannot advance (KIP-966). It still serves Fetch, but not ListOffsets (KIP-207).
 */
export const staleHighWatermark: Checker = (history, findings) => {
  const reads = new Map<PartitionName, WatermarkReadEvent[]>();
  const leaders: LeaderEvent[] = [];
  const underMinIsr = new Set<string>();
  for (const event of history.events) {
    if (event.type === "leader") leaders.push(event);
    else if (event.type === "under-min-isr") underMinIsr.add(epochName(event));
    else if (event.type === "watermark-read") addTo(reads, event.partition, event);
  }
  for (const { name, sends } of history.promising()) {
    const succeededMs = successionTimes(leaders.filter(({ partition }) => partition === name));
    const promises = (reads.get(name) ?? [])
      .filter((read) => read.request !== "Fetch" || !underMinIsr.has(epochName(read)))
      .map((read) => ({ read, beforeMs: Math.min(read.invokeMs, succeededMs(read.leaderEpoch)) }))
      .sort((a, b) => a.beforeMs - b.beforeMs);
    const acked = sends.filter(isAcked).sort((a, b) => a.outcome.endMs - b.outcome.endMs);
    let next = 0;
    let highest: AckedSend | undefined;
    for (const { read, beforeMs } of promises) {
      for (; next < acked.length && acked[next]!.outcome.endMs < beforeMs; next++)
        if (highest === undefined || acked[next]!.outcome.offset > highest.outcome.offset) highest = acked[next];
      findings.checked++;
      if (highest === undefined || highest.outcome.offset < read.highWatermark) continue;
      findings.violation(
        `${name}: node ${read.node} returned the high watermark ${read.highWatermark} in leader epoch ${read.leaderEpoch} to a ${read.request} sent at ${Math.round(read.invokeMs)} ms, ` +
          `but offset ${highest.outcome.offset} was acknowledged at ${Math.round(highest.outcome.endMs)} ms`,
        highest,
        read,
      );
    }
  }
};

function epochName({ partition, leaderEpoch }: Pick<LeaderEvent, "partition" | "leaderEpoch">): string {
  return `${partition} ${leaderEpoch}`;
}

/** Returns a lookup of the time at which a later epoch than the given one first had a leader; Infinity if none had. */
function successionTimes(leaders: readonly LeaderEvent[]): (leaderEpoch: number) => number {
  const known = new Map<number, number>();
  return (epoch) => {
    if (!known.has(epoch))
      known.set(epoch, Math.min(...leaders.filter(({ leaderEpoch }) => leaderEpoch > epoch).map(({ atMs }) => atMs)));
    return known.get(epoch)!;
  };
}
