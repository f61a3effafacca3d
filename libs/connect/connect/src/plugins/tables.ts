// What `moldau connect snapshot` and `moldau connect verify` need from the connectors of databases.
import type { Position, SinkRecord, SourceRecord } from "../data/record";
import type { CopySchemas } from "./copy-schemas";

/** The state of a captured table. docs/connect/copies-reference.md describes the states. */
export interface TableStatus {
  readonly name: string;
  readonly state: "SNAPSHOTTING" | "IN_SYNC" | "CHECKING" | "STALE" | "REPAIRING" | "SKIPPED";
  /** The rows that the running snapshot has read. */
  readonly rows?: number | undefined;
  readonly detail?: string | undefined;
  /** The partitioned tables that are captured through this partition, because they have no key. */
  readonly parents?: readonly string[] | undefined;
  /** Set by a capture. It rises whenever the table's definition may have changed. */
  readonly revision?: number | undefined;
}

/** The rows after one key, up to and including another. A key is the texts of its columns, and an absent one is no limit. */
export interface KeyRange {
  readonly after?: readonly string[] | undefined;
  readonly last?: readonly string[] | undefined;
}

/** A checksum that a database computes. If a table and its copy have equal checksums, their rows are equal. */
export interface Checksum {
  readonly rows: number;
  readonly sum: string;
}

export interface TableChecksums {
  /** The fields of the key, in the order of the rows. */
  readonly keys: readonly string[];
  /** The key of the last of the next `rows` rows. Undefined if fewer remain. */
  keyAfter(request: { after: KeyRange["after"]; rows: number }): Promise<readonly string[] | undefined>;
  /**
   * Returns the checksum of the keys, followed by these fields. It rejects if the records do not have the values of
   * those columns, as with a mask.
   */
  of(range: KeyRange, fields: readonly string[]): Promise<Checksum>;
}

export interface TableRows {
  /** The current rows, as the records of a snapshot. A range needs `checksums`. */
  records(range?: KeyRange): AsyncIterable<readonly SourceRecord[]>;
  /** A record with the table's schemas and arbitrary values, by which the copies of an empty table are found. */
  readonly example?: SourceRecord;
  readonly checksums?: TableChecksums | undefined;
}

/** Reads one table beside the running task, and changes nothing. */
export interface TableReader extends TableRows {
  /** Another table, through the same connection. */
  sibling?(name: string): Promise<TableRows>;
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
  /** The table's columns that the records lack. `dropped` came from the source, and should be gone. `others` may be the user's. */
  readonly extraColumns?: Readonly<Record<"dropped" | "others", readonly string[]>> | undefined;
  /** The columns whose type is not the one that the copy would give them. */
  readonly otherTypes?: readonly Readonly<Record<"column" | "found" | "expected", string>>[] | undefined;
  /** Reads the rows. The option `range` requires `checksums`. */
  rows(options?: {
    readonly withLocators?: boolean;
    readonly range?: KeyRange | undefined;
  }): AsyncIterable<readonly ComparableRow[]>;
  /** The checksums of the keys, followed by the cells. */
  readonly checksums?: { readonly keys: readonly string[]; of(range: KeyRange): Promise<Checksum> } | undefined;
  /** Another table, through the same connection. It takes the arguments of `openCopy`. */
  sibling?(sample: SinkRecord, fields: readonly string[]): Promise<CopyReader>;
  /** The rows that the table would have for these records. */
  rowsOf(records: readonly SinkRecord[]): Promise<readonly ComparableRow[]>;
  /** The keys of the rows that these records write or delete. */
  keysOf(records: readonly SinkRecord[]): Promise<readonly string[]>;
  /** Creates the table if it is missing, as the sink would for this record, but without its row. */
  create?(example: SinkRecord): Promise<void>;
  close(): Promise<void> | void;
}

export interface RowArchive {
  /** A name for messages, such as "the table moldau_removed_rows of reports". */
  readonly place: string;
  /** Works like `CopyRepair.delete`, but saves the rows in the same transaction. */
  remove(table: string, locators: readonly string[], mayCommit: () => Promise<boolean>): Promise<void>;
}

/**
 * Changes the tables that a sink writes, beside its running tasks. `mayCommit` is asked last in a transaction, when no task can
 * change its rows before the commit.
 */
export interface CopyRepair {
  /** Without it, the worker neither follows migrations for the sink nor rebuilds its tables. */
  readonly schemas?: CopySchemas;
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
    /** Another cluster has written the table, so it may have rows of the source of which the topic has no record. */
    readonly isTakenOver?: boolean;
    /** If the rows that only the copy has may belong to another writer, the reason as a clause for a message. */
    readonly keepsExtraRowsBecause: string | undefined;
    /** Removes the table from the pending ones. Returns false instead if the sink has left out changes meanwhile. */
    end(this: void, result: { readonly hasExtraRows: boolean }): Promise<boolean>;
  }>;
  /** Returns the reason as a clause if `table`, the name of a `CopyReader`, also has rows that are not from the `source` table. */
  isSharedBecause(table: string, source: string): Promise<string | undefined>;
  /** Creates or extends the table, as the sink would for this record. */
  adapt(example: SinkRecord): Promise<void>;
  /** Returns the cause if some rows were not written because other rows still have their unique values. */
  write(records: readonly SinkRecord[], mayCommit: () => Promise<boolean>): Promise<string | undefined>;
  /** `table` is the name of a `CopyReader`. */
  delete(table: string, locators: readonly string[], mayCommit: () => Promise<boolean>): Promise<void>;
  /** Prepares the place for the rows that a repair removes without a delete event. Returns the reason if that is impossible. */
  openArchive?(): Promise<RowArchive | string>;
  close(): Promise<void> | void;
}
