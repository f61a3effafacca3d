import type { ClusterView } from "../consumer/cluster-view";
import { Hash64 } from "../consumer/topic-racks";
import { type Status, StatusCode, summarizeTopics } from "./status";
import {
  inputTopicsOf,
  type InternalTopic,
  largest,
  repartitionCounts,
  type Subtopology,
  TASKS_MAX,
  type Topology,
  topicsOfTopology,
} from "./topology";

/** A topology, resolved against the topics of the cluster. */
export interface ConfiguredTopology {
  /** Changes when one of the topology's topics is created, deleted, or gets more partitions. */
  readonly metadataHash: bigint;
  /** Why no task can be assigned; undefined if the topology is ready. */
  readonly problem: Status | undefined;
  /** The number of tasks, by subtopology id. Empty unless the topology is ready. */
  readonly taskCounts: ReadonlyMap<string, number>;
  /** Internal topics to create, with their partition counts. */
  readonly missingTopics: readonly InternalTopic[];
}

type Topics = Pick<ClusterView, "topic">;

/**
 * Checks that the source topics exist and are co-partitioned, and determines the partition counts of the internal
 * topics. The topology must have passed `topologyProblem`. Source: InternalTopicManager (KIP-1071).
 */
export function configureTopology(topology: Topology, cluster: Topics): ConfiguredTopology {
  const { subtopologies } = topology;
  const metadataHash = hashOf(topology, cluster);
  const notReady = (statusCode: number, statusDetail: string, missingTopics: InternalTopic[] = []) => ({
    metadataHash,
    problem: { statusCode, statusDetail },
    taskCounts: new Map<string, number>(),
    missingTopics,
  });
  const existingCount = (name: string) => cluster.topic(name)?.partitionCount;

  const missingSources = [...new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))]
    .filter((name) => existingCount(name) === undefined)
    .sort();
  if (missingSources.length > 0) {
    return notReady(StatusCode.MISSING_SOURCE_TOPICS, `Source topics ${summarizeTopics(missingSources)} are missing.`);
  }

  // `wanted` has the partition count that each repartition topic should have. `copartition` adjusts it.
  const wanted = repartitionCounts(topology, (name) => existingCount(name)!);
  const countOf = (name: string) => existingCount(name) ?? wanted.get(name) ?? 0;
  for (const subtopology of subtopologies) {
    const mismatch = copartition(subtopology, countOf, wanted);
    if (mismatch !== undefined) return notReady(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, mismatch);
  }

  const taskCounts = new Map<string, number>();
  const internalTopics = new Map<string, InternalTopic>();
  for (const subtopology of subtopologies) {
    const taskCount = largest(inputTopicsOf(subtopology).map(countOf));
    taskCounts.set(subtopology.subtopologyId, taskCount);
    for (const topic of subtopology.repartitionSourceTopics) {
      internalTopics.set(topic.name, { ...topic, partitions: wanted.get(topic.name)! });
    }
    for (const topic of subtopology.stateChangelogTopics) {
      const partitions = Math.max(taskCount, internalTopics.get(topic.name)?.partitions ?? 0);
      internalTopics.set(topic.name, { ...topic, partitions });
    }
  }
  const mismatch = sizeProblem(taskCounts) ?? existingTopicProblem(internalTopics.values(), existingCount);
  if (mismatch !== undefined) return notReady(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, mismatch);

  const missing = [...internalTopics.values()].filter(({ name }) => existingCount(name) === undefined);
  if (missing.length === 0) return { metadataHash, problem: undefined, taskCounts, missingTopics: [] };
  const names = summarizeTopics(missing.map(({ name }) => name).sort());
  return notReady(StatusCode.MISSING_INTERNAL_TOPICS, `Internal topics are missing: ${names}`, missing);
}

/**
 * Gives the repartition topics of each copartition group the partition count of its source topics. In a group without
 * source topics, they get the count that one of them demands, or else the largest. Returns the reason if counts conflict.
 * Source: CopartitionedTopicsEnforcer.
 */
function copartition(
  subtopology: Subtopology,
  countOf: (topic: string) => number,
  wanted: Map<string, number>,
): string | undefined {
  for (const group of subtopology.copartitionGroups) {
    const sources = group.sourceTopics.map((index) => subtopology.sourceTopics[index]!);
    const repartitions = group.repartitionSourceTopics.map((index) => subtopology.repartitionSourceTopics[index]!);
    const fixed = repartitions.filter(({ partitions }) => partitions > 0);
    const deciding = sources.length > 0 ? sources : fixed.map(({ name }) => name);
    if (new Set(deciding.map(countOf)).size > 1) {
      const counts = deciding.sort().map((name) => `${name}=${countOf(name)}`);
      return `Following topics do not have the same number of partitions: [{${counts.join(", ")}}]`;
    }
    const count = largest((deciding.length > 0 ? deciding : repartitions.map(({ name }) => name)).map(countOf));
    const conflict = fixed.find(({ partitions }) => partitions !== count);
    if (conflict !== undefined) {
      return `Number of partitions [${conflict.partitions}] of repartition topic [${conflict.name}] doesn't match number of partitions [${count}] of the source topic.`;
    }
    for (const { name } of repartitions) wanted.set(name, count);
  }
  return undefined;
}

function sizeProblem(taskCounts: ReadonlyMap<string, number>): string | undefined {
  const total = [...taskCounts.values()].reduce((a, b) => a + b, 0);
  return total > TASKS_MAX ? `The topology has ${total} tasks; the maximum is ${TASKS_MAX}.` : undefined;
}

function existingTopicProblem(
  topics: Iterable<InternalTopic>,
  existingCount: (topic: string) => number | undefined,
): string | undefined {
  for (const { name, partitions } of topics) {
    const found = existingCount(name) ?? partitions;
    if (found !== partitions) {
      return `Existing topic ${name} has different number of partitions: expected ${partitions}, found ${found}`;
    }
  }
  return undefined;
}

function hashOf({ subtopologies }: Topology, cluster: Topics): bigint {
  const hash = new Hash64();
  for (const name of topicsOfTopology(subtopologies)) {
    const topic = cluster.topic(name);
    if (topic !== undefined) hash.add(`${topic.id}${topic.partitionCount}`);
  }
  return hash.value;
}
