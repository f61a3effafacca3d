import { setTimeout as delay } from "node:timers/promises";
import { DEFAULT_REPLICAS, hasCode, KafkaError, readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";

export interface TopicLayout {
  readonly name: string;
  /** Stays open when the topic is closed. */
  readonly admin: Admin;
  /** The replication factor of a new topic. A cluster with fewer brokers gets a lower one. -1 is the cluster's default. */
  readonly replicationFactor: number;
  /** The partitions of a new topic, for records that need no common order. Without it, the topic must have exactly one. */
  readonly partitions?: number | undefined;
  /** The configuration of a new topic. */
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

/** After this time, the topic gets fewer replicas, which the health checks report once the brokers are there. */
const BROKERS_WAIT_MS = 30_000;
const BROKERS_RETRY_MS = 500;
const METADATA_RETRY_MS = 50;
const METADATA_ATTEMPTS = 200;

/** Creates the topic, or checks that the existing one is compacted. Resolves with its number of partitions. */
export async function ensureCompactedTopic(layout: TopicLayout): Promise<number> {
  const { admin, name, partitions } = layout;
  const existing = await partitionCount(layout);
  if (existing === undefined) {
    await createTopic(layout, await availableReplicas(layout));
    return partitions === undefined ? 1 : awaitPartitionCount(layout);
  }
  const configs = await admin.describeConfigs({ type: "topic", name });
  const policy = configs.find((config) => config.name === "cleanup.policy")?.value;
  if (readCleanupPolicy(policy).onlyCompacts && (existing === 1 || partitions !== undefined)) return existing;
  // Retention would delete state that is still in use, and several partitions have no common order.
  const needed = `${partitions === undefined ? "one partition and " : ""}cleanup.policy=compact`;
  throw new Error(`the topic ${name} has ${existing} partitions and cleanup.policy=${policy}; it needs ${needed}`);
}

/** While the cluster has too few brokers even for its own default, the others are probably still starting. */
async function availableReplicas({ admin, name, replicationFactor }: TopicLayout): Promise<number> {
  const count = async () => Math.min(replicationFactor, (await admin.describeCluster()).nodes.length);
  const isStarting = () =>
    admin.createTopic({ name, partitions: 1, validateOnly: true }).then(
      () => false,
      (error: unknown) => hasCode(error, KafkaError.INVALID_REPLICATION_FACTOR),
    );
  const lacksBrokers = async () => (replicationFactor < 0 || (await count()) < replicationFactor) && isStarting();
  const deadlineMs = performance.now() + BROKERS_WAIT_MS;
  while (performance.now() < deadlineMs && (await lacksBrokers())) await delay(BROKERS_RETRY_MS);
  return count();
}

async function partitionCount({ admin, name }: TopicLayout): Promise<number | undefined> {
  return (await admin.listTopics()).find((topic) => topic.name === name)?.partitions;
}

/**
 * Waits until the cluster lists a new topic, and returns its number of partitions. The cluster or another node may have
 * chosen the number, and a broker learns of a new topic with a delay.
 */
async function awaitPartitionCount(layout: TopicLayout): Promise<number> {
  for (let attempt = 0; attempt < METADATA_ATTEMPTS; attempt++) {
    const count = await partitionCount(layout);
    if (count) return count;
    await delay(METADATA_RETRY_MS);
  }
  throw new Error(`the topic ${layout.name} was created, but the cluster does not list it`);
}

async function createTopic(layout: TopicLayout, replicationFactor: number): Promise<void> {
  const { admin, name, partitions = 1 } = layout;
  const configs = { ...layout.configs, "cleanup.policy": "compact" };
  // A topic that should have three replicas gets them when the brokers join.
  const prefersDefaultFactor = layout.replicationFactor >= DEFAULT_REPLICAS;
  try {
    await admin.createTopic({ name, partitions, replicationFactor, prefersDefaultFactor, configs });
  } catch (error) {
    // Another node has started at the same time.
    if (hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) return;
    // Moldau's coordinators count as nodes, but hold no replicas.
    if (replicationFactor <= 1 || !hasCode(error, KafkaError.INVALID_REPLICATION_FACTOR)) throw error;
    await createTopic(layout, replicationFactor - 1);
  }
}
