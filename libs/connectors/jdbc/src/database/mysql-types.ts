/**
 * Maps between the connectors' column types and those of MySQL and MariaDB: for new columns, for the catalog's definitions,
 * and for the columns of a result.
 */
import type { FieldPacket } from "mysql2";
import { type Column, type ColumnKind, type ColumnType, integerRange } from "./database";

export const SCALE_MAX = 30;
/** `max` is InnoDB's limit for an index entry. `fixed` is the most that a key column of a fixed size uses of that limit. */
const KEY_BYTES = { max: 3072, fixed: 144 };
/** These two are flags of a column in a result. */
const NOT_NULL = 1;
const UNSIGNED = 32;
const BINARY_CHARSET = 63;

const NAMES: Readonly<Record<Exclude<ColumnKind, "decimal">, string>> = {
  int8: "TINYINT",
  int16: "SMALLINT",
  int32: "INT",
  int64: "BIGINT",
  float32: "FLOAT",
  float64: "DOUBLE",
  boolean: "BOOLEAN",
  bits: "BIT(64)",
  string: "LONGTEXT CHARACTER SET utf8mb4",
  uuid: "CHAR(36)",
  json: "JSON",
  bytes: "LONGBLOB",
  date: "DATE",
  time: "TIME(6)",
  zonedTime: "VARCHAR(32)",
  timestamp: "DATETIME(6)",
  // The range of TIMESTAMP ends in 2038.
  instant: "DATETIME(6)",
  interval: "VARCHAR(100)",
  array: "JSON",
};

/**
 * Returns the SQL type for a new column. For a key column, `key` has the types of the whole key, whose text columns share the
 * size limit of an index at four bytes for each character.
 */
export function typeNameOf(
  { kind, scale }: ColumnType,
  { key, isMariadb }: { key: readonly ColumnType[] | undefined; isMariadb: boolean },
): string {
  if (kind === "decimal") return `DECIMAL(65, ${Math.max(0, Math.min(scale ?? SCALE_MAX, SCALE_MAX))})`;
  if (!key || (kind !== "bytes" && kind !== "string")) return NAMES[kind];
  if (kind === "bytes") return "VARBINARY(255)";
  const others = key.filter((each) => each.kind !== "string");
  const freeBytes = others.reduce(
    (free, each) => free - (each.kind === "bytes" ? 255 : KEY_BYTES.fixed),
    KEY_BYTES.max,
  );
  const length = Math.min(255, Math.floor(freeBytes / 4 / (key.length - others.length)));
  // With the default collation, keys that differ in case or in final spaces would overwrite each other.
  return `VARCHAR(${length}) COLLATE ${isMariadb ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin"}`;
}

/** The most characters that a text column can have in an index with these other columns. */
export function keyLengthMax(others: readonly Column[]): number {
  const bytesOf = ({ length, kind, range }: Column): number => {
    if (length !== undefined) return 4 * length;
    if (range) return 8;
    return kind === "bytes" ? 255 : KEY_BYTES.fixed;
  };
  return Math.floor(others.reduce((free, column) => free - bytesOf(column), KEY_BYTES.max) / 4);
}

const INTEGER_BITS: Readonly<Record<string, number>> = { tinyint: 8, smallint: 16, mediumint: 24, int: 32, bigint: 64 };

/** Parses `column_type` of `information_schema.columns`. It distinguishes only what the sink writes differently. */
export function typeOfName(definition: string): ColumnType {
  const [, name = "", size = 0, scale] = /^(\w+)(?:\((\d+)(?:,(\d+))?\))?/.exec(definition)!;
  const bits = INTEGER_BITS[name];
  if (bits)
    return { kind: "int64", scale: 0, range: integerRange(bits, { isUnsigned: definition.includes("unsigned") }) };
  // As a string, the year 0 would mean 2000.
  if (name === "year") return { kind: "int64", scale: 0 };
  if (name === "decimal") return { kind: "decimal", precision: Number(size), scale: Number(scale ?? 0) };
  if (name.endsWith("char")) return { kind: "string", length: Number(size) };
  if (/(blob|binary)$/.test(name)) return { kind: "bytes" };
  const kinds: Record<string, ColumnKind> = {
    bit: "bits",
    float: "float32",
    double: "float64",
    date: "date",
    time: "time",
    timestamp: "instant",
    datetime: "timestamp",
    json: "json",
  };
  const digits = name.includes("time") ? size : scale;
  return { kind: kinds[name] ?? "string", digits: digits === undefined ? undefined : Number(digits) };
}

/** The kinds of columns, by `enum_field_types`. An unsigned integer needs the second kind. */
const FIELD_KINDS: Readonly<Record<number, readonly ColumnKind[]>> = {
  1: ["int8", "int16"], // TINY
  2: ["int16", "int32"], // SHORT
  3: ["int32", "int64"], // LONG
  4: ["float32"],
  5: ["float64"],
  7: ["instant"], // TIMESTAMP
  8: ["int64", "decimal"], // LONGLONG
  9: ["int32"], // INT24
  10: ["date"],
  11: ["time"],
  12: ["timestamp"], // DATETIME
  13: ["int16"], // YEAR
  16: ["bytes"], // BIT
  245: ["json"],
  246: ["decimal"],
};

export function columnOfField({ name, columnType, flags, characterSet, decimals, columnLength }: FieldPacket): Column {
  const isUnsigned = (Number(flags) & UNSIGNED) !== 0;
  const kinds = FIELD_KINDS[columnType!] ?? [characterSet === BINARY_CHARSET ? "bytes" : "string"];
  const kind = kinds.at(isUnsigned ? -1 : 0)!;
  const column = { name, kind, isNullable: (Number(flags) & NOT_NULL) === 0 };
  if (kind === "time" || kind === "timestamp" || kind === "instant") return { ...column, digits: decimals };
  if (kind !== "decimal") return kind.startsWith("int") ? { ...column, scale: 0 } : column;
  // The length includes the point and the sign.
  return { ...column, scale: decimals, precision: columnLength! - (decimals > 0 ? 1 : 0) - (isUnsigned ? 0 : 1) };
}
