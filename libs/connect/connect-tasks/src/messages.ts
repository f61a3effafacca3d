// What the main thread and a thread for plug-ins send to each other. A thread runs one job at a time, and a task is a job too.
import type { ClientOptions, SaslOptions } from "@moldau/client";
import type { ConfigProblem, ErrorKind, Properties, TableStatus } from "@moldau/connect";
import type { FinishedSpan } from "@moldau/telemetry";
import type { CaptureFormat } from "@moldau/extensions";
import type {
  CaptureRemoval,
  ConnectorOffset,
  DryRun,
  LogLevel,
  PluginInfo,
  RemovalRequest,
  Replay,
  SchemaRequest,
  SnapshotRequest,
  TableOutcome,
  TaskError,
  Validation,
  Verification,
} from "./api";
import type { RuntimeConfig } from "./keys/runtime-keys";

type TokenSasl = Extract<SaslOptions, { mechanism: "OAUTHBEARER" }>;

export interface ThreadData {
  /** A function cannot be copied to a thread, so the thread requests tokens from the main thread. */
  readonly client: Pick<ClientOptions, "bootstrap" | "tls"> & {
    readonly sasl?: Exclude<SaslOptions, TokenSasl> | Omit<TokenSasl, "token"> | undefined;
  };
  readonly groupId: string;
  readonly configTopic?: string | undefined;
  readonly offsetsTopic: string;
  readonly properties: Properties;
  readonly config: RuntimeConfig;
  /** The share of source records that start a trace. */
  readonly sampleRatio?: number;
}

export interface TaskPlace {
  readonly taskId: number;
  readonly taskCount: number;
}

/** Each job also receives a connector's properties. */
export interface Jobs {
  plugins(input: null): { plugins: readonly PluginInfo[]; problems: readonly string[] };
  validate(input: { connect: boolean }): Validation & { hidesData: boolean };
  unmatchedRules(input: null): readonly ConfigProblem[];
  taskConfigs(input: null): readonly Properties[];
  dryRun(input: null): DryRun;
  fence(taskCount: number): void;
  offsets(input: null): readonly ConnectorOffset[];
  alterOffsets(offsets: unknown): void;
  resetOffsets(input: null): void;
  replay(input: null): Replay;
  snapshot(request: SnapshotRequest): void;
  formatInTopics(input: null): CaptureFormat | undefined;
  removeCapture(request: RemovalRequest): CaptureRemoval;
  /** The caller removes the directory. */
  verify(input: {
    table: string;
    sink: Properties | undefined;
    directory: string;
    createsTable?: boolean;
    repairs?: "pending" | "all";
  }): Verification;
  verifyTables(input: Omit<InputOf<"verify">, "table"> & { tables: readonly string[] }): TableOutcome[];
  resync(input: InputOf<"verify">): Verification;
  /** The caller removes the directory. */
  followSchemas(
    input: Pick<SchemaRequest, "tables" | "gone" | "reported"> & { sink: Properties; directory: string },
  ): string[];
  pendingRepairs(input: null): string[];
  task(input: TaskPlace & { isPaused: boolean }): void;
}

export type JobName = keyof Jobs;
export type InputOf<N extends JobName> = Parameters<Jobs[N]>[0];
export type ResultOf<N extends JobName> = ReturnType<Jobs[N]>;

export interface Job<N extends JobName = JobName> {
  readonly name: N;
  readonly properties: Properties;
  readonly secrets: readonly string[];
  readonly input: InputOf<N>;
}

/** An error as data. */
export interface Failure {
  readonly message: string;
  /** The frames, and the causes with theirs. */
  readonly stack?: string | undefined;
  readonly kind?: ErrorKind | undefined;
  readonly key?: string | undefined;
  readonly kafkaCode?: number | undefined;
  readonly record?: TaskError["record"];
  /** A restart would write records that are already in Kafka. */
  readonly repeatsRecords?: boolean;
}

export const COUNTERS = ["records", "bytes", "filtered", "skipped", "deadLetters", "retries"] as const;
export type Counters = Record<(typeof COUNTERS)[number], number>;

export function zeroCounters(): Counters {
  return { records: 0, bytes: 0, filtered: 0, skipped: 0, deadLetters: 0, retries: 0 };
}

/** A task sends a report each second, which also shows that its thread responds. */
export interface Report {
  /** The counts since the previous report. */
  readonly counters: Counters;
  readonly error: TaskError | undefined;
  readonly lagSeconds?: number | undefined;
  readonly lagRecords?: number | undefined;
  readonly outageMs?: number | undefined;
  /** Present if they have changed. */
  readonly tables?: readonly TableStatus[] | undefined;
  /** Memory outside the heap, which the thread's own limit does not cover. */
  readonly bufferBytes: number;
}

export const REPORT_MS = 1_000;

export type Request = "token" | "ownership";

export type ToThread =
  | { readonly type: "job"; readonly job: Job; readonly isExactlyOnce: boolean }
  | { readonly type: "pause"; readonly isPaused: boolean }
  | { readonly type: "watch"; readonly isWatched: boolean }
  | { readonly type: "forgetTopics" }
  | { readonly type: "stop" }
  | { readonly type: "response"; readonly id: number; readonly value?: string | undefined; readonly error?: string };

export type JobEvent =
  | { readonly type: "log"; readonly level: LogLevel; readonly message: string }
  | { readonly type: "state"; readonly state: "RUNNING" | "PAUSED" }
  | { readonly type: "topic"; readonly topic: string }
  | { readonly type: "span"; readonly span: FinishedSpan }
  | { readonly type: "progress"; readonly text: string; readonly finished?: number }
  | { readonly type: "report"; readonly report: Report };

export type Outcome<T = unknown> =
  | { readonly type: "done"; readonly result: T }
  | { readonly type: "failed"; readonly failure: Failure };

export type FromThread = JobEvent | Outcome | { readonly type: "request"; readonly id: number; readonly name: Request };
