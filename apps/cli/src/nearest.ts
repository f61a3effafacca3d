import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { CliError, hasCode } from "@moldau/admin-kit";

/** Runs an action on a topic; if the topic does not exist, the error suggests the most similar name, or how to create it. */
export async function withTopic<T>(admin: Admin, name: string, run: () => Promise<T>, advice?: "create"): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
    throw await unknownTopic(admin, name, advice);
  }
}

export async function unknownTopic(admin: Admin, name: string, advice?: "create"): Promise<CliError> {
  const near = await nearestOf(name, async () => (await admin.listTopics()).map((topic) => topic.name));
  return new CliError(
    near
      ? `topic ${name} does not exist; did you mean ${near}?`
      : `topic ${name} does not exist; ${advice ? `create it with moldau topic create ${name}, or ` : ""}see moldau topic list`,
  );
}

export async function unknownGroup(admin: Admin, id: string): Promise<CliError> {
  const near = await nearestOf(id, async () => (await admin.listGroups()).map((group) => group.groupId));
  return new CliError(
    near ? `group ${id} does not exist; did you mean ${near}?` : `group ${id} does not exist; see moldau group list`,
  );
}

/** The keys for tiered storage in Redpanda and Confluent Platform, which do not resemble Kafka's. */
const KAFKA_KEYS = new Map([
  ["redpanda.remote.write", "remote.storage.enable"],
  ["redpanda.remote.read", "remote.storage.enable"],
  ["retention.local.target.ms", "local.retention.ms"],
  ["retention.local.target.bytes", "local.retention.bytes"],
  ["confluent.tier.enable", "remote.storage.enable"],
  ["confluent.tier.local.hotset.ms", "local.retention.ms"],
  ["confluent.tier.local.hotset.bytes", "local.retention.bytes"],
]);

/** Adds the most similar known key to an error about a topic's configuration keys. */
export async function withConfigKeys<T>(keys: readonly string[], run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!hasCode(error, KafkaError.INVALID_CONFIG)) throw error;
    const { nearestName, topicConfigDefinitions } = await import("@moldau/config");
    const unknown = keys.find((key) => !topicConfigDefinitions.has(key));
    if (unknown === undefined) throw error;
    const near = KAFKA_KEYS.get(unknown) ?? nearestName(unknown, topicConfigDefinitions.keys());
    throw new CliError(
      `${unknown} is not a topic configuration key${near ? `; did you mean ${near}?` : "; moldau topic describe TOPIC --all-configs lists them"}`,
    );
  }
}

/** Rejects a key that brokers would store and never read. */
export async function checkBrokerKeys(keys: readonly string[]): Promise<void> {
  const { unknownBrokerKey } = await import("@moldau/config");
  const mistake = keys.map(unknownBrokerKey).find(Boolean);
  if (mistake) throw new CliError(mistake);
}

/**
 * Suggests a similar name. There is no suggestion if the names cannot be listed, or for a name of one or two letters, to
 * which every short name is similar.
 */
async function nearestOf(name: string, names: () => Promise<string[]>): Promise<string | undefined> {
  if (name.length < 3) return undefined;
  const { nearestName } = await import("@moldau/config");
  return nearestName(name, await names().catch(() => []));
}
