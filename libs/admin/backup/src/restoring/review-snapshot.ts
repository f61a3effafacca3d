// Finds out whether the workloads of a snapshot (streams applications, queries and connectors) can continue after its restore.
// `reviewWorkloads` decides that, and this file describes the restored topics and groups for it.
//
// A backup is not atomic. A topic or group is `exact` if it did not change while the backup read its offsets. The snapshot's
// `activity` lists those that did.
import { readCleanupPolicy } from "@moldau/base";
import { STOPPED_BY_RESTORE } from "@moldau/extensions";
import {
  ALWAYS,
  type Findings,
  NEVER,
  type RestoredGroup,
  type RestoredTopic,
  reviewWorkloads,
  type TextRecord,
  textRecordOf,
} from "@moldau/workloads";
import { readRecordFile } from "../format/record-files";
import type { Unseal } from "../format/secrets";
import { filesOf, type SavedGroup, type SavedTopic, type Snapshot } from "../format/snapshot";
import type { StoredFiles } from "../format/stored-files";
import type { RestoreOptions } from "./plan";

/** The default of `transaction.max.timeout.ms`. No record that an open transaction hides is older. */
const TRANSACTION_MS_MAX = 15 * 60_000;

export interface PlannedRestore {
  readonly snapshot: Snapshot;
  readonly plan: Snapshot;
  readonly stored: StoredFiles;
  readonly unseal: Unseal;
  /** The topics that the target has besides those of the plan. */
  readonly liveTopics: readonly string[];
}

export async function* textRecordsOf(
  { stored, unseal }: Pick<PlannedRestore, "stored" | "unseal">,
  topic: SavedTopic,
  options: RestoreOptions,
): AsyncGenerator<TextRecord> {
  for (const file of filesOf([topic])) {
    for await (const records of readRecordFile(stored, file, options)) yield* records.map(unseal).map(textRecordOf);
  }
}

export async function reviewSnapshot(
  { snapshot, plan, stored, unseal, liveTopics }: PlannedRestore,
  options: RestoreOptions,
): Promise<Findings> {
  // No workload uses the topics and groups of a restore with a prefix.
  if (options.prefix) return { workloads: [], rebuilds: [], notes: [], appends: new Map(), markers: [] };
  const { activity } = snapshot;
  const timeMs = Date.parse(snapshot.time);
  const planned = new Map(plan.topics.map((topic) => [topic.name, topic]));
  const aliases = new Set(snapshot.offers?.tenant === undefined ? [] : snapshot.offers.aliases.map(({ name }) => name));
  const savedGroups = new Map(snapshot.groups.map((group) => [group.groupId, group]));

  function topicOf(name: string): RestoredTopic {
    const saved = planned.get(name);
    const lagMs = activity?.blockedTopics.includes(name) ? TRANSACTION_MS_MAX : 0;
    return {
      name,
      partitions: saved?.partitions.length ?? 0,
      isCompacted: readCleanupPolicy(saved?.configs["cleanup.policy"]).compacts,
      isEmpty: saved !== undefined && filesOf([saved]).length === 0,
      isCopied: saved !== undefined,
      exact: saved && activity && !activity.topics.includes(name) ? ALWAYS : NEVER,
      completeMs: saved ? timeMs - lagMs : -Infinity,
      keepsOffsets: false,
    };
  }

  /** The offsets of a revoked alias are hidden from a tenant's backup, so only the workload records show that they are missing. */
  function aliasesReadBy(groupId: string): string[] {
    if (aliases.size === 0) return [];
    const readers = (snapshot.workloads ?? []).filter(({ groups }) => groups.includes(groupId));
    return readers.flatMap(({ inputs }) => inputs.filter((topic) => aliases.has(topic)));
  }

  function groupOf({ groupId, offsets }: SavedGroup): RestoredGroup {
    const saved = savedGroups.get(groupId);
    const isWhole = offsets.length === saved?.offsets.length;
    return {
      omittedTopics: [...new Set([...(saved?.omittedTopics ?? []), ...aliasesReadBy(groupId)])],
      exact: isWhole && activity && !activity.groups.includes(groupId) ? ALWAYS : NEVER,
      // The offsets were read before the ends of the topics.
      committedMs: timeMs,
      offsets: offsets.map(({ topic, metadata }) => ({ topic, metadata, isAhead: false })),
    };
  }

  // A topic with the suffix STOPPED_BY_RESTORE marks a workload as stopped, but only if this restore includes it.
  const saved = snapshot.topics
    .map(({ name }) => name)
    .filter((name) => planned.has(name) || !name.endsWith(STOPPED_BY_RESTORE));
  return reviewWorkloads({
    topics: new Map([...saved, ...liveTopics].map((name) => [name, topicOf(name)])),
    groups: new Map(plan.groups.map((group) => [group.groupId, groupOf(group)])),
    read: (name) => textRecordsOf({ stored, unseal }, planned.get(name)!, options),
    records: snapshot.workloads ?? [],
  });
}
