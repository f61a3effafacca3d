// Public types for the options of KafkaStreams and StreamsRuntime.
import type { ClientOptions, ProducerOptions } from "@moldau/client";
import type { InputRecord, RecordFailure, RecordTrace, SkippedRecord, UntimelyRecord } from "@moldau/topology";
import type { StreamsState, StreamsWarning } from "./status";

/** Options that all topologies of a runtime share. */
export interface SharedOptions extends ClientOptions {
  /** Local state is kept in a subdirectory for each application id. Default: `moldau-streams` in the temporary directory. */
  stateDir?: string | undefined;
  /** Default: "exactly_once_v2". With "at_least_once", a crash can repeat results. With both, only committed input records are read. */
  processingGuarantee?: "at_least_once" | "exactly_once_v2" | undefined;
  /**
   * Default: 100 with exactly-once, otherwise 1,000. A commit also forwards the updates in the record caches. While there is a backlog,
   * the interval grows to as much as 2 s if commits would otherwise take more than a tenth of the time. With at-least-once
   * and little traffic, the default also lets a task commit at once if later tasks wait for it.
   */
  commitIntervalMs?: number | undefined;
  /** The record caches of all tasks together; 0 forwards every update. Default: 10 MiB. */
  cacheBytesMax?: number | undefined;
  /** The limit for fetched records, and also for unacknowledged ones. Default: 8 MiB. */
  bufferBytesMax?: number | undefined;
  /** A commit starts early when the uncommitted writes to all stores reach this size. Default: 16 MiB. */
  uncommittedBytesMax?: number | undefined;
  /** How many other instances keep a copy of each task's state. Default: 0. */
  standbyReplicas?: number | undefined;
  /** A task moves to an instance only if its state there lags by at most this many offsets. Default: 10,000. */
  acceptableRecoveryLag?: number | undefined;
  /** How many tasks of the group may be copied at a time to prepare a move. Default: 2. */
  warmupReplicasMax?: number | undefined;
  /** The URL at which other instances reach this instance's query handler, such as `https://host:8443/state`. */
  applicationServer?: string | undefined;
  /** The tasks of an instance that stops responding move after this time. Default: 6,000, the minimum that brokers accept by default. */
  sessionTimeoutMs?: number | undefined;
  /** Default: 500. */
  heartbeatIntervalMs?: number | undefined;
  /** The transaction timeout must exceed the duration of the slowest asynchronous step. Default: 30,000, or twice `commitIntervalMs` if that is more. */
  transactionTimeoutMs?: number | undefined;
  /** The compression for all records that the application writes. Default: "none". */
  compression?: ProducerOptions["compression"];
  /** Whether a broker with `auto.create.topics.enable` may create a missing output topic with its defaults. Default: true. */
  allowAutoTopicCreation?: boolean | undefined;
  /** The rack or zone of this instance, to fetch from the closest replica (KIP-392). */
  rack?: string | undefined;
  /** Receives problems after which processing continues. Default: `process.emitWarning`. */
  onWarning?: ((warning: StreamsWarning) => void) | undefined;
}

/** Options that each topology has for itself. */
export interface TopologyOptions {
  /** Where to start without a committed offset, or if that offset no longer exists; "none" fails instead. Default: "earliest". */
  offsetReset?: "earliest" | "latest" | "none" | undefined;
  /** The storage for stores that do not name their storage. Default: "disk". */
  storage?: "memory" | "disk" | undefined;
  /** Limits this topology's part of the record caches; 0 forwards every update. Default: an equal share for each task. */
  cacheBytesMax?: number | undefined;
  /** The replication factor of internal topics. Default: the broker's `default.replication.factor`. */
  replicationFactor?: number | undefined;
  /** Further configuration for new internal topics, such as `max.message.bytes`. What a store or the runtime sets takes precedence. */
  internalTopicConfigs?: Readonly<Record<string, string>> | undefined;
  /**
   * Compares the records of sinks and stores with their topic's limits for size and timestamp, and with its need for a key. A record that the
   * broker would reject then fails like one that cannot be serialized, instead of stopping the topology.
   * Default: true with `deadLetterTopic`, `lateRecordTopic` or `onFailure`.
   */
  checksOutput?: boolean | undefined;
  /**
   * The topology stops if a commit waits this long for its records while the cluster responds, or if one of its topics is deleted
   * meanwhile, so that the other topologies of a runtime continue. Default: none; the commit is repeated after `timeoutMs`.
   */
  stallMsMax?: number | undefined;
  /**
   * Called before each input record is processed, for a tracer other than OpenTelemetry's. It returns undefined unless
   * it starts a span.
   */
  traceRecord?: ((record: InputRecord) => RecordTrace | undefined) | undefined;
  /** How long a task with several inputs waits for an empty one (`max.task.idle.ms`); -1 never waits, not even for upstream tasks. Default: 0. */
  taskIdleMsMax?: number | undefined;
  /**
   * With "watermarks", windows close when all inputs and upstream tasks have passed them, and backlogs are merged by timestamp. With
   * "java", a task takes records as they arrive, and any timestamp advances stream time. Default: "watermarks".
   */
  streamTime?: "watermarks" | "java" | undefined;
  /**
   * An upstream task without unprocessed input stops holding the watermark back when its time has stood still for this long.
   * Default: twice its longest recent pause, from 1 to 60 s.
   */
  upstreamIdleMs?: number | undefined;
  /** The watermark of an input partition that has had no record for this long follows the clock, at this distance. Default: never. */
  closeWindowsAfterIdleMs?: number | undefined;
  /**
   * A record that is further ahead of the clock and of stream time is processed, but closes no window. A nearer one closes a window
   * when the clock has passed that window too. With Infinity, every timestamp closes windows at once. Default: 300,000.
   */
  futureMsMax?: number | undefined;
  /** Records that are too late for a window, a join or a versioned table are written to this topic, with the headers of dead letters. They then open no incident. */
  lateRecordTopic?: string | undefined;
  /** Called for each record that is too late for a window, a join or a versioned table. It then opens no incident. */
  onLateRecord?: ((late: UntimelyRecord) => void) | undefined;
  /** Called for each record that a step skips because it needs a key or a value, and the record has none. */
  onSkippedRecord?: ((skipped: SkippedRecord) => void) | undefined;
  /** Records that fail are written to this topic, in the same transaction, and processing continues (KIP-1034). */
  deadLetterTopic?: string | undefined;
  /** Decides for each record that fails; the outage of a serde is no failure. Default: "continue" if there is a `deadLetterTopic`, otherwise "fail". */
  onFailure?: ((failure: RecordFailure) => "fail" | "continue") | undefined;
  onStateChange?: ((state: StreamsState, previous: StreamsState) => void) | undefined;
  /** Called when an error stops the topology. Without it, an error after the start is an unhandled rejection of `stopped`. */
  onError?: ((error: Error) => void) | undefined;
}

export interface KafkaStreamsOptions extends SharedOptions, TopologyOptions {
  /** The id of the consumer group, and the prefix of internal topics and transactional ids. */
  applicationId: string;
}

export interface StreamsRuntimeOptions extends SharedOptions {
  /** The group in which the instances share their tasks, and the prefix of transactional ids. */
  groupId: string;
  /**
   * Whether event time survives the topics that one topology writes and another reads, as it survives a repartition. The records of output
   * topics then have the header `__writer`. Default: false.
   */
  chainsTime?: boolean | undefined;
  /** Whether each topology keeps a workload record, with its incidents, as an application does. Default: true. */
  declaresWorkloads?: boolean | undefined;
  /** Each commit waits for this function, so that what callbacks have reported about its records can be stored first. It must not reject. */
  beforeCommit?: (() => Promise<void> | undefined) | undefined;
}
