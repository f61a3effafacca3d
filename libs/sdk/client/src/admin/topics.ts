import { entriesOf, KafkaError, DEFAULT_REPLICAS } from "@moldau/base";
import { callTag, readResponseTag } from "@moldau/protocol";
import type { Admin, TopicDescription } from "../api";
import { calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";
import { emitPolicyWarnings, policyTags } from "./policies";

export function listTopics(cluster: Cluster): ReturnType<Admin["listTopics"]> {
  return cluster.retry(async () => {
    const { topics } = await cluster.metadata(null);
    return topics
      .flatMap(({ name, isInternal, partitions }) =>
        name === null ? [] : [{ name, internal: isInternal, partitions: partitions.length }],
      )
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  });
}

/** Other Metadata requests omit the tag, because a gateway cannot use its cached encoding of a topic that has one. */
export function listGrowingTopics(cluster: Cluster): Promise<string[]> {
  return cluster.retry(async () => {
    const { topics } = await cluster.askAny(calls.metadata, (version) =>
      version >= 10 ? { topics: null, unknownTags: [callTag("growing", true)] } : { topics: [] },
    );
    return topics
      .flatMap(({ name, unknownTags }) => (name && readResponseTag("growing", unknownTags) ? name : []))
      .sort();
  });
}

/** Asks once more for a missing topic, since the node may not have heard of a new one yet; then rejects. */
export function describeTopics(cluster: Cluster, names?: readonly string[]): Promise<TopicDescription[]> {
  return cluster.retry(
    async () => {
      const { topics } = await cluster.metadata(names ?? null);
      const described: TopicDescription[] = [];
      for (const { name, errorCode, unknownTags } of topics) {
        if (name === null) continue;
        // When all topics are listed, those being created or deleted are skipped; a named topic is waited for.
        if (names !== undefined) check(`topic ${name}`, errorCode);
        const topic = cluster.topic(name);
        const formerTopicIds = readResponseTag("formerTopicIds", unknownTags);
        if (topic !== undefined) described.push(formerTopicIds ? { ...topic, formerTopicIds } : topic);
      }
      if (names === undefined) return described.sort((a, b) => (a.name < b.name ? -1 : 1));
      return names.map((name) => {
        const found = described.find((topic) => topic.name === name);
        if (found === undefined) throw refused(`topic ${name}`, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        return found;
      });
    },
    {
      again: (error, number) => error.retriable && (error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION || number < 1),
    },
  );
}

type NewTopic = Parameters<Admin["createTopic"]>[0];

export async function createTopic(cluster: Cluster, topic: NewTopic): Promise<void> {
  const isDefault = topic.prefersDefaultFactor === true && (await hasDefaultFactor(cluster, topic));
  emitPolicyWarnings(
    cluster,
    topic.name,
    await requestTopic(cluster, isDefault ? { ...topic, replicationFactor: -1 } : topic),
  );
}

/** Whether the topic would get its replication factor by default too. A topic with three replicas does not grow anyway. */
async function hasDefaultFactor(cluster: Cluster, topic: NewTopic): Promise<boolean> {
  const { replicationFactor = -1 } = topic;
  if (replicationFactor < 1 || replicationFactor >= DEFAULT_REPLICAS) return false;
  // The creation itself reports any error that does not concern the default.
  const trial = await requestTopic(cluster, { ...topic, replicationFactor: -1, validateOnly: true }).catch(
    () => undefined,
  );
  return trial?.replicationFactor === replicationFactor;
}

function requestTopic(cluster: Cluster, topic: NewTopic) {
  const { name, assignments = [], configs = {}, ignorePolicies, adjustableConfigs } = topic;
  const assigned = assignments.length > 0;
  return onController(cluster, async (ask) => {
    const { topics } = await ask(calls.createTopics, (version) => ({
      topics: [
        {
          name,
          // "The cluster's default" exists from version 4 on (KIP-464); older versions need a number.
          numPartitions: assigned ? -1 : (topic.partitions ?? (version >= 4 ? -1 : 1)),
          replicationFactor: assigned ? -1 : (topic.replicationFactor ?? (version >= 4 ? -1 : 1)),
          assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
          configs: entriesOf(configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
      timeoutMs: cluster.timeoutMs,
      validateOnly: topic.validateOnly ?? false,
      ...policyTags(cluster, { api: "createTopics", version, ignorePolicies, adjustableConfigs }),
    }));
    const result = topics.find((candidate) => candidate.name === name);
    check(`create topic ${name}`, result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, result?.errorMessage);
    return result;
  });
}

export async function deleteTopic(cluster: Cluster, name: string): Promise<void> {
  await onController(cluster, async (ask) => {
    const { responses } = await ask(calls.deleteTopics, (version) => ({
      ...(version >= 6 ? { topics: [{ name }] } : { topicNames: [name] }),
      timeoutMs: cluster.timeoutMs,
    }));
    check(
      `delete topic ${name}`,
      responses[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR,
      responses[0]?.errorMessage,
    );
  });
}

export async function deleteTopics(cluster: Cluster, names: readonly string[]): ReturnType<Admin["deleteTopics"]> {
  const unique = [...new Set(names)];
  if (unique.length === 0) return [];
  return onController(cluster, async (ask) => {
    const { responses } = await ask(calls.deleteTopics, (version) => ({
      ...(version >= 6 ? { topics: unique.map((name) => ({ name })) } : { topicNames: unique }),
      timeoutMs: cluster.timeoutMs,
    }));
    const byName = new Map(responses.map((response) => [response.name, response]));
    return names.map((name) => {
      const { errorCode = KafkaError.UNKNOWN_SERVER_ERROR, errorMessage } = byName.get(name) ?? {};
      const error = errorCode === KafkaError.NONE ? null : refused(`delete topic ${name}`, errorCode, errorMessage);
      if (error?.code === KafkaError.NOT_CONTROLLER) throw error;
      return { name, error };
    });
  });
}

export async function createPartitions(
  cluster: Cluster,
  topic: string,
  count: number,
  { assignments, validateOnly = false }: NonNullable<Parameters<Admin["createPartitions"]>[2]> = {},
): Promise<void> {
  await onController(cluster, async (ask) => {
    const { results } = await ask(calls.createPartitions, (version) => ({
      topics: [
        { name: topic, count, assignments: assignments?.map((brokerIds) => ({ brokerIds: [...brokerIds] })) ?? null },
      ],
      timeoutMs: cluster.timeoutMs,
      validateOnly,
      ...policyTags(cluster, { api: "createPartitions", version }),
    }));
    const what = `more partitions for topic ${topic}`;
    check(what, results[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, results[0]?.errorMessage);
    emitPolicyWarnings(cluster, topic, results[0]);
  });
}
