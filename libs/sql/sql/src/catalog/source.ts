// The keys and columns of streams and tables.
import { type Field, formatTraits, Types } from "@moldau/rows";
import type { Column, Source } from "@moldau/sql-catalog";

/** Names the bytes that we write for a key. Undefined if they hold a schema or its id, which differs between topics and over time, or the name of their only column. */
export function keyEncodingOf({
  keyFormat: { name, delimiter = ",", nullable, unwrapped },
  changeFormat,
}: Source): string | undefined {
  return formatTraits[name].schemaType === undefined && !changeFormat && unwrapped !== false
    ? `${name} ${delimiter} ${nullable ?? ""}`
    : undefined;
}

/**
 * Whether each record is in the partition that murmur2 gives for our bytes of its key, without its window. `partitions` is the current
 * number, because added partitions move keys.
 */
export function hasPlacedKeys(source: Source, partitions: number): boolean {
  return source.keyPartitions === partitions && keyEncodingOf(source) !== undefined;
}

export const PSEUDO_COLUMNS: readonly Field[] = [
  { name: "ROWTIME", type: Types.BIGINT },
  { name: "ROWPARTITION", type: Types.INTEGER },
  { name: "ROWOFFSET", type: Types.BIGINT },
];

export const WINDOW_COLUMNS: readonly Field[] = [
  { name: "WINDOWSTART", type: Types.BIGINT },
  { name: "WINDOWEND", type: Types.BIGINT },
];

export function isWindowColumn(name: string): boolean {
  return WINDOW_COLUMNS.some((column) => column.name === name);
}

export function isSystemColumn(name: string): boolean {
  return isWindowColumn(name) || PSEUDO_COLUMNS.some((column) => column.name === name);
}

export function columnsOf({ columns }: Pick<Source, "columns">, role: Column["role"]): Column[] {
  return columns.filter((column) => column.role === role);
}

/** The fields of a source row: everything that a query can read from one record. */
export function rowFieldsOf({ columns, window }: Source): Field[] {
  return [...columns, ...PSEUDO_COLUMNS, ...(window ? WINDOW_COLUMNS : [])];
}
