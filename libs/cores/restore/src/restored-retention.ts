// A restored topic may have inherited its retention from the configuration files of the lost (former) cluster, which the bucket
// does not have. The new cluster's defaults could then delete restored records, of which the bucket has the only copy. This
// file gives such a topic settings of its own that keep them.

import { readCleanupPolicy } from "@moldau/base";
import { TopicConfig } from "@moldau/config-keys";
import { retentionForRestored } from "@moldau/health";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";

const BUILT_IN_RETENTION_MS = new TopicConfig().number("retention.ms");

export interface RetainedPartition {
  readonly isTiered: boolean;
  /** The bucket has a copy of it as a compacted log. */
  readonly isCompacted: boolean;
  /** The retention that its leader applied; -1 for no limit, and 0 if it is unknown. */
  readonly retentionMs: number;
  readonly sizeBytes: number;
  /** The highest timestamp of its oldest segment; -1 for none. */
  readonly oldestMs: number;
}

export interface RetentionTarget {
  readonly topicDefaults: ReadonlyMap<string, string>;
  readonly nowMs: number;
}

/** Turns a negative limit, which means none, into Infinity. */
const limitOf = (value: string | number): number => (Number(value) < 0 ? Infinity : Number(value));

/** Whether the bucket has records of the partition that were not written for compaction. */
export const isUncompacted = ({ isCompacted, sizeBytes }: RetainedPartition): boolean => !isCompacted && sizeBytes > 0;

/** The settings that a topic needs as its own, and the notes for the report. */
export function protectRetention(
  former: MetadataImage,
  { name, partitions }: { name: string; partitions: readonly RetainedPartition[] },
  { topicDefaults, nowMs }: RetentionTarget,
): { configs: Map<string, string>; notes: string[] } {
  const restoredSetting = (key: "cleanup.policy" | "retention.ms" | "retention.bytes") =>
    former.configs(ConfigResourceType.TOPIC, name).get(key) ??
    former.configs(ConfigResourceType.BROKER, "").get(`log.${key}`);
  const configs = new Map<string, string>();
  const notes: string[] = [];
  const policy = restoredSetting("cleanup.policy");
  if (readCleanupPolicy(policy).onlyCompacts) return { configs, notes };

  const defaultMs = limitOf(topicDefaults.get("retention.ms") ?? BUILT_IN_RETENTION_MS);
  const formerMs = partitions.reduce((max, { retentionMs }) => Math.max(max, limitOf(retentionMs)), 0);
  // A separate broker may have the built-in default although the controller has a longer one.
  if (restoredSetting("retention.ms") === undefined && formerMs > Math.min(defaultMs, BUILT_IN_RETENTION_MS)) {
    const value = String(formerMs === Infinity ? -1 : formerMs);
    configs.set("retention.ms", value);
    notes.push(`Topics that inherited retention.ms=${value} from their brokers now have it as their own setting.`);
  }

  const largestBytes = partitions.reduce((max, { sizeBytes }) => Math.max(max, sizeBytes), 0);
  if (
    restoredSetting("retention.bytes") === undefined &&
    largestBytes > limitOf(topicDefaults.get("retention.bytes") ?? -1)
  ) {
    configs.set("retention.bytes", "-1");
    notes.push(`The topic ${name} gets retention.bytes=-1, because it is larger than this cluster's default allows.`);
  }

  if (
    partitions.some((each) => each.isTiered || isUncompacted(each)) &&
    policy === undefined &&
    readCleanupPolicy(topicDefaults.get("cleanup.policy")).compacts
  ) {
    configs.set("cleanup.policy", "delete");
    notes.push(`The topic ${name} gets cleanup.policy=delete, because this cluster's default would compact it.`);
  }

  const retentionMs = limitOf(configs.get("retention.ms") ?? restoredSetting("retention.ms") ?? defaultMs);
  const oldestMs = partitions.reduce((min, each) => (each.oldestMs < 0 ? min : Math.min(min, each.oldestMs)), Infinity);
  const expires = policy === undefined ? partitions.some(isUncompacted) : readCleanupPolicy(policy).deletes;
  const longerMs = expires ? retentionForRestored({ retentionMs, ageMs: nowMs - oldestMs }) : undefined;
  if (longerMs !== undefined) {
    configs.set("retention.ms", String(longerMs));
    notes.push(
      `Records of ${name} are older than its retention.ms=${retentionMs}, so it gets retention.ms=${longerMs}. Set the former value again when they are no longer needed.`,
    );
  }
  return { configs, notes };
}
