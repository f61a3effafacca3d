import type { Schema, Value } from "@moldau/connect";

export interface TableId {
  /** The schema in PostgreSQL, the database in MySQL. */
  readonly namespace: string;
  readonly name: string;
  /** The partitioned tables above a partition. Their exclusions and masks also apply to the partition. */
  readonly ancestors?: readonly Ancestor[] | undefined;
  /** The qualified names of the tables that inherit from this one. Its queries include their rows, but its events do not. */
  readonly heirs?: readonly string[] | undefined;
  /** The table has no rows of its own, and its events are those of its partitions. */
  readonly isPartitioned?: boolean | undefined;
}

interface Ancestor extends TableId {
  /** It has no topic of its own, so including it includes its partitions. */
  readonly isSplit?: boolean;
}

export interface Column {
  readonly name: string;
  /** The schema, with the column's optionality and default value. */
  readonly schema: Schema;
  /** The type as the database names it. */
  readonly typeName: string;
  /** The declared length or precision. */
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
  /** What an event has in place of a value that the server did not send. */
  readonly placeholder?: Value;
  /** A generated column that the log lacks, and that the connector adds. */
  readonly isComputed?: boolean;
  /** The database's type, if the schema would let it pass for plain text or bytes. Only the schemas of values name it. */
  readonly baseType?: string | undefined;
  /** The column's form in a key, for a type in which different values can be the same key. */
  readonly asKey?: { readonly schema: Schema; readonly map: (value: Value) => Value } | undefined;
}

export interface Table extends TableId {
  readonly columns: readonly Column[];
  /** Column names, in the order of the key. */
  readonly primaryKey: readonly string[];
}

/** One value for each column of a table. Undefined stands for the column's `placeholder`. */
export type Row = readonly (Value | undefined)[];

/** The name that filters match. It is not quoted, and must not be used in SQL. */
export function qualifiedName({ namespace, name }: TableId): string {
  return `${namespace}.${name}`;
}

/** The qualified names of a table and of its ancestors. */
export function namesOf(table: TableId): string[] {
  return [table, ...(table.ancestors ?? [])].map(qualifiedName);
}
