// SQL for the checksum of a range of rows. PostgreSQL and MySQL compute the same one for the usual types. Equal checksums imply
// equal rows. Unequal ones imply nothing, because two types may spell one value differently.
import { randomInt } from "node:crypto";
import type { Checksum, KeyRange } from "@moldau/connect";

type Dialect = "postgresql" | "mysql";

export interface SummedColumn {
  readonly quoted: string;
  /** The database's name for the type, without its arguments. In PostgreSQL, that of `pg_type`. */
  readonly typeName: string;
}

export interface SummedTable {
  readonly dialect: Dialect;
  /** The columns of a unique index, none of which can be null. */
  readonly keys: readonly SummedColumn[];
  /** The FROM and WHERE clauses for the rows that meet the condition. */
  from(condition: string | undefined): string;
  /** The values of the statement's first row, as text. The session must be in UTC, with ISO dates and exact floats. */
  firstRow(sql: string): Promise<readonly (string | null)[] | undefined>;
}

const TYPES = {
  postgresql: {
    number: "int2 int4 int8 numeric",
    boolean: "bool",
    float: "float4 float8",
    date: "date",
    time: "time",
    timestamp: "timestamp",
    instant: "timestamptz",
    bytes: "bytea",
  },
  mysql: {
    number: "tinyint smallint mediumint int bigint decimal year",
    float: "float double",
    date: "date",
    time: "time",
    timestamp: "datetime timestamp",
    text: "char varchar tinytext text mediumtext longtext enum set json uuid inet4 inet6",
  },
} as const;

type Form = keyof typeof TYPES.postgresql | "text";

/**
 * Returns the form in which a column's values enter the checksum. A conversion of unknown bytes to text could make different
 * values equal.
 */
function formOf(dialect: Dialect, { typeName }: SummedColumn): Form {
  const found = Object.entries(TYPES[dialect]).find(([, names]) => names.split(" ").includes(typeName));
  return (found?.[0] as Form | undefined) ?? (dialect === "mysql" ? "bytes" : "text");
}

function postgresqlText(form: Form, column: string): string {
  if (form === "boolean") return `${column}::int::text`;
  if (form === "float") return `${column}::float8::text`;
  if (form === "instant") return `(${column} AT TIME ZONE 'UTC')::text`;
  if (form === "bytes") return `encode(${column}, 'hex')`;
  // A cast would drop the padding of char(n).
  return form === "text" ? `concat(${column}) COLLATE "C"` : `${column}::text`;
}

function mysqlText(form: Form, column: string): string {
  const trimmed = (text: string) => `TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM ${text}))`;
  // The server prints only six digits of a FLOAT.
  if (form === "float") return `CAST(${column} * 1e0 AS CHAR)`;
  if (form === "timestamp") return trimmed(`DATE_FORMAT(${column}, '%Y-%m-%d %H:%i:%s.%f')`);
  if (form === "time") return trimmed(`TIME_FORMAT(${column}, '%H:%i:%s.%f')`);
  if (form === "bytes") return `LOWER(HEX(${column}))`;
  return `CAST(${column} AS CHAR)`;
}

function textOf(dialect: Dialect, column: SummedColumn): string {
  return (dialect === "mysql" ? mysqlText : postgresqlText)(formOf(dialect, column), column.quoted);
}

/** Returns the SQL for a concatenation. Its result is NULL if a part is NULL, as after exceeding MySQL's max_allowed_packet. */
function concat(dialect: Dialect, parts: readonly string[]): string {
  return dialect === "mysql" ? `CONCAT(${parts.join(", ")})` : `(${parts.join(" || ")})`;
}

/**
 * Returns the SQL that encodes a column for the checksum: `42,` for a number, `t3:abc,` for text, `xff00,` for bytes, and `~,`
 * for NULL. Text is preceded by its length, because only text can contain the separator.
 */
function fieldOf(dialect: Dialect, column: SummedColumn): string {
  const form = formOf(dialect, column);
  const text = textOf(dialect, column);
  const prefix = { text: ["'t'", `char_length(${text})`, "':'"], bytes: ["'x'"] }[form as string] ?? [];
  // A composite value IS NULL if its fields are.
  const isNull = dialect === "mysql" ? `${column.quoted} IS NULL` : `num_nulls(${column.quoted}) = 1`;
  return `CASE WHEN ${isNull} THEN '~,' ELSE ${concat(dialect, [...prefix, text, "','"])} END`;
}

function literalOf(dialect: Dialect, column: SummedColumn, text: string): string {
  const form = formOf(dialect, column);
  if (dialect === "postgresql") return `E'${form === "bytes" ? "\\\\x" : ""}${text.replace(/['\\]/g, "$&$&")}'`;
  // The server compares a number with a string as doubles.
  if (form === "number" && /^-?\d+(\.\d+)?$/.test(text)) return text;
  if (form === "bytes") return `x'${Buffer.from(text, "hex").toString("hex")}'`;
  return `_utf8mb4 x'${Buffer.from(text).toString("hex")}'`;
}

/**
 * Compares the key columns with `key`. For MySQL it is spelled out, because MariaDB uses no index to compare row constructors.
 */
function boundOf({ dialect, keys }: SummedTable, operator: ">" | "<=", key: readonly string[]): string {
  const literals = keys.map((column, at) => literalOf(dialect, column, key[at]!));
  if (dialect === "postgresql")
    return `(${keys.map(({ quoted }) => quoted).join(", ")}) ${operator} (${literals.join(", ")})`;
  const alternatives = keys.map(({ quoted }, last) => {
    const equal = keys.slice(0, last).map((each, at) => `${each.quoted} = ${literals[at]}`);
    const own = last === keys.length - 1 ? operator : operator[0];
    return [...equal, `${quoted} ${own} ${literals[last]}`].join(" AND ");
  });
  return `(${alternatives.join(" OR ")})`;
}

/** Returns the SQL condition for the range, or undefined if the range is the whole table. */
export function rangeCondition(table: SummedTable, { after, last }: KeyRange): string | undefined {
  const bounds = [after && boundOf(table, ">", after), last && boundOf(table, "<=", last)];
  return bounds.filter(Boolean).join(" AND ") || undefined;
}

/** The key of the last of the next `rows` rows. Undefined if fewer remain. */
export async function keyAfter(
  table: SummedTable,
  { after, rows }: { after: KeyRange["after"]; rows: number },
): Promise<string[] | undefined> {
  const { dialect, keys } = table;
  const list = keys.map(({ quoted }) => quoted).join(", ");
  const row = `SELECT ${list} ${table.from(rangeCondition(table, { after }))} ORDER BY ${list} LIMIT 1 OFFSET ${rows - 1}`;
  const texts = keys.map((column, at) => `${textOf(dialect, column)} AS key_${at}`);
  return (await table.firstRow(`SELECT ${texts.join(", ")} FROM (${row}) bound`))?.map(String);
}

/** The sum of 60 bits of each row's SHA-256, which does not depend on the order of the rows. Not every server has MD5. */
export async function checksumOf(
  table: SummedTable,
  { range, others }: { range: KeyRange; others: readonly SummedColumn[] },
): Promise<Checksum> {
  const { dialect } = table;
  const fields = [...table.keys, ...others].map((column) => fieldOf(dialect, column));
  const row = concat(dialect, fields);
  const hash =
    dialect === "mysql"
      ? `CAST(CONV(SUBSTR(SHA2(${row}, 256), 1, 15), 16, 10) AS UNSIGNED)`
      : `('x' || substr(encode(sha256(convert_to(${row}, 'UTF8')), 'hex'), 1, 15))::bit(60)::bigint`;
  // A row without a hash counts as a random number, so that it never passes for equal.
  const term = `coalesce(${hash}, ${randomInt(2 ** 47)})`;
  const [rows, sum] = (await table.firstRow(
    `SELECT count(*) AS row_count, sum(${term}) AS hash_sum ${table.from(rangeCondition(table, range))}`,
  ))!;
  return { rows: Number(rows), sum: sum ?? "0" };
}
