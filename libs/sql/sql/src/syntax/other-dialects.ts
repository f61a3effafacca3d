// What users of other SQL dialects write, and what it is called here. These tables only improve error messages.
import { type Span, SqlError } from "@moldau/sql-catalog";
import type { Token } from "./lexer";

function equivalents(names: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(names).flatMap(([own, others]) => others.split(" ").map((other) => [other, own])));
}

export const TYPE_EQUIVALENTS = equivalents({
  BIGINT: "LONG INT64",
  BYTES: "BINARY VARBINARY BLOB",
  DECIMAL: "NUMBER",
  DOUBLE: "FLOAT64",
  INTEGER: "TINYINT SHORT INT32",
  STRING: "CHAR UUID JSON JSONB",
  TIMESTAMP: "DATETIME",
});

export const FUNCTION_EQUIVALENTS = equivalents({
  ARRAY_LENGTH: "ARRAY_SIZE",
  COUNT_DISTINCT: "APPROX_COUNT_DISTINCT",
  EARLIEST_BY_OFFSET: "FIRST FIRST_VALUE",
  EXPLODE: "UNNEST",
  EXTRACTJSONFIELD: "JSON_VALUE JSON_EXTRACT",
  FORMAT_TIMESTAMP: "DATE_FORMAT TO_CHAR STRFTIME",
  IFNULL: "NVL",
  LATEST_BY_OFFSET: "LAST LAST_VALUE",
  PARSE_DATE: "TO_DATE",
  PARSE_TIMESTAMP: "TO_TIMESTAMP",
});

/** The remedy for what only an analytical database can do. */
export const USE_DUCKDB = 'Run the query with moldau query "SELECT …", which uses DuckDB on your own machine.';

/** `subject` is in the plural. */
export function needsDuckDb(subject: string): string {
  return `${subject} are not supported. ${USE_DUCKDB}`;
}

export function notInViews(subject: string, at: Span, remedy: string = USE_DUCKDB): SqlError {
  return new SqlError(`A view does not support ${subject}. ${remedy}`, at);
}

/** Aggregate functions that need all values at once. */
export const ANALYTICAL_FUNCTIONS: ReadonlySet<string> = new Set(
  "MEDIAN MODE PERCENTILE_CONT PERCENTILE_DISC QUANTILE QUANTILE_CONT APPROX_QUANTILE ROLLUP CUBE".split(" "),
);

/** By the token that the parser did not expect, with the token before it where that matters. */
const KSQL_REMEDIES: ReadonlyMap<string, string> = new Map([
  ...["FROM (", "JOIN (", "( SELECT", "( WITH", "EXISTS"].map((key) => [key, needsDuckDb("Subqueries")] as const),
  ...[" WITH", "EXPLAIN WITH", "AS WITH"].map((key) => [key, needsDuckDb("Common table expressions")] as const),
  ...["UNION", "INTERSECT", "EXCEPT"].flatMap((word) =>
    [word, `${word} ALL`, `${word} DISTINCT`, `${word} SELECT`, `${word} (`].map(
      (key) => [key, needsDuckDb("Set operations")] as const,
    ),
  ),
  ...["OVER", "OVER ("].map((key) => [key, needsDuckDb("Window functions")] as const),
  [") WITHIN", needsDuckDb("Ordered-set aggregates")],
  ["DISTINCT ON", needsDuckDb("Queries with DISTINCT ON")],
  ...["USING", "USING ("].map((key) => [key, needsDuckDb("Joins with USING")] as const),
  ["VARCHAR (", "VARCHAR has no length."],
]);

const REMEDIES: ReadonlyMap<string, string> = new Map([
  ["= =", "Compare with a single =."],

  [" UPDATE", "To change a row of a table, insert a row with the same key."],
  [" DELETE", "To delete a row of a table, produce a record with its key and a null value."],
  ["‘", "Write a string in straight single quotes."],
  ["“", "Write a string in straight single quotes, and a name in backticks."],
]);

/** Advice for a syntax error at `token`. */
export function remedyFor(token: Token, previous: Token | undefined, isStandard: boolean): string | undefined {
  if (token.kind === "string" || token.kind === "quotedName") return undefined;
  const find = (key: string) => REMEDIES.get(key) ?? (isStandard ? undefined : KSQL_REMEDIES.get(key));
  return find(`${previous?.value ?? ""} ${token.value}`) ?? find(token.value);
}
