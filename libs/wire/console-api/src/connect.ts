// The Connect pages.
import type { Trouble } from "./pipeline";

export type ConnectorConfig = Record<string, string>;

/** Each figure is null if the worker does not report it. Kafka's workers report none. */
export interface ConnectFigures {
  records: number | null;
  recordsPerSecond: number | null;
  lagSeconds: number | null;
  deadLetters: number | null;
  restarts: number | null;
}

export interface ConnectorError {
  message: string;
  atMs: number;
  /** `excerpt` is the start of the value. It needs the Read permission on the topic. */
  record?: { topic: string; partition?: number; offset?: number; sourceOffset?: string; excerpt?: string };
}

export interface ConnectorRow extends ConnectFigures {
  name: string;
  type: string;
  className: string;
  /** FAILED if any task has failed, although Connect then reports the connector itself as RUNNING. */
  state: string;
  trouble?: Trouble;
  /** The first line of the failure. */
  cause: string | null;
  taskCount: number;
  runningTaskCount: number;
}

export interface TaskRow extends ConnectFigures {
  id: number;
  state: string;
  worker: string | null;
}

/** A table under change capture. */
export interface CapturedTableRow {
  name: string;
  state: string;
  /** The rows that the running snapshot has read. */
  rows?: number;
  detail?: string;
}

export interface Connector extends ConnectorRow {
  /** Whether it is paused or stopped. */
  canResume: boolean;
  trace: string | null;
  lastError: ConnectorError | null;
  tasks: TaskRow[];
  topics: string[];
  tables?: CapturedTableRow[] | undefined;
  /** The worker masks secrets, and restores them when the configuration is sent back. */
  config: ConnectorConfig;
}

export type ConnectorAction = "pause" | "resume" | "restart" | "delete";

export interface ConnectorPlugin {
  className: string;
  type: string;
}

/** The definition of a key, and what a validation has found. */
export interface ConnectorKey {
  name: string;
  /** In lower case, as in `password`. */
  type: string;
  documentation: string;
  group: string | null;
  defaultValue: string | null;
  isRequired: boolean;
  isImportant: boolean;
  /** Only a validation reports the following three. */
  values: string[];
  errors: string[];
  warnings: string[];
}

export interface DryRun {
  /** Keys and values are JSON text. */
  records: { topic: string; key: string; value: string; headers: { key: string; value: string }[] }[];
  errors: ConnectorError[];
}
