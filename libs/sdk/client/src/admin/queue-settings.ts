// The settings of a share group whose defaults in Kafka lose or invent jobs. `createQueue` and the members of a group replace them.
import type { ConfigEntry } from "../api";
import { calls } from "../calls";
import type { Cluster } from "../cluster";
import { timedOut } from "../retry";
import { resourceTypes } from "./configs";

export type Settings = Record<string, string>;

export const OFFSET_RESET_KEY = "share.auto.offset.reset";
export const BACKOFF_KEY = "moldau.share.retry.backoff.ms";
export const DEAD_LETTER_KEY = "errors.deadletterqueue.topic.name";
export const COPY_KEY = "errors.deadletterqueue.copy.record.enable";

/** ConfigSource.DYNAMIC_GROUP_CONFIG. */
const GROUP_SOURCE = 8;
const TOPIC_NAME_LENGTH_MAX = 249;

/** Every committed record is delivered, and no other. */
export const READING_DEFAULTS: Readonly<Settings> = {
  [OFFSET_RESET_KEY]: "earliest",
  "share.isolation.level": "read_committed",
};

/** Adds what keeps a failing job from being dropped. */
export function queueDefaults(groupId: string): Settings {
  const deadLetterTopic = `dlq.${groupId.replace(/[^\w.-]/g, "_")}`.slice(0, TOPIC_NAME_LENGTH_MAX);
  return { ...READING_DEFAULTS, [DEAD_LETTER_KEY]: deadLetterTopic, [COPY_KEY]: "true", [BACKOFF_KEY]: "1000" };
}

/** The keys that are set for the group itself. A default never replaces them. */
export function ownKeysOf(entries: readonly ConfigEntry[]): Set<string> {
  return new Set(entries.filter(({ source }) => source === GROUP_SOURCE).map(({ name }) => name));
}

/** Resolves when all brokers have these settings. */
export async function awaitSettings(
  cluster: Cluster,
  { type, name }: { type: "group" | "topic"; name: string },
  settings: Readonly<Settings>,
): Promise<void> {
  const configurationKeys = Object.keys(settings);
  const resources = [{ resourceType: resourceTypes[type], resourceName: name, configurationKeys }];
  await cluster.retry(async () => {
    await cluster.metadata([]);
    const responses = await Promise.all(
      cluster.nodes().map(({ nodeId }) => cluster.call(nodeId, calls.describeConfigs, { resources })),
    );
    const isEverywhere = (key: string) =>
      responses.every(
        ({ results }) => results[0]?.configs.find((entry) => entry.name === key)?.value === settings[key],
      );
    const missing = configurationKeys.find((key) => !isEverywhere(key));
    if (missing !== undefined) throw timedOut(`not all brokers have the new ${missing} of ${type} ${name} yet`);
  });
}
