// Interprets the status of a mirror, which copies the topics of another cluster (its source).

import type { MirroredTopicStatus, MirrorStatus, MirrorStop } from "@moldau/extensions";
import { partitionName, type TopicPartition } from "./partition-name";

/** A mirror that keeps up with its source stays below this lag. */
export const SMALL_LAG_SECONDS = 2;

/** Whether this cluster has taken over the topics, so that nothing is copied any more. */
export function hasEnded({ phase }: Pick<MirrorStatus, "phase">): boolean {
  return phase === "promoted" || phase === "failed-over";
}

/**
 * Whether the source still owns the topic. `saving` precedes `copying` in a failback, while records that only this cluster has
 * are set aside.
 */
export function isMirrored({ state }: Pick<MirroredTopicStatus, "state">): boolean {
  return state === "copying" || state === "saving";
}

export function isBehind({ lagRecords, lagSeconds }: Pick<MirrorStatus, "lagRecords" | "lagSeconds">): boolean {
  return (lagRecords ?? 0) > 0 && (lagSeconds ?? Infinity) > SMALL_LAG_SECONDS;
}

/** The partitions that the mirror has given up copying, each with the reason. */
export function stoppedPartitionsOf({ topics }: MirrorStatus): (TopicPartition & MirrorStop)[] {
  return topics
    .filter(isMirrored)
    .flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, stop }) => (stop ? [{ topic: name, partition, ...stop }] : [])),
    );
}

/** The partitions whose failure the mirror retries, by failure. A source that is down gives all of them the same one. */
export function retriedFailuresOf({ topics }: MirrorStatus): Map<string, string[]> {
  const failures = new Map<string, string[]>();
  for (const { name, partitions } of topics.filter(isMirrored)) {
    for (const { partition, problem, stop } of partitions) {
      if (!problem || stop) continue;
      if (!failures.has(problem)) failures.set(problem, []);
      failures.get(problem)!.push(partitionName({ topic: name, partition }));
    }
  }
  return failures;
}
