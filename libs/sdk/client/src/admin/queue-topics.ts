// The topics of a job queue: the one with its jobs, and the one with its dead letters.
import { KafkaError, readCleanupPolicy } from "@moldau/base";
import { DEDUPLICATION_KEY, QUEUE_TOPIC_CONFIGS, TIMESTAMP_TYPE_KEY } from "@moldau/extensions";
import type { ConfigEntry, QueueOptions } from "../api";
import { isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { invalid } from "../share/read-share-options";
import { alterConfigs, describeConfigs } from "./configs";
import { listOffsets } from "./list-offsets";
import { awaitSettings, type Settings } from "./queue-settings";
import { createTopic } from "./topics";

const DEFAULT_DEDUPLICATION_MS = 3_600_000;
const DEAD_LETTER_RETENTION_MS = 30 * 86_400_000;
/** A dead letter is larger than its job by its headers. */
const LETTER_HEADER_BYTES = 64 * 1024;
const INT32_MAX = 0x7fff_ffff;
/** ConfigSource.DYNAMIC_TOPIC_CONFIG. */
const TOPIC_SOURCE = 1;
/** The errors with which a cluster rejects the default deduplication. Producers then reject job ids. */
const REJECTIONS: readonly number[] = [
  KafkaError.INVALID_CONFIG,
  KafkaError.POLICY_VIOLATION,
  KafkaError.TOPIC_AUTHORIZATION_FAILED,
];

type TopicConfig = ReadonlyMap<string, ConfigEntry>;

/** Creates or updates the topic of a queue's jobs. Returns its `max.message.bytes`. */
export async function ensureJobTopic(
  cluster: Cluster,
  options: QueueOptions,
  { isMoldau }: { isMoldau: boolean },
): Promise<number> {
  const { name, partitions, replicationFactor, retentionMs, deduplicationMs } = options;
  // Apache Kafka lacks the keys, so turning deduplication off needs none there.
  const needsKeys = isMoldau || deduplicationMs !== 0;
  const chosen: Settings = {
    ...(retentionMs !== undefined && { "retention.ms": String(retentionMs) }),
    ...(deduplicationMs !== undefined && needsKeys && deduplicationSettings(deduplicationMs)),
  };
  const ensure = (defaults: Settings) => {
    const configs = { ...QUEUE_TOPIC_CONFIGS, ...defaults, ...chosen };
    return ensureTopic(cluster, { name, partitions, replicationFactor, configs }, chosen);
  };
  const hasDefault = isMoldau && deduplicationMs === undefined;
  const withDefault = hasDefault
    ? await ensure(deduplicationSettings(DEFAULT_DEDUPLICATION_MS)).catch(unlessRejected)
    : undefined;
  const topic = withDefault ?? (await ensure({}).catch(explainDeduplication));
  // A new leader reads the ids from the log, so it forgets those of deleted jobs.
  const effectiveRetentionMs = retentionMs ?? Number(topic.get("retention.ms")?.value);
  const periodMsMax = effectiveRetentionMs >= 0 ? effectiveRetentionMs : Infinity;
  if ((deduplicationMs ?? 0) > periodMsMax)
    throw invalid(
      `createQueue: deduplicationMs is longer than the retention of ${name}; raise retentionMs to ${deduplicationMs}`,
    );
  if (withDefault !== undefined) await adjustDeduplication(cluster, { name, topic, periodMsMax }).catch(unlessRejected);
  return Number(topic.get("max.message.bytes")?.value);
}

/** `jobBytesMax` is the size limit of the jobs, if it is known. */
export async function ensureDeadLetterTopic(
  cluster: Cluster,
  {
    name,
    replicationFactor,
    jobBytesMax,
  }: { name: string; replicationFactor: number | undefined; jobBytesMax: number | undefined },
): Promise<void> {
  const required = { "errors.deadletterqueue.group.enable": "true" };
  const configs: Settings = { ...QUEUE_TOPIC_CONFIGS, ...required, "retention.ms": `${DEAD_LETTER_RETENTION_MS}` };
  if (jobBytesMax !== undefined)
    configs["max.message.bytes"] = `${Math.min(INT32_MAX, jobBytesMax + LETTER_HEADER_BYTES)}`;
  await ensureTopic(cluster, { name, partitions: 1, replicationFactor, configs }, required);
}

/** With the broker's time in the records, a period does not depend on the clocks of producers. */
function deduplicationSettings(periodMs: number): Settings {
  return { [DEDUPLICATION_KEY]: String(periodMs), ...(periodMs > 0 && { [TIMESTAMP_TYPE_KEY]: "LogAppendTime" }) };
}

/**
 * Keeps the period within the retention. A topic that was created in advance, as by `moldau apply`, gets the default period, unless
 * it has had records, whose readers may rely on their timestamps.
 */
async function adjustDeduplication(
  cluster: Cluster,
  { name, topic, periodMsMax }: { name: string; topic: TopicConfig; periodMsMax: number },
): Promise<void> {
  const period = topic.get(DEDUPLICATION_KEY);
  if (period === undefined ? await hasHadRecords(cluster, name) : Number(period.value) <= periodMsMax) return;
  const changes = deduplicationSettings(
    period === undefined ? Math.min(DEFAULT_DEDUPLICATION_MS, periodMsMax) : periodMsMax,
  );
  if (topic.get(TIMESTAMP_TYPE_KEY)?.source === TOPIC_SOURCE) delete changes[TIMESTAMP_TYPE_KEY];
  await alterConfigs(cluster, { type: "topic", name }, changes);
  await awaitSettings(cluster, { type: "topic", name }, changes);
}

async function hasHadRecords(cluster: Cluster, topic: string): Promise<boolean> {
  const { partitions } = await cluster.retry(() => cluster.topicMetadata(topic));
  const ends = await listOffsets(
    cluster,
    partitions.map(({ partition }) => ({ topic, partition })),
    "latest",
  );
  return ends.values().some((offset) => offset > 0);
}

function unlessRejected(error: unknown): undefined {
  if (!isClientError(error) || !REJECTIONS.includes(error.code)) throw error;
}

/** Apache Kafka calls the key unknown, which does not tell the remedy. */
function explainDeduplication(error: unknown): never {
  const isUnknown = isClientError(error, KafkaError.INVALID_CONFIG) && /unknown/i.test(error.message);
  if (!isUnknown || !error.message.includes(DEDUPLICATION_KEY)) throw error;
  const what = `createQueue: deduplicationMs requires Moldau (${error.message})`;
  throw new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION, { cause: error });
}

/** A topic that exists gets only the `required` settings. Returns its configuration before that change. */
async function ensureTopic(
  cluster: Cluster,
  topic: Parameters<typeof createTopic>[1],
  required: Settings,
): Promise<TopicConfig> {
  // A retention that the caller has not chosen is a default, so it gives way to a policy's bound.
  const adjustableConfigs = ["retention.ms", "retention.bytes"].filter((key) => !(key in required));
  await createTopic(cluster, { ...topic, adjustableConfigs }).catch((error: unknown) => {
    if (!isClientError(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
  });
  const resource = { type: "topic", name: topic.name } as const;
  const entries = await cluster.retry(() => describeConfigs(cluster, resource));
  const config = new Map(entries.map((entry) => [entry.name, entry]));
  if (readCleanupPolicy(config.get("cleanup.policy")?.value).compacts)
    throw invalid(`the topic ${topic.name} is compacted, which deletes jobs; set its cleanup.policy to delete`);
  if (Object.keys(required).some((key) => config.get(key)?.value !== required[key]))
    await alterConfigs(cluster, resource, required);
  return config;
}
