// Version 2: consumer instances. Source: ConsumersResource, KafkaConsumerState.
import { randomUUID } from "node:crypto";
import type { TopicPartitionName } from "@moldau/client";
import { HttpError, type Reply } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { nullish, strictObject, stringEnum, Type } from "@moldau/validation";
import { Code } from "../api/errors";
import { findTopic } from "../api/look-up";
import { type RequestContext, type Operation, operation } from "../api/operation";
import { anything, index, integer, name, offset, text } from "../api/fields";
import type { Instance, Position } from "../consumers/instance";
import { timeOf } from "../records/formats";
import { instanceRequest, settingsOf } from "./instance-settings";
import { sendRecords } from "./send-records";

const TOPICS_MAX = 1_000;

const place = { topic: name, partition: index };
const partitions = strictObject({ partitions: Type.Array(Type.Object(place)) });
/** Additional fields are allowed, so that a caller can send back a record as it received it. */
const offsets = Type.Array(Type.Object({ ...place, offset, metadata: nullish(text) }));
const timestamps = Type.Array(Type.Object({ ...place, timestamp: text }));

/** An operation that runs at the proxy which has the instance, after the instance's earlier requests. */
function onInstance<Body = undefined, Result = void>(
  definition: Omit<Operation<Body, Result>, "handle">,
  work: (instance: Instance, ctx: RequestContext<Body>) => Promise<NoInfer<Result> | Reply | void> | NoInfer<Result>,
): Operation {
  return operation<Body, Result>({
    ...definition,
    path: `/consumers/{group}/instances/{instance}/${definition.path}`,
    handle: (ctx) => ctx.instances.atOwner(ctx, (instance) => instance.enqueue(async () => work(instance, ctx))),
  });
}

export const consumerOperations = [
  operation({
    method: "POST",
    path: "/consumers/{group}",
    summary: "Create a consumer instance",
    body: nullish(instanceRequest),
    responseBody: strictObject({ instance_id: text, base_uri: text }),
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
    handle: (ctx) => ctx.instances.atOwner(ctx, (instance) => instance.delete()),
  }),
  onInstance(
    {
      method: "POST",
      path: "subscription",
      summary: "Subscribe",
      body: strictObject({ topics: nullish(Type.Array(name, { maxItems: TOPICS_MAX })), topic_pattern: nullish(name) }),
    },
    async (instance, { body: { topics, topic_pattern: pattern }, clients }) => {
      if (topics && pattern) throw new HttpError(Code.ILLEGAL_STATE, "specify topics or topic_pattern, not both");
      if (pattern) return instance.subscribeToPattern(pattern, clients.admin);
      if (!topics) throw new HttpError(422, "specify topics or topic_pattern");
      // A topic may be created later. An unauthorized topic, however, would appear empty forever.
      await Promise.all(topics.map((topic) => findTopic(clients.admin, topic)));
      return topics.length === 0 ? instance.unsubscribe() : instance.subscribe(topics);
    },
  ),
  onInstance(
    {
      method: "GET",
      path: "subscription",
      summary: "Get the subscription",
      responseBody: strictObject({ topics: Type.Array(text) }),
    },
    (instance) => ({ topics: instance.topics ?? [] }),
  ),
  onInstance({ method: "DELETE", path: "subscription", summary: "Unsubscribe" }, (instance) => instance.unsubscribe()),
  onInstance(
    { method: "POST", path: "assignments", summary: "Assign partitions", body: partitions },
    (instance, { body }) => instance.assign(body.partitions),
  ),
  onInstance(
    { method: "GET", path: "assignments", summary: "Get the assigned partitions", responseBody: partitions },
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
      formatIn: "response",
      responseBody: Type.Array(
        strictObject({
          ...place,
          offset,
          timestamp: integer,
          key: anything,
          key_format: nullish(stringEnum(["binary"])),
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
      body: nullish(strictObject({ offsets: nullish(offsets) })),
      responseBody: Type.Array(anything, { maxItems: 0 }),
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
      body: nullish(partitions),
      responseBody: strictObject({ offsets }),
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
      body: strictObject({ offsets: nullish(offsets), timestamps: nullish(timestamps) }),
    },
    async (instance, ctx) => {
      const positions: Position[] = [...(ctx.body.offsets ?? [])];
      // Of several times for one partition, the last counts.
      const timed = new Map(
        (ctx.body.timestamps ?? []).map((each) => [partitionName(each), { ...each, ms: timeOf(each.timestamp) }]),
      );
      for (const [ms, wanted] of Map.groupBy(timed.values(), (each) => each.ms)) {
        const found = await positionsAt(ms, wanted, instance, ctx);
        const beyond = found.filter(({ offset }) => offset < 0);
        for (const each of found) if (each.offset >= 0) positions.push(each);
        if (beyond.length > 0) positions.push(...(await positionsAt("latest", beyond, instance, ctx)));
      }
      instance.seek(positions);
    },
  ),
  ...(["beginning", "end"] as const).map((edge) =>
    onInstance(
      { method: "POST", path: `positions/${edge}`, summary: `Seek to the ${edge}`, body: partitions },
      async (instance, ctx) => {
        const wanted = ctx.body.partitions.length > 0 ? ctx.body.partitions : instance.assignment();
        instance.seek(await positionsAt(edge === "end" ? "latest" : "earliest", wanted, instance, ctx));
      },
    ),
  ),
];

/** Looks the offsets up immediately. A lookup at the next read would skip what is written until then. */
async function positionsAt(
  time: number | "earliest" | "latest",
  wanted: readonly TopicPartitionName[],
  instance: Instance,
  { clients }: RequestContext,
): Promise<Position[]> {
  instance.checkAssigned(wanted);
  const at = await clients.admin.listOffsets(wanted, time, { isolation: instance.settings.isolation });
  return wanted.map((each) => ({ ...each, offset: at.get(partitionName(each)) ?? -1 }));
}
