// A restore rebuilds a lost cluster, the former cluster, from the bucket of tiered storage, which may lack its newest records.
// The former brokers regularly uploaded reports of their partitions' end offsets. This file compares the restored partitions
// with those reports. `exact` is the period in which the former cluster had exactly the restored contents. `completeMs` is the
// time up to which all records are restored. Later checks use both to tell whether an application's offsets, state and output
// agree.

import { readCleanupPolicy } from "@moldau/base";
import { isRepartitionTopic } from "@moldau/extensions";
import { ConfigResourceType, GROUP_METADATA_TOPIC, type MetadataImage, type TopicImage } from "@moldau/metadata";
import type { PartitionProgress, ProgressReport } from "@moldau/tiering";
import {
  ALWAYS,
  NEVER,
  overlapOf,
  type Period,
  type RestoredContents,
  type RestoredGroup,
  type RestoredTopic,
} from "@moldau/health";
import type { FoundPartition } from "./restored-metadata";

/** A committed offset of the former cluster. */
export interface Commit {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
  readonly commitTimestamp: number;
}

interface RestoredPartition {
  readonly report: { readonly endOffset: number; readonly source: string; readonly problem?: string };
  readonly found: FoundPartition;
  /** The commits of a partition of `__consumer_offsets`. */
  readonly commits?: readonly Commit[] | undefined;
}

/**
 * Determines how complete each restored topic and group is. Nothing is known about a partition for which no broker has uploaded
 * a report.
 */
export function compareWithProgress(
  image: MetadataImage,
  {
    byTopic,
    reports,
  }: { byTopic: ReadonlyMap<string, readonly RestoredPartition[]>; reports: readonly ProgressReport[] },
): Omit<RestoredContents, "records"> {
  const latest = latestOf(reports);
  const hasStoppedCleanly = reports.every(({ isFinal }) => isFinal);
  const offsetsTopic = image.topicsByName.get(GROUP_METADATA_TOPIC);
  const shards = offsetsTopic ? byTopic.get(offsetsTopic.id)! : [];
  const consumed = new Map<string, number>();
  for (const { group, topic, partition, offset } of shards.flatMap(({ commits = [] }) => commits)) {
    if (isRepartitionTopic(topic) && topic.startsWith(`${group}-`)) consumed.set(`${topic}-${partition}`, offset);
  }

  function partitionOf({ id, name }: TopicImage, partition: number): { exact: Period; completeMs: number } {
    const progress = latest.get(`${id}-${partition}`);
    const { endOffset, source, problem } = byTopic.get(id)![partition]!.report;
    if (!progress || problem !== undefined) return { exact: NEVER, completeMs: -Infinity };
    // A repartition topic is not needed once its application has read all of it.
    const isDrained = source !== "tiered" && (consumed.get(`${name}-${partition}`) ?? 0) >= progress.dataEndOffset;
    return {
      exact:
        progress.endOffset === endOffset || isDrained ? { fromMs: progress.changedMs, toMs: progress.atMs } : NEVER,
      completeMs: [...progress.earlier, progress].findLast((each) => each.endOffset <= endOffset)?.atMs ?? -Infinity,
    };
  }

  function topicOf(topic: TopicImage): RestoredTopic {
    const closed = byTopic.get(topic.id)!;
    const partitions = closed.map((_, partition) => partitionOf(topic, partition));
    const configs = image.configs(ConfigResourceType.TOPIC, topic.name);
    const isCompacted =
      closed.some(({ found }) => found.isCompacted) || readCleanupPolicy(configs.get("cleanup.policy")).compacts;
    const isTiered =
      closed.some(({ found }) => found.isTiered) || /true/i.test(configs.get("remote.storage.enable") ?? "");
    return {
      name: topic.name,
      partitions: closed.length,
      isCompacted,
      isEmpty: closed.every(({ found }) => !found.hasRecords),
      isCopied: isCompacted || isTiered || closed.some(({ found }) => found.isCopied),
      exact: overlapOf(partitions.map(({ exact }) => exact)),
      completeMs: partitions.reduce((least, { completeMs }) => Math.min(least, completeMs), Infinity),
      keepsOffsets: hasStoppedCleanly && partitions.every(({ exact }) => exact !== NEVER),
    };
  }

  function groupOf(commits: readonly Commit[], shard: number): RestoredGroup {
    const committedMs = commits.reduce((last, { commitTimestamp }) => Math.max(last, commitTimestamp), -Infinity);
    const offsets = commits.map(({ topic: name, partition, offset, metadata }) => {
      const topic = image.topicsByName.get(name)!;
      const { endOffset } = byTopic.get(topic.id)![partition]!.report;
      // An interrupted restore may already have moved this offset back to the partition's end.
      const exact = offset === endOffset ? partitionOf(topic, partition).exact : ALWAYS;
      return { topic: name, metadata, isAhead: offset > endOffset, exact };
    });
    const unchanged = { fromMs: committedMs, toMs: partitionOf(offsetsTopic!, shard).completeMs };
    return { committedMs, offsets, exact: overlapOf([unchanged, ...offsets.map(({ exact }) => exact)]) };
  }

  const topics = [...image.topicsById.values()].filter(({ internal }) => !internal);
  const groups = shards.flatMap(({ commits = [] }, shard) =>
    [...byGroup(commits)].map(([id, own]) => [id, groupOf(own, shard)] as const),
  );
  return { topics: new Map(topics.map((topic) => [topic.name, topicOf(topic)])), groups: new Map(groups) };
}

/**
 * Returns the most advanced report of each partition. The leader epoch counts first, because a deposed leader may have
 * reported later than its successor.
 */
function latestOf(reports: readonly ProgressReport[]): Map<string, PartitionProgress & { atMs: number }> {
  const all = reports.flatMap(({ atMs, partitions }) => partitions.map((each) => ({ atMs, ...each })));
  all.sort((a, b) => a.leaderEpoch - b.leaderEpoch || a.endOffset - b.endOffset || a.atMs - b.atMs);
  return new Map(all.map((each) => [`${each.topicId}-${each.partition}`, each]));
}

function byGroup(commits: readonly Commit[]): Map<string, Commit[]> {
  const groups = new Map<string, Commit[]>();
  for (const commit of commits) {
    if (!groups.has(commit.group)) groups.set(commit.group, []);
    groups.get(commit.group)!.push(commit);
  }
  return groups;
}
