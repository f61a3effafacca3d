// The rules for the columns and properties of a stream or table. Every function throws a SqlError.
import { containsType, type DataType, type Field, formatType, Types, typesEqual } from "@moldau/rows";
import { type Column, nounOf, type Source, type TimestampColumn } from "@moldau/sql-catalog";
import { timestampParser } from "../functions";
import {
  checkRowSize,
  type ColumnDefinition,
  type Name,
  nearest,
  quoteName,
  resolveDatabaseType,
  resolveType,
  type SourceKind,
  type Span,
  SqlError,
} from "../syntax";
import { checkPadding } from "../values/database-types";
import { extendsType } from "../values/common-type";
import { checkFormat, hasWrappingChoice, keyFormatFor, type Properties, valueFormatFor } from "./formats";
import { columnsOf, isSystemColumn } from "./source";
import type { WithClause } from "./with-clause";
import { isWider } from "./wider-types";

const HEADERS_TYPE = Types.array(
  Types.struct([
    { name: "KEY", type: Types.STRING },
    { name: "VALUE", type: Types.BYTES },
  ]),
);

/**
 * Checks the column definitions of CREATE or ALTER, and appends them to the `earlier` columns. A source that is captured
 * from a database may use that database's type names.
 */
export function declaredColumns(
  definitions: readonly ColumnDefinition[],
  kind: SourceKind,
  types: ReadonlyMap<string, DataType>,
  { earlier = [], isCaptured = false }: { earlier?: readonly Column[]; isCaptured?: boolean } = {},
): Column[] {
  const columns = [...earlier];
  const names = new Set(earlier.map(({ name }) => name));
  for (const { name, type: node, constraint, headerKey, at } of definitions) {
    claimColumnName(name, names);
    const type = (isCaptured ? resolveDatabaseType : resolveType)(node, types);
    const isHeader = constraint === "HEADER" || constraint === "HEADERS";
    const keyWord = kind === "TABLE" ? "PRIMARY KEY" : "KEY";
    if (isHeader) {
      const expected = constraint === "HEADER" ? Types.BYTES : HEADERS_TYPE;
      if (!typesEqual(type, expected))
        throw new SqlError(`A ${constraint} column is ${formatType(expected)}.`, node.at);
      const other = columnsOf({ columns }, "header").find(
        (each) => each.headerKey === undefined || headerKey === undefined || each.headerKey === headerKey,
      );
      if (other) throw new SqlError(`Column ${quoteName(other.name)} already holds this header.`, at);
    } else if (constraint !== undefined && constraint !== keyWord) {
      throw new SqlError(`The key column of a ${kind.toLowerCase()} is declared with ${keyWord}.`, at);
    }
    const role = constraint ? "key" : "value";
    columns.push({ name: name.text, type, role: isHeader ? "header" : role, headerKey });
  }
  return columns;
}

/** Adds a name to those of a stream's or table's columns. */
export function claimColumnName({ text, at }: Name, names: Set<string>): void {
  if (isSystemColumn(text)) throw new SqlError(`${text} is a reserved column name. Choose another name.`, at);
  if (names.has(text)) throw new SqlError(`Two columns are named ${quoteName(text)}. Choose another name.`, at);
  names.add(text);
}

export function checkKeyType({ type }: Pick<Field, "type">, at: Span): void {
  checkPadding(type, at);
  if (!containsType(type, ({ kind }) => kind === "MAP")) return;
  throw new SqlError(
    `A key cannot contain a MAP, because equal maps can have different bytes: ${formatType(type)}.`,
    at,
  );
}

/** Checks a source, and completes its formats and its timestamp column. */
export function defineSource(draft: Source, clause: WithClause, properties: Properties, at: Span): Source {
  const [keys, values] = [columnsOf(draft, "key"), columnsOf(draft, "value")];
  if (keys.length === 0 && draft.kind === "TABLE") throw new SqlError("A table needs a PRIMARY KEY column.", at);
  if (keys.length === 0 && draft.window) throw new SqlError("A windowed stream needs a KEY column.", at);
  checkRowSize(draft.columns, at);
  for (const key of keys) checkKeyType(key, at);
  const keyFormat = keyFormatFor(draft.keyFormat, keys, draft.name);
  const valueFormat = valueFormatFor(draft.valueFormat, values, clause, properties);
  checkFormat("KEY", keyFormat, keys, at);
  checkFormat("VALUE", valueFormat, values, at);
  return { ...draft, keyFormat, valueFormat, timestamp: timestampOf(clause, draft.columns) };
}

/** A record of a table needs a key, so a key column that can be NULL is written as the field of an object. */
export function withNullableKey(source: Source, at: Span): Source {
  if (hasWrappingChoice(source.keyFormat)) return { ...source, keyFormat: { ...source.keyFormat, unwrapped: false } };
  throw new SqlError(
    `A key in the ${source.keyFormat.name} format cannot be NULL, as it can in standard SQL. Use JSON, JSON_SR or AVRO.`,
    at,
  );
}

function timestampOf(clause: WithClause, columns: readonly Column[]): TimestampColumn | undefined {
  const text = clause.text("TIMESTAMP");
  const format = clause.text("TIMESTAMP_FORMAT");
  if (text === undefined) {
    if (format !== undefined) throw clause.error("TIMESTAMP_FORMAT", "requires the TIMESTAMP property.");
    return undefined;
  }
  const name = /^([`"]).+\1$/.test(text) ? text.slice(1, -1) : text.toUpperCase();
  const column = columns.find((each) => each.name === name) ?? columns.find((each) => each.name === text);
  if (!column) {
    const suggestion = nearest(
      name,
      columns.map((each) => each.name),
    );
    throw new SqlError(`The TIMESTAMP column ${quoteName(name)} does not exist.`, clause.at("TIMESTAMP"), suggestion);
  }
  const { kind } = column.type;
  const allowedKinds = format === undefined ? ["BIGINT", "TIMESTAMP", "TIMESTAMP(6)"] : ["STRING"];
  if (!allowedKinds.includes(kind)) {
    throw clause.error(
      "TIMESTAMP",
      "must name a BIGINT or TIMESTAMP column, or a STRING column with TIMESTAMP_FORMAT.",
    );
  }
  try {
    if (format !== undefined) timestampParser(format);
  } catch (error) {
    throw clause.error("TIMESTAMP_FORMAT", `is invalid: ${(error as Error).message}.`);
  }
  return { column: column.name, format };
}

export function describeColumns(columns: readonly Column[]): string {
  const suffixes = { key: " KEY", value: "", header: " HEADER" };
  return columns
    .map(({ name, type, role }) => `${quoteName(name)} ${formatType(type, quoteName)}${suffixes[role]}`)
    .join(", ");
}

/** A replacement must read the records that the topic already has, and keep the columns that other queries use. */
export function checkReplacement(old: Source, next: Source, at: Span): void {
  const encodingOf = ({ name, unwrapped = false, delimiter = ",", nullable }: Source["keyFormat"]) => [
    name,
    unwrapped,
    delimiter,
    nullable,
  ];
  // A captured table follows a wider key of its database.
  const withOldKeyType = (column: Column): Column => {
    const type = old.changeFormat && old.columns.find(({ name }) => name === column.name)?.type;
    return type && isWider(column.type, type) ? { ...column, type } : column;
  };
  const aspects: Record<string, (source: Source) => unknown> = {
    "whether it is a stream or a table": ({ kind }) => kind,
    "its topic": ({ topic }) => topic,
    "its key columns": (source) => describeColumns(columnsOf(source, "key").map(withOldKeyType)),
    "its key format": ({ keyFormat }) => encodingOf(keyFormat),
    "its value format": ({ valueFormat }) => encodingOf(valueFormat),
    "its CHANGE_FORMAT": ({ changeFormat }) => changeFormat?.name,
    "its window": ({ window }) => window,
    "its timestamp column": ({ timestamp }) => timestamp,
  };
  const fail = (reason: string) =>
    new SqlError(`${nounOf(old)} ${quoteName(old.name)} cannot be replaced: ${reason}`, at);
  if (!old.view !== !next.view) throw fail(`it is ${old.view ? "" : "not "}a view. Drop it first.`);
  if (old.readOnly || next.readOnly) throw fail("CREATE SOURCE does not support replacement. Drop it first.");
  for (const [aspect, of] of Object.entries(aspects)) {
    if (JSON.stringify(of(old)) !== JSON.stringify(of(next))) throw fail(`${aspect} would change. Drop it first.`);
  }
  for (const role of ["value", "header"] as const) {
    const columns = columnsOf(next, role);
    const lost = columnsOf(old, role).find(({ name, type, headerKey }, index) => {
      const column = columns[index];
      return (
        column?.name !== name || column.headerKey !== headerKey || !(old.changeFormat || extendsType(column.type, type))
      );
    });
    if (lost)
      throw fail(
        `column ${quoteName(lost.name)} would be removed, moved or changed. Add new columns and fields at the end.`,
      );
  }
}
