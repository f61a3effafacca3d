import type { ConfigDefinition, ConfigOf } from "../config/definition";
import type { Checkpoint, Position, SourceRecord } from "../data/record";
import type { ConnectorDescription, Context, TaskContext } from "./context";
import type { SourceState } from "./source-state";
import type { TableTopics } from "./table-topics";
import type { TableReader, TableStatus } from "./tables";

export interface SourceContext<C> extends TaskContext<C> {
  /** The offset that was stored for a source partition when the task started. The default partition is `{}`. */
  offset(sourcePartition?: Position): Position | undefined;
  /** Calls the listener after an offset, and all records before it, are stored in Kafka. The source may then discard that data. */
  onCommitted(listener: (sourceOffset: Position, sourcePartition: Position) => void): void;
  /** Waits, and returns early when the task stops. */
  sleep(ms: number): Promise<void>;
  /**
   * Reports how far the task is behind its source. A source that reports regularly passes `nextReportMs`. If its next report
   * takes longer than that, the task is waiting, and its lag grows by the time since this report.
   */
  reportLag(lagMs: number, options?: { readonly nextReportMs: number }): void;
  /** Sends input that cannot become a record to the dead-letter topic. It throws `error` unless `errors.tolerance` is `all`. */
  reject(input: { readonly topic: string; readonly value: string | Uint8Array }, error: Error): void;
  /** In a dry run, nothing is committed, and the source must leave nothing behind, such as a replication slot. */
  readonly isDryRun: boolean;
  /** Whether records and offsets are written in one transaction. Otherwise, records after the stored offset may be in Kafka. */
  readonly isExactlyOnce?: boolean | undefined;
  /** Absent in a dry run. */
  readonly state?: SourceState;
  /**
   * Starts to receive signals, and returns a function that takes the JSON of those that have arrived. A signal is
   * delivered again unless a later offset is stored. Absent in a dry run.
   */
  openSignals?(options: SignalOptions): Promise<() => string[]>;
  /**
   * This method is for a source of tables. The worker calls `current` about once a second, and stores the result in the
   * connector's status.
   */
  reportTables?(current: () => readonly TableStatus[]): void;
  /** Repairs the topics of change capture. Absent in a dry run. */
  readonly tableTopics?: TableTopics | undefined;
}

export interface SignalOptions {
  /** Besides the worker's signals, receives the records with this key from the first partition of the topic. */
  readonly kafka?: { readonly topic: string; readonly key: string } | undefined;
  onSignal(this: void): void;
}

export type SourceItem = SourceRecord | Checkpoint;

export interface SourceConnector<D extends ConfigDefinition = ConfigDefinition> extends ConnectorDescription<D> {
  readonly kind: "source";
  /**
   * Yields records, or batches of them, until `signal` is aborted. The worker takes the next item only when it has room, and takes none
   * while the connector is paused. Release connections in `finally`. A source without `tasks` has one task.
   */
  read(context: SourceContext<ConfigOf<D>>): AsyncIterable<SourceItem | readonly SourceItem[]>;
  /** Whether reading from a stored offset repeats and skips nothing (KIP-618). */
  exactlyOnce?(config: ConfigOf<D>): boolean;
  /** Whether the source sets `endsTransaction`. */
  readonly definesTransactions?: boolean;
  /**
   * This method is for a source of tables, which must then accept Debezium's signals `execute-snapshot` and `stop-snapshot`.
   * @throws ConfigError if the table is not captured, or cannot be read in parts
   */
  openTable?(context: Context<ConfigOf<D>>, name: string): Promise<TableReader>;
  /** Removes what the stopped connector has created in its source, such as a replication slot. Returns a phrase for each part. */
  release?(context: Context<ConfigOf<D>>): Promise<readonly string[]>;
  /**
   * Checks offsets that a user has edited (KIP-875). A null offset is deleted.
   * @throws ConfigError
   */
  alterOffsets?(
    context: Context<ConfigOf<D>>,
    offsets: readonly { readonly partition: Position; readonly offset: Position | null }[],
  ): Promise<void> | void;
}

export function defineSource<const D extends ConfigDefinition>(
  source: Omit<SourceConnector<D>, "kind">,
): SourceConnector<D> {
  return { kind: "source", ...source };
}
