// The startup checks of a topology against the cluster, and the creation of its internal topics. Every instance runs them.
import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError } from "@moldau/base";
import { hasStateTopicName } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import type { TopologyPlan } from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsWarning } from "../api/status";
import { StreamsRuntimeError } from "../errors";
import { taskCount, withRepartitionTopics } from "./partition-counts";
import { checkRestoreHold } from "./restore-hold";
import { checkStateFit, type ClusterState, type TopicFacts, type WantedTopic } from "./state-fit";
import { isCopied, readManifest } from "./store-manifest";
import { fitConfigs } from "./topic-configs";

export type Topics = ReadonlyMap<string, TopicFacts>;

export interface TopicServices {
  readonly admin: Admin;
  readonly clusterId: string;
  /** Creates an output topic if the cluster creates topics automatically. */
  resolveOutput(topic: string): Promise<unknown>;
  warn(code: StreamsWarning["code"], message: string): void;
}

/** A broker may learn of a new topic later than the controller. */
const VISIBLE_WITHIN_MS = 10_000;
/** Internal records carry event time, which a wrong clock can put in the future. Kafka before 3.6 has no such limit and no such key. */
const ANY_TIMESTAMP = { "message.timestamp.after.max.ms": "9223372036854775807" };

/**
 * Verifies that the inputs and outputs exist and that the topology fits its stored state, and creates or adjusts the
 * internal topics. Returns all topics that the topology names.
 */
export async function prepareTopics(
  plan: TopologyPlan,
  options: TopologyOptions,
  services: TopicServices,
): Promise<Topics> {
  const { admin } = services;
  const { applicationId, subtopologies } = plan;
  const isExternal = (topic: string): boolean => !plan.repartitionTopics.some(({ name }) => name === topic);
  const inputs = [
    ...subtopologies.flatMap((each) => each.sourceTopics),
    ...plan.globalStores.map(({ topic }) => topic),
  ];
  const outputs = subtopologies.flatMap((each) => each.sinkTopics);
  for (const option of ["deadLetterTopic", "lateRecordTopic"] as const) {
    const topic = options[option];
    if (topic === undefined) continue;
    outputs.push(topic);
    if (!inputs.includes(topic)) continue;
    const message = `${option} ${topic} is an input of ${applicationId}, so a record could fail forever; choose another topic`;
    throw new StreamsRuntimeError("INVALID_OPTION", message);
  }

  const sources = await describeExisting(admin, inputs.filter(isExternal));
  const missing = inputs.filter((topic) => isExternal(topic) && !sources.has(topic));
  if (missing.length > 0) throw missingTopics(applicationId, "reads", missing);
  const existing = await describeExisting(
    admin,
    plan.repartitionTopics.map(({ name }) => name),
  );
  const wanted = internalTopicsOf(
    plan,
    withRepartitionTopics(plan, partitionCountsOf(sources), partitionCountsOf(existing)),
  );
  const state = await readClusterState(services, applicationId, wanted);
  for (const { code, message } of checkStateFit(applicationId, wanted, state)) services.warn(code, message);

  await Promise.all(
    [...new Set(outputs.filter(isExternal))].map((topic) =>
      services.resolveOutput(topic).catch((error: unknown) => {
        throw isUnknownTopic(error) ? missingTopics(applicationId, "writes", [topic]) : error;
      }),
    ),
  );
  await Promise.all(
    wanted.map((topic) =>
      state.topics.has(topic.name) ? fitConfigs(topic, services) : create(topic, options, services),
    ),
  );
  const topics = await describeWhenVisible(admin, [...inputs, ...outputs, ...wanted.map(({ name }) => name)]);
  // The checks above do not hold for an input that was extended meanwhile.
  if ([...sources].some(([name, { partitions }]) => topics.get(name)!.partitions > partitions)) {
    return prepareTopics(plan, options, services);
  }
  // Another instance, with another topology, may have created a topic first.
  checkStateFit(applicationId, wanted, { topics, manifest: [], committedTopics: new Set() });
  return topics;
}

export function partitionCountsOf(topics: Topics): Map<string, number> {
  return new Map([...topics].map(([name, { partitions }]) => [name, partitions]));
}

/** Topics that do not exist are absent from the result. */
export async function describeExisting(admin: Admin, names: readonly string[]): Promise<Topics> {
  const distinct = [...new Set(names)];
  try {
    return await describe(admin, distinct);
  } catch (error) {
    if (!isUnknownTopic(error)) throw error;
    if (distinct.length === 1) return new Map();
    const each = await Promise.all(distinct.map((name) => describeExisting(admin, [name])));
    return new Map(each.flatMap((topics) => [...topics]));
  }
}

async function describe(admin: Admin, names: readonly string[]): Promise<Topics> {
  const topics = names.length === 0 ? [] : await admin.describeTopics(names);
  return new Map(
    topics.map(({ name, topicId, formerTopicIds, partitions }) => [
      name,
      { topicId, formerTopicIds, partitions: partitions.length },
    ]),
  );
}

async function describeWhenVisible(admin: Admin, names: readonly string[]): Promise<Topics> {
  const deadlineMs = performance.now() + VISIBLE_WITHIN_MS;
  for (;;) {
    try {
      return await describe(admin, [...new Set(names)]);
    } catch (error) {
      if (!isUnknownTopic(error) || performance.now() > deadlineMs) throw error;
      await delay(50);
    }
  }
}

function internalTopicsOf(plan: TopologyPlan, counts: ReadonlyMap<string, number>): WantedTopic[] {
  const changelogs = plan.subtopologies.flatMap((subtopology) =>
    subtopology.stores.flatMap((store) => {
      if (store.changelog === undefined) return [];
      const { name } = store.changelog;
      // A broker's clock would delete the open windows of idle input, so the tasks purge such a changelog themselves.
      const configs = {
        ...store.changelog.configs,
        ...(store.changelogKeptMs !== undefined && { "retention.ms": "-1" }),
      };
      return [{ name, configs, store, partitions: taskCount(subtopology, counts) }];
    }),
  );
  const repartitions = plan.repartitionTopics.map(({ name, configs }) => {
    return { name, configs, partitions: counts.get(name)! };
  });
  return [...repartitions, ...changelogs];
}

/** Reads the application's internal topics, and its manifest: the list of stores in the metadata of its committed offsets. */
async function readClusterState(
  { admin, clusterId }: TopicServices,
  applicationId: string,
  wanted: readonly WantedTopic[],
): Promise<ClusterState> {
  const prefix = `${applicationId}-`;
  const [all, offsets] = await Promise.all([admin.listTopics(), admin.committedOffsets(applicationId)]);
  checkRestoreHold(applicationId, all);
  const committed = offsets.filter(({ offset }) => offset >= 0);
  const isWanted = (name: string): boolean => wanted.some((topic) => topic.name === name);
  let names = all
    .map(({ name }) => name)
    .filter((name) => isWanted(name) || (name.startsWith(prefix) && hasStateTopicName(name)));
  const hasManifest = committed.some(({ metadata }) => readManifest(metadata).length > 0);
  if (!hasManifest && committed.length > 0 && !names.every(isWanted)) {
    // The topics of the application "orders-v2" also begin with "orders-".
    const others = (await admin.listGroups()).filter(({ groupId }) => groupId.startsWith(prefix));
    names = names.filter((name) => isWanted(name) || !others.some(({ groupId }) => name.startsWith(`${groupId}-`)));
  }
  const topics = await describeExisting(admin, names);
  const manifest = committed.flatMap((at) =>
    readManifest(at.metadata).map((entry) => {
      const changelog = topics.get(`${prefix}${entry.store}-changelog`);
      const isCopy = changelog && (isCopied(at, clusterId) || changelog.formerTopicIds?.includes(entry.topicId));
      return isCopy ? { ...entry, topicId: changelog.topicId } : entry;
    }),
  );
  return {
    topics,
    manifest,
    committedTopics: new Set(committed.map(({ topic }) => topic)),
  };
}

/**
 * Creates an internal topic. If the cluster rejects it, it tries without the timestamp setting, and then with the retention
 * that a policy allows.
 */
async function create(topic: WantedTopic, options: TopologyOptions, { admin, warn }: TopicServices): Promise<void> {
  const { name, partitions } = topic;
  const { replicationFactor, internalTopicConfigs } = options;
  const configs = { ...internalTopicConfigs, ...topic.configs };
  const createWith = (defaults: Record<string, string>, adjustableConfigs: string[] = []) =>
    admin.createTopic({ name, partitions, configs: { ...defaults, ...configs }, replicationFactor, adjustableConfigs });
  await createWith(ANY_TIMESTAMP)
    .catch((error: unknown) => {
      if (!hasCode(error, KafkaError.INVALID_CONFIG, KafkaError.POLICY_VIOLATION)) throw error;
      return createWith({});
    })
    .catch(async (error: unknown) => {
      // The application purges such a topic itself, so the longest retention that is allowed serves for recent records.
      if (!hasCode(error, KafkaError.POLICY_VIOLATION) || configs["retention.ms"] !== "-1") throw error;
      await createWith({}, ["retention.ms"]);
      const remedy = "Exempt the topic from the policy if the application processes older records.";
      warn(
        "TOPICS",
        `A policy limits the retention of the internal topic ${name}, so it loses records whose timestamps are older than that. ${remedy}`,
      );
    })
    .catch((error: unknown) => {
      if (!hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
    });
}

function isUnknownTopic(error: unknown): boolean {
  return hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
}

function missingTopics(applicationId: string, verb: string, topics: readonly string[]): StreamsRuntimeError {
  const list = [...new Set(topics)].join(", ");
  return new StreamsRuntimeError(
    "MISSING_TOPIC",
    `Application ${applicationId} ${verb} topics that do not exist: ${list}. Create them, for example with "moldau topic create ${topics[0]}".`,
  );
}
