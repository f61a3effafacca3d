// The column type of a field, and its values as text for the database.
import {
  cachedBySchema,
  DataError,
  Decimal,
  formatJson,
  isDecimal,
  LogicalNames,
  type Schema,
  type Struct,
  type Value,
} from "@moldau/connect";
import { formatMicros, fromTwosComplement, type Zone } from "@moldau/rows";
import type { Cell, ColumnKind, ColumnType, Database } from "../database/database";
import { formatDate, formatTimestamp, type Instant, microsOf, parseTimestamp } from "../database/times";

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

const date: FieldType = { kind: "date", format: (days: number) => formatDate(days) };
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
    "io.debezium.data.VariableScaleDecimal",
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
  const format = schema && fieldTypeOf(schema).format;
  if (format) return format(value as never, target, schema);
  const { kind, scale, items } = target.type;
  if (typeof value === "string" || ArrayBuffer.isView(value)) return value;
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
  return `{${(value as Value[]).map((item) => elementOf(cellOf(item, itemSchema, { ...target, type: items }))).join(",")}}`;
}

/** An element of PostgreSQL's array syntax. */
function elementOf(cell: Cell): string {
  if (cell === null) return "NULL";
  const element = typeof cell === "string" ? cell : `\\x${Buffer.from(cell).toString("hex")}`;
  return `"${element.replace(/["\\]/g, "\\$&")}"`;
}

function formatInstant({ ms, nanos }: Instant, { type, zone }: Target): string {
  return formatTimestamp({ ms: type.kind === "instant" ? ms : ms + zone.offsetMs(ms), nanos });
}
