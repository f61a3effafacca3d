// Version 2: brokers, topics and partitions. Source: BrokersResource, TopicsResource, PartitionsResource.
import { offsetRangeOf, type Partition, partitionOf, partitionsOf, topicOf } from "../api/look-up";
import { operation } from "../api/operation";
import { flag, integer, list, map, object, optional, text, type ValueOf } from "../api/shape";

const partitionShape = object({
  partition: integer,
  leader: integer,
  replicas: list(object({ broker: integer, leader: flag, in_sync: flag })),
});

function shown({ partition, leader, replicas, isr }: Partition): ValueOf<typeof partitionShape> {
  return {
    partition,
    leader,
    replicas: replicas.map((broker) => ({ broker, leader: broker === leader, in_sync: isr.includes(broker) })),
  };
}

export const metadataOperations = [
  operation({
    method: "GET",
    path: "/brokers",
    summary: "List brokers",
    answers: object({ brokers: list(integer) }),
    async handle({ clients }) {
      const { nodes } = await clients.admin.describeCluster();
      return { brokers: nodes.map(({ nodeId }) => nodeId) };
    },
  }),
  operation({
    method: "GET",
    path: "/topics",
    summary: "List topics",
    answers: list(text),
    async handle({ clients }) {
      const topics = await clients.admin.listTopics();
      return topics.filter(({ internal }) => !internal).map(({ name }) => name);
    },
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}",
    summary: "Get a topic",
    answers: object({ name: text, configs: map(optional(text)), partitions: list(partitionShape) }),
    async handle(asked) {
      const topic = await topicOf(asked);
      const entries = await asked.clients.admin.describeConfigs({ type: "topic", name: topic.name });
      const configs = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
      return { name: topic.name, configs, partitions: partitionsOf(topic).map(shown) };
    },
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions",
    summary: "List partitions",
    answers: list(partitionShape),
    handle: async (asked) => partitionsOf(await topicOf(asked)).map(shown),
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions/{partition_id}",
    summary: "Get a partition",
    answers: partitionShape,
    handle: async (asked) => shown(await partitionOf(asked)),
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions/{partition_id}/offsets",
    summary: "Get the offsets of a partition",
    answers: object({ beginning_offset: integer, end_offset: integer }),
    async handle(asked) {
      const [start, end] = await offsetRangeOf(asked, await partitionOf(asked));
      return { beginning_offset: start, end_offset: end };
    },
  }),
];
