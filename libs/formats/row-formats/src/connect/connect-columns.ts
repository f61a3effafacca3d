// Converts the rows that Kafka Connect has written to SQL columns. A `ConnectRow` has the plain types of its encoding, such as
// a BIGINT for a timestamp. `logicalTypeIn` returns what such a field means according to Connect, Debezium or Avro, and that
// decides its SQL type and its conversion. A row without a schema is parsed JSON, and is read as the declared columns say.
import {
  checkedInt64,
  containsType,
  type DataType,
  DAY_MS,
  Decimal,
  DECIMAL_DIGITS_MAX,
  excerpt,
  type Field,
  fromTwosComplement,
  hasMicros,
  INFINITE_MS,
  isReal,
  logicalText,
  type LogicalType,
  NANOS_PER_UNIT,
  type Row,
  splitNanos,
  type TimeDigits,
  Types,
  type Value,
  ValueError,
  withMicros,
  withoutMicros,
} from "@moldau/rows";
import { DEFAULT_PRECISION, mapFields } from "../binding";
import { fromBase64, textOf } from "../bytes";
import { type Conversion, conversion } from "../conversion";
import { charLengthOf, labelsOf, logicalTypeIn, meaningOf, moneyScaleOf, textMeaningOf } from "../meanings";
import { checkedInteger, lostMicros } from "../scalars";
import { commonMicrosOf } from "./common-times";
import type { ConnectRow } from "./connect-decoder";
import { connectJsonReader, elementsOf, membersOf } from "./connect-json";
import { intervalPartsOf, postgresIntervalText } from "./interval-text";

/** The type for PostgreSQL's `numeric` without a scale, whose quotients have up to 20 places. */
const VARIABLE_DECIMAL = { ...Types.decimal(60, 20), hasVariableScale: true };
/** The seconds of an interval's parts, from years to minutes. */
const INTERVAL_PART_SECONDS = [31_557_600n, 2_629_800n, 86_400n, 3600n, 60n];

/** What `LogicalType.read` takes for a value of a `ConnectRow`. Only a decimal of variable scale is a struct. */
export function logicalInput(value: Value): unknown {
  return Array.isArray(value) ? { scale: (value as Row)[0], value: (value as Row)[1] } : value;
}

/** Whether a column of the type `to` drops digits of the times in a field of a `ConnectRow`. */
export function cutsTimes(from: DataType, to: DataType): boolean {
  const digitsMax = containsType(to, hasMicros) ? 6 : 3;
  const isFiner = (type: DataType) => {
    const logical = logicalTypeIn(type);
    return logical !== undefined && logical.kind !== "duration" && "digits" in logical && logical.digits > digitsMax;
  };
  return containsType(to, isTime) && containsType(from, isFiner);
}

const isTime = (type: DataType) => hasMicros(withMicros(type));

/** The SQL type of a field of a `ConnectRow`. */
export function sqlTypeOf(type: DataType): DataType {
  const logical = logicalTypeIn(type);
  switch (logical?.kind) {
    case undefined:
      if (labelsOf(type)) return { kind: "STRING", labels: labelsOf(type)! };
      if (meaningOf(type) === "float") return Types.REAL;
      if (textMeaningOf(type)) return { kind: "STRING", meaning: textMeaningOf(type)! };
      if (charLengthOf(type)) return { kind: "STRING", paddedTo: charLengthOf(type)! };
      if (type.kind === "ARRAY") return Types.array(elementTypeOf(type.element));
      if (type.kind === "MAP") return Types.map(Types.STRING, sqlTypeOf(type.value));
      return type.kind === "STRUCT"
        ? Types.struct(type.fields.map(({ name, type }) => ({ name, type: sqlTypeOf(type) })))
        : type;
    case "decimal": {
      const { scale, precision = DEFAULT_PRECISION } = logical;
      if (scale === undefined) return VARIABLE_DECIMAL;
      // A database's scale can be negative or exceed the precision. SQL's DECIMAL allows neither, so the precision is widened.
      const digits = Math.min(Math.max(precision - Math.min(scale, 0), scale), DECIMAL_DIGITS_MAX);
      const decimal = Types.decimal(digits, Math.min(Math.max(scale, 0), digits));
      const moneyScale = moneyScaleOf(type);
      return moneyScale === undefined ? decimal : { ...decimal, moneyScale };
    }
    case "date":
      return Types.DATE;
    case "time":
      return logical.digits > 3 ? Types.MICRO_TIME : Types.TIME;
    case "timestamp":
    case "instant":
      return { kind: logical.digits > 3 ? "TIMESTAMP(6)" : "TIMESTAMP", isLocal: logical.kind === "timestamp" };
    case "duration":
      return logical.digits === 6 ? { kind: "BIGINT", meaning: "storedInterval" } : Types.BIGINT;
    case "bits":
      return { kind: "STRING", meaning: "unordered" };
    case "zonedTime":
      return { kind: "STRING", meaning: "opaque" };
    case "json":
    case "uuid":
      return { kind: "STRING", meaning: logical.kind };
    default:
      return Types.STRING;
  }
}

/** The text of an interval has another order and equality than its value. */
function elementTypeOf(element: DataType): DataType {
  return logicalTypeIn(element)?.kind === "interval" ? { kind: "STRING", meaning: "opaque" } : sqlTypeOf(element);
}

interface TimeOptions {
  /** The unit of numeric times for which no schema names one: 3, 6 or 9 digits after the second. */
  readonly timeDigits?: TimeDigits | undefined;
  /** Microseconds do not fit a column of milliseconds, which otherwise cuts them. */
  readonly rejectsMicros?: boolean | undefined;
}

/** Returns a function that converts a row to these columns, matching fields by name. The function throws `ValueError`. */
export function columnReader(columns: readonly Field[], times: TimeOptions = {}): (decoded: ConnectRow) => Row | null {
  const target = Types.struct(columns);
  const conversions = new WeakMap<DataType, Conversion>();
  const readJson = schemalessReader(target, times);
  return ({ type, row }) => {
    if (type === undefined) return readJson(row) as Row | null;
    let convert = conversions.get(type);
    if (!convert) {
      convert = conversion(type, target, (from, to) => specialConversion(from, to, times));
      conversions.set(type, convert);
    }
    return convert(row) as Row | null;
  };
}

/**
 * Returns the conversion for the cases in which Connect's data differs from ordinary rows, or undefined for the standard
 * conversion.
 */
function specialConversion(from: DataType, to: DataType, times: TimeOptions): Conversion | undefined {
  const logical = logicalTypeIn(from);
  if (logical) return logicalConversion(logical, to, times);
  // A connector sends a type that it does not know as the bytes of its text.
  if (from.kind === "BYTES" && to.kind === "STRING" && textMeaningOf(from))
    return (bytes) => textOf(bytes as Uint8Array);
  if (isReal(to) ? from.kind === "DOUBLE" : meaningOf(from) === "float" && to.kind === "DOUBLE")
    return (value) => Math.fround(value as number);
  if (from.kind === "STRING" && to.kind !== "STRING") return connectJsonReader(to);
  const isInteger = from.kind === "INTEGER" || from.kind === "BIGINT";
  return isInteger && isTime(to) ? schemalessReader(to, times) : undefined;
}

/** Returns undefined if the value keeps its plain meaning, as microseconds do in a BIGINT. */
function logicalConversion(logical: LogicalType, to: DataType, times: TimeOptions): Conversion | undefined {
  if (logical.kind === "interval" && to.kind === "STRING" && to.meaning === "opaque")
    return (value) => postgresIntervalText(logical.read(value));
  // PostgreSQL prints the minutes of an offset only if it has any.
  if (logical.kind === "zonedTime" && to.kind === "STRING" && to.meaning === "opaque")
    return (value) =>
      logical
        .read(value)
        .replace(/Z$/, "+00")
        .replace(/([+-]\d\d):00$/, "$1");
  if (to.kind === "STRING") return (value) => logicalText(logical, logicalInput(value));
  if (logical.kind === "interval" && to.kind === "BIGINT") return (value) => intervalMicros(logical.read(value));
  if (logical.kind === "decimal" && (to.kind === "DECIMAL" || to.kind === "DOUBLE")) {
    const read = (value: Value) => logical.read(logicalInput(value));
    return to.kind === "DECIMAL" ? (value) => read(value).fit(to) : (value) => read(value).toNumber();
  }
  // A migration keeps the records whose values are equal in the new type.
  if (logical.kind === "decimal" && (to.kind === "INTEGER" || to.kind === "BIGINT"))
    return (value) => checkedInteger(to, wholeOf(logical.read(logicalInput(value))));
  if (logical.kind === "date" && to.kind.startsWith("TIMESTAMP"))
    return (value) => {
      const days = logical.read(value);
      return timeOf(Number.isFinite(days) ? BigInt(days * DAY_MS) * NANOS_PER_UNIT[3] : days, to, times);
    };
  if (to.kind !== "DATE" && !isTime(to)) return undefined;
  if (logical.kind === "date" && to.kind === "DATE")
    return (value) => withoutInfinity(logical.read(value), INFINITE_MS / DAY_MS);
  const { kind } = withoutMicros(to);
  const fits =
    kind === "TIME" ? logical.kind === "time" : kind === "TIMESTAMP" && /^(?:timestamp|instant)$/.test(logical.kind);
  const commonMicros = to.kind === "TIMESTAMP(6)" ? commonMicrosOf(logical) : undefined;
  return (value) => {
    if (!fits) throw new ValueError(`a ${logical.kind} cannot be read as ${to.kind}`);
    return commonMicros?.(value) ?? timeOf(logical.read(value) as bigint | number, to, times);
  };
}

function wholeOf(number: Decimal): number | bigint {
  const whole = number.toBigInt();
  if (number.compare(Decimal.of(whole)) !== 0) throw new ValueError(`${excerpt(String(number))} is not an integer`);
  return checkedInt64(whole);
}

/** As in Debezium's numeric mode, a month has 365.25 / 12 days. */
function intervalMicros(text: string): Value {
  const parts = intervalPartsOf(text);
  if (!parts) throw new ValueError(`${excerpt(text)} is not a finite interval`);
  const seconds = INTERVAL_PART_SECONDS.reduce((sum, length, index) => sum + length * BigInt(parts[index]!), 0n);
  return checkedInt64(seconds * 1_000_000n + Decimal.of(Number(parts[5])).withScale(6, "half-up").unscaled);
}

function withoutInfinity(value: number, max: number): number {
  return Number.isFinite(value) ? value : Math.sign(value) * max;
}

function timeOf(nanos: bigint | number, to: DataType, { rejectsMicros }: TimeOptions): Value {
  const bounded = typeof nanos === "number" ? BigInt(withoutInfinity(nanos, INFINITE_MS)) * NANOS_PER_UNIT[3] : nanos;
  if (rejectsMicros && !hasMicros(to) && (bounded / NANOS_PER_UNIT[6]) % 1000n !== 0n) throw lostMicros(to);
  return checkedInteger(to, checkedInt64(splitNanos(bounded, NANOS_PER_UNIT[hasMicros(to) ? 6 : 3]).units));
}

function schemalessReader(to: DataType, times: TimeOptions): (json: unknown) => Value {
  const read = presentReader(to, times);
  return (json) => (json === null || json === undefined ? null : read(json));
}

/** Returns the reader for JSON that has no schema and is not null. */
function presentReader(to: DataType, times: TimeOptions): (json: unknown) => Value {
  if (to.kind === "STRUCT") {
    const fields = to.fields.map(({ name, type }) => ({ name, read: schemalessReader(type, times) }));
    // Records nearly always spell a field as the previous one did.
    const spellings = fields.map(({ name }) => name);
    return (json) => {
      const members = membersOf(json);
      return mapFields(fields, ({ name, read }, index) => {
        if (Object.hasOwn(members, name)) return read(members[name]);
        if (!Object.hasOwn(members, spellings[index]!)) {
          const spelling = Object.keys(members).find((key) => key.toUpperCase() === name.toUpperCase());
          if (spelling === undefined) return null;
          spellings[index] = spelling;
        }
        return read(members[spellings[index]!]);
      });
    };
  }
  if (to.kind === "ARRAY") {
    const element = schemalessReader(to.element, times);
    return (json) => elementsOf(json).map(element);
  }
  const plain = connectJsonReader(to);
  if (to.kind === "DECIMAL") return (json) => encodedDecimal(json, to.scale)?.fit(to) ?? plain(json);
  if (!isTime(to)) return plain;
  return (json) => {
    if (typeof json !== "bigint" && !Number.isInteger(json)) return plain(json);
    const { timeDigits } = times;
    if (timeDigits === undefined)
      throw new ValueError("no schema names the unit of this time; set TIME_UNIT, such as to 'microseconds'");
    return timeOf(BigInt(json as number) * NANOS_PER_UNIT[timeDigits], to, times);
  };
}

/** By default, JsonConverter writes the digits of a decimal as Base64. Undefined for a number, and for the text of one. */
function encodedDecimal(json: unknown, scale: number): Decimal | undefined {
  const variable = json as { scale?: unknown; value?: unknown };
  if (typeof variable.value === "string" && Number.isInteger(variable.scale))
    return new Decimal(fromTwosComplement(fromBase64(variable.value)), variable.scale as number);
  if (typeof json !== "string" || json.length % 4 !== 0 || /[.-]/.test(json)) return undefined;
  if (/^\d+$/.test(json))
    throw new ValueError(`${excerpt(json)} can be a number or Base64; set the converter's decimal.format to NUMERIC`);
  return new Decimal(fromTwosComplement(fromBase64(json)), scale);
}
