import { countText } from "@moldau/base";
import type { HealthFinding } from "@moldau/extensions";
import { listed } from "./cluster-findings";
import type { HealthFacts } from "./health-facts";

/** Why partitions are offline, and which committed records were lost in an election. */
export function* replicaFindings({ replicas, topics }: HealthFacts): Generator<HealthFinding> {
  if (replicas === undefined) return;
  const finding = { check: "replication", subject: "" } as const;
  const waiting = replicas.partitions.filter(({ awaited, mostComplete }) => awaited.length > 0 && mostComplete >= 0);
  if (waiting.length > 0) {
    const ids = [...new Set(waiting.flatMap(({ awaited }) => awaited))].sort((a, b) => a - b);
    const message =
      `offline partitions wait for ${ids.length > 1 ? "brokers" : "broker"} ${ids.join(", ")}, which may have records that ` +
      "the running replicas lack; moldau cluster replicas compares them, and can end the wait";
    yield { level: "warning", message, ...finding };
  }
  const visible = new Set(topics.map(({ name }) => name));
  const lost = replicas.setAside.filter(({ topic, from, committedTo }) => committedTo > from && visible.has(topic));
  const names = [...new Set(lost.map(({ topic, partition }) => `${topic}-${partition}`))];
  if (names.length > 0) {
    const message =
      `${countText(names.length, "partition")} lost committed records in an election: ${listed(names)}; ` +
      "moldau cluster replicas lists the files that keep them, which you can read and then delete";
    yield { level: "degraded", message, ...finding };
  }
}
