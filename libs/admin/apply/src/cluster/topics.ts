// The driver of `moldau apply` for topics. A driver reads one type of resource from the cluster, checks a planned change
// without making it, and writes it. A topic's fields are `partitions`, `replicas` and its configuration keys. A change of
// `replicas` starts a reassignment.
import { hasCode, KafkaError, nearestName } from "@moldau/base";
import type { Admin, ConfigEntry, Reassignment, TopicDescription } from "@moldau/client";
import { topicConfigDefinitions } from "@moldau/config";
import { isInternalTopic } from "../files/expand";
import { withReplicaCount } from "../planner/replicas";
import { type Change, fieldsFrom } from "../planner/resource";
import { brokersForNewReplicas } from "./brokers";
import { type Driver, ignoring, newValues, throwFirst } from "./driver";
import { ownAliases } from "./offers";
import { changesRules } from "./tenants";

/** ConfigSource.DYNAMIC_TOPIC_CONFIG. */
const TOPIC_SOURCE = 1;
/** A SQL server creates this topic, after its service id, when it first starts. */
const PROCESSING_LOG = "ksql_processing_log";
const unlessMissing = ignoring(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);

export function topicDriver(admin: Admin): Driver {
  // The list has the moves of all topics, so the topics that are read at the same time share one request.
  let listing: Promise<Reassignment[] | undefined> | undefined;
  async function movesOf(name: string) {
    listing ??= admin
      .listReassignments()
      .catch(ignoring(KafkaError.CLUSTER_AUTHORIZATION_FAILED, KafkaError.UNSUPPORTED_VERSION))
      .finally(() => (listing = undefined));
    return ((await listing) ?? []).filter(({ topic }) => topic === name);
  }

  /** A partition that is being moved counts with the replicas that it will have. Different counts are joined by commas. */
  async function replicasOf({ name, partitions }: TopicDescription, expected: string | undefined): Promise<string> {
    const counts = new Map(partitions.map(({ partition, replicas }) => [partition, replicas.length]));
    const text = () => [...new Set(counts.values())].join();
    if (text() === expected) return expected;
    for (const { partition, replicas, removing } of await movesOf(name))
      counts.set(partition, replicas.length - removing.length);
    return text();
  }

  async function setReplicas(topic: string, count: number, validateOnly: boolean): Promise<void> {
    const brokers = await brokersForNewReplicas(admin);
    if (count > brokers.length)
      throw new Error(`${count} replicas need as many brokers, but only ${brokers.length} can take replicas`);
    const { partitions } = (await admin.describeTopics([topic]))[0]!;
    if (validateOnly) {
      if ((await movesOf(topic)).length > 0)
        throw new Error("its replicas are being moved; repeat the command afterwards");
      if (!(await admin.authorizedOperations([])).cluster.includes("alter"))
        throw new Error("changing replicas requires the permission alter on the cluster");
      return;
    }
    const assignments = withReplicaCount(partitions, count, brokers);
    throwFirst(
      await admin.reassignPartitions(
        partitions.map(({ partition }, index) => ({ topic, partition, replicas: assignments[index]! })),
      ),
    );
  }

  async function write(change: Change, validateOnly: boolean): Promise<void> {
    const { name, declared } = change;
    const { partitions, replicas, ...configs } = newValues(change);
    if (change.action === "create") {
      const [count, replicationFactor] = [partitions, replicas].map((value) => (value ? Number(value) : undefined));
      return admin.createTopic({
        name,
        partitions: count,
        replicationFactor,
        configs: fieldsFrom({ ...declared!.implied, ...configs }),
        validateOnly,
      });
    }
    if (Object.keys(configs).length > 0) await admin.alterConfigs({ type: "topic", name }, configs, { validateOnly });
    if (partitions) await admin.createPartitions(name, Number(partitions), { validateOnly });
    // The broker that describes the topic may not know the new partitions yet.
    if (partitions && replicas && !validateOnly)
      await admin.listOffsets([{ topic: name, partition: Number(partitions) - 1 }], "latest");
    if (replicas) await setReplicas(name, Number(replicas), validateOnly);
  }

  return {
    async list() {
      const aliases = await ownAliases(admin);
      return (await admin.listTopics())
        .filter(({ name, internal }) => !internal && !isInternalTopic(name) && !name.endsWith(PROCESSING_LOG))
        .flatMap(({ name }) => (aliases.has(name) ? [] : name));
    },

    async read(name, declared) {
      const entries = await admin.describeConfigs({ type: "topic", name }).catch(unlessMissing);
      const [topic] = (entries && (await admin.describeTopics([name]).catch(unlessMissing))) ?? [];
      if (!entries || !topic) return undefined;
      const own = entries
        .filter(({ source }) => source === TOPIC_SOURCE)
        .map((entry) => [entry.name, entry.value] as const);
      const replicas = await replicasOf(topic, declared?.fields.replicas);
      return {
        id: topic.topicId,
        fields: fieldsFrom({ partitions: topic.partitions.length, replicas, ...Object.fromEntries(own) }),
        inherited: fieldsFrom(Object.fromEntries(entries.map((entry) => [entry.name, inheritedValue(entry)]))),
      };
    },

    async check(change, plan) {
      if (change.action !== "delete") {
        return write(change, true).catch((error: Error) => {
          // The cluster has checked against its current policies and tenants, which the plan may update first.
          const mayPassLater = hasCode(error, KafkaError.POLICY_VIOLATION) && changesRules(plan);
          if (!mayPassLater) throwWithRemedy(error);
        });
      }
      const { topics } = await admin.authorizedOperations([change.name]);
      if (!topics.get(change.name)?.includes("delete"))
        throw new Error("this user lacks the permission delete on the topic");
    },

    write: (change) =>
      change.action === "delete" ? admin.deleteTopic(change.name).catch(unlessMissing) : write(change, false),
  };
}

/** Returns the value that a key would have if the topic did not set it: the broker's value, in the unit of the topic's key. */
function inheritedValue({ name, source, value, synonyms }: ConfigEntry): string | number | null | undefined {
  if (source !== TOPIC_SOURCE) return value;
  const next = synonyms.find((each) => each.source !== TOPIC_SOURCE && each.value !== null);
  // Brokers omit a built-in default that has another name or unit, such as log.retention.hours.
  if (next === undefined) return synonyms.length > 0 ? topicConfigDefinitions.get(name)?.default : undefined;
  if (next.name.endsWith(".hours")) return Number(next.value) * 3_600_000;
  if (next.name.endsWith(".minutes")) return Number(next.value) * 60_000;
  return next.value;
}

/** Throws the broker's error, with a hint if it is about a misspelled key or too few brokers. */
function throwWithRemedy(error: Error & { code?: number; detail?: string | null }): never {
  const unknown = /Unknown topic config name: (\S+)/.exec(error.message)?.[1];
  const near = unknown && nearestName(unknown, topicConfigDefinitions.keys());
  if (near) throw new Error(`${unknown} is not a topic configuration key; did you mean ${near}?`);
  if (error.code !== KafkaError.INVALID_REPLICATION_FACTOR) throw error;
  throw new Error(`${error.detail ?? error.message} On a development cluster, pass --dev.`);
}
