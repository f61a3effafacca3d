// Where a new share group starts. That is a setting of the group, and its default skips the records that exist.
import { KafkaError } from "@moldau/base";
import { alterConfigs, describeConfigs, resourceTypes } from "../admin/configs";
import { listOffsets } from "../admin/list-offsets";
import { describeShareGroupOffsets } from "../admin/share-groups";
import { calls } from "../calls";
import { isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { timedOut } from "../retry";
import { partitionName } from "../topic-partition";

const KEY = "share.auto.offset.reset";
/** ConfigSource.DYNAMIC_GROUP_CONFIG. */
export const GROUP_SOURCE = 8;

/** Sets the group's `share.auto.offset.reset` unless it has this value, and waits until the brokers know it. */
export async function setOffsetReset(cluster: Cluster, groupId: string, value: "earliest" | "latest"): Promise<void> {
  const resource = { type: "group", name: groupId } as const;
  try {
    if ((await describeConfigs(cluster, resource)).some((entry) => entry.name === KEY && entry.value === value)) return;
    await alterConfigs(cluster, resource, { [KEY]: value });
  } catch (error) {
    if (!isClientError(error) || error.retriable) throw error;
    const remedy =
      error.code === KafkaError.GROUP_AUTHORIZATION_FAILED
        ? `; grant DescribeConfigs and AlterConfigs on the group, or set ${KEY} as an operator and remove the option`
        : "";
    throw new KafkaClientError(`offsetReset: ${error.message}${remedy}`, error.code, { cause: error });
  }
  // The first fetch fixes the start offset, with the setting that the partition's leader has at that moment.
  await awaitGroupSettings(cluster, groupId, { [KEY]: value });
}

/** Resolves when all brokers have these settings of the group. */
export async function awaitGroupSettings(
  cluster: Cluster,
  groupId: string,
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const configurationKeys = Object.keys(settings);
  const resources = [{ resourceType: resourceTypes.group, resourceName: groupId, configurationKeys }];
  await cluster.retry(async () => {
    await cluster.metadata([]);
    const responses = await Promise.all(
      cluster.nodes().map(({ nodeId }) => cluster.call(nodeId, calls.describeConfigs, { resources })),
    );
    const isEverywhere = (key: string) =>
      responses.every(({ results }) => results[0]?.configs.find(({ name }) => name === key)?.value === settings[key]);
    const missing = configurationKeys.find((key) => !isEverywhere(key));
    if (missing !== undefined) throw timedOut(`not all brokers have the new ${missing} of group ${groupId} yet`);
  });
}

/** A warning if the group is about to skip records because its start position is not configured. */
export async function skippedRecordsWarning(
  cluster: Cluster,
  groupId: string,
  topics: readonly string[],
): Promise<string | undefined> {
  const entry = (await describeConfigs(cluster, { type: "group", name: groupId })).find(({ name }) => name === KEY);
  if (entry?.value !== "latest" || entry.source === GROUP_SOURCE) return undefined;
  const offsets = await describeShareGroupOffsets(cluster, groupId);
  const started = new Set(offsets.filter((at) => at.startOffset >= 0 || at.error !== null).map(({ topic }) => topic));
  const fresh = topics.filter((topic) => !started.has(topic));
  if (fresh.length === 0) return undefined;
  const partitions = fresh.flatMap(
    (topic) => cluster.topic(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  );
  const [starts, ends] = await Promise.all([
    listOffsets(cluster, partitions, "earliest"),
    listOffsets(cluster, partitions, "latest"),
  ]);
  const count = partitions.map(partitionName).reduce((sum, name) => sum + ends.get(name)! - starts.get(name)!, 0);
  const existing = count === 0 ? "" : `the ${count === 1 ? "record that exists" : `${count} records that exist`}, and `;
  return (
    `share group ${groupId} starts at the end of ${fresh.join(", ")}, because ${KEY} is "latest" by default. ` +
    `It skips ${existing}any records that arrive before its first fetch. ` +
    'Set the option offsetReset to "earliest" or "latest" to choose. To deliver skipped records, stop the group and run: ' +
    `moldau group reset-offsets ${groupId} --topic ${fresh[0]} --to-earliest --execute`
  );
}
