// Which topics hold the state of a streams application or a query. Workloads declare that. For Java applications,
// which do not, it is guessed from the conventions of Kafka Streams, and only in this file.
import { addTo } from "@moldau/base";
import type { WorkloadRecord } from "./workloads";

/** Whether the name is that of a repartition topic. The topics of foreign-key joins count too, with chosen or generated names. */
export function isRepartitionTopic(name: string): boolean {
  return /-(?:repartition|subscription-(?:registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-\d+-topic)$/.test(
    name,
  );
}

/** Whether Kafka Streams names an internal topic like that. */
export function hasStateTopicName(name: string): boolean {
  return name.endsWith("-changelog") || isRepartitionTopic(name);
}

/** Whether the metadata of an offset is a version byte and a time, in Base64. Source: TopicPartitionMetadata. */
export function isStreamsMetadata(metadata: string): boolean {
  return /^A(?:[Qg]AA|[fv]\/\/)[\w+/]{8,}=*$/.test(metadata);
}

/**
 * Returns the state topics among `topics` by application id. The key is undefined for those of an unknown application.
 * A declared application also gets the topics that an earlier version of it has left.
 */
export function stateTopicsByApplication(
  topics: Iterable<string>,
  { records, isGroup }: { records: readonly WorkloadRecord[]; isGroup: (id: string) => boolean },
): Map<string | undefined, string[]> {
  const applications = new Map(
    records.filter(({ kind }) => kind === "streams" || kind === "query").map((each) => [each.groups[0], each]),
  );
  const declared = new Map(
    [...applications].flatMap(([id, each]) => each.stateTopics.map((name) => [name, id] as const)),
  );
  const found = new Map<string | undefined, string[]>();
  for (const topic of topics) {
    if (!declared.has(topic) && !hasStateTopicName(topic)) continue;
    const id = declared.get(topic) ?? guessApplication(topic, (each) => applications.has(each) || isGroup(each));
    const record = declared.has(topic) || id === undefined ? undefined : applications.get(id);
    if (record?.inputs.includes(topic) || record?.outputs.includes(topic)) continue;
    addTo(found, id, topic);
  }
  return found;
}

/**
 * Returns the longest known id with which the topic's name begins. The topics of the application `orders-v2` also begin with
 * `orders-`.
 */
function guessApplication(topic: string, isKnown: (id: string) => boolean): string | undefined {
  for (let end = topic.lastIndexOf("-"); end > 0; end = topic.lastIndexOf("-", end - 1)) {
    if (isKnown(topic.slice(0, end))) return topic.slice(0, end);
  }
  return undefined;
}
