// Derives the partitions of internal topics, and the number of tasks, from those of the source topics.
// Source: RepartitionTopics and CopartitionedTopicsEnforcer of Kafka Streams.
import type { SubtopologyPlan, TopologyPlan } from "@moldau/topology";
import { StreamsRuntimeError } from "../errors";

type Counts = ReadonlyMap<string, number>;
type Graph = Pick<TopologyPlan, "repartitionTopics" | "copartitionGroups"> & {
  readonly subtopologies: readonly Pick<SubtopologyPlan, "sourceTopics" | "sinkTopics">[];
};

export function taskCount({ sourceTopics }: Pick<SubtopologyPlan, "sourceTopics">, counts: Counts): number {
  return Math.max(0, ...sourceTopics.map((topic) => counts.get(topic) ?? 0));
}

/**
 * Returns `sources` together with the repartition topics. Those that exist keep their partitions if they can, so that their keys stay
 * with their state when an input grows.
 * @throws StreamsRuntimeError if inputs are not co-partitioned
 */
export function withRepartitionTopics(plan: Graph, sources: Counts, existing: Counts = new Map()): Map<string, number> {
  const counts = new Map(sources);
  for (const { name, partitions } of plan.repartitionTopics) if (partitions !== undefined) counts.set(name, partitions);
  const fixed = new Set(counts.keys());
  for (const { name } of plan.repartitionTopics)
    if (!fixed.has(name) && existing.has(name)) counts.set(name, existing.get(name)!);
  // Each round resolves at least one more topic of a chain.
  for (let round = 0; round < plan.repartitionTopics.length; round++) {
    for (const { name } of plan.repartitionTopics) {
      if (counts.has(name)) continue;
      const writers = plan.subtopologies.filter(({ sinkTopics }) => sinkTopics.includes(name));
      const count = Math.max(0, ...writers.map((writer) => taskCount(writer, counts)));
      if (count > 0) counts.set(name, count);
    }
  }
  for (const group of plan.copartitionGroups) {
    const given = group.filter((topic) => fixed.has(topic));
    if (new Set(given.map((topic) => counts.get(topic))).size > 1) {
      const list = given.map((topic) => `${topic} has ${counts.get(topic)}`).join(", ");
      throw new StreamsRuntimeError(
        "NOT_COPARTITIONED",
        `The inputs of a join, aggregation or table are not co-partitioned: they need the same number of partitions, but ${list}. ` +
          "Call repartition() on one of them, or use topics with equal partition counts.",
      );
    }
    const kept = group.filter((topic) => existing.has(topic));
    // Topics with a fixed count decide, then repartition topics that exist, and otherwise the largest count in the group.
    const deciding = [given, kept].find(({ length }) => length > 0) ?? group;
    const count = taskCount({ sourceTopics: deciding }, counts);
    for (const topic of group) counts.set(topic, count);
  }
  return counts;
}
