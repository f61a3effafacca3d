// Cancels jobs, or ends their delays. A job is a record that a share group delivers. Callers select jobs by position, by job id or
// by state. The cluster changes jobs only by offset, so each selection is first resolved to offsets.
import { CHANGED_JOBS_MAX, type JobAction, type JobOutcome, type JobState } from "@moldau/extensions";
import type { ChangeJobsOptions, JobChange, JobChanges, JobPosition, JobReference, JobSelection } from "../api";
import type { Cluster } from "../cluster";
import { invalid } from "../share/read-share-options";
import { partitionName, type TopicPartition } from "../topic-partition";
import { changeOffsets, ensureGroup, listRanges } from "./job-calls";
import { findJobs, readJobIds, unfinishedPartitions } from "./jobs";
import { listOffsets } from "./list-offsets";
import { describeShareGroupOffsets } from "./share-groups";

interface Change {
  readonly groupId: string;
  readonly action: JobAction;
}

/**
 * Changes one job. If several jobs have its id, the result is "running" if any of them runs, and otherwise "done" if any was
 * changed.
 */
export async function changeJob(cluster: Cluster, change: Change, job: JobReference): Promise<JobChange> {
  const { done, running } = await changeJobs(cluster, change, [job]);
  if (running > 0) return "running";
  return done > 0 ? "done" : "finished";
}

/**
 * Changes the selected jobs, and counts the outcomes: `done` jobs were changed, `running` jobs are held by a worker, and
 * `finished` jobs had already ended or were not found.
 */
export async function changeJobs(
  cluster: Cluster,
  change: Change,
  selection: JobSelection,
  { onProgress }: ChangeJobsOptions = {},
): Promise<JobChanges> {
  const totals = { done: 0, running: 0, finished: 0 };
  const count = (outcomes: readonly JobOutcome[]): void => {
    for (const outcome of outcomes) totals[outcome]++;
    onProgress?.({ ...totals });
  };
  if (!Array.isArray(selection)) {
    for await (const { at, offsets } of jobsInStates(cluster, change.groupId, readStates(selection)))
      count(await changeOffsets(cluster, change, at, offsets));
    return totals;
  }
  const { positions, missingIds } = await positionsOf(cluster, change.groupId, selection as readonly JobReference[]);
  totals.finished = missingIds;
  for (const jobs of Map.groupBy(positions, partitionName).values()) {
    const offsets = [...new Set(jobs.map(({ offset }) => offset))].sort((a, b) => a - b);
    for (let from = 0; from < offsets.length; from += CHANGED_JOBS_MAX)
      count(await changeOffsets(cluster, change, jobs[0]!, offsets.slice(from, from + CHANGED_JOBS_MAX)));
  }
  return totals;
}

/** Counts the jobs that `changeJobs` would find for this state. */
export async function countJobs(cluster: Cluster, groupId: string, selection: unknown): Promise<number> {
  const states = readStates(selection).filter((state) => state !== "running");
  let total = 0;
  for await (const { offsets } of jobsInStates(cluster, groupId, states)) total += offsets.length;
  return total;
}

/** Parses a selection of jobs strictly, because a misspelled selection must not change all jobs. */
function readStates(selection: unknown): JobState[] {
  const { state, ...others } = (selection ?? {}) as { state?: unknown };
  if (Object.keys(others).length === 0) {
    if (state === "waiting" || state === "delayed") return [state];
    if (state === "all") return ["waiting", "delayed", "running"];
  }
  throw invalid('expected a list of jobs, or { state } with "waiting", "delayed" or "all"');
}

/**
 * Yields the jobs in these states, as many at a time as one request can change. It stops at the end offsets from its start, however
 * fast producers add jobs.
 */
async function* jobsInStates(
  cluster: Cluster,
  groupId: string,
  states: JobState[],
): AsyncGenerator<{ at: TopicPartition; offsets: number[] }> {
  const partitions = await unfinishedPartitions(cluster, groupId);
  const ends = await listOffsets(cluster, partitions, "latest");
  for (const at of partitions) {
    const endOffset = ends.get(partitionName(at))!;
    // The listing is paged, and `nextOffset` is -1 after the last page.
    for (let offset = 0; offset >= 0 && offset < endOffset;) {
      const query = { states, rangesMax: CHANGED_JOBS_MAX };
      const { ranges, nextOffset } = await listRanges(cluster, groupId, { ...at, offset }, query);
      const offsets: number[] = [];
      for (const { firstOffset, lastOffset } of ranges) {
        for (let each = firstOffset; each <= Math.min(lastOffset, endOffset - 1); each++) {
          offsets.push(each);
          if (offsets.length === CHANGED_JOBS_MAX) yield { at, offsets: offsets.splice(0) };
        }
      }
      if (offsets.length > 0) yield { at, offsets };
      offset = nextOffset;
    }
  }
}

/** Resolves job references to positions. `missingIds` is the number of job ids that no unfinished job has. */
async function positionsOf(cluster: Cluster, groupId: string, jobs: readonly JobReference[]) {
  const places: (Omit<JobPosition, "topic"> & { topic?: string | undefined })[] = [];
  const jobIds: unknown[] = [];
  for (const job of jobs) {
    if (typeof job !== "object" || job === null) throw malformed();
    if ("offset" in job) {
      const isWhole = [job.partition, job.offset].every((each) => Number.isSafeInteger(each) && each >= 0);
      if (!isWhole || typeof (job.topic ?? "") !== "string") throw malformed();
      places.push(job);
    } else if ("jobId" in job) jobIds.push(job.jobId);
    else throw malformed();
  }
  const missing = new Set(readJobIds(jobIds));
  await ensureGroup(cluster, groupId);
  const defaultTopic = places.some(({ topic }) => topic === undefined) ? await onlyTopicOf(cluster, groupId) : "";
  const positions: JobPosition[] = places.map(({ topic = defaultTopic, partition, offset }) => ({
    topic,
    partition,
    offset,
  }));
  for await (const { topic, partition, offset, jobId } of findJobs(cluster, groupId, { jobIds: [...missing] })) {
    positions.push({ topic, partition, offset });
    missing.delete(jobId!);
  }
  return { positions, missingIds: missing.size };
}

/** Returns the only topic of a share group, for a job that names none, such as the result of `send`. */
async function onlyTopicOf(cluster: Cluster, groupId: string): Promise<string> {
  const topics = [...new Set((await describeShareGroupOffsets(cluster, groupId)).map(({ topic }) => topic))];
  if (topics.length === 1) return topics[0]!;
  const reads = topics.length === 0 ? "no topic yet" : topics.join(", ");
  throw invalid(`share group ${groupId} reads ${reads}, so a job needs its topic, as in { ...sent, topic: "emails" }`);
}

function malformed(): Error {
  return invalid(
    'a job needs its topic, partition and offset, as in { topic: "emails", partition: 0, offset: 7 }, or is { jobId: "order-17" }',
  );
}
