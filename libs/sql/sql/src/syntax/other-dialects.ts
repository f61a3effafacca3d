// What users of other SQL dialects write, and what it is called here. These tables only improve error messages.
import type { Token } from "./lexer";

function equivalents(names: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(names).flatMap(([own, others]) => others.split(" ").map((other) => [other, own])));
}

export const TYPE_EQUIVALENTS = equivalents({
  BIGINT: "LONG INT64",
  BOOLEAN: "BOOL",
  BYTES: "BINARY VARBINARY BLOB BYTEA",
  DECIMAL: "NUMERIC NUMBER",
  DOUBLE: "FLOAT REAL FLOAT64",
  INTEGER: "SMALLINT TINYINT SHORT INT32",
  STRING: "TEXT CHAR UUID",
  TIMESTAMP: "DATETIME TIMESTAMPTZ",
});

export const FUNCTION_EQUIVALENTS = equivalents({
  ARRAY_LENGTH: "CARDINALITY ARRAY_SIZE",
  COLLECT_LIST: "ARRAY_AGG",
  COUNT_DISTINCT: "APPROX_COUNT_DISTINCT",
  EARLIEST_BY_OFFSET: "FIRST FIRST_VALUE",
  EXPLODE: "UNNEST",
  EXTRACTJSONFIELD: "JSON_VALUE JSON_EXTRACT",
  FORMAT_TIMESTAMP: "DATE_FORMAT TO_CHAR",
  IFNULL: "NVL",
  LATEST_BY_OFFSET: "LAST LAST_VALUE",
  LCASE: "LOWER",
  LEN: "LENGTH CHAR_LENGTH",
  PARSE_TIMESTAMP: "TO_TIMESTAMP",
  SUBSTRING: "SUBSTR",
  UCASE: "UPPER",
  UNIX_TIMESTAMP: "NOW CURRENT_TIMESTAMP",
});

/** By the token that the parser did not expect, with the token before it where that matters. */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ["SELECT DISTINCT", "Use GROUP BY instead of SELECT DISTINCT."],
  ["( DISTINCT", "Use COUNT_DISTINCT or COLLECT_SET."],
  ["FROM (", "Subqueries are not supported. Define a stream or table with CREATE … AS SELECT."],
  ["( SELECT", "Subqueries are not supported. Use a join."],
  ["VARCHAR (", "VARCHAR has no length."],
  ["= =", "Compare with a single =."],
  [":", "Use CAST(expression AS type)."],
  ["ILIKE", "Use LCASE(text) LIKE pattern."],
  [" UPDATE", "To change a row of a table, insert a row with the same key."],
  [" DELETE", "To delete a row of a table, produce a record with its key and a null value."],
  ["‘", "Write a string in straight single quotes."],
  ["“", "Write a string in straight single quotes, and a name in backticks."],
]);

/** Advice for a syntax error at `token`. */
export function remedyFor(token: Token, previous: Token | undefined): string | undefined {
  if (token.kind === "string" || token.kind === "quotedName") return undefined;
  return REMEDIES.get(`${previous?.value ?? ""} ${token.value}`) ?? REMEDIES.get(token.value);
}
