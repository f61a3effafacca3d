// Keeps the target's retention from deleting restored records.
import { KafkaError, readCleanupPolicy } from "@moldau/base";
import type { Admin, ConfigEntry } from "@moldau/client";
import { retentionForRestored } from "@moldau/workloads";
import { unless } from "../backup-error";
import { OWN_SOURCE } from "../configs";
import type { SavedTopic } from "../format/snapshot";

/** A backup saves these keys unless they had Kafka's built-in values. */
const BUILT_IN = { "cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1" };
const UNITS_MS = new Map([
  ["log.retention.hours", 3_600_000],
  ["log.retention.minutes", 60_000],
]);

/**
 * A saved topic without these keys had Kafka's built-in values. Returns those that it needs as its own settings, because the
 * target's defaults would keep fewer records.
 */
export function protectingConfigs(
  entries: readonly ConfigEntry[],
  isGiven: (key: string) => boolean,
): Record<string, string> {
  const keepsLess = (key: string): boolean => {
    const inherited = inheritedValue(entries, key);
    if (inherited === undefined) return false;
    if (key === "cleanup.policy") return readCleanupPolicy(inherited).compacts;
    const limit = Number(inherited);
    return limit >= 0 && (key === "retention.bytes" || limit < Number(BUILT_IN["retention.ms"]));
  };
  return Object.fromEntries(Object.entries(BUILT_IN).filter(([key]) => !isGiven(key) && keepsLess(key)));
}

/** The value that a topic has without a setting of its own, in the unit of the topic's key. */
export function inheritedValue(entries: readonly ConfigEntry[], key: string): string | undefined {
  const inherited = entries
    .find(({ name }) => name === key)
    ?.synonyms.find(({ source, value }) => source !== OWN_SOURCE.topic && value !== null);
  const unitMs = inherited && UNITS_MS.get(inherited.name);
  return unitMs ? String(Number(inherited.value) * unitMs) : (inherited?.value ?? undefined);
}

/**
 * Returns the higher limits that keep the restored records, where those that the topic would have (`valueOf`) delete some at
 * once. `sizeBytes` is the size of its largest partition.
 */
export function keepingLimits(
  { partitions }: SavedTopic,
  valueOf: (key: string) => string | undefined,
  sizeBytes: number,
): Record<string, string> {
  const inForce = (key: keyof typeof BUILT_IN) => valueOf(key) ?? BUILT_IN[key];
  if (!readCleanupPolicy(inForce("cleanup.policy")).deletes) return {};
  // Retention deletes from the start of a log, so the first file decides. Records without a timestamp age from the restore on.
  const oldestMs = partitions
    .map(({ files }) => files[0]?.oldestTimestampMs ?? -1)
    .reduce((min, ms) => (ms < 0 ? min : Math.min(min, ms)), Infinity);
  const longerMs = retentionForRestored({ retentionMs: Number(inForce("retention.ms")), ageMs: Date.now() - oldestMs });
  const bytes = Number(inForce("retention.bytes"));
  return {
    ...(longerMs !== undefined && { "retention.ms": String(longerMs) }),
    ...(bytes >= 0 && sizeBytes > bytes && { "retention.bytes": String(sizeBytes) }),
  };
}

/** The size of each topic's largest replica. It is asked only if a topic has a limit, and takes Describe on the cluster. */
export async function largestReplicas(admin: Admin, topics: readonly SavedTopic[]): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  if (!topics.some(({ configs }) => Number(configs["retention.bytes"]) >= 0)) return sizes;
  const { CLUSTER_AUTHORIZATION_FAILED, UNSUPPORTED_VERSION } = KafkaError;
  const brokers = (await unless(admin.describeLogDirs(), CLUSTER_AUTHORIZATION_FAILED, UNSUPPORTED_VERSION)) ?? [];
  for (const { topic, bytes } of brokers.flatMap(({ dirs }) => dirs.flatMap(({ replicas }) => replicas)))
    sizes.set(topic, Math.max(sizes.get(topic) ?? 0, bytes));
  return sizes;
}
