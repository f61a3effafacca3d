// Lists the unfinished jobs (records) of a share group. The partition's leader reports ranges of offsets with their states, in pages,
// and `nextOffset` is -1 after the last page. The records of those ranges are then fetched from the log. A search by job id sends
// hashes of the ids, which can collide, so the fetched records are filtered by id again.
import { KafkaError, murmur2 } from "@moldau/base";
import { JOB_ID_BYTES_MAX, JOB_STATES, type JobRange, QUERY_ID_HASHES_MAX } from "@moldau/extensions";
import type { JobPosition, ListJobsOptions, QueuedJob } from "../api";
import { isClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { readOption } from "../options";
import { jobIdOf, jobIdText } from "../producer/job-id";
import { count, invalid } from "../share/read-share-options";
import type { TopicPartition } from "../topic-partition";
import { ensureGroup, listRanges } from "./job-calls";
import { readRecords } from "./read-records";
import { describeShareGroupLags } from "./share-groups";

const LIMIT = 100;
const RANGES_MAX = 1_000;
const READ_BYTES = 64 * 1024;

export async function listJobs(cluster: Cluster, groupId: string, options: ListJobsOptions = {}): Promise<QueuedJob[]> {
  const { state, after, limit: given = LIMIT } = options;
  const limit = readOption("limit", given, count(1)) as number;
  if (state !== undefined && !JOB_STATES.includes(state))
    throw invalid(`listJobs: state must be one of ${JOB_STATES.join(", ")}`);
  const jobIds = options.jobIds === undefined ? undefined : readJobIds(options.jobIds);
  if (jobIds?.length === 0) await ensureGroup(cluster, groupId);
  const jobs: QueuedJob[] = [];
  for await (const job of findJobs(cluster, groupId, { state, after, jobIds, limit })) {
    jobs.push(job);
    if (jobs.length === limit) break;
  }
  return jobs;
}

export function readJobIds(given: unknown): string[] {
  const ids = Array.isArray(given) ? given.map(jobIdText) : [undefined];
  if (ids.every((id) => id !== undefined)) return ids;
  throw invalid(`a job id is text of 1 to ${JOB_ID_BYTES_MAX} bytes, or a whole number`);
}

/** Yields jobs by topic, partition and offset. `limit` only keeps it from requesting more than the caller takes. */
export async function* findJobs(
  cluster: Cluster,
  groupId: string,
  {
    state,
    after,
    jobIds,
    limit = RANGES_MAX,
  }: Omit<ListJobsOptions, "jobIds"> & { jobIds?: readonly string[] | undefined },
): AsyncGenerator<QueuedJob> {
  if (jobIds?.length === 0) return;
  const states = state === undefined ? JOB_STATES : [state];
  const wanted = jobIds && new Set(jobIds);
  const hashes = [...new Set(jobIds?.map((id) => murmur2(Buffer.from(id)) >>> 0))];
  const rangesMax = wanted ? RANGES_MAX : Math.min(RANGES_MAX, limit);
  for (const { topic, partition } of await unfinishedPartitions(cluster, groupId, after)) {
    let offset = topic === after?.topic && partition === after.partition ? after.offset + 1 : 0;
    while (offset >= 0) {
      const at = { topic, partition, offset };
      const query = (idHashes?: number[]) => listRanges(cluster, groupId, at, { states, rangesMax, idHashes });
      const { ranges, nextOffset } = await (wanted ? listWithHashes(hashes, query) : query());
      for await (const job of jobsOf(cluster, at, ranges)) if (wanted?.has(job.jobId ?? "") ?? true) yield job;
      offset = nextOffset;
    }
  }
}

/** The partitions that have unfinished jobs, from that of `after` on. Rejects if the group does not exist. */
export async function unfinishedPartitions(
  cluster: Cluster,
  groupId: string,
  after?: JobPosition,
): Promise<TopicPartition[]> {
  const lags = await describeShareGroupLags(cluster, groupId);
  if (lags.length === 0) await ensureGroup(cluster, groupId);
  return lags.flatMap(({ topic, partition, startOffset, lag, error }) => {
    const isBeforeCursor = after && (topic === after.topic ? partition < after.partition : topic < after.topic);
    if (isBeforeCursor) return [];
    if (error !== null) throw error as Error;
    const hasUnfinishedJobs = startOffset >= 0 && lag !== 0;
    return hasUnfinishedJobs ? { topic, partition } : [];
  });
}

/**
 * Lists one page of the jobs with these id hashes. A query takes a limited number of hashes, so several may be needed. Their
 * pages can end at different offsets, and the merged page ends at the lowest one, so that the next page skips nothing.
 */
async function listWithHashes(
  hashes: readonly number[],
  query: (idHashes: number[]) => ReturnType<typeof listRanges>,
): ReturnType<typeof listRanges> {
  const found = new Map<number, JobRange>();
  let endOffset = Infinity;
  for (let from = 0; from < hashes.length; from += QUERY_ID_HASHES_MAX) {
    const { ranges, nextOffset } = await query(hashes.slice(from, from + QUERY_ID_HASHES_MAX));
    for (const range of ranges) found.set(range.firstOffset, range);
    if (nextOffset >= 0) endOffset = Math.min(endOffset, nextOffset);
  }
  const ranges = [...found.values()]
    .filter(({ firstOffset }) => firstOffset < endOffset)
    .map((range) => ({ ...range, lastOffset: Math.min(range.lastOffset, endOffset - 1) }))
    .sort((a, b) => a.firstOffset - b.firstOffset);
  return { ranges, nextOffset: endOffset === Infinity ? -1 : endOffset };
}

/** Reads the records of these ascending ranges from the log. An offset whose record was deleted meanwhile is left out. */
async function* jobsOf(
  cluster: Cluster,
  { topic, partition }: JobPosition,
  ranges: readonly JobRange[],
): AsyncGenerator<QueuedJob> {
  for (let index = 0, offset = 0; index < ranges.length;) {
    offset = Math.max(offset, ranges[index]!.firstOffset);
    // Any read returns the whole batch of its first job.
    const bytesMax = offset === ranges.at(-1)!.lastOffset ? 1 : READ_BYTES;
    const read = await readRecords(cluster, { topic, partition, offset }, { bytesMax }).catch((error: unknown) => {
      if (!isClientError(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
    });
    for (const record of read?.records ?? []) {
      while (index < ranges.length && ranges[index]!.lastOffset < record.offset) index++;
      const range = ranges[index];
      if (range === undefined) return;
      const { firstOffset, state, deliveryCount, dueMs } = range;
      if (record.offset < firstOffset) continue;
      const job = { ...record, state, deliveryCount, dueMs: dueMs < 0 ? null : dueMs };
      const jobId = jobIdOf(record.headers);
      yield jobId === undefined ? job : { ...job, jobId };
    }
    // If the read made no progress, the rest of the current range is gone from the log, and is skipped.
    offset = read && read.nextOffset > offset ? read.nextOffset : ranges[index]!.lastOffset + 1;
    while (index < ranges.length && ranges[index]!.lastOffset < offset) index++;
  }
}
