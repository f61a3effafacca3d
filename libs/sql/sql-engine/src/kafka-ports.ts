import { type Admin, KafkaClientError, KafkaError, type KafkaErrorCode, withoutAddingReplicas } from "@moldau/client";
import { compiledBytes } from "@moldau/schema-codecs";
import { type RegistryClient, SchemaRegistryError } from "@moldau/serdes";
import type { Ports, RegistryPort, TopicPort } from "./ports";
import { sampleTopic } from "./sample-topic";

/** The ports of a cluster. Requests have the credentials of the given clients, so their ACLs apply. */
export function kafkaPorts(admin: Admin, registry?: RegistryClient): Ports {
  return { topics: topicPort(admin), registry: registry && registryPort(registry) };
}

const RETENTION_UNITS_MS: Readonly<Record<string, number>> = {
  "log.retention.ms": 1,
  "log.retention.minutes": 60_000,
  "log.retention.hours": 3_600_000,
};

function unless(code: KafkaErrorCode): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof KafkaClientError) || error.code !== code) throw error;
  };
}

function topicPort(admin: Admin): TopicPort {
  const describe: TopicPort["describe"] = async (topic) => {
    const described = await admin.describeTopics([topic]).catch(unless(KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
    const [found] = await withoutAddingReplicas(admin, described ?? []);
    return found && { partitions: found.partitions.length, replicas: found.partitions[0]?.replicas.length ?? 1 };
  };
  return {
    describe,
    list: async () => (await admin.listTopics()).flatMap(({ name, internal }) => (internal ? [] : [name])),
    async configs(name) {
      const entries = await admin.describeConfigs({ type: "topic", name });
      const inherited = entries
        .find((entry) => entry.name === "retention.ms")
        ?.synonyms.find(({ name, value }) => name in RETENTION_UNITS_MS && value !== null);
      return {
        values: Object.fromEntries(entries.map((entry) => [entry.name, entry.value ?? undefined])),
        defaultRetentionMs: inherited && Number(inherited.value) * RETENTION_UNITS_MS[inherited.name]!,
      };
    },
    async create(name, { partitions, replicas, isInherited }, configs) {
      const topic = { name, partitions, replicationFactor: replicas, prefersDefaultFactor: isInherited, configs };
      await admin.createTopic(topic).catch(unless(KafkaError.TOPIC_ALREADY_EXISTS));
      // The broker that responds may not know the topic yet.
      return (await describe(name)) ?? { partitions: partitions ?? 1, replicas: replicas ?? 1 };
    },
    delete: (topic) => admin.deleteTopic(topic).catch(unless(KafkaError.UNKNOWN_TOPIC_OR_PARTITION)),
    sample: async (topic, end) => sampleTopic(admin, topic, (await describe(topic))?.partitions ?? 0, end),
  };
}

function unlessMissing(error: unknown): undefined {
  if (!(error instanceof SchemaRegistryError) || error.status !== 404) throw error;
}

/** The port of a schema registry alone. */
export function registryPort(registry: RegistryClient): RegistryPort {
  return {
    async latest(subject) {
      const version = await registry.version(subject).catch(unlessMissing);
      return version && { ...(await registry.withReferences(version, subject)), id: version.id };
    },
    schema: (id, subject) =>
      registry
        .cached(`sql ${id.guid ?? id.id} ${subject}`, {
          async ask() {
            // The producer may have used another subject.
            const schema = (await registry.schema(id, subject).catch(unlessMissing)) ?? (await registry.schema(id));
            return registry.withReferences(schema, schema.subject ?? subject);
          },
          sizeOf: compiledBytes,
        })
        .catch(unlessMissing),
    register: async (subject, { schemaType, schema }) => (await registry.register(subject, { schemaType, schema })).id,
    delete: async (subject) => void (await registry.delete(subject).catch(unlessMissing)),
  };
}
