// What the source and the sink need from a database. Names and values enter statements only through `quote` and `literal`.
import { ConfigError, DataError, errorKindOf } from "@moldau/connect";
import type { ForeignKey } from "@moldau/connectors-kit";

export interface TableName {
  /** PostgreSQL's schema, or MySQL's database. The default is the connection's. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** The types that both databases can store. */
export type ColumnKind =
  | "int8"
  | "int16"
  | "int32"
  | "int64"
  | "float32"
  | "float64"
  | "decimal"
  | "boolean"
  | "bits"
  | "string"
  | "uuid"
  | "json"
  | "bytes"
  | "date"
  | "time"
  | "zonedTime"
  | "timestamp"
  | "instant"
  | "interval"
  | "array";

export interface ColumnType {
  readonly kind: ColumnKind;
  /** The digits after the point. It is 0 for integers, and undefined for a decimal without a fixed scale. */
  readonly scale?: number | undefined;
  readonly precision?: number | undefined;
  /** The smallest and the largest value of an integer. */
  readonly range?: readonly [bigint, bigint] | undefined;
  /** The most characters of text. */
  readonly length?: number | undefined;
  /** The digits after the second, or after the point in MySQL's `FLOAT(M,D)` and `DOUBLE(M,D)`. */
  readonly digits?: number | undefined;
  readonly items?: ColumnType;
  /** The database's name for the type of an existing column, such as `hstore`. */
  readonly nativeName?: string;
}

export interface Column extends ColumnType {
  readonly name: string;
  readonly isNullable: boolean;
  /** SQL for the type of a table's column. In MySQL, it includes the collation. */
  readonly definition?: string;
  /** The database computes the value, and rejects any other. */
  readonly isGenerated?: boolean;
  /** GENERATED ALWAYS AS IDENTITY: an insert can override the value, and an update cannot. */
  readonly isAlwaysIdentity?: boolean;
  readonly isAutoIncremented?: boolean;
  /** Although the column may be NOT NULL, its zero dates are read as null. */
  readonly mayReadAsNull?: boolean;
  /** Part of a deferrable primary key, which ON CONFLICT cannot use. */
  readonly isDeferrableKey?: boolean;
  /** Set if the column treats different strings as equal, such as `a` and `A`. */
  readonly looseCollation?: string | undefined;
}

export interface UniqueIndex {
  readonly name: string;
  readonly isPrimary: boolean;
  readonly columns: readonly string[];
}

/** A table's ties: the indexes, foreign keys, triggers and parent tables through which a write can affect other rows. */
export interface Ties {
  readonly uniqueIndexes: readonly UniqueIndex[];
  /** In PostgreSQL, foreign keys that refer to the table also count. */
  readonly hasForeignKeys: boolean;
  /** Whether the table has triggers that do not fire while the checks of foreign keys are off. */
  readonly hasTriggers: boolean;
  /** Whether COPY has the same effect as an INSERT, because the table has no rules, row security or triggers. */
  readonly acceptsCopy?: boolean;
  /** In PostgreSQL, the OID of the table, followed by those of the tables of which it is a partition. */
  readonly lineage?: readonly string[];
}

type Constraint = "unique" | "foreign key" | "not null";

export class ConstraintError<C extends Constraint = Constraint> extends DataError {
  static is<C extends Constraint>(error: unknown, constraint: C): error is ConstraintError<C> {
    return error instanceof ConstraintError && error.constraint === constraint;
  }

  readonly constraint: C;
  readonly column: string;

  constructor(message: string, options: ErrorOptions & { constraint: C; column?: string | undefined }) {
    super(message, options);
    this.constraint = options.constraint;
    this.column = options.column ?? "";
  }
}

/** The database cannot hold a table, because it has too many columns, or too wide a row or key. */
export class TableLimitError extends ConfigError {}

/** The database could not parse a literal. */
export class LiteralError extends DataError {
  readonly statementFromLiteral: string;

  constructor(message: string, options: ErrorOptions & { statementFromLiteral: string }) {
    super(message, options);
    this.statementFromLiteral = options.statementFromLiteral;
  }
}

export function integerRange(bits: number, { isUnsigned = false } = {}): readonly [bigint, bigint] {
  const count = 2n ** BigInt(bits);
  return isUnsigned ? [0n, count - 1n] : [-count / 2n, count / 2n - 1n];
}

/** A value in the database's text format. Times are in UTC. */
export type Cell = string | Uint8Array | null;

export interface Rows {
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly Cell[])[];
}

export interface StatementOptions {
  readonly lockWaitSeconds?: number;
  /** A statement that copies rows then does not lock those that it reads. */
  readonly readsCommitted?: boolean;
}

export interface Lock {
  release(): Promise<void>;
}

/** Handles the error of a statement that takes a lock. A server without advisory locks rejects it. */
export function unlessUnsupported(error: unknown): Lock {
  if (errorKindOf(error) !== "config") throw error;
  return { release: () => Promise.resolve() };
}

/** One connection. Methods throw a DataError for a value, a RetriableError for an outage, and otherwise a ConfigError. */
export interface Database {
  readonly dialect: "postgresql" | "mysql";
  readonly name: string;
  /** The most digits after the point that a decimal type holds. It is unset if there is no practical limit. */
  readonly scaleMax?: number;
  quote(name: string): string;
  literal(cell: Cell, type: ColumnType): string;
  /** Returns the SQL of a type. For a column of the primary key, `key` has the types of all its columns. */
  typeName(type: ColumnType, key?: readonly ColumnType[]): string;
  /** The clause that turns an INSERT into an upsert. The names are quoted. */
  onConflict(keys: readonly string[], others: readonly string[]): string;
  /** Returns the number of rows that the statement matched. */
  execute(sql: string): Promise<number>;
  /** Runs statements, one of which is a COPY FROM STDIN that gets the chunks. Only PostgreSQL has it. */
  copyIn?(sql: string, chunks: readonly Buffer[]): Promise<void>;
  /** Runs a query with a small result, within the current transaction. */
  rows(sql: string): Promise<Cell[][]>;
  /** Reads a result in batches, in a read-only transaction. */
  select(sql: string, batchSize: number): AsyncIterable<Rows>;
  /** Returns the table's columns, or none if the table does not exist. */
  describe(table: TableName): Promise<Column[]>;
  ties(table: TableName): Promise<Ties>;
  /** Returns the foreign keys within one namespace. */
  foreignKeys(namespace: string | undefined): Promise<ForeignKey[]>;
  /** Turns the checks and actions of foreign keys on or off. Call it in a transaction, and turn them on again before its end. */
  checkForeignKeys(isOn: boolean): Promise<void>;
  /**
   * Takes an advisory lock that ends with the connection at the latest, or returns undefined if another session holds it.
   * `digest` has 16 hex digits. On a server without such locks, such as a Galera node, it locks nothing.
   */
  lock(digest: string, options: { waits: boolean }): Promise<Lock | undefined>;
  /** Applies the options to the statements of `work`. Only MySQL has it, because its DDL is in no transaction. */
  withOptions?(options: StatementOptions, work: () => Promise<void>): Promise<void>;
  /** The clause of ALTER TABLE that gives a column another type, or lets it be null. */
  alteration(table: TableName, column: Column, change: ColumnType | "nullable"): Promise<string>;
  tables(): Promise<(Required<TableName> & { readonly isView: boolean; readonly isPartitioned?: boolean })[]>;
  close(): void;
}

export function displayName({ namespace, name }: TableName): string {
  return namespace ? `${namespace}.${name}` : name;
}

export function quoteTable(database: Database, { namespace, name }: TableName): string {
  return namespace ? `${database.quote(namespace)}.${database.quote(name)}` : database.quote(name);
}

/** An exact match is preferred, because PostgreSQL allows names that differ only in case. */
export function findColumn(columns: readonly Column[], name: string): Column | undefined {
  const lower = name.toLowerCase();
  return (
    columns.find((column) => column.name === name) ?? columns.find((column) => column.name.toLowerCase() === lower)
  );
}
