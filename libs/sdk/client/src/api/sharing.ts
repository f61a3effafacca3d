// Public types for share groups (KIP-932): the share consumer, and the job worker on top of it.
import type { ClientOptions } from "./common";
import type { KafkaClientErrorShape, TopicPartitionName } from "./outcomes";
import type { IncomingRecord } from "./records";
import type { Serdes } from "./serialization";

export interface ShareRecord extends IncomingRecord {
  /** The number of the attempt, from 1. A delivery that ends without a failure of the record may be uncounted. */
  deliveryCount: number;
}

/**
 * "accept": the record is finished. "release": it is delivered again, unless it has reached the group's delivery limit.
 * "reject": it is not delivered again, and becomes a dead letter if the group has a dead-letter topic.
 */
export type AcknowledgeType = "accept" | "release" | "reject";

/** The result of the acknowledgement of consecutive records. */
export interface AcknowledgementOutcome extends TopicPartitionName {
  firstOffset: number;
  lastOffset: number;
  type: AcknowledgeType;
  /** Null if the cluster has stored the acknowledgement. After an error, the records may be delivered again. */
  error: KafkaClientErrorShape | null;
}

/** The options that a share consumer and a worker have in common. */
export interface ShareMemberOptions extends ClientOptions {
  /** The share group. Each record is delivered to one of its members. */
  groupId: string;
  /**
   * Where the group starts in a partition that it has not read before. This option sets the group's
   * `share.auto.offset.reset` if that differs, which requires the AlterConfigs permission on the group. Without the
   * option, the group's setting applies, and a group without one gets "earliest".
   */
  offsetReset?: "earliest" | "latest" | undefined;
  /** The rack or zone of this member (`client.rack`). */
  rack?: string | undefined;
  /** How long a fetch waits for records. Default: 500 ms. */
  maxWaitMs?: number | undefined;
  /** The maximum size of a fetch response, and of the fetched records that wait in memory. Default: 8 MiB. */
  fetchBytesMax?: number | undefined;
  /** The maximum size of a batch after decompression. A larger batch is released. Default: 256 MB. */
  decompressedBytesMax?: number | undefined;
  /** Called when the cluster has responded to acknowledgements, or when they can no longer be sent. */
  onAcknowledged?(outcome: AcknowledgementOutcome): void;
  /** Called for problems that do not stop the member, such as lost locks. Default: a process warning. */
  onWarning?(message: string): void;
}

export interface ShareConsumerOptions extends ShareMemberOptions {
  /**
   * "record_limit" (the default) acquires at most as many records from each broker as `poll` requests.
   * "batch_optimized" acquires whole batches (KIP-1206), and is the only mode of Kafka 4.1.
   */
  acquireMode?: "record_limit" | "batch_optimized" | undefined;
  /** Renews the locks of records until they are acknowledged (KIP-1222). Default: false. */
  renewLocks?: boolean | undefined;
  /**
   * Makes the group start at the earliest record and read only committed ones, unless it has these settings itself. With false,
   * it keeps Kafka's defaults, as with Java's share consumer. Default: true.
   */
  configureGroup?: boolean | undefined;
}

export interface ShareConsumer {
  /**
   * Joins the group, or replaces the subscription. Share groups do not support patterns. If the coordinator is still loading
   * the group after `timeoutMs`, or a mirror holds it, this warns and resolves, and the consumer joins later.
   */
  subscribe(topics: readonly string[]): Promise<void>;
  /**
   * Returns up to `maxRecords` records (default: 500) as soon as any are available, or an empty list after
   * `timeoutMs`. Acknowledge each record. A record whose lock expires first is delivered again.
   */
  poll(timeoutMs: number, maxRecords?: number): Promise<ShareRecord[]>;
  /**
   * Acknowledges a record that `poll` has returned; the default type is "accept". The acknowledgement is sent in the
   * background. "renew" restarts the lock of the record, and of the records that were fetched together with it.
   * @throws KafkaClientError if the record was already acknowledged
   */
  acknowledge(record: ShareRecord, type?: AcknowledgeType | "renew"): void;
  /**
   * Resolves when the cluster has stored all acknowledgements so far. Rejects with the first acknowledgement that has
   * failed since the previous call.
   */
  commit(): Promise<void>;
  /** The partitions from which this member fetches. Other members may fetch from them too. */
  assignment(): TopicPartitionName[];
  /**
   * Sends the remaining acknowledgements, releases all other records, and leaves the group. A failed acknowledgement
   * that `commit` has not reported becomes a warning.
   */
  close(): Promise<void>;
  /** Calls `close`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A record with its deserialized key and value. */
export type Job<K = Uint8Array | null, V = Uint8Array | null> = Omit<ShareRecord, "key" | "value"> & {
  key: K;
  value: V;
  /** Set if the job was sent with a `jobId`. `headers` omits the id, so that they can be forwarded to further jobs. */
  jobId?: string;
};

export interface JobContext {
  /**
   * Aborted when the job's lock is lost, after `jobTimeoutMs`, or when `stopTimeoutMs` has passed after a stop. Another
   * worker may then run the job, and the result of this handler is ignored.
   */
  readonly signal: AbortSignal;
  /**
   * Aborted as soon as the worker begins to stop. The job keeps its lock, and may finish. A handler that throws this
   * signal's reason, or an error caused by it, leaves the job to another worker without using up an attempt.
   */
  readonly stopping: AbortSignal;
}

/**
 * Returning accepts the job. Throwing releases it for another attempt, a `RejectedJobError` rejects it, and a
 * `RetryLaterError` postpones it.
 */
export type JobHandler<K = Uint8Array | null, V = Uint8Array | null> = (job: Job<K, V>, context: JobContext) => unknown;

/**
 * `key` and `value` deserialize the jobs. An error in a deserializer counts as a failure of the handler, unless it has
 * `retriable: true`, as during an outage of the schema registry.
 */
export interface WorkerOptions<K = Uint8Array | null, V = Uint8Array | null> extends ShareMemberOptions, Serdes<K, V> {
  topics: readonly string[];
  /** The number of jobs that run concurrently. Default: 1. */
  concurrency?: number | undefined;
  /**
   * The maximum number of jobs that are acquired ahead. Within this limit, the worker acquires as many jobs as it has
   * finished in the last 100 ms. It returns them when slow jobs keep them from starting. Default: 1,000.
   */
  prefetchMax?: number | undefined;
  /**
   * The time limit of an attempt. After it, the job's signal is aborted, the attempt fails with a `JobTimeoutError`, and
   * the slot is free. Locks last longer by this time, so that a handler may compute for all of it. Default: none.
   */
  jobTimeoutMs?: number | undefined;
  /** How long a stop waits for running jobs before it aborts their signals and releases them. Default: 25 s. */
  stopTimeoutMs?: number | undefined;
  /** Stops the worker when it is aborted; see `terminationSignal`. */
  signal?: AbortSignal | undefined;
  /** Called when a handler has thrown, before the job is released or rejected. Default: `console.error`. */
  onFailure?(record: ShareRecord, error: unknown): void;
}

export interface Worker<K = Uint8Array | null, V = Uint8Array | null> {
  /**
   * Joins the group and calls `handle` for each job, until the worker is stopped. Locks are renewed while jobs run.
   * Resolves after the stop. Rejects if the worker cannot continue, for example because it lacks a permission.
   */
  run(handle: JobHandler<K, V>): Promise<void>;
  /** Starts no more jobs until `resume`, and returns the prefetched ones. Running jobs continue. */
  pause(): void;
  resume(): void;
  /**
   * Stops gracefully: acquires no more jobs, waits for the running jobs, sends their acknowledgements and leaves the
   * group. A handler must not await this call, which waits for the handler.
   */
  close(): Promise<void>;
  /** Calls `close`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
