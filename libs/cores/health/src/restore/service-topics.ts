import { ConnectConfigKey, hasStateTopicName, isConnectConfigKey } from "@moldau/extensions";
import { type Reading, scan } from "./reading";
import { fieldsOf, type RestoredContents, type RestoredTopic, type TextRecord } from "./restored-cluster";

/**
 * The names of the topics in which services keep their state: the registry's schemas, SQL's commands, and the three topics of
 * Connect.
 */
export type ServiceTopics = Record<"schemas" | "commands" | "configs" | "offsets" | "statuses", string[]>;

/** How many records are read to identify a topic. A service's topic has a characteristic record among its first ones. */
const RECORDS_MAX = 1000;
export const COMMAND_TOPIC = /^_moldau-sql-(.*)-commands$/;

/**
 * Finds these topics in a restored cluster, where they may have any name. The stored records of the services name most of them,
 * and the others are recognized by their contents. The generator yields its reads of topics to the caller.
 */
export function* findServiceTopics(cluster: RestoredContents): Reading<ServiceTopics> {
  const found: ServiceTopics = { schemas: [], commands: [], configs: [], offsets: [], statuses: [] };
  const declared = new Map(
    cluster.records.flatMap(({ stateTopics, contents = [] }) =>
      contents.map((kind, i) => [stateTopics[i], kind] as const),
    ),
  );
  for (const topic of cluster.topics.values()) {
    if (!topic.isCompacted || !topic.isCopied) continue;
    const kind = declared.get(topic.name) ?? (yield* guessContents(topic));
    if (kind && Object.hasOwn(found, kind)) found[kind as keyof ServiceTopics].push(topic.name);
  }
  return found;
}

/** Guesses what a topic holds, for the services without a workload record, such as those of other vendors. */
function* guessContents(topic: RestoredTopic): Reading<keyof ServiceTopics | undefined> {
  const { name, partitions } = topic;
  if (hasStateTopicName(name)) return undefined;
  // The ids of this topic may be in use although none of its records was uploaded.
  if (name === "_schemas") return "schemas";
  if (COMMAND_TOPIC.test(name)) return "commands";
  let count = 0;
  let kind = undefined as keyof ServiceTopics | undefined;
  yield* scan(name, (record) => {
    kind = kindOfRecord(record);
    // The records that deleted connectors leave do not identify the topic, but there may be many, so they do not count towards
    // the limit.
    return kind || (!isConnectConfigKey(record.key) && ++count === RECORDS_MAX) ? "stop" : undefined;
  });
  // The topics of schemas and of connector configurations always have one partition.
  return partitions === 1 || kind === "offsets" || kind === "statuses" ? kind : undefined;
}

function isConnectorConfig({ key, value }: TextRecord): boolean {
  return key.startsWith(ConnectConfigKey.connector) && "connector.class" in Object(fieldsOf(value).properties);
}

function kindOfRecord({ key, value }: TextRecord): keyof ServiceTopics | undefined {
  if (key.includes('"keytype"') && fieldsOf(key).keytype === "SCHEMA") return "schemas";
  if (isConnectorConfig({ key, value })) return "configs";
  if (/^status-(connector|task)-/.test(key) && "worker_id" in fieldsOf(value)) return "statuses";
  return key.startsWith('["') && typeof fieldsOf(key)[1] === "object" ? "offsets" : undefined;
}
