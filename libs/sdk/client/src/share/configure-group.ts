// Before a member fetches, its share group gets safe values for the keys that nobody has set. A member that may not set them does not
// start, because the group would skip or drop records.
import { KafkaError } from "@moldau/base";
import { alterConfigs, describeConfigs, topicConfigValues } from "../admin/configs";
import {
  awaitSettings,
  COPY_KEY,
  DEAD_LETTER_KEY,
  OFFSET_RESET_KEY,
  ownKeysOf,
  type Settings,
} from "../admin/queue-settings";
import { ensureDeadLetterTopic } from "../admin/queue-topics";
import type { ConfigEntry, ShareMemberOptions } from "../api";
import { check, isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { shareCalls } from "./share-calls";

interface Member extends Pick<ShareMemberOptions, "groupId" | "offsetReset"> {
  readonly topics: readonly string[];
  readonly defaults: Readonly<Settings>;
}

/** @throws KafkaClientError if the group lacks a setting that the member needs, and cannot get it */
export async function configureGroup(cluster: Cluster, member: Member): Promise<void> {
  const { groupId, offsetReset, defaults } = member;
  if (offsetReset === undefined && Object.keys(defaults).length === 0) return;
  const group = { type: "group", name: groupId } as const;
  const [entries, state] = await Promise.all([
    describeConfigs(cluster, group).catch(unlessDenied),
    readState(cluster, member),
  ]);
  const changes = changesOf(member, { entries, ownKeys: entries ? ownKeysOf(entries) : state.ownKeys });
  const currentReset = entries?.find(({ name }) => name === OFFSET_RESET_KEY)?.value;
  try {
    if (Object.keys(changes).length > 0) return await apply(cluster, member, changes);
  } catch (error) {
    if (!isClientError(error) || error.retriable) throw error;
    const needsReset = offsetReset === undefined ? state.hasUnreadTopic : offsetReset !== currentReset;
    // Without a copy, a dead letter still names its job.
    const isNeeded = (key: string) =>
      key === OFFSET_RESET_KEY ? needsReset : key !== COPY_KEY || DEAD_LETTER_KEY in changes;
    if (Object.keys(changes).some(isNeeded)) throw notConfigured(member, changes, error);
  }
  // Another member may have set the key a moment ago, and the first fetch fixes the start with the value that its leader has.
  if (state.hasUnreadTopic && currentReset) await awaitSettings(cluster, group, { [OFFSET_RESET_KEY]: currentReset });
}

/** `entries` is undefined if the member may not describe them. `ownKeys` then is too with Apache Kafka, and nothing can be checked. */
function changesOf(
  { defaults, offsetReset }: Member,
  { entries, ownKeys }: { entries: ConfigEntry[] | undefined; ownKeys: ReadonlySet<string> | undefined },
): Settings {
  const values = entries && new Map(entries.map(({ name, value }) => [name, value]));
  // Apache Kafka lacks some of the keys.
  const isMissing = (key: string) => ownKeys?.has(key) === false && (values?.has(key) ?? true);
  const changes = Object.fromEntries(Object.entries(defaults).filter(([key]) => isMissing(key)));
  if (offsetReset !== undefined && (isMissing(OFFSET_RESET_KEY) || values?.get(OFFSET_RESET_KEY) !== offsetReset))
    changes[OFFSET_RESET_KEY] = offsetReset;
  return changes;
}

/** What a member can learn with its permission to read. */
function readState(cluster: Cluster, { groupId, topics }: Member) {
  return cluster.withCoordinator(groupId, async (ask) => {
    const request = { groups: [{ groupId, topics: null }], includeConfigKeys: true };
    const [group] = (await ask(shareCalls.describeOffsets, request)).groups;
    if (group?.errorCode !== KafkaError.GROUP_ID_NOT_FOUND)
      check(`share group ${groupId}`, group?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, group?.errorMessage);
    const started = group!.topics.filter(({ partitions }) => partitions.every(({ startOffset }) => startOffset >= 0));
    return {
      hasUnreadTopic: topics.some((topic) => !started.some(({ topicName }) => topicName === topic)),
      ownKeys: group!.listsConfigKeys ? new Set(group!.configKeys) : undefined,
    };
  });
}

async function apply(cluster: Cluster, { groupId, topics }: Member, changes: Settings): Promise<void> {
  const group = { type: "group", name: groupId } as const;
  const name = changes[DEAD_LETTER_KEY];
  if (name !== undefined) {
    // A member that may not change its group leaves no topic behind.
    await alterConfigs(cluster, group, changes, { validateOnly: true });
    const limits = [...(await topicConfigValues(cluster, topics, "max.message.bytes")).values()].map(Number);
    const replicas = topics.flatMap((topic) => cluster.topic(topic)?.partitions[0]?.replicas.length ?? []);
    const largest = (values: number[]) => (values.length === 0 ? undefined : Math.max(...values));
    await ensureDeadLetterTopic(cluster, { name, replicationFactor: largest(replicas), jobBytesMax: largest(limits) });
  }
  await alterConfigs(cluster, group, changes);
  await awaitSettings(cluster, group, changes);
}

function unlessDenied(error: unknown): undefined {
  if (!isClientError(error, KafkaError.GROUP_AUTHORIZATION_FAILED)) throw error;
}

function notConfigured({ groupId, offsetReset }: Member, changes: Settings, cause: KafkaClientError): KafkaClientError {
  const topic = changes[DEAD_LETTER_KEY];
  const commands = [
    ...(topic === undefined ? [] : [`moldau topic create ${topic} --config errors.deadletterqueue.group.enable=true`]),
    `moldau config set group ${groupId} ${Object.entries(changes)
      .map((setting) => setting.join("="))
      .join(" ")}`,
  ];
  const what =
    `share group ${groupId} lacks settings without which it skips or drops records, and this member cannot set them (${cause.message}). ` +
    `Grant it DescribeConfigs and AlterConfigs on the group${topic === undefined ? "" : `, and Create and DescribeConfigs on ${topic}`}, ` +
    `or ${offsetReset === undefined ? "" : "remove the option offsetReset and "}run as an operator: ${commands.join(" && ")}`;
  return new KafkaClientError(what, cause.code, { cause });
}
