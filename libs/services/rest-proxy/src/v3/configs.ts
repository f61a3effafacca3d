// Version 3: the configuration of a topic, of a broker, and of all brokers. The three have the same operations.
import type { ConfigEntry, ConfigResourceName } from "@moldau/client";
import { HttpError, Reply } from "@moldau/services-kit";
import { forEachLimited } from "@moldau/timers";
import { nullish, type Static, strictObject, stringEnum, Type } from "@moldau/validation";
import { found, httpErrorOf } from "../api/errors";
import { type RequestContext, type Operation, operation } from "../api/operation";
import { configValue, flag, integer, name, text } from "../api/fields";
import { brokerOf, brokersOf } from "./clusters";
import { BROKER, CLUSTER, type Resource, resource, TOPIC } from "./resource";

type Entry = ConfigEntry & { owner: string };

/** The sources, by their number in DescribeConfigs. */
const sources = [
  "UNKNOWN",
  "DYNAMIC_TOPIC_CONFIG",
  "DYNAMIC_BROKER_CONFIG",
  "DYNAMIC_DEFAULT_BROKER_CONFIG",
  "STATIC_BROKER_CONFIG",
  "DEFAULT_CONFIG",
  "DYNAMIC_BROKER_LOGGER_CONFIG",
];
const PARALLEL_MAX = 32;

const synonym = { name: text, value: nullish(text), source: stringEnum(sources) };
const fields = {
  ...synonym,
  is_default: flag,
  is_read_only: flag,
  is_sensitive: flag,
  synonyms: Type.Array(strictObject(synonym)),
};

function synonymOf({ name, value, source }: ConfigEntry["synonyms"][number]) {
  return { name, value, source: sources[source] ?? "UNKNOWN" };
}

function fieldsOf(entry: Entry) {
  return {
    ...synonymOf(entry),
    is_default: entry.isDefault,
    is_read_only: entry.readOnly,
    is_sensitive: entry.sensitive,
    synonyms: entry.synonyms.map(synonymOf),
  };
}

const ofTopic = resource("KafkaTopicConfig", { topic_name: text, ...fields }, (entry: Entry, cluster) => ({
  at: cluster.child("topic", entry.owner).child("config", entry.name),
  topic_name: entry.owner,
  ...fieldsOf(entry),
}));
const ofBroker = resource("KafkaBrokerConfig", { broker_id: integer, ...fields }, (entry: Entry, cluster) => ({
  at: cluster.child("broker", entry.owner).child("config", entry.name),
  broker_id: Number(entry.owner),
  ...fieldsOf(entry),
}));
const ofCluster = resource("KafkaClusterConfig", { config_type: text, ...fields }, (entry: Entry, cluster) => ({
  at: cluster.child("broker-config", entry.name),
  config_type: "BROKER",
  ...fieldsOf(entry),
}));

const change = strictObject({ name, value: nullish(configValue), operation: nullish(stringEnum(["SET", "DELETE"])) });
const changesOfTopics = strictObject({
  data: Type.Array(strictObject({ topic_name: name, configs: Type.Array(change) })),
  validate_only: nullish(flag),
});

export const configOperations = [
  operation({
    method: "POST",
    path: `${CLUSTER}/topics/-/configs:alter`,
    summary: "Change the configs of several topics",
    body: changesOfTopics,
    responseBody: strictObject({
      failures: Type.Array(strictObject({ topic_name: text, error_code: integer, message: text })),
    }),
    statuses: [204, 207],
    handle: alterTopics,
  }),
  ...operationsOf(ofTopic, { path: `${TOPIC}/configs`, title: "topic" }, async ({ params }) => ({
    type: "topic",
    name: params.topic_name!,
  })),
  ...operationsOf(ofBroker, { path: `${BROKER}/configs`, title: "broker" }, async (ctx) => ({
    type: "broker",
    name: String((await brokerOf(ctx)).nodeId),
  })),
  ...operationsOf(ofCluster, { path: `${CLUSTER}/broker-configs`, title: "cluster" }, async () => ({
    type: "broker",
    name: "",
  })),
  ofTopic.list({ path: `${CLUSTER}/topics/-/configs`, summary: "List the configs of all topics" }, entriesOfAllTopics),
  ofBroker.list({ path: `${CLUSTER}/brokers/-/configs`, summary: "List the configs of all brokers" }, async (ctx) => {
    const brokers = await brokersOf(ctx);
    const each = brokers.map(({ nodeId }) => entriesOf(ctx, { type: "broker", name: String(nodeId) }));
    return (await Promise.all(each)).flat();
  }),
];

function operationsOf(
  configs: Resource<Entry>,
  { path, title }: { path: string; title: string },
  ownerOf: (ctx: RequestContext) => Promise<ConfigResourceName>,
): Operation[] {
  const all = async (ctx: RequestContext): Promise<Entry[]> => entriesOf(ctx, await ownerOf(ctx));
  const alter = async (
    ctx: RequestContext,
    changes: Record<string, string | null>,
    validateOnly = false,
  ): Promise<void> => ctx.clients.admin.alterConfigs(await ownerOf(ctx), changes, { validateOnly });
  return [
    configs.list({ path, summary: `List ${title} configs` }, all),
    configs.get({ path: `${path}/{name}`, summary: `Get a ${title} config` }, async (ctx) => {
      const entry = (await all(ctx)).find((each) => each.name === ctx.params.name);
      return found(entry, `Config ${ctx.params.name}`);
    }),
    operation({
      method: "PUT",
      path: `${path}/{name}`,
      summary: `Set a ${title} config`,
      body: strictObject({ value: configValue }),
      handle: (ctx) => alter(ctx, { [ctx.params.name!]: String(ctx.body.value) }),
    }),
    operation({
      method: "DELETE",
      path: `${path}/{name}`,
      summary: `Reset a ${title} config`,
      handle: (ctx) => alter(ctx, { [ctx.params.name!]: null }),
    }),
    operation({
      method: "POST",
      path: `${path}:alter`,
      summary: `Change several ${title} configs`,
      body: strictObject({ data: Type.Array(change), validate_only: nullish(flag) }),
      handle: (ctx) => alter(ctx, changesOf(ctx.body.data), ctx.body.validate_only ?? false),
    }),
  ];
}

/** Converts the request's changes to the client's form, in which null resets a key. */
function changesOf(changes: readonly Static<typeof change>[]): Record<string, string | null> {
  return Object.fromEntries(
    changes.map(({ name: key, value = null, operation: kind }) => {
      if (kind === "DELETE") return [key, null];
      if (value === null) throw new HttpError(400, `${key} needs a value, or the operation DELETE`);
      return [key, String(value)];
    }),
  );
}

/** A mistake in the request changes nothing. After that, each topic succeeds or fails on its own. */
async function alterTopics({ clients, body }: RequestContext<Static<typeof changesOfTopics>>): Promise<Reply | void> {
  const wanted = new Map(body.data.map(({ topic_name, configs }) => [topic_name, changesOf(configs)]));
  if (wanted.size < body.data.length)
    throw new HttpError(400, "a topic is named twice; specify its configs in one entry");
  const options = { validateOnly: body.validate_only ?? false };
  const failures = await flatMapLimited([...wanted], async ([topic, changes]) => {
    try {
      await clients.admin.alterConfigs({ type: "topic", name: topic }, changes, options);
      return [];
    } catch (error) {
      const { code, message } = httpErrorOf(error, "v3");
      return [{ topic_name: topic, error_code: code, message }];
    }
  });
  return failures.length === 0 ? undefined : Reply.json(207, { failures });
}

async function entriesOf({ clients }: RequestContext, owner: ConfigResourceName): Promise<Entry[]> {
  const entries = await clients.admin.describeConfigs(owner);
  return entries.map((entry) => ({ owner: owner.name, ...entry })).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns the configurations of all topics. It omits topics that are deleted meanwhile, or whose configuration the caller may
 * not see.
 */
async function entriesOfAllTopics(ctx: RequestContext): Promise<Entry[]> {
  const topics = (await ctx.clients.admin.listTopics()).filter(({ internal }) => !internal);
  const skip = (error: unknown): Entry[] => {
    if ([403, 404].includes(httpErrorOf(error, "v3").status)) return [];
    throw error;
  };
  return flatMapLimited(topics, ({ name }) => entriesOf(ctx, { type: "topic", name }).catch(skip));
}

/** Works like `flatMap`, with a limited number of requests at a time. */
async function flatMapLimited<Item, Found>(
  items: readonly Item[],
  request: (item: Item) => Promise<Found[]>,
): Promise<Found[]> {
  const found: Found[][] = items.map(() => []);
  await forEachLimited(items.entries(), PARALLEL_MAX, async ([index, item]) => (found[index] = await request(item)));
  return found.flat();
}
