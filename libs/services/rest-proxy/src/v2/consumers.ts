// Version 2: consumer instances. Source: ConsumersResource, KafkaConsumerState.
import { randomUUID } from "node:crypto";
import type { TopicPartitionName } from "@moldau/client";
import { HttpError, type Reply } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { Code } from "../api/errors";
import { findTopic } from "../api/look-up";
import { type Asked, type Operation, operation } from "../api/operation";
import { anything, index, integer, list, name, object, offset, oneOf, optional, text } from "../api/shape";
import type { Instance, Position } from "../consumers/instance";
import { timeOf } from "../records/formats";
import { instanceRequest, settingsOf } from "./instance-settings";
import { sendRecords } from "./send-records";

const TOPICS_MAX = 1_000;

const place = { topic: name, partition: index };
const partitions = object({ partitions: list(object(place, { isOpen: true })) });
/** Open, so that a caller can send back a record as it got it. */
const offsets = list(object({ ...place, offset, metadata: optional(text) }, { isOpen: true }));
const timestamps = list(object({ ...place, timestamp: text }, { isOpen: true }));

/** An operation that runs at the proxy which has the instance, after the instance's earlier requests. */
function onInstance<Body = undefined, Answer = void>(
  definition: Omit<Operation<Body, Answer>, "handle">,
  work: (instance: Instance, asked: Asked<Body>) => Promise<NoInfer<Answer> | Reply | void> | NoInfer<Answer>,
): Operation {
  return operation<Body, Answer>({
    ...definition,
    path: `/consumers/{group}/instances/{instance}/${definition.path}`,
    handle: (asked) => asked.instances.atOwner(asked, (instance) => instance.inTurn(async () => work(instance, asked))),
  });
}

export const consumerOperations = [
  operation({
    method: "POST",
    path: "/consumers/{group}",
    summary: "Create a consumer instance",
    body: optional(instanceRequest),
    answers: object({ instance_id: text, base_uri: text }),
    async handle({ instances, caller, params, body, origin }) {
      const group = params.group!;
      const id = body?.id ?? body?.name ?? `rest-consumer-${randomUUID()}`;
      const path = ["consumers", group, "instances", id].map(encodeURIComponent).join("/");
      await instances.create(caller, { group, name: id, ...settingsOf(body ?? {}) });
      return { instance_id: id, base_uri: `${origin}/${path}` };
    },
  }),
  operation({
    method: "DELETE",
    path: "/consumers/{group}/instances/{instance}",
    summary: "Delete a consumer instance",
    handle: (asked) => asked.instances.atOwner(asked, (instance) => instance.close()),
  }),
  onInstance(
    {
      method: "POST",
      path: "subscription",
      summary: "Subscribe",
      body: object({ topics: optional(list(name, { maxItems: TOPICS_MAX })), topic_pattern: optional(name) }),
    },
    async (instance, { body: { topics, topic_pattern: pattern }, clients }) => {
      if (topics && pattern) throw new HttpError(Code.ILLEGAL_STATE, "give topics or topic_pattern, not both");
      if (pattern) return instance.subscribeToPattern(pattern, clients.admin);
      if (!topics) throw new HttpError(422, "give topics or topic_pattern");
      // A topic may come later. One that the caller may not see would look empty for ever.
      await Promise.all(topics.map((topic) => findTopic(clients.admin, topic)));
      return topics.length === 0 ? instance.unsubscribe() : instance.subscribe(topics);
    },
  ),
  onInstance(
    { method: "GET", path: "subscription", summary: "Get the subscription", answers: object({ topics: list(text) }) },
    (instance) => ({ topics: instance.topics ?? [] }),
  ),
  onInstance({ method: "DELETE", path: "subscription", summary: "Unsubscribe" }, (instance) => instance.unsubscribe()),
  onInstance(
    { method: "POST", path: "assignments", summary: "Assign partitions", body: partitions },
    (instance, { body }) => instance.assign(body.partitions),
  ),
  onInstance(
    { method: "GET", path: "assignments", summary: "Get the assigned partitions", answers: partitions },
    (instance) => ({ partitions: instance.assignment() }),
  ),
  onInstance(
    {
      method: "GET",
      path: "records",
      summary: "Read records",
      query: {
        timeout: "How long to wait for records, in ms.",
        max_bytes: "Limit for keys and values together. A larger record comes alone.",
      },
      formatIn: "answer",
      answers: list(
        object({
          ...place,
          offset,
          timestamp: integer,
          key: anything,
          key_format: optional(oneOf(["binary"])),
          value: anything,
        }),
      ),
    },
    sendRecords,
  ),
  onInstance(
    {
      method: "POST",
      path: "offsets",
      summary: "Commit offsets",
      body: optional(object({ offsets: optional(offsets) })),
      answers: list(anything, { maxItems: 0 }),
    },
    async (instance, { body }) => {
      // The caller names the last record that it has handled; Kafka keeps the next one.
      const next = body?.offsets?.map(({ topic, partition, offset: last, metadata }) => {
        return { topic, partition, offset: last + 1, metadata: metadata ?? "" };
      });
      await instance.commit(next);
      return [];
    },
  ),
  onInstance(
    {
      method: "GET",
      path: "offsets",
      summary: "Get committed offsets",
      // Many HTTP clients cannot send a body with GET; they get all of the group's offsets.
      body: optional(partitions),
      answers: object({ offsets }),
    },
    async (_instance, { body, clients, params }) => {
      const wanted = body && new Set(body.partitions.map(partitionName));
      const all = await clients.admin.committedOffsets(params.group!);
      const chosen = all.filter((each) => each.offset >= 0 && (wanted?.has(partitionName(each)) ?? true));
      return {
        offsets: chosen.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata })),
      };
    },
  ),
  onInstance(
    {
      method: "POST",
      path: "positions",
      summary: "Seek to offsets or times",
      body: object({ offsets: optional(offsets), timestamps: optional(timestamps) }),
    },
    async (instance, asked) => {
      const positions: Position[] = [...(asked.body.offsets ?? [])];
      for (const each of asked.body.timestamps ?? []) {
        const [at] = await positionsAt(timeOf(each.timestamp), [each], instance, asked);
        positions.push(...(at!.offset >= 0 ? [at!] : await positionsAt("latest", [each], instance, asked)));
      }
      instance.seek(positions);
    },
  ),
  ...(["beginning", "end"] as const).map((edge) =>
    onInstance(
      { method: "POST", path: `positions/${edge}`, summary: `Seek to the ${edge}`, body: partitions },
      async (instance, asked) => {
        const wanted = asked.body.partitions.length > 0 ? asked.body.partitions : instance.assignment();
        instance.seek(await positionsAt(edge === "end" ? "latest" : "earliest", wanted, instance, asked));
      },
    ),
  ),
];

/** Looked up now and not at the next read, which would skip what is written until then. */
async function positionsAt(
  time: number | "earliest" | "latest",
  wanted: readonly TopicPartitionName[],
  instance: Instance,
  { clients }: Asked,
): Promise<Position[]> {
  instance.checkAssigned(wanted);
  const at = await clients.admin.listOffsets(wanted, time, { isolation: instance.settings.isolation });
  return wanted.map((each) => ({ ...each, offset: at.get(partitionName(each)) ?? -1 }));
}
