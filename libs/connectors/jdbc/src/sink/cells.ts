// The column type of a field, and its values as text for the database.
import {
  cachedBySchema,
  DataError,
  Decimal,
  formatJson,
  isDecimal,
  isStruct,
  LogicalNames,
  type Schema,
  type Struct,
  type Value,
} from "@moldau/connect";
import { formatMicros, fromTwosComplement, type Zone } from "@moldau/rows";
import type { Cell, ColumnKind, ColumnType, Database } from "../database/database";
import { formatDate, formatTimestamp, type Instant, microsOf, parseTimestamp } from "../database/times";
import { nativeFormats, quoteElement } from "./native-cells";

export interface Target {
  /** The type of the existing column. */
  readonly type: ColumnType;
  readonly dialect: Database["dialect"];
  readonly zone: Zone;
}

interface FieldType extends ColumnType {
  readonly format?: (value: never, target: Target, schema: Schema) => Cell;
}

/** Debezium writes PostgreSQL's infinite timestamps as values near the ends of int64. */
const INFINITE = 9.2e18;

/** Its infinite dates are near the ends of int32, beyond the last date that PostgreSQL has. */
const INFINITE_DAYS = 2.146e9;
const TEMPORAL_KINDS = new Set<ColumnKind>(["date", "time", "zonedTime", "timestamp", "instant", "interval"]);
const SPECIAL_NUMBERS = new Map(Object.entries({ POSITIVE_INFINITY: "Infinity", NEGATIVE_INFINITY: "-Infinity" }));
const VARIABLE_SCALE = "io.debezium.data.VariableScaleDecimal";

const date: FieldType = {
  kind: "date",
  format: (days: number) => (Math.abs(days) < INFINITE_DAYS ? formatDate(days) : days < 0 ? "-infinity" : "infinity"),
};
const time = (toMicros: (value: number) => number): FieldType => ({
  kind: "time",
  format: (value: number) => formatMicros(toMicros(value)),
});
const text = (kind: ColumnKind): FieldType => ({ kind, format: (value: string) => value });
const isoText = (kind: ColumnKind): FieldType => ({ kind, format: (value: string) => value.replace(/Z$/, "") });

/** Debezium's timestamps are local times, so they are written as they are. */
const localTimestamp = (unitsPerMs: bigint): FieldType => ({
  kind: "timestamp",
  format(value: number | bigint) {
    if (Math.abs(Number(value)) > INFINITE && unitsPerMs < 1_000_000n) return value < 0 ? "-infinity" : "infinity";
    const rest = ((BigInt(value) % unitsPerMs) + unitsPerMs) % unitsPerMs;
    return formatTimestamp({
      ms: Number((BigInt(value) - rest) / unitsPerMs),
      nanos: Number((rest * 1_000_000n) / unitsPerMs),
    });
  },
});

const LOGICAL_TYPES = new Map<string, FieldType>([
  [LogicalNames.date, date],
  [LogicalNames.time, time((ms) => ms * 1000)],
  [
    LogicalNames.timestamp,
    { kind: "timestamp", format: (ms: number, target) => formatInstant({ ms: Number(ms), nanos: 0 }, target) },
  ],
  ["io.debezium.time.Date", date],
  ["io.debezium.time.Time", time((ms) => ms * 1000)],
  ["io.debezium.time.MicroTime", time((micros) => micros)],
  ["io.debezium.time.NanoTime", time(microsOf)],
  ["io.debezium.time.Timestamp", localTimestamp(1n)],
  ["io.debezium.time.MicroTimestamp", localTimestamp(1000n)],
  ["io.debezium.time.NanoTimestamp", localTimestamp(1_000_000n)],
  ["io.debezium.time.IsoDate", isoText("date")],
  ["io.debezium.time.IsoTime", isoText("time")],
  ["io.debezium.time.IsoTimestamp", isoText("timestamp")],
  ["io.debezium.time.ZonedTime", text("zonedTime")],
  ["io.debezium.time.Interval", text("interval")],
  ["io.debezium.data.Uuid", text("uuid")],
  ["io.debezium.data.Json", text("json")],
  [
    "io.debezium.time.ZonedTimestamp",
    {
      kind: "instant",
      format: (iso: string, target) => (iso.endsWith("infinity") ? iso : formatInstant(parseTimestamp(iso), target)),
    },
  ],
  [
    "io.debezium.time.MicroDuration",
    {
      kind: "int64",
      format: (micros: number, { type }) => (type.kind === "interval" ? `${micros} microseconds` : String(micros)),
    },
  ],
  [
    VARIABLE_SCALE,
    {
      kind: "decimal",
      format({ scale, value }: Struct, target) {
        const unscaled = fromTwosComplement(value as Uint8Array, Infinity);
        return cellOf(new Decimal(unscaled, scale as number), undefined, target);
      },
    },
  ],
  [
    "io.debezium.data.Bits",
    {
      kind: "bits",
      format(littleEndian: Uint8Array, { dialect }, { parameters }) {
        const bits = BigInt(`0x0${Buffer.from(littleEndian).reverse().toString("hex")}`);
        // A varying length is the largest int32.
        const length = Number(parameters?.length ?? 0) % (2 ** 31 - 1);
        return dialect === "mysql" ? String(bits) : bits.toString(2).padStart(Math.min(length, 1 << 20), "0");
      },
    },
  ],
]);

const fieldTypeOf = cachedBySchema((schema: Schema): FieldType => {
  if (schema.name === LogicalNames.decimal) return { kind: "decimal", scale: Number(schema.parameters?.scale ?? 0) };
  const logical = LOGICAL_TYPES.get(schema.name ?? "");
  if (logical) return logical;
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

/** @throws DataError */
export function cellOf(value: Value, schema: Schema | undefined, target: Target): Cell {
  if (value === null) return null;
  const { kind, scale, items, nativeName } = target.type;
  const native = nativeFormats[target.dialect].get(nativeName)?.(value);
  if (native !== undefined) return native;
  const format = schema && fieldTypeOf(schema).format;
  if (format) return format(value as never, target, schema);
  // MySQL rejects the final Z of ISO 8601.
  if (typeof value === "string" && TEMPORAL_KINDS.has(kind) && target.dialect === "mysql")
    return value.replace(/Z$/, "");
  if (typeof value === "string") return kind === "decimal" ? (SPECIAL_NUMBERS.get(value) ?? value) : value;
  if (ArrayBuffer.isView(value)) return isUnmapped(target) ? Buffer.from(value).toString() : value;
  if (TEMPORAL_KINDS.has(kind) && !(kind === "date" && isCalendarNumber(value))) {
    throw new DataError(
      "The column holds a date or a time, and no schema gives the unit of the number. Use a converter with schemas, " +
        "the TimestampConverter transform, or time.precision.mode=isostring in the source.",
    );
  }
  // Protobuf does not keep the qualified name of a struct.
  if (kind === "decimal" && isStruct(value) && ArrayBuffer.isView(value.value))
    return LOGICAL_TYPES.get(VARIABLE_SCALE)!.format!(value as never, target, schema!);
  if (typeof value === "boolean") return String(scale !== undefined || kind === "bits" ? Number(value) : value);
  if (typeof value === "bigint") return String(value);
  if (typeof value === "number") {
    // The databases round a number that has too many digits after the point.
    if (scale === 0 && !Number.isInteger(value))
      throw new DataError("The number has a fraction, and the column has none.");
    return String(value);
  }
  if (isDecimal(value)) {
    if (scale === undefined) return value.toString();
    const fitted = value.withScale(scale, "down");
    if (fitted.compare(value) !== 0)
      throw new DataError(`The decimal has more than the column's ${scale} digits after the point.`);
    return fitted.toString();
  }
  if (!items || !Array.isArray(value)) return formatJson(value, schema);
  const itemSchema = schema?.type === "array" ? schema.items : undefined;
  const elements = (value as Value[]).map((item) => elementOf(cellOf(item, itemSchema, { ...target, type: items })));
  return `{${elements.join(items.nativeName === "box" ? ";" : ",")}}`;
}

/** An element of PostgreSQL's array syntax. */
function elementOf(cell: Cell): string {
  if (cell === null) return "NULL";
  return quoteElement(typeof cell === "string" ? cell : `\\x${Buffer.from(cell).toString("hex")}`);
}

function formatInstant({ ms, nanos }: Instant, { type, zone }: Target): string {
  return formatTimestamp({ ms: type.kind === "instant" ? ms : ms + zone.offsetMs(ms), nanos });
}

/** With `include.unknown.datatypes`, a value of such a type is the bytes of its text. */
function isUnmapped({ dialect, type }: Target): boolean {
  return (
    dialect === "postgresql" && type.kind === "string" && !/^(text|varchar|bpchar)$/.test(type.nativeName ?? "text")
  );
}

/** Such as 20250113, which is too large for a number of days. */
function isCalendarNumber(value: Value): boolean {
  return typeof value === "number" && /^[12]\d{7}$/.test(String(value));
}
