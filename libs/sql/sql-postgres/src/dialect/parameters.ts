// The values of parameters as constants of a query. A value is checked or quoted, so it never changes the query's structure.
import { excerpt, parseInt64, Types } from "@moldau/rows";
import { type Expression, parseArrayText, parseExpression, quoteString, standardForm } from "@moldau/sql";
import { PostgresError } from "../errors";
import { readArray, readScalar } from "../types/binary-format";
import type { PostgresType, ScalarName } from "../types/postgres-types";
import { decodeText } from "../wire/fields";

/** The text of a value, or those of the elements of an array. */
export type Argument = null | string | readonly (string | null)[];

const ENGINE_TYPES: Partial<Record<ScalarName, string>> = {
  bool: "BOOLEAN",
  bytea: "BYTES",
  int2: "INTEGER",
  int4: "INTEGER",
  int8: "BIGINT",
  oid: "INTEGER",
  float4: "REAL",
  float8: "DOUBLE",
  numeric: "NUMERIC",
  date: "DATE",
  time: "TIME",
  timestamp: "TIMESTAMP",
  timestamptz: "TIMESTAMPTZ",
  uuid: "UUID",
  json: "JSONB",
  jsonb: "JSONB",
};

/** A value without a time zone ignores one, which the JDBC driver always sends. */
const ZONE = /(?<=:\d\d(?:\.\d+)?) ?(?:Z|[+-]\d\d(?::?\d\d){0,2})$| [+-]\d\d(?::\d\d){0,2}$/;

/** @throws PostgresError or ValueError */
export function readArgument(bytes: Buffer | null, type: PostgresType, isBinary: boolean): Argument {
  if (bytes === null) return null;
  if (isBinary) return type.element ? readArray(bytes, type.element) : readScalar(bytes, type);
  const text = decodeText(bytes);
  return type.element ? parseArrayText(text) : text;
}

function invalid(text: string, { sqlName }: PostgresType): PostgresError {
  return new PostgresError(
    "invalid_text_representation",
    `Invalid input syntax for type ${sqlName}: ${excerpt(text)}.`,
  );
}

/**
 * Converts a parameter's value to an expression of its type, such as `CAST('2030-01-31' AS DATE)`.
 * @throws PostgresError or ValueError
 */
export function constantOf(value: Argument, type: PostgresType, at: Expression["at"]): Expression {
  const parsed = (sql: string): Expression => ({ ...standardForm(parseExpression(sql)), at });
  if (type.element) {
    const { element } = type;
    const nothing = constantOf(null, element, at);
    const array = (elements: Expression[]): Expression => ({ kind: "array", elements, at });
    if (Array.isArray(value) && value.length > 0)
      return array(value.map((each: Argument) => constantOf(each, element, at)));
    if (value === null) return parsed(`CAST(NULL AS ARRAY<${ENGINE_TYPES[element.name as ScalarName] ?? "STRING"}>)`);
    // An array constructor needs an element for its type, so an empty array is written as [NULL] without [NULL].
    return { kind: "call", name: { text: "ARRAY_EXCEPT", at }, args: [array([nothing]), array([nothing])], at };
  }
  const name = type.name as ScalarName;
  const engineType = ENGINE_TYPES[name];
  if (typeof value !== "string")
    return parsed(name === "interval" ? "NULL" : `CAST(NULL AS ${engineType ?? "STRING"})`);
  const text = value.trim();
  // Only a string can be cast to an interval.
  const isCast = /^\s*::\s*interval\b/i.test(at.source.text.slice(at.end, at.end + 40));
  if (name === "interval" && !isCast) return parsed(`INTERVAL ${quoteString(text)}`);
  if (engineType === undefined) return { kind: "literal", type: Types.STRING, value, text: quoteString(value), at };
  if (engineType === "INTEGER" || engineType === "BIGINT") {
    if (!/^[+-]?\d+$/.test(text)) throw invalid(value, type);
    const number = parseInt64(text);
    if (engineType === "INTEGER" && number !== (Number(number) | 0))
      throw new PostgresError("numeric_value_out_of_range", `${number} is out of range for type ${type.sqlName}.`);
    return { kind: "literal", type: Types[engineType], value: number, text: String(number), at };
  }
  if (name === "numeric" && /^-?\d+(?:\.\d*)?$/.test(text)) return parsed(text.includes(".") ? text : `${text}.`);
  if (name === "bytea") {
    const hex = value.startsWith("\\x") ? value.slice(2) : Buffer.from(value).toString("hex");
    if (!/^(?:[\da-f]{2})*$/i.test(hex)) throw invalid(value, type);
    return parsed(`TO_BYTES('${hex}', 'hex')`);
  }
  const isLocal = name === "date" || name === "time" || name === "timestamp";
  const local = isLocal ? text.replace(ZONE, "") : text;
  return parsed(
    `CAST(${quoteString(name === "date" ? local.replace(/[T ]\d\d:[\d:.]+$/, "") : local)} AS ${engineType})`,
  );
}
