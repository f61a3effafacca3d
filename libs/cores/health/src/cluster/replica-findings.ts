import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { HealthFacts } from "./health-facts";

/** Why partitions are offline, and which committed records were lost in an election. */
export function* replicaFindings({ replicas, topics }: HealthFacts): Generator<HealthFinding> {
  if (replicas === undefined) return;
  const waiting = replicas.partitions.filter(({ awaited, mostComplete }) => awaited.length > 0 && mostComplete >= 0);
  if (waiting.length > 0) {
    const ids = [...new Set(waiting.flatMap(({ awaited }) => awaited))].sort((a, b) => a - b);
    yield finding("partitions-await-brokers", {
      ids,
      hasWitnesses: waiting.some(({ witnesses }) => witnesses !== undefined),
    });
  }
  const visible = new Set(topics.map(({ name }) => name));
  const empty = replicas.partitions.filter(({ emptied, topic }) => emptied !== undefined && visible.has(topic));
  if (empty.length > 0) {
    const ids = [...new Set(empty.flatMap(({ emptied }) => emptied!))].sort((a, b) => a - b);
    yield finding("replicas-empty", { names: empty.map(({ topic, partition }) => `${topic}-${partition}`), ids });
  }
  const lost = replicas.setAside.filter(({ topic, from, committedTo }) => committedTo > from && visible.has(topic));
  const names = [...new Set(lost.map(({ topic, partition }) => `${topic}-${partition}`))];
  if (names.length > 0) yield finding("records-set-aside", { names });
}
