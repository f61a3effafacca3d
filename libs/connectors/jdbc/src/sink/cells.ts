/**
 * Maps the schema of a field to a column type, and converts its values to *cells*: the text, bytes or null that the sink sends
 * to the database. A value that its column would round, cut or reinterpret is a `Misfit`, which is thrown unless the target
 * accepts it.
 */
import {
  cachedBySchema,
  DataError,
  Decimal,
  fieldOf,
  formatJson,
  isDecimal,
  isMap,
  isStruct,
  LogicalNames,
  type Schema,
  type Value,
} from "@moldau/connect";
import {
  AVRO_LOGICAL_TYPE,
  DAY_MS,
  exactUnits,
  logicalText,
  type LogicalType,
  logicalTypeOf,
  NANOS_PER_UNIT,
  splitNanos,
  type Zone,
} from "@moldau/rows";
import type { Cell, ColumnKind, ColumnType, Database } from "../database/database";
import { formatDate, formatNanos, formatTimestamp } from "../database/times";
import { Misfit, misfitOf } from "./column-fit";
import { nativeFormats, quoteElement } from "./native-cells";
import { isUnknownType } from "./source-types";

export interface CellTarget {
  /** The type of the existing column. */
  readonly type: ColumnType;
  readonly dialect: Database["dialect"];
  readonly scaleMax: Database["scaleMax"];
  readonly zone: Zone;
  /** Whether the value is written although the column changes it. */
  readonly accepts: (misfit: Misfit) => boolean;
  /** Whether dates and times inside JSON, and those of Avro's own logical types, stay numbers. */
  readonly hasRawEncodings?: boolean | undefined;
  /** The schemas name the types of a PostgreSQL source. */
  readonly hasSourceTypes?: boolean | undefined;
}

interface FieldType extends ColumnType {
  readonly logical?: LogicalType;
}

const TEMPORAL_KINDS = new Set<ColumnKind>(["date", "time", "zonedTime", "timestamp", "instant", "interval"]);
const SPECIAL_NUMBERS = new Map(Object.entries({ POSITIVE_INFINITY: "Infinity", NEGATIVE_INFINITY: "-Infinity" }));

const fieldTypeOf = cachedBySchema((schema: Schema): FieldType => {
  const logical = logicalTypeOf(schema);
  if (logical?.kind === "decimal") return { kind: "decimal", scale: logical.scale, logical };
  if (logical?.kind === "duration") return { kind: "int64", logical };
  // As in the Java connectors, Connect's Timestamp is a local time in db.timezone.
  if (logical) return { kind: schema.name === LogicalNames.timestamp ? "timestamp" : logical.kind, logical };
  if (schema.type === "struct" || schema.type === "map") return { kind: "json" };
  if (schema.type !== "array") return { kind: schema.type };
  const items = fieldTypeOf(schema.items);
  return items.kind === "json" || items.kind === "array" ? { kind: "json" } : { kind: "array", items };
});

/** Without a schema, a number that is not a key becomes a decimal, because the next record may have a fraction. */
export function columnTypeOf(value: Value, schema: Schema | undefined, isKey: boolean): ColumnType {
  if (schema) return fieldTypeOf(schema);
  if (typeof value === "string" || typeof value === "boolean") return { kind: typeof value as ColumnKind };
  if (isKey && (typeof value === "bigint" || Number.isInteger(value))) return { kind: "int64" };
  if (typeof value !== "object" || isDecimal(value)) return { kind: "decimal" };
  return { kind: ArrayBuffer.isView(value) ? "bytes" : "json" };
}

/** The schema from which a new column gets its type with `raw.encodings.enabled`. */
export const withoutAvroTypes: (schema: Schema) => Schema = cachedBySchema((schema: Schema): Schema => {
  if (schema.type === "array") return { ...schema, items: withoutAvroTypes(schema.items) };
  const { [AVRO_LOGICAL_TYPE]: _, ...parameters } = schema.parameters ?? {};
  return { ...schema, parameters };
});

/**
 * Converts a value to the cell for its column.
 * @throws DataError or ValueError; a Misfit if the column would change the value
 */
export function cellOf(value: Value, schema: Schema | undefined, target: CellTarget): Cell {
  if (value === null) return null;
  const { type: column, dialect } = target;
  const native = nativeFormats[dialect].get(column.nativeName)?.(value);
  if (native !== undefined) return native;
  if (column.items && Array.isArray(value)) return arrayOf(value as Value[], schema, target);
  const type = schema && fieldTypeOf(schema);
  // Avro's own logical types have no schema name. They stay raw numbers in an integer column, and with `hasRawEncodings` in any
  // column that is not for dates or times.
  const storesRawNumbers = column.scale === 0 || (target.hasRawEncodings && !TEMPORAL_KINDS.has(column.kind));
  const logical = storesRawNumbers && schema?.name === undefined ? undefined : type?.logical;
  const cell = logical ? logicalCell(value, logical, target) : plainCell(value, schema, target);
  if (typeof cell !== "string") return cell;
  const misfit = misfitOf(
    cell,
    { type, isText: typeof value === "string", isDecimal: typeof value === "object" },
    column,
    target.scaleMax,
  );
  if (misfit) requireAccepted(misfit, target);
  // PostgreSQL rejects 12.00 as an integer, and MySQL reads a number with an exponent as a float.
  const needsPlainNotation = !misfit && column.scale !== undefined && (column.range ? /[.e]/i : /e/i).test(cell);
  return needsPlainNotation ? Decimal.parse(cell).withScale(column.scale).toString() : cell;
}

function requireAccepted(misfit: Misfit, { accepts }: CellTarget): void {
  if (!accepts(misfit)) throw misfit;
}

function logicalCell(value: Value, logical: LogicalType, { type, dialect, zone }: CellTarget): string {
  switch (logical.kind) {
    case "date": {
      const days = logical.read(value);
      return Number.isFinite(days) ? formatDate(days) : logicalText(logical, value);
    }
    case "time": {
      const nanos = Number(logical.read(value));
      // MySQL's TIME also holds durations.
      const isOutsideDay = nanos < 0 || nanos > DAY_MS * 1e6;
      if (dialect === "postgresql" && type.kind === "time" && isOutsideDay)
        throw new Misfit("The time is outside a day.", { kind: "interval" });
      return formatNanos(nanos);
    }
    case "duration":
      return type.kind === "interval" ? `${exactUnits(logical.read(value), 6)} microseconds` : formatJson(value);
    case "timestamp":
    case "instant": {
      const nanos = logical.read(value);
      if (typeof nanos === "number") return logicalText(logical, value);
      const { units, rest } = splitNanos(nanos, NANOS_PER_UNIT[3]);
      const offsetMs = logical.kind === "instant" && type.kind !== "instant" ? zone.offsetMs(Number(units)) : 0;
      return formatTimestamp({ ms: Number(units) + offsetMs, nanos: Number(rest) });
    }
    case "bits": {
      const isNumber = type.scale !== undefined || (dialect === "mysql" && type.kind === "bits");
      return isNumber ? String(BigInt(`0b0${logical.read(value)}`)) : logical.read(value);
    }
    case "decimal":
    case "interval":
    case "json":
    case "uuid":
    case "zonedTime":
      return logicalText(logical, value);
  }
}

function plainCell(value: NonNullable<Value>, schema: Schema | undefined, target: CellTarget): Cell {
  const { kind, scale } = target.type;
  if (typeof value === "string" && schema?.name && kind === "bits" && target.dialect === "mysql")
    requireAccepted(new Misfit("The column has a fixed number of bits, and the value is text."), target);
  // MySQL rejects the final Z of ISO 8601.
  if (typeof value === "string" && TEMPORAL_KINDS.has(kind) && target.dialect === "mysql")
    return value.replace(/Z$/, "");
  if (typeof value === "string") return kind === "decimal" ? (SPECIAL_NUMBERS.get(value) ?? value) : value;
  if (ArrayBuffer.isView(value)) {
    if (isUnmapped(target)) return Buffer.from(value).toString();
    if (target.hasSourceTypes && kind !== "bytes" && isUnknownType(schema)) return Buffer.from(value).toString();
    if (kind !== "bytes" && (target.dialect !== "mysql" || scale !== undefined))
      requireAccepted(new Misfit("The value is binary, and the column is not."), target);
    return value;
  }
  if (TEMPORAL_KINDS.has(kind) && !(kind === "date" && isCalendarNumber(value))) {
    throw new DataError(
      "The column holds a date or a time, and no schema gives the unit of the number. Use a converter with schemas, " +
        "the TimestampConverter transform, or time.precision.mode=isostring in the source.",
    );
  }
  if (typeof value === "boolean") return String(scale !== undefined || kind === "bits" ? Number(value) : value);
  // `String` drops the sign of a zero, which PostgreSQL's floats keep.
  if (Object.is(value, -0) && kind.startsWith("float") && target.dialect === "postgresql") return "-0";
  if (typeof value !== "object") return String(value);
  return target.hasRawEncodings ? formatJson(value, schema) : formatJson(withoutSchema(value, schema));
}

/** Replaces values of logical types with readable ones, because JSON has no schema that would explain a number of days. */
function withoutSchema(value: Value, schema: Schema | undefined): Value {
  if (value === null || schema === undefined) return value;
  const { logical } = fieldTypeOf(schema);
  if (logical) return logical.kind === "decimal" ? logical.read(value) : logicalText(logical, value);
  if (schema.type === "array") return (value as Value[]).map((item) => withoutSchema(item, schema.items));
  if (schema.type === "map" && isMap(value))
    return new Map([...value].map(([key, item]) => [key, withoutSchema(item, schema.values)]));
  if (schema.type !== "struct" || !isStruct(value)) return value;
  return new Map(schema.fields.map((field) => [field.name, withoutSchema(fieldOf(value, field.name), field.schema)]));
}

function arrayOf(values: readonly Value[], schema: Schema | undefined, target: CellTarget): string {
  const type = target.type.items!;
  const itemSchema = schema?.type === "array" ? schema.items : undefined;
  try {
    const elements = values.map((item) => elementOf(cellOf(item, itemSchema, { ...target, type })));
    return `{${elements.join(type.nativeName === "box" ? ";" : ",")}}`;
  } catch (error) {
    if (!(error instanceof Misfit) || !error.wider) throw error;
    throw new Misfit(error.message, { kind: "array", items: error.wider }, error.effect);
  }
}

/** An element of PostgreSQL's array syntax. */
function elementOf(cell: Cell): string {
  if (cell === null) return "NULL";
  return quoteElement(typeof cell === "string" ? cell : `\\x${Buffer.from(cell).toString("hex")}`);
}

/**
 * Whether the PostgreSQL column has a type that the sink does not know. With `include.unknown.datatypes`, a source sends such
 * a value as the bytes of its text.
 */
function isUnmapped({ dialect, type }: CellTarget): boolean {
  return (
    dialect === "postgresql" && type.kind === "string" && !/^(text|varchar|bpchar)$/.test(type.nativeName ?? "text")
  );
}

/** Whether the value is a date written as a number, such as 20250113, which is too large for a number of days. */
function isCalendarNumber(value: Value): boolean {
  return typeof value === "number" && /^[12]\d{7}$/.test(String(value));
}
