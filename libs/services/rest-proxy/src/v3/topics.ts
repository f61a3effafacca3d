// Version 3: topics.
import { setTimeout as delay } from "node:timers/promises";
import type { TopicDescription } from "@moldau/client";
import { HttpError, Reply } from "@moldau/services-kit";
import { topicOf } from "../api/look-up";
import { type Asked, operation } from "../api/operation";
import { between, flag, index, integer, list, map, name, object, optional, setting, text } from "../api/shape";
import type { ValueOf } from "../api/shape";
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
const ADDS_RIGHTS = "true adds the caller's rights.";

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
    authorized_operations: list(text),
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

const brokerIds = list(index, { minItems: 1 });
const newTopic = object({
  topic_name: name,
  partitions_count: optional(between(-1, 2 ** 31 - 1)),
  replication_factor: optional(between(-1, 2 ** 15 - 1)),
  replicas_assignments: optional(map(brokerIds)),
  configs: optional(list(object({ name, value: optional(setting) }))),
  validate_only: optional(flag),
});

export const topicOperations = [
  topics.list(
    { path: `${CLUSTER}/topics`, summary: "List topics", query: { includeAuthorizedOperations: ADDS_RIGHTS } },
    async (asked) => {
      const all = (await asked.clients.admin.describeTopics()).filter(({ internal }) => !internal);
      return withRightsIf("includeAuthorizedOperations", asked, all.map(summaryOf));
    },
  ),
  topics.get(
    { path: TOPIC, summary: "Get a topic", query: { include_authorized_operations: ADDS_RIGHTS } },
    async (asked) =>
      (await withRightsIf("include_authorized_operations", asked, [summaryOf(await topicOf(asked))]))[0]!,
  ),
  operation({
    method: "POST",
    path: `${CLUSTER}/topics`,
    summary: "Create a topic",
    body: newTopic,
    answers: topics.shape,
    statuses: [201, 200],
    handle: create,
  }),
  operation({
    method: "PATCH",
    path: TOPIC,
    summary: "Add partitions",
    body: object({ partitions_count: index }),
    answers: topics.shape,
    async handle(asked) {
      const expected = { ...summaryOf(await topicOf(asked)), partitions: asked.body.partitions_count };
      await asked.clients.admin.createPartitions(expected.name, expected.partitions);
      return topics.show(asked, await onceKnown(asked, expected));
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
async function withRightsIf(parameter: string, { query, clients }: Asked, all: Topic[]): Promise<Topic[]> {
  if (query.get(parameter)?.toLowerCase() !== "true") return all;
  const rights = await clients.admin.authorizedOperations(all.map((topic) => topic.name));
  return all.map((topic) => ({ allowed: rights.topics.get(topic.name), ...topic }));
}

async function create(asked: Asked<ValueOf<typeof newTopic>>): Promise<Reply> {
  const { body } = asked;
  const assignments = assignmentsOf(body);
  const configs = (body.configs ?? []).flatMap(({ name: key, value = null }) =>
    value === null ? [] : [[key, `${value}`]],
  );
  await asked.clients.admin.createTopic({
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
  if (body.validate_only) return Reply.json(200, topics.show(asked, expected));
  const location = Address.ofCluster(asked).child("topic", expected.name).url;
  return Reply.json(201, topics.show(asked, await onceKnown(asked, expected)), { location });
}

function assignmentsOf(body: ValueOf<typeof newTopic>): number[][] {
  const entries = Object.entries(body.replicas_assignments ?? {});
  if (entries.length > 0 && (body.partitions_count || body.replication_factor)) {
    throw new HttpError(400, "replicas_assignments takes the place of partitions_count and replication_factor");
  }
  // JavaScript sorts numeric keys.
  if (entries.every(([partition], i) => partition === String(i))) return entries.map(([, brokers]) => brokers);
  throw new HttpError(400, "replicas_assignments must number the partitions from 0 on, without a gap");
}

/** Brokers hear of a change a moment after the controller. It has happened even if the caller may not see the topic. */
async function onceKnown(asked: Asked, expected: Topic): Promise<Topic> {
  for (let look = 0; look < LOOKS_MAX; look++) {
    const topic = await topicOf(asked, expected.name).catch((error: Error) => error);
    if (!(topic instanceof Error) && topic.partitions.length >= expected.partitions) return summaryOf(topic);
    if (topic instanceof Error && !(topic instanceof HttpError)) break;
    await delay(LOOK_AGAIN_MS);
  }
  return expected;
}

function summaryOf({ name, internal, partitions }: TopicDescription): Topic {
  return { name, internal, partitions: partitions.length, replicas: partitions[0]?.replicas.length ?? 0 };
}
