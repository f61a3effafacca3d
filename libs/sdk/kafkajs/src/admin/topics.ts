import { type Admin, KafkaError } from "@moldau/client";
import { type ITopicConfig, KafkaJSAggregateError, KafkaJSCreateTopicError, type TopicAdmin } from "../api";
import { ensure, ensureArray, ensureTopic, isString } from "../arguments";
import { partitionMetadataOf } from "../partitions";
import type { Session } from "../session";
import { ensureTopicList, rejectedOf, throwFirstError, useWithin } from "./requests";

/** The methods of kafkajs's admin client that concern topics, with its validation and its errors. */
export function topicAdmin(session: Session): TopicAdmin {
  return {
    async describeCluster() {
      const { nodes, controllerId, clusterId } = await session.use(({ admin }) => admin.describeCluster());
      const brokers = nodes.map(({ nodeId, host, port }) => ({ nodeId, host, port }));
      return { brokers, controller: controllerId < 0 ? null : controllerId, clusterId };
    },

    listTopics: () => session.use(async ({ admin }) => (await admin.listTopics()).map(({ name }) => name)),

    async fetchTopicMetadata(options) {
      const names = options?.topics?.length ? options.topics : undefined;
      names?.forEach(ensureTopic);
      const topics = await session.use(({ admin }) => admin.describeTopics(names));
      return { topics: topics.map((topic) => ({ name: topic.name, partitions: partitionMetadataOf(topic) })) };
    },

    async createTopics({ topics, validateOnly, timeout, waitForLeaders = true }) {
      ensureTopicList(topics);
      const wanted = topics.map(readTopic);
      return useWithin(session, timeout, async (parts) => {
        const rejected = await rejectedOf(session, wanted, (topic) =>
          parts.admin.createTopic({ validateOnly, ...topic }),
        );
        if (rejected.some(({ error }) => error.code !== KafkaError.TOPIC_ALREADY_EXISTS)) {
          const errors = rejected.map(({ item, error }) => new KafkaJSCreateTopicError(error, item.name));
          throw new KafkaJSAggregateError("Topic creation errors", errors);
        }
        const names = wanted.map(({ name }) => name);
        if (waitForLeaders && !validateOnly) await parts.findTopics(names, { autoCreate: false });
        return rejected.length === 0;
      });
    },

    async createPartitions({ topicPartitions, validateOnly, timeout }) {
      ensureTopicList(topicPartitions, "topic partitions array");
      ensure(topicPartitions.length > 0, "Empty topic partitions array");
      const rejected = await useWithin(session, timeout, ({ admin }) =>
        rejectedOf(session, topicPartitions, ({ topic, count, assignments }) =>
          admin.createPartitions(topic, count, {
            validateOnly,
            assignments: assignments?.length ? assignments : undefined,
          }),
        ),
      );
      throwFirstError(rejected);
      return true;
    },

    async deleteTopics({ topics, timeout }) {
      ensureArray(topics, "topics array");
      ensure(topics.every(isString), "Invalid topics array, the names must be a valid string");
      await useWithin(session, timeout, async ({ admin }) => throwFirstError(await admin.deleteTopics(topics)));
    },
  };
}

function readTopic({
  topic,
  numPartitions,
  replicationFactor,
  replicaAssignment,
  configEntries,
}: ITopicConfig): Parameters<Admin["createTopic"]>[0] {
  const entries = configEntries ?? [];
  const invalid = `Invalid configEntries for topic "${topic}"`;
  ensure(Array.isArray(entries), `${invalid}, must be an array`);
  for (const [index, entry] of entries.entries()) {
    ensure(entry && typeof entry === "object", `${invalid}. Entry ${index} must be an object`);
    for (const field of ["name", "value"] as const) {
      ensure(isString(entry[field]), `${invalid}. Entry ${index} must have a valid "${field}" property`);
    }
  }
  const assignments = replicaAssignment
    ?.toSorted((a, b) => a.partition - b.partition)
    .map(({ partition, replicas }, index) => {
      ensure(partition === index, `The replicaAssignment of topic "${topic}" must list each partition from 0 on`);
      return replicas;
    });
  const configs = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
  return { name: topic, partitions: numPartitions, replicationFactor, assignments, configs };
}
