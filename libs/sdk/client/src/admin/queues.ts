// A job queue as a whole: its topic, its dead-letter topic and the settings of its share group.
import { KafkaError } from "@moldau/base";
import type { Queue, QueueOptions } from "../api";
import { checkOptions } from "../check-options";
import { isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { flag, readOption } from "../options";
import { declarationOfQueue } from "../share/queue-record";
import { count, invalid } from "../share/read-share-options";
import { partitionName } from "../topic-partition";
import { alterConfigs, describeConfigs } from "./configs";
import { listOffsets } from "./list-offsets";
import { changeWorkload } from "./pipeline";
import { awaitSettings, BACKOFF_KEY, DEAD_LETTER_KEY, ownKeysOf, queueDefaults, type Settings } from "./queue-settings";
import { ensureDeadLetterTopic, ensureJobTopic } from "./queue-topics";
import { alterShareGroupOffsets, describeShareGroups } from "./share-groups";

const BACKOFF_MAX_KEY = "moldau.share.retry.backoff.max.ms";
const ORDER_KEY = "moldau.share.order.by.key";
const SINGLE_KEY = "moldau.share.single.attempt";
const PAUSED_KEY = "moldau.share.paused";

/** What to do if the cluster lacks a setting. */
const remedies: Readonly<Settings> = {
  [BACKOFF_KEY]: "a retry backoff requires Moldau; with Apache Kafka, set backoffMs to 0",
  [ORDER_KEY]: "order by key requires Moldau",
  [SINGLE_KEY]: "a single attempt requires Moldau; throw a RejectedJobError instead",
  [PAUSED_KEY]: "pausing a queue requires Moldau; call pause on each worker instead",
  [DEAD_LETTER_KEY]: "dead letters require Moldau, or Apache Kafka 4.4",
};

/** The validation rule of each option of `createQueue`. */
const rules = {
  partitions: count(1),
  replicationFactor: count(1),
  attempts: count(1),
  backoffMs: count(0),
  orderByKey: flag,
  deduplicationMs: count(0),
  retentionMs: {
    read: (given: unknown) => (given === -1 ? given : count(1).read(given)),
    expected: "milliseconds, or -1",
  },
};

/**
 * Creates a queue, or updates an existing one. The topic and the share group both have the queue's name. The group's
 * settings are validated first, so that a cluster which rejects them is left unchanged. Then the topic and the dead-letter
 * topic are created, the settings are applied, and the group gets its start offsets.
 */
export async function createQueue(cluster: Cluster, given: QueueOptions): Promise<Queue> {
  const options = readQueueOptions(given);
  const { name, replicationFactor } = options;
  const group = { type: "group", name } as const;
  const entries = await describeConfigs(cluster, group);
  const settings = groupChanges(options, entries);
  checkSupported(name, settings, entries);
  const hasChanges = Object.keys(settings).length > 0;
  if (hasChanges) await alterConfigs(cluster, group, settings, { validateOnly: true });

  const isMoldau = entries.some((entry) => entry.name === BACKOFF_KEY);
  const jobBytesMax = await ensureJobTopic(cluster, options, { isMoldau });
  const deadLetterTopic = settings[DEAD_LETTER_KEY] ?? entries.find((entry) => entry.name === DEAD_LETTER_KEY)?.value;
  if (deadLetterTopic) await ensureDeadLetterTopic(cluster, { name: deadLetterTopic, replicationFactor, jobBytesMax });

  if (hasChanges) await changeGroup(cluster, name, settings);
  await startGroup(cluster, name);
  const queue = { groupId: name, topics: [name] };
  const declaration = declarationOfQueue(queue);
  // The workload record lists the queue in the cluster's metadata. A failure is ignored, because the queue works without the
  // record, and its first worker declares one again.
  await changeWorkload(cluster, {
    action: "declare",
    workload: { kind: "queue", name },
    declaration,
    ifAbsent: true,
  }).catch(() => false);
  return queue;
}

export async function setQueuePaused(cluster: Cluster, groupId: string, isPaused: boolean): Promise<void> {
  const settings = { [PAUSED_KEY]: String(isPaused) };
  const entries = await describeConfigs(cluster, { type: "group", name: groupId });
  checkSupported(groupId, settings, entries);
  // The cluster accepts settings for any group name, so a name with neither settings nor a group is rejected here.
  if (ownKeysOf(entries).size === 0 && !(await exists(cluster, groupId))) {
    throw new KafkaClientError(`there is no share group ${groupId}`, KafkaError.GROUP_ID_NOT_FOUND);
  }
  await changeGroup(cluster, groupId, settings);
}

function readQueueOptions(given: QueueOptions): QueueOptions {
  if (typeof given?.name !== "string") throw invalid('createQueue: expected options, as in { name: "emails" }');
  checkOptions("createQueue", given, { names: ["name", ...Object.keys(rules)] });
  const read = Object.entries(given).map(([key, value]: [string, unknown]) => {
    if (key === "name" || value === undefined) return [key, value];
    return [key, readOption(key, value, rules[key as keyof typeof rules])];
  });
  return Object.fromEntries(read) as QueueOptions;
}

type Entries = Awaited<ReturnType<typeof describeConfigs>>;

/** The given options, and the safe defaults for the keys that the group has not set itself. */
function groupChanges({ name, attempts, backoffMs, orderByKey }: QueueOptions, entries: Entries): Settings {
  const known = new Map(entries.map((entry) => [entry.name, entry.value]));
  const setByGroup = ownKeysOf(entries);
  const changes = new Map(Object.entries(queueDefaults(name)).filter(([key]) => !setByGroup.has(key)));
  const chosen = {
    "share.delivery.count.limit": attempts === 1 ? undefined : attempts,
    // True for one attempt. A larger number turns off a setting that the group has, and otherwise the key stays unset.
    [SINGLE_KEY]: attempts === 1 || (attempts !== undefined && setByGroup.has(SINGLE_KEY) ? false : undefined),
    [BACKOFF_KEY]: backoffMs,
    [BACKOFF_MAX_KEY]: (backoffMs ?? 0) > Number(known.get(BACKOFF_MAX_KEY)) ? backoffMs : undefined,
    [ORDER_KEY]: orderByKey,
  };
  for (const [key, value] of Object.entries(chosen)) {
    if (value === undefined) continue;
    // A feature that the cluster lacks is off already.
    const isInEffect = known.has(key) ? setByGroup.has(key) && known.get(key) === String(value) : !value;
    if (isInEffect) changes.delete(key);
    else changes.set(key, String(value));
  }
  return Object.fromEntries(changes);
}

function checkSupported(groupId: string, settings: Settings, entries: Entries): void {
  const missing = Object.keys(settings).find((key) => key in remedies && !entries.some(({ name }) => name === key));
  if (missing === undefined) return;
  const what = `queue ${groupId}: the cluster has no ${missing}; ${remedies[missing]}`;
  throw new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION);
}

async function changeGroup(cluster: Cluster, name: string, settings: Settings): Promise<void> {
  await alterConfigs(cluster, { type: "group", name }, settings);
  await awaitSettings(cluster, { type: "group", name }, settings);
}

async function exists(cluster: Cluster, groupId: string): Promise<boolean> {
  return (await describeShareGroups(cluster, [groupId]))[0]!.state !== "Dead";
}

/** Gives a new group its start offsets, so that figures and alerts cover the jobs that wait for the first worker. */
async function startGroup(cluster: Cluster, name: string): Promise<void> {
  if (await exists(cluster, name)) return;
  await cluster.retry(async () => {
    const { partitions } = await cluster.topicMetadata(name);
    const all = partitions.map(({ partition }) => ({ topic: name, partition }));
    const starts = await listOffsets(cluster, all, "earliest");
    const offsets = all.map((at) => ({ ...at, offset: starts.get(partitionName(at))! }));
    try {
      for (const { error } of await alterShareGroupOffsets(cluster, name, offsets)) if (error !== null) throw error;
    } catch (error) {
      // A worker has started the group meanwhile.
      if (!isClientError(error, KafkaError.NON_EMPTY_GROUP)) throw error;
    }
  });
}

/** @throws KafkaClientError */
export function groupIdOf(queue: string | Queue): string {
  const groupId = typeof queue === "string" ? queue : queue?.groupId;
  if (typeof groupId !== "string") throw invalid("expected the id of a share group, or the result of createQueue");
  return groupId;
}
