// Scalars as text. Delimited records hold nothing else, and JSON producers often write numbers as strings.
import {
  type DataType,
  DAY_MS,
  Decimal,
  excerpt,
  parseDate,
  parseInt64,
  parseMicroTime,
  parseTime,
  parseTimestamp,
  shortestFloat,
  type Value,
  ValueError,
} from "@moldau/rows";
import { printDouble } from "@moldau/schema-language";
import { bufferOf, fromBase64 } from "./bytes";

const integer = /^[+-]?\d+$/;
const double = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)$/;

/** Dates and times may be numbers or ISO 8601 text. @throws ValueError */
export function parseScalar(type: DataType, text: string): Value {
  switch (type.kind) {
    case "STRING":
      return text;
    case "BYTES":
      return fromBase64(text);
    case "BOOLEAN":
      if (/^(?:true|false)$/i.test(text)) return text.length === "true".length;
      break;
    case "DOUBLE":
      if (double.test(text)) return type.isReal ? Math.fround(Number(text)) : Number(text);
      break;
    case "DECIMAL":
      return Decimal.parse(text).fit(type);
    case "INTEGER":
    case "BIGINT":
      return checkedInteger(type, parseInt64(text));
    case "DATE":
      return integer.test(text) ? checkedInteger(type, parseInt64(text)) : parseDate(text);
    case "TIME":
      return integer.test(text) ? checkedInteger(type, parseInt64(text)) : parseTime(text);
    case "TIMESTAMP":
      return integer.test(text) ? checkedInteger(type, parseInt64(text)) : parseTimestamp(text);
    case "TIME(6)":
    case "TIMESTAMP(6)":
      return integer.test(text) ? checkedInteger(type, parseInt64(text)) : parseMicroTime(type, text);
    default:
  }
  throw new ValueError(`${excerpt(text)} is not a value of type ${type.kind}`);
}

/** The error for a time whose microseconds a TIME or a TIMESTAMP would lose. */
export function lostMicros({ kind }: DataType): ValueError {
  return new ValueError(`the time has microseconds, which ${kind} would lose; declare the column as ${kind}(6)`);
}

/** As `parseScalar`, but it rejects the microseconds of a time instead of dropping them. @throws ValueError */
export function parseExactScalar(type: DataType, text: string): Value {
  const value = parseScalar(type, text);
  if ((type.kind === "TIME" || type.kind === "TIMESTAMP") && /\.\d{3}0{0,2}[1-9]/.test(text)) throw lostMicros(type);
  return value;
}

/** Checks a value of one of the types that an integer represents. @throws ValueError */
export function checkedInteger({ kind }: DataType, value: number | bigint): Value {
  if (kind === "BIGINT" || kind === "TIMESTAMP(6)") return value;
  if (typeof value === "number") {
    if (kind === "TIMESTAMP") return value;
    const isTime = kind === "TIME" || kind === "TIME(6)";
    const unitsPerDay = kind === "TIME" ? DAY_MS : 1000 * DAY_MS;
    const isInRange = isTime ? value >= 0 && value < unitsPerDay : (value | 0) === value;
    if (isInRange) return value;
  }
  throw new ValueError(`${value} does not fit ${kind}`);
}

/** Prints a scalar as text that `parseScalar` reads. Bytes are Base64, and dates and times are numbers. */
export function printScalar(type: DataType, value: NonNullable<Value>): string {
  if (type.kind === "BYTES") return bufferOf(value as Uint8Array).toString("base64");
  if (type.kind !== "DOUBLE" || !Number.isFinite(value)) return String(value);
  return printDouble(type.isReal ? shortestFloat(value as number) : (value as number));
}
