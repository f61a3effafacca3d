// The calls that list and change single jobs of a share group. The group is named by the carrier, which is the Kafka request
// whose tagged field holds the call.

export const JOB_STATES = ["waiting", "delayed", "running"] as const;
export type JobState = (typeof JOB_STATES)[number];

/** This many hashes keep a query within the size limit of its call. */
export const QUERY_ID_HASHES_MAX = 64;
export const CHANGED_JOBS_MAX = 1_000;

interface JobAddress {
  /** A tenant knows a topic by another name than the coordinator does. */
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

/** Lists jobs from the offset on. */
export interface JobQuery extends JobAddress {
  readonly states: readonly JobState[];
  readonly rangesMax: number;
  /** Only jobs whose id has one of these hashes (murmur2, unsigned). A cluster may ignore it, so the client compares the ids. */
  readonly idHashes?: readonly number[] | undefined;
}

/** Consecutive jobs with the same facts. */
export interface JobRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly state: JobState;
  /** The attempts so far, including a running one. */
  readonly deliveryCount: number;
  /** When delayed jobs are due; otherwise -1. Unit: ms since the epoch. */
  readonly dueMs: number;
}

export interface JobList {
  readonly ranges: readonly JobRange[];
  /** Where the list continues; -1 at its end. */
  readonly nextOffset: number;
}

export type JobAction = "cancel" | "run";

export interface JobChangeRequest extends JobAddress {
  readonly action: JobAction;
}

/** The response has the outcomes of the first jobs, at least one. The client repeats the call for the others. */
export interface JobsChangeRequest extends JobChangeRequest {
  /** The jobs after the one at `offset`, in ascending order. */
  readonly furtherOffsets: readonly number[];
}

/** Only with "done" was the job changed. */
export type JobOutcome = "done" | "running" | "finished";

const isBelow = (value: unknown, limit: number) =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) < limit;

function isJobAddress(value: unknown): boolean {
  const { topicId, partition, offset } = (value ?? {}) as JobAddress;
  return typeof topicId === "string" && isBelow(partition, 2 ** 31) && isBelow(offset, 2 ** 53);
}

export function isJobQuery(value: unknown): value is JobQuery {
  const { states, rangesMax, idHashes = [] } = (value ?? {}) as JobQuery;
  const hasStates = Array.isArray(states) && states.every((state: JobState) => JOB_STATES.includes(state));
  const hasHashes = Array.isArray(idHashes) && idHashes.every((hash) => isBelow(hash, 2 ** 32));
  return isJobAddress(value) && hasStates && hasHashes && isBelow(rangesMax, 2 ** 31);
}

export function isJobChange(value: unknown): value is JobChangeRequest {
  return isJobAddress(value) && ["cancel", "run"].includes((value as JobChangeRequest).action);
}

export function isJobsChange(value: unknown): value is JobsChangeRequest {
  const { offset, furtherOffsets } = (value ?? {}) as JobsChangeRequest;
  if (!isJobChange(value) || !Array.isArray(furtherOffsets) || furtherOffsets.length >= CHANGED_JOBS_MAX) return false;
  return furtherOffsets.every((each: number, i) => isBelow(each, 2 ** 53) && each > (furtherOffsets[i - 1] ?? offset));
}
