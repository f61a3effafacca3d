// The drivers of `moldau apply` for the configurations of groups, and for queues. A driver reads one type of resource from the
// cluster, checks a planned change without making it, and writes it.
//
// A queue is a share group with a topic of the same name and a dead-letter topic. Its options are stored as keys of the group's
// configuration, so a KafkaGroup and a KafkaQueue with one name must not set the same key.
import { KafkaError, readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { type Change, type Fields, fieldsFrom, keyOf, type Resource } from "../planner/resource";
import { type Driver, ignoring, newValues } from "./driver";

/** ConfigSource.DYNAMIC_GROUP_CONFIG. */
const GROUP_SOURCE = 8;
export const DEAD_LETTER_KEY = "errors.deadletterqueue.topic.name";
const BACKOFF_MAX_KEY = "moldau.share.retry.backoff.max.ms";
/** A queue with one attempt sets this key instead of the delivery count limit. */
const SINGLE_ATTEMPT_KEY = "moldau.share.single.attempt";
/** The key of the group's configuration that stores each option of a queue. */
export const QUEUE_KEYS = {
  attempts: "share.delivery.count.limit",
  backoffMs: "moldau.share.retry.backoff.ms",
  orderByKey: "moldau.share.order.by.key",
};

/** What `createQueue` sets besides the queue's options. */
export const queuePresets = (name: string): Fields => ({
  "share.auto.offset.reset": "earliest",
  "share.isolation.level": "read_committed",
  "errors.deadletterqueue.copy.record.enable": "true",
  [DEAD_LETTER_KEY]: `dlq.${name}`,
});

/** The keys of a group that its queue sets. */
export const keysOfQueue = (name: string): string[] => [
  ...Object.keys(queuePresets(name)),
  ...Object.values(QUEUE_KEYS),
  BACKOFF_MAX_KEY,
  SINGLE_ATTEMPT_KEY,
];

/** Reads a group's configuration. `own` has the values that are set for the group, and `all` also has the defaults. */
async function valuesOf(admin: Admin, name: string): Promise<{ own: Fields; all: Fields }> {
  const entries = await admin.describeConfigs({ type: "group", name });
  const fields = (some: typeof entries) =>
    fieldsFrom(Object.fromEntries(some.map((entry) => [entry.name, entry.value])));
  return { own: fields(entries.filter(({ source }) => source === GROUP_SOURCE)), all: fields(entries) };
}

async function listGroups(admin: Admin): Promise<string[]> {
  const groups = await admin.listConfigResources(["group"]).catch(ignoring(KafkaError.UNSUPPORTED_VERSION));
  return (groups ?? []).map(({ name }) => name);
}

export function groupDriver(admin: Admin): Driver {
  const write = (change: Change, validateOnly: boolean) =>
    admin.alterConfigs({ type: "group", name: change.name }, newValues(change), { validateOnly });
  return {
    list: () => listGroups(admin),
    async read(name) {
      const { own } = await valuesOf(admin, name);
      return Object.keys(own).length > 0 ? { fields: own } : undefined;
    },
    check: (change) => write(change, true),
    write: (change) => write(change, false),
  };
}

export function queueDriver(admin: Admin, declared: ReadonlyMap<string, Resource>): Driver {
  const groupFields = (name: string) => declared.get(keyOf({ type: "group", name }))?.fields ?? {};
  const topicConfig = (name: string) =>
    admin.describeConfigs({ type: "topic", name }).catch(ignoring(KafkaError.UNKNOWN_TOPIC_OR_PARTITION));

  async function remove(name: string, validateOnly: boolean): Promise<void> {
    const { own } = await valuesOf(admin, name);
    const keys = [...Object.keys(queuePresets(name)), ...Object.values(QUEUE_KEYS), SINGLE_ATTEMPT_KEY].filter(
      (key) => key in own && !(key in groupFields(name)),
    );
    await admin.alterConfigs({ type: "group", name }, Object.fromEntries(keys.map((key) => [key, null])), {
      validateOnly,
    });
  }

  return {
    list: () => listGroups(admin),

    async read(name, resource) {
      const { own, all } = await valuesOf(admin, name);
      const duplicate = Object.entries(QUEUE_KEYS).find(
        ([field, key]) => resource?.fields[field] && key in groupFields(name),
      );
      if (duplicate) {
        const [field, key] = duplicate;
        throw new Error(`${field} is also declared as ${key} of a KafkaGroup; keep one of them`);
      }
      const isSetUp = Object.keys(queuePresets(name)).every((key) => key in own) && own[DEAD_LETTER_KEY];
      if (!isSetUp || (resource && !(await topicConfig(own[DEAD_LETTER_KEY]!)))) return undefined;
      const { attempts, backoffMs, orderByKey } = QUEUE_KEYS;
      // Apache Kafka has neither a backoff nor an order by key.
      return {
        fields: fieldsFrom({
          attempts: all[SINGLE_ATTEMPT_KEY] === "true" ? 1 : all[attempts],
          backoffMs: all[backoffMs] ?? 0,
          orderByKey: all[orderByKey] ?? false,
        }),
      };
    },

    async check(change) {
      const { name } = change;
      if (change.action === "delete") return remove(name, true);
      const { all } = await valuesOf(admin, name);
      const policy =
        declared.get(keyOf({ type: "topic", name }))?.fields["cleanup.policy"] ??
        (await topicConfig(name))?.find((entry) => entry.name === "cleanup.policy")?.value;
      if (readCleanupPolicy(policy).compacts)
        throw new Error("its topic is compacted, which deletes jobs; declare cleanup.policy: delete");
      const values = { ...change.declared!.fields, ...newValues(change) };
      if (!(QUEUE_KEYS.backoffMs in all) && (values.backoffMs !== "0" || values.orderByKey === "true")) {
        throw new Error("a backoff and an order by key require Moldau; with Apache Kafka, declare backoffMs: 0");
      }
      // The broker validates the group configuration that `createQueue` would write.
      const isSingle = values.attempts === "1";
      const settings = Object.entries(QUEUE_KEYS)
        .filter(([field, key]) => key in all && !(field === "attempts" && isSingle))
        .map(([field, key]) => [key, values[field]] as const);
      if (isSingle || all[SINGLE_ATTEMPT_KEY] === "true") settings.push([SINGLE_ATTEMPT_KEY, String(isSingle)]);
      if (Number(values.backoffMs) > Number(all[BACKOFF_MAX_KEY])) settings.push([BACKOFF_MAX_KEY, values.backoffMs]);
      await admin.alterConfigs(
        { type: "group", name },
        fieldsFrom({ ...queuePresets(name), ...Object.fromEntries(settings) }),
        { validateOnly: true },
      );
    },

    async write(change) {
      if (change.action === "delete") return remove(change.name, false);
      const { fields, initial } = change.declared!;
      const texts = fieldsFrom({ replicationFactor: initial?.replicas, ...fields, ...newValues(change) });
      const options = Object.entries(texts).map(([key, text]) => [key, JSON.parse(text) as unknown] as const);
      await admin.createQueue({ name: change.name, ...Object.fromEntries(options) });
    },
  };
}
