// Public types for the administration of share groups (KIP-932).
import type { KafkaClientErrorShape, PartitionOutcome, TopicPartitionName } from "./outcomes";
import type { IncomingRecord } from "./records";

export interface ShareGroupDescription {
  groupId: string;
  /** "Stable", "Empty", or "Dead" if there is no share group with this id. */
  state: string;
  coordinator: number;
  groupEpoch: number;
  targetAssignmentEpoch: number;
  assignor: string;
  members: {
    memberId: string;
    memberEpoch: number;
    clientId: string;
    host: string;
    rack: string | null;
    subscribedTopics: string[];
    /** Several members may have the same partition. */
    assignment: { topic: string; partitions: number[] }[];
  }[];
}

/** The progress of a share group in one partition. Figures that the cluster does not report are null. */
export interface SharePartitionOffsets extends PartitionOutcome {
  /** All records below this offset are finished. -1 if the group has not started to read the partition. */
  startOffset: number;
  /** -1 if unknown. */
  leaderEpoch: number;
  /** The number of unfinished records (KIP-1226). */
  lag: number | null;
  /** Jobs that are due, and that no member has. Only Moldau reports this figure and the following ones. */
  waiting: number | null;
  /** Records that members have acquired. */
  running: number | null;
  /** Jobs that wait for their delay or their retry backoff. */
  delayed: number | null;
  /** Records that have failed, and whose dead letters are not written yet. */
  deadLettersPending: number | null;
  /** Why these dead letters cannot be written, if the last attempt has failed. */
  deadLetterProblem: string | null;
  /** The timestamp of the oldest unfinished record. */
  oldestTimestampMs: number | null;
}

export interface QueueOptions {
  /** The name of both the topic and the share group. The dead-letter topic is `dlq.NAME`. */
  name: string;
  /** The default is the cluster's. The number of workers does not depend on it. */
  partitions?: number | undefined;
  /** The default is the cluster's. */
  replicationFactor?: number | undefined;
  /** The number of attempts of a job. The default is the cluster's, normally 5. */
  attempts?: number | undefined;
  /** The pause before the second attempt, which then doubles up to 5 minutes, or stays if it is longer. Default: 1 s. */
  backoffMs?: number | undefined;
  /** A job runs only when the earlier jobs with its key are finished. Default: false. */
  orderByKey?: boolean | undefined;
  /** How long the topic keeps jobs. One that is still waiting then becomes a dead letter. -1 for no limit. Default: 14 days. */
  retentionMs?: number | undefined;
  /**
   * How long after a job with a `jobId` was written, further ones with that id are dropped. It sets the topic's
   * `moldau.deduplication.ms`, and gives records the broker's time (`LogAppendTime`). With 0, ids only identify jobs.
   * Default for a new queue: 1 hour, or the retention if that is shorter.
   */
  deduplicationMs?: number | undefined;
}

/** Spread it into the options of `createWorker`. */
export interface Queue {
  groupId: string;
  topics: string[];
}

/** Identifies a job. The result of `send` has its partition and offset. */
export interface JobPosition extends TopicPartitionName {
  offset: number;
}

/**
 * Names a job by its position, such as the result of `send` or a listed job, or names all unfinished jobs with an id. The topic may be
 * omitted if the group reads only one.
 */
export type JobReference =
  | { topic?: string | undefined; partition: number; offset: number }
  | { jobId: string | number };

/** These jobs, or all jobs that are in a state when the call reaches them. Jobs that are sent during the call are not changed. */
export type JobSelection = readonly JobReference[] | { state: "waiting" | "delayed" | "all" };

/** The number of jobs with each outcome. An id without an unfinished job counts as one finished job. */
export type JobChanges = Record<JobChange, number>;

export interface ChangeJobsOptions {
  /** Receives the totals after every 1,000 jobs or fewer. If the call fails, these jobs stay changed. */
  onProgress?(totals: JobChanges): void;
}

/** An unfinished job of a share group. */
export interface QueuedJob extends IncomingRecord {
  /** Set if the job was sent with a `jobId`. */
  jobId?: string;
  /** A job that a worker has fetched counts as running. A delayed job waits for its delay or its retry backoff. */
  state: "waiting" | "delayed" | "running";
  /** The attempts so far, including a running one. */
  deliveryCount: number;
  /** When a delayed job is due, in ms since the epoch; otherwise null. */
  dueMs: number | null;
}

export interface ListJobsOptions {
  /** By default, jobs in all states are listed. */
  state?: QueuedJob["state"] | undefined;
  /** Only the jobs with one of these ids. */
  jobIds?: readonly (string | number)[] | undefined;
  /** Default: 100. */
  limit?: number | undefined;
  /** Continues a list after its last job. */
  after?: JobPosition | undefined;
}

/**
 * With "running" and "finished", the job was not changed. A cancellation that is retried after a lost response also returns
 * "finished".
 */
export type JobChange = "done" | "running" | "finished";

/** `listGroups` and `deleteGroup` also cover share groups. */
export interface ShareGroupAdmin {
  /**
   * Creates a job queue: a topic, a dead-letter topic, and a share group that has a retry backoff, reads only committed
   * records, and starts with the oldest job. A repeated call applies the options that are given, except `partitions` and
   * `replicationFactor`, and keeps all other settings. Apache Kafka requires `backoffMs: 0`, and has no `orderByKey`.
   */
  createQueue(options: QueueOptions): Promise<Queue>;
  /** Stops the delivery of jobs to all members of a share group. Jobs that are already acquired continue. */
  pauseQueue(queue: string | Queue): Promise<void>;
  resumeQueue(queue: string | Queue): Promise<void>;
  /** Lists unfinished jobs by topic, partition and offset. Apache Kafka lacks this and the following calls for jobs. */
  listJobs(queue: string | Queue, options?: ListJobsOptions): Promise<QueuedJob[]>;
  /** The first unfinished job with this id; undefined if there is none. */
  getJob(queue: string | Queue, jobId: string | number): Promise<QueuedJob | undefined>;
  /**
   * Counts the jobs that `cancelJobs` would cancel; "all" are the waiting and the delayed ones. Unlike the figures of
   * `describeShareGroupOffsets`, the count is exact for any backlog, and waits for a leader that is changing.
   */
  countJobs(queue: string | Queue, jobs: { state: "waiting" | "delayed" | "all" }): Promise<number>;
  /** Finishes a waiting or delayed job without running it, and without a dead letter. Other groups still receive its record. */
  cancelJob(queue: string | Queue, job: JobReference): Promise<JobChange>;
  /** Works like `cancelJob`, for any number of jobs. */
  cancelJobs(queue: string | Queue, jobs: JobSelection, options?: ChangeJobsOptions): Promise<JobChanges>;
  /** Ends a job's delay or retry backoff. It then waits for a worker, and for its key, like any other job. */
  runJobNow(queue: string | Queue, job: JobReference): Promise<JobChange>;
  /** Works like `runJobNow`, for any number of jobs. After an outage, it retries the jobs that wait for their backoff. */
  runJobsNow(queue: string | Queue, jobs: JobSelection, options?: ChangeJobsOptions): Promise<JobChanges>;
  describeShareGroups(ids: readonly string[]): Promise<ShareGroupDescription[]>;
  /** Returns the progress of a share group in these partitions, by default in all partitions for which it has state. */
  describeShareGroupOffsets(
    groupId: string,
    options?: { partitions?: readonly TopicPartitionName[] },
  ): Promise<SharePartitionOffsets[]>;
  /**
   * Sets the start offsets of a share group, and discards the state and delivery counts of its records. Rejects with
   * NON_EMPTY_GROUP if the group has members. With `keepFinished`, a move forward only skips records, and the later
   * records keep their state. A move just past the oldest unfinished record always keeps that state. Apache Kafka keeps no state.
   */
  alterShareGroupOffsets(
    groupId: string,
    offsets: readonly (TopicPartitionName & { offset: number })[],
    options?: { keepFinished?: boolean | undefined },
  ): Promise<PartitionOutcome[]>;
  /** Deletes the state of a share group for these topics. Rejects with NON_EMPTY_GROUP if the group has members. */
  deleteShareGroupOffsets(
    groupId: string,
    topics: readonly string[],
  ): Promise<{ topic: string; error: KafkaClientErrorShape | null }[]>;
}
