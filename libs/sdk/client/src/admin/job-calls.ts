// The requests that list and change single jobs, which are the records of a share group. Kafka has no API for this, so they travel as
// tagged fields of otherwise empty DescribeShareGroupOffsets and AlterShareGroupOffsets requests. Each request concerns one partition,
// and the group's coordinator passes it to the partition's leader.
import { KafkaError } from "@moldau/base";
import { CHANGED_JOBS_MAX, type JobAction, type JobList, type JobOutcome, type JobQuery } from "@moldau/extensions";
import { callTag, readResponseTag, type TaggedField } from "@moldau/protocol";
import type { JobPosition } from "../api";
import { check, KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { invalid } from "../share/read-share-options";
import { shareCalls } from "../share/share-calls";
import { partitionName, type TopicPartition } from "../topic-partition";
import { describeShareGroups } from "./share-groups";

/**
 * Returns one page of the unfinished jobs that match `query`, from `at.offset` on, as ranges of offsets. The partition must be from
 * `describeShareGroupLags`, which has checked the topic's cached id.
 */
export function listRanges(
  cluster: Cluster,
  groupId: string,
  at: JobPosition,
  query: Pick<JobQuery, "states" | "rangesMax" | "idHashes">,
): Promise<JobList> {
  let attempts = 0;
  return cluster.withCoordinator(groupId, async (ask) => {
    if (attempts++ > 0 || cluster.topic(at.topic)?.partitions[at.partition] === undefined)
      await cluster.metadata([at.topic]);
    const jobs = { ...addressOf(cluster, at), ...query };
    const [group] = (
      await ask(shareCalls.describeOffsets, {
        groups: [{ groupId, topics: [] }],
        unknownTags: [callTag("listJobs", jobs)],
      })
    ).groups;
    check(`jobs of share group ${groupId} in ${partitionName(at)}`, group?.errorCode ?? 0, group?.errorMessage);
    const list = readResponseTag("listJobs", group?.unknownTags);
    if (list === undefined) throw unsupported();
    return list;
  });
}

/** Changes jobs of one partition. `offsets` must be ascending, and the outcomes are in their order. */
export async function changeOffsets(
  cluster: Cluster,
  { groupId, action }: { groupId: string; action: JobAction },
  { topic, partition }: TopicPartition,
  offsets: readonly number[],
): Promise<JobOutcome[]> {
  const outcomes: JobOutcome[] = [];
  while (outcomes.length < offsets.length) {
    const [offset, ...furtherOffsets] = offsets.slice(outcomes.length, outcomes.length + CHANGED_JOBS_MAX);
    const at = { topic, partition, offset: offset! };
    const changed = await cluster.withCoordinator(groupId, async (ask) => {
      // Without the current id, the request could name an earlier topic with the same name.
      await cluster.metadata([topic]);
      const job = { action, ...addressOf(cluster, at) };
      const send = async (tag: TaggedField) => {
        const response = await ask(shareCalls.alterOffsets, { groupId, topics: [], unknownTags: [tag] });
        // Apache Kafka ignores the tag, treats the request as a change of offsets, and returns this error.
        if (response.errorCode === KafkaError.NON_EMPTY_GROUP) return [];
        const jobs = furtherOffsets.length === 0 ? `job ${offset}` : "jobs";
        check(
          `${action} ${jobs} of ${partitionName(at)} in share group ${groupId}`,
          response.errorCode,
          response.errorMessage,
        );
        return response.unknownTags;
      };
      if (furtherOffsets.length > 0) {
        const several = readResponseTag("changeJobs", await send(callTag("changeJobs", { furtherOffsets, ...job })));
        if (!several?.length) throw unsupported();
        return several;
      }
      const outcome = readResponseTag("changeJob", await send(callTag("changeJob", job)));
      if (outcome === undefined) throw unsupported();
      return [outcome];
    });
    outcomes.push(...changed);
  }
  return outcomes;
}

/** Call it before a change, because Apache Kafka would ignore the tagged field, and create a missing group. */
export async function ensureGroup(cluster: Cluster, groupId: string): Promise<void> {
  const [group] = await describeShareGroups(cluster, [groupId]);
  if (group!.state === "Dead") throw refused(`there is no share group ${groupId}`, KafkaError.GROUP_ID_NOT_FOUND);
}

function addressOf(cluster: Cluster, { topic, partition, offset }: JobPosition) {
  const info = cluster.topic(topic);
  if (info?.partitions[partition] !== undefined) return { topicId: info.topicId, partition, offset };
  throw invalid(`there is no partition ${partitionName({ topic, partition })}, or this user may not describe it`);
}

function unsupported(): KafkaClientError {
  return new KafkaClientError(
    "listing and changing single jobs requires Moldau 0.7 or later",
    KafkaError.UNSUPPORTED_VERSION,
  );
}
