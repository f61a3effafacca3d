// Version 3: topics.
import { setTimeout as delay } from "node:timers/promises";
import type { TopicDescription } from "@moldau/client";
import { HttpError, Reply } from "@moldau/services-kit";
import { nullish, type Static, strictObject, Type } from "@moldau/validation";
import { topicOf } from "../api/look-up";
import { type RequestContext, operation } from "../api/operation";
import { configValue, flag, index, integer, mapOf, name, text } from "../api/fields";
import { Address, CLUSTER, constantOf, link, resource, TOPIC } from "./resource";

interface Topic {
  readonly name: string;
  readonly internal: boolean;
  readonly partitions: number;
  readonly replicas: number;
  readonly allowed?: readonly string[];
}

const LOOK_AGAIN_MS = 50;
const LOOKS_MAX = 10;
const AUTHORIZED_OPERATIONS_QUERY = "true adds the caller's authorized operations.";

const topics = resource(
  "KafkaTopic",
  {
    topic_name: text,
    is_internal: flag,
    replication_factor: integer,
    partitions_count: integer,
    partitions: link,
    configs: link,
    partition_reassignments: link,
    authorized_operations: Type.Array(text),
  },
  (topic: Topic, cluster) => {
    const at = cluster.child("topic", topic.name);
    return {
      at,
      topic_name: topic.name,
      is_internal: topic.internal,
      replication_factor: topic.replicas,
      partitions_count: topic.partitions,
      partitions: at.link("partitions"),
      configs: at.link("configs"),
      partition_reassignments: at.link("partitions/-/reassignment"),
      authorized_operations: topic.allowed?.map(constantOf) ?? [],
    };
  },
);

const brokerIds = Type.Array(index, { minItems: 1 });
const newTopic = strictObject({
  topic_name: name,
  partitions_count: nullish(Type.Integer({ minimum: -1, maximum: 2 ** 31 - 1 })),
  replication_factor: nullish(Type.Integer({ minimum: -1, maximum: 2 ** 15 - 1 })),
  replicas_assignments: nullish(mapOf(brokerIds)),
  configs: nullish(Type.Array(strictObject({ name, value: nullish(configValue) }))),
  validate_only: nullish(flag),
});

export const topicOperations = [
  topics.list(
    {
      path: `${CLUSTER}/topics`,
      summary: "List topics",
      query: { includeAuthorizedOperations: AUTHORIZED_OPERATIONS_QUERY },
    },
    async (ctx) => {
      const all = (await ctx.clients.admin.describeTopics()).filter(({ internal }) => !internal);
      return withOperationsIf("includeAuthorizedOperations", ctx, all.map(summaryOf));
    },
  ),
  topics.get(
    { path: TOPIC, summary: "Get a topic", query: { include_authorized_operations: AUTHORIZED_OPERATIONS_QUERY } },
    async (ctx) => (await withOperationsIf("include_authorized_operations", ctx, [summaryOf(await topicOf(ctx))]))[0]!,
  ),
  operation({
    method: "POST",
    path: `${CLUSTER}/topics`,
    summary: "Create a topic",
    body: newTopic,
    responseBody: topics.schema,
    statuses: [201, 200],
    handle: create,
  }),
  operation({
    method: "PATCH",
    path: TOPIC,
    summary: "Add partitions",
    body: strictObject({ partitions_count: index }),
    responseBody: topics.schema,
    async handle(ctx) {
      const expected = { ...summaryOf(await topicOf(ctx)), partitions: ctx.body.partitions_count };
      await ctx.clients.admin.createPartitions(expected.name, expected.partitions);
      return topics.show(ctx, await onceKnown(ctx, expected));
    },
  }),
  operation({
    method: "DELETE",
    path: TOPIC,
    summary: "Delete a topic",
    handle: ({ clients, params }) => clients.admin.deleteTopic(params.topic_name!),
  }),
];

/** Confluent's API spells the parameter in two ways, for the list and for one topic. */
async function withOperationsIf(parameter: string, { query, clients }: RequestContext, all: Topic[]): Promise<Topic[]> {
  if (query.get(parameter)?.toLowerCase() !== "true") return all;
  const authorized = await clients.admin.authorizedOperations(all.map((topic) => topic.name));
  return all.map((topic) => ({ allowed: authorized.topics.get(topic.name), ...topic }));
}

async function create(ctx: RequestContext<Static<typeof newTopic>>): Promise<Reply> {
  const { body } = ctx;
  const assignments = assignmentsOf(body);
  const configs = (body.configs ?? []).flatMap(({ name: key, value = null }) =>
    value === null ? [] : [[key, `${value}`]],
  );
  await ctx.clients.admin.createTopic({
    name: body.topic_name,
    partitions: body.partitions_count ?? undefined,
    replicationFactor: body.replication_factor ?? undefined,
    assignments,
    configs: Object.fromEntries(configs) as Record<string, string>,
    validateOnly: body.validate_only ?? false,
  });
  const expected = {
    name: body.topic_name,
    internal: false,
    partitions: body.partitions_count ?? assignments.length,
    replicas: body.replication_factor ?? assignments[0]?.length ?? 0,
  };
  if (body.validate_only) return Reply.json(200, topics.show(ctx, expected));
  const location = Address.ofCluster(ctx).child("topic", expected.name).url;
  return Reply.json(201, topics.show(ctx, await onceKnown(ctx, expected)), { location });
}

function assignmentsOf(body: Static<typeof newTopic>): number[][] {
  const entries = Object.entries(body.replicas_assignments ?? {});
  if (entries.length > 0 && (body.partitions_count || body.replication_factor)) {
    throw new HttpError(400, "replicas_assignments takes the place of partitions_count and replication_factor");
  }
  // JavaScript sorts numeric keys.
  if (entries.every(([partition], i) => partition === String(i))) return entries.map(([, brokers]) => brokers);
  throw new HttpError(400, "replicas_assignments must number the partitions from 0 on, without a gap");
}

/**
 * Waits briefly until the metadata show a change, because brokers learn of it after the controller. The change has succeeded
 * even if the caller may not describe the topic.
 */
async function onceKnown(ctx: RequestContext, expected: Topic): Promise<Topic> {
  for (let look = 0; look < LOOKS_MAX; look++) {
    const topic = await topicOf(ctx, expected.name).catch((error: Error) => error);
    if (!(topic instanceof Error) && topic.partitions.length >= expected.partitions) return summaryOf(topic);
    if (topic instanceof Error && !(topic instanceof HttpError)) break;
    await delay(LOOK_AGAIN_MS);
  }
  return expected;
}

function summaryOf({ name, internal, partitions }: TopicDescription): Topic {
  return { name, internal, partitions: partitions.length, replicas: partitions[0]?.replicas.length ?? 0 };
}
