// The SQL pages.
import type { Trouble } from "./pipeline";

/** The number of rows that a result keeps. A pull query stops there, and a push query drops its oldest rows. */
export const RESULT_ROWS_MAX = 500;

/** POST sql; the response consists of lines of `ScriptEvent`. Closing the connection stops the script. */
export interface ScriptRequest {
  script: string;
  /** The `auto.offset.reset` of push queries, unless the script sets it. */
  offsetReset: "earliest" | "latest";
}

/** A part of the script, in UTF-16 code units; `end` is exclusive. */
export interface TextRange {
  start: number;
  end: number;
}

/** The length limit of a script. Unit: characters. */
export const CONSOLE_SCRIPT_LENGTH_MAX = 100_000;

export interface ParsedStatement {
  at: TextRange;
  /** The statement, with the values of its variables. */
  ksql: string;
  /** The kind of its syntax tree, such as `query` or `show`. */
  kind: string;
  /** Set for SET, UNSET, DEFINE and UNDEFINE. A variable's name is in upper case. */
  setting?: { name: string; value?: string };
  /** Set for SELECT and PRINT. */
  isPush?: boolean;
}

/** The SQL server's response to `POST /statements/parse`. The statements end before the first error. */
export interface ParsedScript {
  statements: ParsedStatement[];
  /** `ksql` is the statement that `position` refers to. */
  error?: {
    at: TextRange;
    ksql: string;
    message: string;
    position?: { line: number; column: number; excerpt: string };
  };
}

export interface ResultColumn {
  name: string;
  /** Absent in a listing. */
  type?: string;
}

export interface ResultRow {
  /** A row replaces the earlier row with the same id, which is its key in a changing table. */
  id: string;
  /** Text, so that numbers keep their digits. */
  cells: (string | null)[];
  isDeleted?: boolean;
}

/** `list`: a result that finishes. `stream` and `table`: push queries that append rows, or replace them. */
export type ResultKind = "list" | "stream" | "table";

export type ScriptEvent =
  /** The following events belong to this statement. */
  | { type: "statement"; at: TextRange }
  | { type: "message" | "warning" | "text"; text: string }
  | { type: "columns"; kind: ResultKind; columns: ResultColumn[] }
  /** `count` includes the rows that later rows have displaced. */
  | { type: "rows"; rows: ResultRow[]; count: number }
  | { type: "heartbeat" }
  /** One of these two is the last line. */
  | { type: "error"; text: string; at?: TextRange }
  | { type: "end" };

/** The names for completion. Each is quoted if a statement needs that. */
export interface SqlCatalog {
  sources: { name: string; kind: "stream" | "table" | "topic"; columns: { name: string; type: string }[] }[];
  functions: string[];
  queries: string[];
}

export interface QueryTopic {
  name: string;
  /** The stream or table through which the query uses the topic. */
  source: string;
  kind: "stream" | "table";
}

/** A persistent query. */
export interface QueryRow {
  id: string;
  statement: string;
  reads: QueryTopic[];
  writes: QueryTopic;
  state: string;
  trouble?: Trouble;
  error: string | null;
  /** Input records per second. */
  rate: number;
  /** Input offsets that remain to be read. */
  lag: number;
  failedRecords: number;
}
