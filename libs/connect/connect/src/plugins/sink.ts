import type { ConfigDefinition, ConfigOf } from "../config/definition";
import type { SinkRecord, TopicPartition } from "../data/record";
import type { ConnectorDescription, Context, TaskContext } from "./context";
import type { CopyReader, CopyRepair, TableStatus } from "./tables";

/** The offset of the next record to read. The topic is the `originalTopic` of the records. */
export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

/** A topic to which a sink reports its results. Without the numbers, the cluster's defaults apply. */
export interface ReportTopic {
  readonly name: string;
  readonly partitions?: number | undefined;
  readonly replicationFactor?: number | undefined;
}

/** A record for a `ReportTopic`. It is written as it is, without transforms or converters. */
export interface Report {
  readonly key: string | null;
  readonly value: string;
  readonly headers: Readonly<Record<string, string>>;
}

export interface RequestTrace {
  /** The headers to send with the request: `traceparent` and `tracestate`, if a record has them. */
  readonly headers: Readonly<Record<string, string>>;
  /** `status` is undefined if there was no response. */
  end(status: number | undefined): void;
}

/** The cluster for which a task writes. After a failover, two clusters have the same connector. */
export interface WritingCluster {
  readonly clusterId: string;
  /** When the connector moved to this cluster; 0 if it has always been here. */
  readonly sinceMs: number;
  /** The clusters that must no longer write, unless the connector has moved there again at a later time. */
  readonly replaces: readonly string[];
}

export interface SinkContext<C> extends TaskContext<C> {
  /**
   * During `put`, sends one of its records to the dead-letter topic, for targets that report each record's result.
   * It throws `error` unless `errors.tolerance` is `all`.
   */
  reject(record: SinkRecord, error: Error): void;
  /**
   * Creates a topic if necessary, and returns a function that writes to it with the connector's credentials. Await that function
   * in `put`, so that no record is committed before its report. The worker and `testSink` provide it.
   */
  openReports?(topic: ReportTopic): Promise<(reports: readonly Report[]) => Promise<void>>;
  /** During `put`, continues the traces of some of its records in an HTTP request. Call it for each attempt. The worker provides it. */
  traceRequest?(records: readonly SinkRecord[], request: { method: string; url: URL }): RequestTrace;
  /** The current end of a partition, for a sink that compares offsets in its target with the topic. The worker provides it. */
  endOffsetOf?(this: void, partition: TopicPartition): Promise<number | undefined>;
  /**
   * During `put`, finds those of the records whose keys have moved because partitions were added, and reads the later records of
   * their new partitions, whichever task has those. Each call continues where the last one ended. The worker provides it.
   */
  readAfterMove?(this: void, records: readonly SinkRecord[]): AsyncIterable<readonly SinkRecord[]>;
  /**
   * Identifies the cluster, for a sink that fences its former writer in the target. The worker provides it. It is
   * undefined for Apache Kafka.
   */
  writingCluster?(this: void): Promise<WritingCluster | undefined>;
  /** The task receives dead letters at their original offsets, in any order, while the connector's other tasks run. */
  readonly isReplay?: boolean;
}

/** What a record replaces in the target: the row with this key, or without a key all rows of the table. */
export interface TargetRow {
  readonly table: string;
  readonly key?: string | undefined;
}

/** The worker calls one method at a time. */
export interface SinkTask {
  /**
   * Writes a batch, in the order of each partition. Unless the task has `flush`, the records are in the target when it returns.
   * After a `RetriableError` the batch comes again. After a `DataError` it comes in halves, until the record at fault is alone.
   * A batch that throws should therefore leave nothing behind, or be harmless to repeat.
   */
  put(records: readonly SinkRecord[]): Promise<void> | void;
  /**
   * This method is for a task that buffers records. The worker calls it about once a second, and commits no further
   * than the offsets that the method returns.
   * With `isFinal`, partitions are about to be revoked or the task is stopping. The buffered records of the partitions in `expiring`
   * have used half of their topic's retention, and should be written now.
   */
  flush?(options: {
    readonly isFinal: boolean;
    readonly expiring?: readonly TopicPartition[];
  }): Promise<readonly PartitionOffset[]> | readonly PartitionOffset[];
  /** A task that keeps its offsets in the target returns where to continue. */
  assigned?(partitions: readonly TopicPartition[]): Promise<readonly PartitionOffset[] | void> | void;
  /** The task discards what it has buffered for these partitions. */
  revoked?(partitions: readonly TopicPartition[]): Promise<void> | void;
  /**
   * This method is for a task whose writes can replace earlier ones. A replay skips a dead letter if a later record has the
   * same row. It returns undefined for a record that replaces nothing.
   */
  rowOf?(record: SinkRecord): TargetRow | undefined;
  close?(): Promise<void> | void;
  /** The most records in one batch. */
  readonly batchSizeMax?: number;
}

export type FeedContext<C> = Context<C> & Pick<SinkContext<C>, "writingCluster">;

/** The task of a sink that fetches its own input. The worker calls `wait` and `write` in turns, and begins again after a `RetriableError`. */
export interface SinkFeed {
  /** Returns within a few seconds, also if there is no new input. */
  wait(): Promise<void>;
  /** Writes what the last `wait` has found, and resolves with the number of records. */
  write(): Promise<number>;
  tables(): readonly TableStatus[];
  lagSeconds(): number;
  close(): Promise<void> | void;
}

export interface SinkConnector<D extends ConfigDefinition = ConfigDefinition> extends ConnectorDescription<D> {
  readonly kind: "sink";
  /**
   * This property is for a sink whose target identifies records by their offsets. A restore that changes offsets advises a new `target`,
   * such as "table". With `when`, this applies only if those keys have those values.
   */
  readonly storesOffsets?: { readonly target: string; readonly when?: Readonly<Record<string, string>> };
  /**
   * This method is for a sink whose keys can hide fields. If they do, it returns a check that validation applies to sample
   * records, and that throws a `ConfigError` if a rule does not match.
   */
  ruleCheck?(context: Context<ConfigOf<D>>): ((record: SinkRecord) => void) | undefined;
  /** Starts a task. A sink without `tasks` has `tasks.max` of them. */
  start(context: SinkContext<ConfigOf<D>>): Promise<SinkTask> | SinkTask;
  /** A sink that fetches its own input has this method. The worker calls it instead of `start`, and the connector has no topics or transforms. */
  openFeed?(context: FeedContext<ConfigOf<D>>): Promise<SinkFeed>;
  /**
   * This method is for a sink of tables. It opens the table for `sample`, to compare those of `fields` that it writes.
   * @throws ConfigError
   */
  openCopy?(context: Context<ConfigOf<D>>, sample: SinkRecord, fields: readonly string[]): Promise<CopyReader>;
  /** This method is for a sink with `openCopy` whose tables can be repaired. */
  openRepair?(context: SinkContext<ConfigOf<D>>): Promise<CopyRepair>;
  /**
   * This method is for a sink that keeps offsets in the target (KIP-875). It is called while the connector is stopped, before the
   * offsets of these partitions are changed. Without `partitions`, all offsets are reset.
   */
  alterOffsets?(context: Context<ConfigOf<D>>, partitions?: readonly TopicPartition[]): Promise<void> | void;
}

export function defineSink<const D extends ConfigDefinition>(sink: Omit<SinkConnector<D>, "kind">): SinkConnector<D> {
  return { kind: "sink", ...sink };
}
