// The formats of a new stream or table, from its WITH clause, the session's properties and the query's source.
import { checkColumns, type Field, FormatError, type FormatName, formatTraits } from "@moldau/rows";
import type { DataFormat } from "@moldau/sql-catalog";
import { type Span, SqlError } from "../syntax";
import { choiceOf, FORMAT_NAMES, type WithClause } from "./with-clause";

export type Properties = Readonly<Record<string, string>>;
export type Part = "KEY" | "VALUE";

const NAMED_DELIMITERS = new Map([
  ["TAB", "\t"],
  ["SPACE", " "],
]);

/**
 * Resolves the key or value format, without the settings that depend on the columns. The WITH clause takes precedence, then
 * the format `inherited` from the query's source, and then the session's default.
 * @throws SqlError
 */
export function formatOf(part: Part, clause: WithClause, properties: Properties, inherited?: DataFormat): DataFormat {
  const name = clause.format(part) ?? inherited?.name ?? defaultFormat(part, properties);
  const base = inherited?.name === name ? inherited : undefined;
  // Returns the property's name, after rejecting its use with a format that does not support it.
  const option = (property: string, isSupported: boolean) => {
    if (clause.has(property) && !isSupported) throw clause.error(property, `does not apply to the ${name} format.`);
    return property;
  };
  const hasSchemas = formatTraits[name].schemaType !== undefined;
  const isProtobuf = name === "PROTOBUF" || name === "PROTOBUF_NOSR";
  const hasAvroName = part === "VALUE" && clause.has("VALUE_AVRO_SCHEMA_FULL_NAME");
  if (hasAvroName && clause.has("VALUE_SCHEMA_FULL_NAME")) {
    throw clause.error("VALUE_AVRO_SCHEMA_FULL_NAME", "cannot be combined with VALUE_SCHEMA_FULL_NAME.");
  }
  const nullable = clause.choice(option(`${part}_PROTOBUF_NULLABLE_REPRESENTATION`, isProtobuf), [
    "OPTIONAL",
    "WRAPPER",
  ]);
  return {
    name,
    delimiter: delimiterOf(clause, option(`${part}_DELIMITER`, name === "DELIMITED")) ?? base?.delimiter,
    fullName: fullNameOf(
      clause,
      option(hasAvroName ? "VALUE_AVRO_SCHEMA_FULL_NAME" : `${part}_SCHEMA_FULL_NAME`, hasSchemas),
    ),
    nullable: (nullable?.toLowerCase() as DataFormat["nullable"]) ?? base?.nullable,
    schemaId: clause.integer(option(`${part}_SCHEMA_ID`, hasSchemas), { min: 0 }),
  };
}

export function defaultKeyFormat(properties: Properties = {}): DataFormat {
  return { name: defaultFormat("KEY", properties) };
}

function defaultFormat(part: Part, properties: Properties): FormatName {
  const property = `ksql.persistence.default.format.${part.toLowerCase()}`;
  const text = properties[property] ?? (part === "KEY" ? "KAFKA" : undefined);
  if (text !== undefined) return choiceOf(property, text, FORMAT_NAMES);
  throw new SqlError(`The statement needs VALUE_FORMAT or FORMAT in its WITH clause, because ${property} is not set.`);
}

function fullNameOf(clause: WithClause, property: string): string | undefined {
  const name = clause.text(property)?.trim();
  if (name === "") throw clause.error(property, "cannot be empty.");
  return name;
}

function delimiterOf(clause: WithClause, property: string): string | undefined {
  const text = clause.text(property);
  const delimiter = NAMED_DELIMITERS.get(text ?? "") ?? text;
  if (delimiter === undefined || /^[^"\r\n]$/.test(delimiter)) return delimiter;
  throw clause.error(property, "must be TAB, SPACE, or one character other than a quote or a line break.");
}

/** Whether a single column can be written both as a field and as a bare value. */
export function hasWrappingChoice({ name }: DataFormat): boolean {
  return formatTraits[name].canWrap && formatTraits[name].canUnwrap;
}

/** As in ksqlDB, a single key column is written bare, and an Avro key is named after its source. */
export function keyFormatFor(format: DataFormat, columns: readonly Field[], sourceName: string): DataFormat {
  const words = sourceName.toLowerCase().match(/[a-z\d]+/g) ?? [];
  const recordName = words
    .map((word) => word[0]!.toUpperCase() + word.slice(1))
    .join("")
    .replace(/^\d/, "_$&");
  const avroName = format.name === "AVRO" ? `io.confluent.ksql.avro_schemas.${recordName}Key` : undefined;
  const unwrapped = columns.length === 1 && formatTraits[format.name].canUnwrap ? true : undefined;
  return { ...format, unwrapped, fullName: format.fullName ?? avroName };
}

/** Whether a key can have NULL in a column. A bare NULL would be a record without a key, and plain Protobuf would write a zero value. */
export function holdsNullColumns({ name, unwrapped, nullable }: DataFormat): boolean {
  return !unwrapped && (nullable !== undefined || !name.startsWith("PROTOBUF"));
}

/** WRAP_SINGLE_VALUE, or its default. Undefined leaves the choice to the format. */
export function wrapsSingleValue(format: DataFormat, clause: WithClause, properties: Properties): boolean | undefined {
  const { canWrap, canUnwrap } = formatTraits[format.name];
  const given = clause.choice("WRAP_SINGLE_VALUE", ["TRUE", "FALSE"]);
  if (given !== undefined && !(given === "TRUE" ? canWrap : canUnwrap)) {
    throw clause.error("WRAP_SINGLE_VALUE", `cannot be ${given.toLowerCase()} in the ${format.name} format.`);
  }
  const property = "ksql.persistence.wrap.single.values";
  const preset = hasWrappingChoice(format) ? properties[property] : undefined;
  const choice = given ?? (preset === undefined ? undefined : choiceOf(property, preset, ["TRUE", "FALSE"]));
  return choice === undefined ? undefined : choice === "TRUE";
}

export function valueFormatFor(
  format: DataFormat,
  columns: readonly Field[],
  clause: WithClause,
  properties: Properties,
): DataFormat {
  const wraps = wrapsSingleValue(format, clause, properties);
  if (columns.length === 1) return { ...format, unwrapped: wraps === undefined ? undefined : !wraps };
  if (clause.has("WRAP_SINGLE_VALUE")) throw clause.error("WRAP_SINGLE_VALUE", "requires exactly one value column.");
  return format;
}

export function holdsColumns(format: DataFormat, columns: readonly Field[]): boolean {
  try {
    checkColumns(format, columns);
    return true;
  } catch (error) {
    if (error instanceof FormatError) return false;
    throw error;
  }
}

/** @throws SqlError if the format cannot represent the columns */
export function checkFormat(part: Part, format: DataFormat, columns: readonly Field[], at: Span): void {
  try {
    checkColumns(format, columns);
  } catch (error) {
    throw error instanceof FormatError ? new SqlError(`Invalid ${part}_FORMAT: ${error.message}`, at) : error;
  }
}
