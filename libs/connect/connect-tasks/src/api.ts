// The interface through which a worker runs plug-ins. Nothing here knows of the worker group or of the config and status topics.
//
// A capture is a source connector that keeps its topics equal to the tables of a database. A copy of such a table is either its
// topic, or the table to which a sink writes that topic.
import type { CaptureFormat } from "@moldau/extensions";
import type { ClientOptions } from "@moldau/client";
import type { KeyDefinition, Position, Properties, SinkConnector, TableStatus } from "@moldau/connect";
import type { ServiceTracing } from "@moldau/telemetry";

export type LogLevel = "debug" | "info" | "warn";

export interface RuntimeOptions {
  /** How the worker connects. Tasks use it too, with the worker's `producer.*` and the connector's `producer.override.*`. */
  readonly client: ClientOptions;
  /** The worker's `group.id`, which is the start of transactional ids. */
  readonly groupId: string;
  /** `config.storage.topic`, by which the cluster knows whether these connectors have moved to it. */
  readonly configTopic?: string | undefined;
  /** `offset.storage.topic`. It must exist. */
  readonly offsetsTopic: string;
  /** The worker's keys for which `isRuntimeKey` holds. */
  readonly properties: Properties;
  /** Whether the worker group is exactly-once unless the workers have `exactly.once.source.support`. */
  readonly isExactlyOnceByDefault?: (() => boolean) | undefined;
  /** Keeps the spans of records for the console and `moldau trace`. */
  readonly tracing?: ServiceTracing | undefined;
  /** The messages contain no secrets. */
  readonly log: (level: LogLevel, message: string) => void;
}

/** A connector's configuration, including `name`, with the references to config providers replaced. */
export interface ResolvedConfig {
  readonly properties: Properties;
  /** The values that came from config providers. Like passwords, they are removed from messages. */
  readonly secrets?: readonly string[];
}

export type ConnectorKind = "source" | "sink";
export type PluginKind = ConnectorKind | "converter" | "header_converter" | "transformation" | "predicate";

/** A key, with its full name in a connector's configuration. */
export type KeyInfo = Omit<KeyDefinition, "check"> & { readonly name: string };

export interface PluginInfo {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly kind: PluginKind;
  readonly version: string;
  readonly documentation: string;
  /** Whether a converter can also be the `header.converter`. */
  readonly convertsHeaders?: boolean | undefined;
  readonly storesOffsets?: SinkConnector["storesOffsets"];
  /** The plugin's keys. For a connector, they omit the keys that all connectors have. */
  readonly keys: readonly KeyInfo[];
}

export interface ValidatedKey {
  /** Absent for a key that nothing defines, but that has an error or a warning. */
  readonly definition?: KeyInfo;
  readonly name: string;
  /** The given text or the default; `[hidden]` for a secret. */
  readonly value: string | null;
  readonly recommendedValues: readonly string[];
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

export interface Validation {
  /** Absent if `connector.class` is missing or unknown, which is an error of that key. */
  readonly plugin?: PluginInfo;
  readonly keys: readonly ValidatedKey[];
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

/** A record after the transforms. `key` and `value` are JSON text, which keeps all digits. */
export interface PreviewRecord {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  readonly timestampMs?: number | undefined;
  readonly key: string;
  readonly value: string;
  readonly headers: readonly { readonly key: string; readonly value: string }[];
}

export interface DryRun {
  readonly records: readonly PreviewRecord[];
  /** The records that would fail, and the error that ended the run early. */
  readonly errors: readonly TaskError[];
}

export interface TaskError {
  readonly message: string;
  readonly atMs: number;
  readonly record?: {
    readonly topic: string;
    readonly partition?: number | undefined;
    readonly offset?: number | undefined;
    /** The offset of a source's record, as JSON text. */
    readonly sourceOffset?: string | undefined;
    /** The start of the value. */
    readonly excerpt: string;
  };
}

/** The totals cover all restarts of a task on this worker. They are about one second old. */
export interface TaskStatistics {
  /** Source: acknowledged by Kafka. Sink: accepted by `put`. */
  readonly records: number;
  readonly bytes: number;
  readonly recordsPerSecond: number;
  /** Dropped by transforms. */
  readonly filtered: number;
  /** Failed and tolerated, with or without a dead letter. */
  readonly skipped: number;
  readonly deadLetters: number;
  readonly retries: number;
  readonly restarts: number;
  readonly lagSeconds?: number | undefined;
  /** Sinks only. */
  readonly lagRecords?: number | undefined;
  /** How long the task has been retrying without success. */
  readonly outageMs?: number | undefined;
  readonly lastRecordAtMs?: number | undefined;
  readonly lastError?: TaskError | undefined;
}

export type TaskStatus =
  | { readonly state: "RUNNING" | "PAUSED" | "RESTARTING" }
  /** The first line of `trace` has the cause and the remedy. */
  | { readonly state: "FAILED"; readonly trace: string };

export interface TaskOptions {
  readonly connectorName: string;
  readonly taskId: number;
  readonly taskCount: number;
  readonly isPaused: boolean;
  /** Returns the connector's configuration with this task's element of `taskConfigs` on top. It is called before each start. */
  config(): Promise<ResolvedConfig>;
  /** With exactly-once sources, the task fails unless this resolves. It is called at each start, after `initTransactions`. */
  confirmOwnership?(): Promise<void>;
  onStatus(status: TaskStatus): void;
  /** Called at the first record of a topic after each start, and after `forgetTopics` (KIP-558). */
  onTopic(topic: string): void;
  /** Called when the states of a source's tables change, at most once a second. */
  onTables?(tables: readonly TableStatus[]): void;
}

/** A task that is restarted with growing pauses whenever it fails. */
export interface RunningTask {
  setPaused(isPaused: boolean): void;
  /** Restarts the task without waiting for the pause. */
  restart(): Promise<void>;
  forgetTopics(): void;
  statistics(): TaskStatistics;
  /** Commits and ends the thread, within `task.shutdown.graceful.timeout.ms`. It never rejects, and no status follows. */
  stop(): Promise<void>;
}

/** An offset in the form of the REST API (KIP-875). Numbers beyond 2^53 are bigints: use `parseJson` and `formatJson`. */
export interface ConnectorOffset {
  readonly partition: Position;
  readonly offset: Position | null;
}

export interface SnapshotRequest {
  /** Qualified names, such as `public.orders`. */
  readonly tables: readonly string[];
  readonly stop: boolean;
}

export interface RemovalRequest {
  readonly keepsTopics: boolean;
  /** Whether the removal continues if the database cannot be reached. */
  readonly isForced: boolean;
  /** The topics that the connector has written, also those of tables that it no longer captures. */
  readonly usedTopics: readonly string[];
}

export interface CaptureRemoval {
  /** A phrase for each object that was removed from the database. */
  readonly released: readonly string[];
  readonly topics: readonly string[];
  readonly warnings: readonly string[];
}

export interface VerifyRequest {
  readonly table: string;
  /** The sink whose table is compared with the source's table. Without a sink, the topic is compared. */
  readonly sink?: ResolvedConfig | undefined;
  /** Whether to create the sink's table for an empty table. */
  readonly createsTable?: boolean;
  /** `pending` repairs the sink's table if the sink has that source, and lists the table as pending. `all` always repairs it. */
  readonly repairs?: "pending" | "all";
  readonly signal: AbortSignal;
  /** `finished` counts the tables of a request for several, and is given when it changes. */
  onProgress(this: void, text: string, finished?: number): void;
}

export interface VerifyTablesRequest extends Omit<VerifyRequest, "table"> {
  readonly tables: readonly string[];
}

export type TableOutcome = { state: "FAILED"; message: string } | ({ state: "COMPLETE" } & Verification);

export interface SchemaRequest {
  readonly tables: readonly string[];
  /** The reported tables that the source no longer has. */
  readonly gone: readonly string[];
  /** The messages of the sink's incidents about its schema, by table. */
  readonly reported: ReadonlyMap<string, readonly string[]>;
  readonly sink: ResolvedConfig;
  readonly signal: AbortSignal;
}

export interface RowDifference {
  /** `missing` and `extra` describe the copy. */
  readonly kind: "missing" | "extra" | "different";
  readonly key: string;
  readonly columns: readonly string[];
}

export interface Verification {
  /** The name of the copy in messages, such as "the topic shop.public.orders". */
  readonly copy: string;
  /** The columns that were compared. */
  readonly columns: readonly string[];
  /** The columns that only the copy has. It differs from its table if the source has `dropped` one. */
  readonly extraColumns?: Readonly<Record<"dropped" | "others", readonly string[]>> | undefined;
  /** The columns whose type is not the one that the copy would give them. */
  readonly otherTypes?: readonly Readonly<Record<"column" | "found" | "expected", string>>[] | undefined;
  /** `changing` rows had an event during the comparison, which explains their difference. */
  readonly rows: Readonly<Record<"equal" | "changing" | RowDifference["kind"], number>>;
  /** The list has at most 100 differences. */
  readonly differences: readonly RowDifference[];
  /** The rows that a repair has changed before this comparison. */
  readonly repaired?: Readonly<Record<"written" | "deleted", number>>;
  /** Why a repair has left the extra rows. */
  readonly note?: string | undefined;
}

export interface Replay {
  readonly replayed: number;
  /** Records that were skipped, because a later record has written their row. */
  readonly superseded: number;
  /** Records that failed again and became new dead letters, or that cannot be replayed. */
  readonly failed: number;
}

/** The runtime's methods reject with a `ConfigError` if the caller is at fault. No error contains a secret. */
export interface TaskRuntime {
  /** Whether a source with these properties writes in transactions. */
  isExactlyOnce(properties: Properties): boolean;
  /** One warning for each of the worker's keys that has no effect. */
  readonly warnings: readonly string[];
  plugins(): Promise<readonly PluginInfo[]>;
  /** Finds a plug-in by its class name or an alias. The `ConfigError` for an unknown name lists the nearest names. */
  plugin(name: string): Promise<PluginInfo>;
  /** The keys whose values responses must hide. It also works for an invalid configuration. */
  secretKeys(properties: Properties): Promise<ReadonlySet<string>>;
  /** Checks all keys. If they have no errors, and unless `connect` is false, it tests the connection. */
  validate(config: ResolvedConfig, options?: { readonly connect?: boolean }): Promise<Validation>;
  /** Returns the properties that are added to the connector's for each task. They contain no secrets. */
  taskConfigs(config: ResolvedConfig): Promise<readonly Properties[]>;
  /** Returns up to ten records after the transforms. It writes and commits nothing. */
  dryRun(config: ResolvedConfig): Promise<DryRun>;
  startTask(options: TaskOptions): RunningTask;
  /** Ends the transactions of a source's tasks 0 to `taskCount - 1`, and fences their producers (KIP-618). */
  fence(config: ResolvedConfig, taskCount: number): Promise<void>;
  offsets(config: ResolvedConfig): Promise<readonly ConnectorOffset[]>;
  /** The connector must be stopped. `offsets` is the unchecked list of the request. */
  alterOffsets(config: ResolvedConfig, offsets: unknown): Promise<void>;
  /** The connector must be stopped. */
  resetOffsets(config: ResolvedConfig): Promise<void>;
  /** Processes the connector's dead letters that have not been replayed. Any worker can do so, while the tasks run. */
  replay(config: ResolvedConfig): Promise<Replay>;
  /** Sends a signal that starts or stops incremental snapshots. */
  snapshot(config: ResolvedConfig, request: SnapshotRequest): Promise<void>;
  /** Compares a table of a source with its copy, while both connectors run. */
  verify(config: ResolvedConfig, request: VerifyRequest): Promise<Verification>;
  /** Works like `verify`, for each table in turn. A table that fails does not stop the others. */
  verifyTables(config: ResolvedConfig, request: VerifyTablesRequest): Promise<readonly TableOutcome[]>;
  /** Rebuilds the sink's table beside the present one, swaps the two, and compares it. */
  resync(config: ResolvedConfig, request: VerifyRequest): Promise<Verification>;
  /** Gives the sink's tables the definitions in the source's catalog. Returns the tables that need another attempt. */
  followSchemas(config: ResolvedConfig, request: SchemaRequest): Promise<readonly string[]>;
  /** The source's tables whose copies a sink lists as pending, because they may differ from their topics. */
  pendingRepairs(sink: ResolvedConfig): Promise<readonly string[]>;
  /** The format of the records that exist under a capture's prefix, if there are any. */
  formatInTopics(config: ResolvedConfig): Promise<CaptureFormat | undefined>;
  /** Removes all that a stopped capture owns, except for its connector. */
  removeCapture(config: ResolvedConfig, request: RemovalRequest): Promise<CaptureRemoval>;
  /** Stops all tasks and threads. */
  close(): Promise<void>;
}
