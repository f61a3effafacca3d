// What `moldau connect snapshot` and `moldau connect verify` need from the connectors of databases.
import type { Position, SinkRecord, SourceRecord } from "../data/record";

/** The state of a captured table. docs/connect/copies-reference.md describes the states. */
export interface TableStatus {
  readonly name: string;
  readonly state: "SNAPSHOTTING" | "IN_SYNC" | "CHECKING" | "STALE" | "REPAIRING" | "SKIPPED";
  /** The rows that the running snapshot has read. */
  readonly rows?: number | undefined;
  readonly detail?: string | undefined;
}

/** How a topic differs from its table. */
export interface TopicComparison {
  /** The rows that the topic lacks, or has with other values. Undefined if only expired records could tell. */
  readonly stale: number | undefined;
  /** The rows that only the topic has. Undefined likewise. */
  readonly surplus: number | undefined;
  /** The topic has one partition. */
  readonly isOrdered: boolean;
}

/** Reads one table beside the running task, and changes nothing. */
export interface TableReader {
  /** The current rows, as the records of a snapshot. */
  records(): AsyncIterable<readonly SourceRecord[]>;
  /** A record with the table's schemas and arbitrary values, by which the copies of an empty table are found. */
  readonly example?: SourceRecord;
  /** Returns a test for whether a stored offset includes all changes that have been made so far. */
  mark(): Promise<(offset: Position) => boolean>;
  close(): Promise<void> | void;
}

/** A row in a form in which equal values have equal texts. */
export interface ComparableRow {
  readonly key: string;
  readonly cells: readonly (string | null)[];
  /** Identifies a row of a copy for `CopyRepair.delete`. */
  readonly locator?: string;
}

/** Reads the table that a sink writes, and changes none of its rows. */
export interface CopyReader {
  readonly name: string;
  /** The names of the cells. */
  readonly columns: readonly string[];
  rows(options?: { readonly withLocators?: boolean }): AsyncIterable<readonly ComparableRow[]>;
  /** The rows that the table would have for these records. */
  rowsOf(records: readonly SinkRecord[]): Promise<readonly ComparableRow[]>;
  /** The keys of the rows that these records write or delete. */
  keysOf(records: readonly SinkRecord[]): Promise<readonly string[]>;
  /** Creates the table if it is missing, as the sink would for this record, but without its row. */
  create?(example: SinkRecord): Promise<void>;
  close(): Promise<void> | void;
}

/**
 * Changes the tables that a sink writes, beside its running tasks. `mayCommit` is asked last in a transaction, when no task can
 * change its rows before the commit.
 */
export interface CopyRepair {
  /** The source's tables whose copies may differ from their topics, as after a failover. */
  pendingTables(): Promise<string[]>;
  /** Makes a table pending for a user. @throws ConfigError if the sink's settings allow no repair */
  request(table: string): Promise<void>;
  /** Call it before each comparison of a source's table. */
  begin(
    table: string,
    options: { readonly isRequested: boolean },
  ): Promise<{
    readonly isPending: boolean;
    /** A clause, if the rows that only the copy has may belong to another writer. */
    readonly keepsExtraRowsBecause: string | undefined;
    /** The table is no longer pending. It returns false instead if the sink has left out changes meanwhile. */
    end(this: void, result: { readonly hasExtraRows: boolean }): Promise<boolean>;
  }>;
  /** A clause, if `table`, the name of a `CopyReader`, also has the rows of others than this table of the source. */
  isSharedBecause(table: string, source: string): Promise<string | undefined>;
  /** Creates or extends the table, as the sink would for this record. */
  adapt(example: SinkRecord): Promise<void>;
  /** Returns the cause if some rows were not written because other rows still have their unique values. */
  write(records: readonly SinkRecord[], mayCommit: () => Promise<boolean>): Promise<string | undefined>;
  /** `table` is the name of a `CopyReader`. */
  delete(table: string, locators: readonly string[], mayCommit: () => Promise<boolean>): Promise<void>;
  close(): Promise<void> | void;
}
