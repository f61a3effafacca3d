// What a value means, whichever of Connect, Debezium and Avro named its type.
// Sources: org.apache.kafka.connect.data, io.debezium.time, io.debezium.data, and "Logical Types" in Avro's specification.
import { Decimal } from "../decimal";
import { fromTwosComplement } from "../twos-complement";
import { ValueError } from "../value-error";
import type { ConnectSchema } from "./connect-schema";
import {
  daysOrInfinity,
  type EpochNanos,
  formatExactDate,
  formatExactTime,
  formatExactTimestamp,
  NANOS_PER_UNIT,
  parseExactDate,
  parseExactTime,
  parseExactTimestamp,
  type TimeDigits,
} from "./exact-times";

interface Reading<Kind, Exact> {
  readonly kind: Kind;
  /** The exact value of what a converter returns or an envelope's payload holds, other than null. @throws ValueError */
  read(this: void, value: unknown): Exact;
}

/**
 * | Kind | Exact value |
 * | --- | --- |
 * | decimal | `Decimal`. If the type has no scale, each value has its own |
 * | date | days since the epoch, or an infinity |
 * | time, duration | nanoseconds |
 * | timestamp, instant | `EpochNanos`. A timestamp is a local time without a zone, counted as if in UTC |
 * | zonedTime, interval, uuid, json | the text |
 * | bits | the binary digits, most significant first |
 */
export type LogicalType =
  | (Reading<"decimal", Decimal> & {
      readonly scale?: number;
      readonly precision?: number | undefined;
      /** The scale is a part of each value, so 1.5 and 1.50 differ. */
      readonly keepsScale?: boolean;
    })
  | Reading<"date", number>
  | (Reading<"time" | "duration", bigint> & { readonly digits: TimeDigits })
  | (Reading<"timestamp" | "instant", EpochNanos> & { readonly digits: TimeDigits })
  | Reading<"zonedTime" | "interval" | "uuid" | "json" | "bits", string>;

/** The schema parameter that holds an Avro logical type for which Connect has no name. */
export const AVRO_LOGICAL_TYPE = "avro.logical.type";
/** The parameter of a ZonedTime whose offset is a part of its value. */
export const KEEPS_OFFSET = "moldau.keeps.offset";
/** The parameter of a VariableScaleDecimal that has the scale of the database's value, and can be one of `NON_FINITE_SCALES`. */
export const KEEPS_SCALE = "moldau.keeps.scale";
/** These scales apply when the digits have no bytes. No decimal has such a scale, so a reader that does not know them rejects the value. */
export const NON_FINITE_SCALES: ReadonlyMap<string, number> = new Map([
  ["NaN", 2 ** 31 - 1],
  ["Infinity", 2 ** 31 - 2],
  ["-Infinity", 2 ** 31 - 3],
]);

/** PostgreSQL's limit for the digits on either side of the point. */
const SCALE_MAX = 131_072;
const BITS_MAX = 1 << 20;

/** Debezium writes an infinite timestamp as a number near an end of int64. */
const INFINITE: Record<TimeDigits, bigint> = { 3: 9_200_000_000_000_000_000n, 6: 2n ** 63n - 1n, 9: 2n ** 63n - 1n };
/** The constants of the PostgreSQL JDBC driver, which stand for the infinities in any unit. */
const DRIVER_INFINITIES = [9_223_372_036_825_200_000n, -9_223_372_036_832_400_000n];

const date: LogicalType = { kind: "date", read: (days) => daysOrInfinity(Number(integerOf(days))) };

const text = (kind: "zonedTime" | "interval" | "uuid" | "json"): LogicalType => ({ kind, read: textOf });

function elapsed(kind: "time" | "duration", digits: TimeDigits): LogicalType {
  return { kind, digits, read: (units) => integerOf(units) * NANOS_PER_UNIT[digits] };
}

function sinceEpoch(kind: "timestamp" | "instant", digits: TimeDigits): LogicalType {
  const read = (value: unknown): EpochNanos => {
    const units = integerOf(value);
    const isInfinite = units >= INFINITE[digits] || units <= -INFINITE[digits] || DRIVER_INFINITIES.includes(units);
    return isInfinite ? Number(units) * Infinity : units * NANOS_PER_UNIT[digits];
  };
  return { kind, digits, read };
}

/** Text declares no precision. PostgreSQL and MySQL have six digits, and `read` keeps up to nine. */
function isoTimestamp(kind: "timestamp" | "instant"): LogicalType {
  return { kind, digits: 6, read: (value) => parseExactTimestamp(textOf(value)) };
}

const variableScaleDecimal: LogicalType = {
  kind: "decimal",
  read(struct) {
    const { scale, value } = struct as Record<string, unknown>;
    if (nonFiniteText(struct)) throw new ValueError(`a decimal cannot be ${nonFiniteText(struct)}`);
    return decimalOf(value, scaleOf(scale));
  },
};
const exactScaleDecimal: LogicalType = { ...variableScaleDecimal, keepsScale: true };

function nonFiniteText(struct: unknown): string | undefined {
  const scale = Number((struct as { scale?: unknown }).scale);
  return scale > SCALE_MAX ? [...NON_FINITE_SCALES].find(([, each]) => each === scale)?.[0] : undefined;
}

const INTEGER_TYPES = new Map<string | undefined, LogicalType>([
  ["org.apache.kafka.connect.data.Date", date],
  ["org.apache.kafka.connect.data.Time", elapsed("time", 3)],
  ["org.apache.kafka.connect.data.Timestamp", sinceEpoch("instant", 3)],
  ["io.debezium.time.Date", date],
  ["io.debezium.time.Time", elapsed("time", 3)],
  ["io.debezium.time.MicroTime", elapsed("time", 6)],
  ["io.debezium.time.NanoTime", elapsed("time", 9)],
  ["io.debezium.time.Timestamp", sinceEpoch("timestamp", 3)],
  ["io.debezium.time.MicroTimestamp", sinceEpoch("timestamp", 6)],
  ["io.debezium.time.NanoTimestamp", sinceEpoch("timestamp", 9)],
  ["io.debezium.time.MicroDuration", elapsed("duration", 6)],
  ["io.debezium.time.NanoDuration", elapsed("duration", 9)],
]);

const TEXT_TYPES = new Map<string | undefined, LogicalType>([
  ["io.debezium.time.IsoDate", { kind: "date", read: (value) => parseExactDate(textOf(value)) }],
  ["io.debezium.time.IsoTime", { kind: "time", digits: 6, read: (value) => parseExactTime(textOf(value)) }],
  ["io.debezium.time.IsoTimestamp", isoTimestamp("timestamp")],
  ["io.debezium.time.ZonedTimestamp", isoTimestamp("instant")],
  ["io.debezium.time.ZonedTime", text("zonedTime")],
  ["io.debezium.time.Interval", text("interval")],
  ["io.debezium.data.Uuid", text("uuid")],
  ["io.debezium.data.Json", text("json")],
]);

const AVRO_TYPES = new Map<unknown, LogicalType>([
  ["date", date],
  ["time-millis", elapsed("time", 3)],
  ["time-micros", elapsed("time", 6)],
  ["time-nanos", elapsed("time", 9)],
  ["timestamp-millis", sinceEpoch("instant", 3)],
  ["timestamp-micros", sinceEpoch("instant", 6)],
  ["timestamp-nanos", sinceEpoch("instant", 9)],
  ["local-timestamp-millis", sinceEpoch("timestamp", 3)],
  ["local-timestamp-micros", sinceEpoch("timestamp", 6)],
  ["local-timestamp-nanos", sinceEpoch("timestamp", 9)],
  ["uuid", text("uuid")],
]);

/** Converts the `logicalType` of an Avro int, long or string. */
export function avroLogicalType(name: unknown): LogicalType | undefined {
  return AVRO_TYPES.get(name);
}

/**
 * Returns undefined if the schema's type is all that there is to know. A name on a type that it does not belong to has no meaning.
 * Call it once for a schema, not for each value.
 * @throws ValueError for a decimal with an invalid scale
 */
export function logicalTypeOf(schema: ConnectSchema): LogicalType | undefined {
  const { type, name, parameters } = schema;
  const avro = avroLogicalType(parameters?.[AVRO_LOGICAL_TYPE]);
  if (type === "int32" || type === "int64")
    return INTEGER_TYPES.get(name) ?? (avro?.kind === "uuid" ? undefined : avro);
  if (type === "string") return TEXT_TYPES.get(name) ?? (avro?.kind === "uuid" ? avro : undefined);
  if (type === "struct") {
    // Protobuf does not keep the package of a nested message, and numbers repeated names.
    const isNamed = /(^|\.)VariableScaleDecimal_?\d*$/.test(name ?? "");
    if (!isNamed || schema.fields.map(({ name }) => name).join() !== "scale,value") return undefined;
    return parameters?.[KEEPS_SCALE] ? exactScaleDecimal : variableScaleDecimal;
  }
  if (type !== "bytes") return undefined;
  if (name === "io.debezium.data.Bits") return bits(Number(parameters?.length));
  if (name !== "org.apache.kafka.connect.data.Decimal") return undefined;
  const scale = scaleOf(parameters?.scale ?? 0);
  const precision = Number(parameters?.["connect.decimal.precision"]) || undefined;
  return { kind: "decimal", scale, precision, read: (value) => decimalOf(value, scale) };
}

/** The value as text that needs no schema: all digits of a decimal, and ISO 8601 for times. @throws ValueError */
export function logicalText(type: LogicalType, value: unknown): string {
  switch (type.kind) {
    case "date":
      return formatExactDate(type.read(value));
    case "time":
    case "duration":
      return formatExactTime(type.read(value));
    case "timestamp":
    case "instant":
      return formatExactTimestamp(type.read(value), type.kind === "instant" ? "Z" : "");
    case "decimal":
      return (type.scale === undefined ? nonFiniteText(value) : undefined) ?? type.read(value).toString();
    default:
      return type.read(value);
  }
}

/** Returns the logical type of a bit string. The bytes are in little-endian order. A varying length is the largest int32. */
function bits(length: number): LogicalType {
  const read = (value: unknown): string => {
    const digits = Array.from(bytesOf(value), (byte) => byte.toString(2).padStart(8, "0"));
    const significant = digits.reverse().join("").replace(/^0+/, "");
    return significant.padStart(length <= BITS_MAX ? length : 1, "0");
  };
  return { kind: "bits", read };
}

function decimalOf(value: unknown, scale: number): Decimal {
  if (typeof value === "number" || typeof value === "bigint") return Decimal.of(value).withScale(scale);
  // A plug-in has its own copy of the class.
  if (typeof (value as Partial<Decimal> | undefined)?.withScale === "function") return value as Decimal;
  return new Decimal(fromTwosComplement(bytesOf(value), SCALE_MAX), scale);
}

function scaleOf(value: unknown): number {
  const scale = Number(value);
  if (Number.isInteger(scale) && Math.abs(scale) <= SCALE_MAX) return scale;
  throw new ValueError("the scale of the decimal is invalid");
}

function integerOf(value: unknown): bigint {
  if (typeof value === "bigint" || Number.isInteger(value)) return BigInt(value as number | bigint);
  throw new ValueError("the value is not an integer");
}

function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  throw new ValueError("the value is not a string");
}

/** Every runtime has it, but the types of plain ECMAScript do not. */
declare function atob(base64: string): string;

function bytesOf(value: unknown): Uint8Array {
  if (ArrayBuffer.isView(value)) return value as Uint8Array;
  const digits = typeof value === "string" ? /^([A-Za-z0-9+/]*)={0,2}$/.exec(value)?.[1] : undefined;
  if (digits === undefined || digits.length % 4 === 1)
    throw new ValueError("the value is neither bytes nor Base64 text");
  const binary = atob(digits);
  return new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
}
