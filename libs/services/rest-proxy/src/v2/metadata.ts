// Version 2: brokers, topics and partitions. Source: BrokersResource, TopicsResource, PartitionsResource.
import { nullish, type Static, strictObject, Type } from "@moldau/validation";
import { offsetRangeOf, type Partition, partitionOf, partitionsOf, topicOf } from "../api/look-up";
import { operation } from "../api/operation";
import { flag, integer, mapOf, text } from "../api/fields";

const partitionSchema = strictObject({
  partition: integer,
  leader: integer,
  replicas: Type.Array(strictObject({ broker: integer, leader: flag, in_sync: flag })),
});

function shown({ partition, leader, replicas, isr }: Partition): Static<typeof partitionSchema> {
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
    responseBody: strictObject({ brokers: Type.Array(integer) }),
    async handle({ clients }) {
      const { nodes } = await clients.admin.describeCluster();
      return { brokers: nodes.map(({ nodeId }) => nodeId) };
    },
  }),
  operation({
    method: "GET",
    path: "/topics",
    summary: "List topics",
    responseBody: Type.Array(text),
    async handle({ clients }) {
      const topics = await clients.admin.listTopics();
      return topics.filter(({ internal }) => !internal).map(({ name }) => name);
    },
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}",
    summary: "Get a topic",
    responseBody: strictObject({ name: text, configs: mapOf(nullish(text)), partitions: Type.Array(partitionSchema) }),
    async handle(ctx) {
      const topic = await topicOf(ctx);
      const entries = await ctx.clients.admin.describeConfigs({ type: "topic", name: topic.name });
      const configs = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
      return { name: topic.name, configs, partitions: partitionsOf(topic).map(shown) };
    },
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions",
    summary: "List partitions",
    responseBody: Type.Array(partitionSchema),
    handle: async (ctx) => partitionsOf(await topicOf(ctx)).map(shown),
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions/{partition_id}",
    summary: "Get a partition",
    responseBody: partitionSchema,
    handle: async (ctx) => shown(await partitionOf(ctx)),
  }),
  operation({
    method: "GET",
    path: "/topics/{topic_name}/partitions/{partition_id}/offsets",
    summary: "Get the offsets of a partition",
    responseBody: strictObject({ beginning_offset: integer, end_offset: integer }),
    async handle(ctx) {
      const [start, end] = await offsetRangeOf(ctx, await partitionOf(ctx));
      return { beginning_offset: start, end_offset: end };
    },
  }),
];
