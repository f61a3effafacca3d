import type { GroupRecords } from "@moldau/protocol";
import { bySubtopologyId } from "./tasks";

/** What the coordinator knows of an application: its subtopologies, and the topics that connect them. Immutable. */
export type Topology = NonNullable<GroupRecords["StreamsGroupTopology"]["value"]>;
export type Subtopology = Topology["subtopologies"][number];
/** A repartition or changelog topic. A partition count or replication factor of 0 leaves the choice to the cluster. */
export type InternalTopic = Subtopology["stateChangelogTopics"][number];

/** The subtopologies and topics are limited, because resolving partition counts can take time in proportion to their product. */
const SUBTOPOLOGIES_MAX = 2_000;
const TOPICS_MAX = 10_000;
/** The tasks are limited, because the coordinator computes an assignment without interruption. */
export const TASKS_MAX = 100_000;
/** This limit exists because each task id contains the id of its subtopology. */
export const SUBTOPOLOGY_ID_MAX = 255;

/** Copies a topology without unknown tags and in a canonical order, so that equal topologies have equal JSON. */
export function copyTopology({ epoch, subtopologies }: Topology): Topology {
  const copyTopic = ({ name, partitions, replicationFactor, topicConfigs }: InternalTopic): InternalTopic => ({
    name,
    partitions,
    replicationFactor,
    topicConfigs: topicConfigs.map(({ key, value }) => ({ key, value })).sort((a, b) => (a.key < b.key ? -1 : 1)),
  });
  const copySubtopology = (each: Subtopology): Subtopology => ({
    subtopologyId: each.subtopologyId,
    sourceTopics: [...each.sourceTopics],
    sourceTopicRegex: [...each.sourceTopicRegex],
    stateChangelogTopics: each.stateChangelogTopics.map(copyTopic),
    repartitionSinkTopics: [...each.repartitionSinkTopics],
    repartitionSourceTopics: each.repartitionSourceTopics.map(copyTopic),
    copartitionGroups: each.copartitionGroups.map((group) => ({
      sourceTopics: [...group.sourceTopics],
      sourceTopicRegex: [...group.sourceTopicRegex],
      repartitionSourceTopics: [...group.repartitionSourceTopics],
    })),
  });
  return { epoch, subtopologies: subtopologies.map(copySubtopology).sort(bySubtopologyId) };
}

/** Both topologies must come from `copyTopology`. */
export function sameTopology(a: Topology, b: Topology): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** The topics whose partitions the tasks of a subtopology consume, without duplicates. */
export function inputTopicsOf({
  sourceTopics,
  repartitionSourceTopics,
}: Pick<Subtopology, "sourceTopics" | "repartitionSourceTopics">): string[] {
  return [...new Set([...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)])];
}

/** All topics that subtopologies name, without duplicates. */
export function topicsOfTopology(
  subtopologies: readonly Omit<Subtopology, "sourceTopicRegex" | "copartitionGroups">[],
): string[] {
  const names = subtopologies.flatMap((each) => [
    ...inputTopicsOf(each),
    ...each.repartitionSinkTopics,
    ...each.stateChangelogTopics.map(({ name }) => name),
  ]);
  return [...new Set(names)];
}

/**
 * The partition count of each repartition topic before co-partitioning: the count that the topology demands, or else the
 * largest count among the inputs of the subtopology that writes the topic. A topic that nothing feeds is missing.
 * Source: RepartitionTopics. The counts equal those of the classic protocol, so an application keeps its topics.
 */
export function repartitionCounts(
  { subtopologies }: Topology,
  sourceCount: (topic: string) => number,
): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { name, partitions } of subtopologies.flatMap((each) => each.repartitionSourceTopics)) {
    if (partitions > 0) counts.set(name, partitions);
  }
  // Each round resolves the subtopologies that have an input with a known count. The loop ends when a round resolves none.
  for (let waiting = subtopologies, before = Infinity; waiting.length < before;) {
    before = waiting.length;
    waiting = waiting.filter(({ sourceTopics, repartitionSourceTopics, repartitionSinkTopics }) => {
      const count = largest([
        ...sourceTopics.map(sourceCount),
        ...repartitionSourceTopics.map(({ name }) => counts.get(name) ?? 0),
      ]);
      if (count === 0) return true;
      for (const name of repartitionSinkTopics) if (!counts.has(name)) counts.set(name, count);
      return false;
    });
  }
  return counts;
}

/** Returns 0 for an empty list. */
export function largest(counts: readonly number[]): number {
  return counts.reduce((a, b) => Math.max(a, b), 0);
}

/** Why a topology cannot run in any cluster, as a message for the client; undefined if it is valid. */
export function topologyProblem(topology: Topology): string | undefined {
  const { subtopologies } = topology;
  if (subtopologies.length > SUBTOPOLOGIES_MAX) {
    return `The topology has ${subtopologies.length} subtopologies; the maximum is ${SUBTOPOLOGIES_MAX}.`;
  }
  const topicCount = subtopologies.reduce((sum, each) => sum + countTopics(each), 0);
  if (topicCount > TOPICS_MAX) return `The subtopologies list ${topicCount} topics; the maximum is ${TOPICS_MAX}.`;
  if (new Set(subtopologies.map(({ subtopologyId }) => subtopologyId)).size < subtopologies.length) {
    return "Several subtopologies have the same id.";
  }
  for (const subtopology of subtopologies) {
    const problem = subtopologyProblem(subtopology);
    if (problem !== undefined) return problem;
  }
  const counts = repartitionCounts(topology, () => 1);
  const unfed = subtopologies.flatMap((each) => each.repartitionSourceTopics).find(({ name }) => !counts.has(name));
  return unfed && `No records of a source topic reach repartition topic ${unfed.name}, so it has no partition count.`;
}

function countTopics(subtopology: Subtopology): number {
  const { sourceTopics, repartitionSourceTopics, repartitionSinkTopics, stateChangelogTopics } = subtopology;
  return (
    sourceTopics.length + repartitionSourceTopics.length + repartitionSinkTopics.length + stateChangelogTopics.length
  );
}

function subtopologyProblem(subtopology: Subtopology): string | undefined {
  const { subtopologyId: id, sourceTopics, repartitionSourceTopics } = subtopology;
  if (id.length > SUBTOPOLOGY_ID_MAX) return `A subtopology id is longer than ${SUBTOPOLOGY_ID_MAX} characters.`;
  if (inputTopicsOf(subtopology).length === 0) return `No source topics found for subtopology ${id}`;
  const changelog = subtopology.stateChangelogTopics.find(({ partitions }) => partitions !== 0);
  if (changelog !== undefined) {
    const { name, partitions } = changelog;
    return `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`;
  }
  const negative = repartitionSourceTopics.find(({ partitions }) => partitions < 0);
  if (negative !== undefined) return `Repartition topic ${negative.name} has a negative partition count.`;
  const namesNoTopic = subtopology.copartitionGroups.some(
    (group) =>
      group.sourceTopics.some((index) => sourceTopics[index] === undefined) ||
      group.repartitionSourceTopics.some((index) => repartitionSourceTopics[index] === undefined),
  );
  return namesNoTopic ? `A copartition group of subtopology ${id} has an index that is out of range.` : undefined;
}
