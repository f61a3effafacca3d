// The single jobs of a share group. The partition's leader knows their states, and the records come from the log.
import { KafkaError } from "@moldau/base";
import { JOB_STATES, type JobQuery, type JobRange } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import type { JobChange, JobPosition, ListJobsOptions, QueuedJob } from "../api";
import { check, isClientError, KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { readOption } from "../options";
import { count, invalid } from "../share/read-share-options";
import { shareCalls } from "../share/share-calls";
import { partitionName } from "../topic-partition";
import { readRecords } from "./read-records";
import { describeShareGroupOffsets, describeShareGroups } from "./share-groups";

const LIMIT = 100;
const RANGES_MAX = 1_000;
const READ_BYTES = 64 * 1024;

export async function listJobs(
  cluster: Cluster,
  groupId: string,
  { state, after, limit: given = LIMIT }: ListJobsOptions = {},
): Promise<QueuedJob[]> {
  const limit = readOption("limit", given, count(1)) as number;
  if (state !== undefined && !JOB_STATES.includes(state))
    throw invalid(`listJobs: state must be one of ${JOB_STATES.join(", ")}`);
  const states = state === undefined ? JOB_STATES : [state];
  await ensureGroup(cluster, groupId);
  const jobs: QueuedJob[] = [];
  for (const { topic, partition, startOffset, lag, error } of await describeShareGroupOffsets(cluster, groupId)) {
    if (after && (topic === after.topic ? partition < after.partition : topic < after.topic)) continue;
    if (error !== null) throw error as Error;
    if (startOffset < 0 || lag === 0) continue;
    let offset = topic === after?.topic && partition === after.partition ? after.offset + 1 : 0;
    while (offset >= 0 && jobs.length < limit) {
      const at = { topic, partition, offset };
      const rangesMax = Math.min(RANGES_MAX, limit - jobs.length);
      const { ranges, nextOffset } = await listRanges(cluster, groupId, at, { states, rangesMax });
      for await (const job of jobsOf(cluster, at, ranges)) {
        jobs.push(job);
        if (jobs.length === limit) break;
      }
      offset = nextOffset;
    }
  }
  return jobs;
}

export async function changeJob(
  cluster: Cluster,
  groupId: string,
  action: "cancel" | "run",
  at: JobPosition,
): Promise<JobChange> {
  if (
    typeof at?.topic !== "string" ||
    ![at.partition, at.offset].every((each) => Number.isSafeInteger(each) && each >= 0)
  ) {
    throw invalid('a job needs its topic, partition and offset, as in { topic: "emails", partition: 0, offset: 7 }');
  }
  // A cluster that does not know the tagged field would create a missing group.
  await ensureGroup(cluster, groupId);
  return cluster.withCoordinator(groupId, async (ask) => {
    const job = { action, ...(await addressOf(cluster, at)) };
    const { errorCode, errorMessage, unknownTags } = await ask(shareCalls.alterOffsets, {
      groupId,
      topics: [],
      unknownTags: [callTag("changeJob", job)],
    });
    if (errorCode === KafkaError.NON_EMPTY_GROUP) throw unsupported();
    check(`${action} job ${at.offset} of ${partitionName(at)} in share group ${groupId}`, errorCode, errorMessage);
    const outcome = readResponseTag("changeJob", unknownTags);
    if (outcome === undefined) throw unsupported();
    return outcome;
  });
}

function listRanges(
  cluster: Cluster,
  groupId: string,
  at: JobPosition,
  limits: Pick<JobQuery, "states" | "rangesMax">,
) {
  return cluster.withCoordinator(groupId, async (ask) => {
    const jobs = { ...(await addressOf(cluster, at)), ...limits };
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

/** Ranges are ascending. An offset whose record was deleted meanwhile is left out. */
async function* jobsOf(
  cluster: Cluster,
  { topic, partition }: JobPosition,
  ranges: readonly JobRange[],
): AsyncGenerator<QueuedJob> {
  for (let index = 0, offset = 0; index < ranges.length;) {
    offset = Math.max(offset, ranges[index]!.firstOffset);
    const read = await readRecords(cluster, { topic, partition, offset }, { bytesMax: READ_BYTES }).catch(
      (error: unknown) => {
        if (!isClientError(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
      },
    );
    for (const record of read?.records ?? []) {
      while (index < ranges.length && ranges[index]!.lastOffset < record.offset) index++;
      const range = ranges[index];
      if (range === undefined) return;
      const { firstOffset, state, deliveryCount, dueMs } = range;
      if (record.offset >= firstOffset) yield { ...record, state, deliveryCount, dueMs: dueMs < 0 ? null : dueMs };
    }
    offset = read && read.nextOffset > offset ? read.nextOffset : ranges[index]!.lastOffset + 1;
    while (index < ranges.length && ranges[index]!.lastOffset < offset) index++;
  }
}

async function addressOf(cluster: Cluster, { topic, partition, offset }: JobPosition) {
  // Without the current id, the request could name an earlier topic with the same name.
  await cluster.metadata([topic]);
  const info = cluster.topic(topic);
  if (info?.partitions[partition] !== undefined) return { topicId: info.topicId, partition, offset };
  throw invalid(`there is no partition ${partitionName({ topic, partition })}, or this user may not describe it`);
}

async function ensureGroup(cluster: Cluster, groupId: string): Promise<void> {
  const [group] = await describeShareGroups(cluster, [groupId]);
  if (group!.state === "Dead") throw refused(`there is no share group ${groupId}`, KafkaError.GROUP_ID_NOT_FOUND);
}

function unsupported(): KafkaClientError {
  return new KafkaClientError(
    "listing and changing single jobs requires Moldau 0.6 or later",
    KafkaError.UNSUPPORTED_VERSION,
  );
}
