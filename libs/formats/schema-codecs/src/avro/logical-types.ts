// Source: Avro 1.12's specification, "Logical Types". As it demands, an unknown or invalid one is treated as its base type.
// A logical type converts between its base value, such as the days of a `date`, and the value that a program sees. That value
// depends on the form: `value` uses JavaScript's own types, such as `Date`, and `json` only those of JSON.
import { types } from "node:util";
import type { AvroSchema } from "@moldau/avro";
import { fromTwosComplement, toTwosComplement } from "@moldau/rows";
import { JsonNumber } from "@moldau/schema-language";
import { bufferOf, narrowed, uuidText } from "../bytes";
import type { Form } from "../codec";
import { Mismatch } from "../codec-error";
import { ExactNumber } from "../numbers";
import { isFields, keysOf, millisecondsOf } from "../objects";

export interface LogicalType {
  /** Equal for types that give a base value the same meaning. */
  readonly name: string;
  /** The TypeScript type in the form `value`. */
  readonly typeScript: "string" | "Date" | "{ months: number; days: number; milliseconds: number }";
  /** A time that has no text, such as the largest long for "never", stays a number. */
  fromBase(base: unknown, form: Form): unknown;
  /** A value that is not of the logical type is returned unchanged, so values of the base type can be written too. */
  toBase(value: unknown): unknown;
}

const DAY_MS = 86_400_000;
const DATE_MS_MAX = 8.64e15;
const DECIMAL_DIGITS_MAX = 1000;
const fractionDigits = { millis: 3, micros: 6, nanos: 9 };
const known = new WeakMap<AvroSchema, LogicalType | undefined>();

/** Returns the schema's logical type, or undefined if it has no valid one. The result is cached. */
export function logicalTypeOf(schema: AvroSchema): LogicalType | undefined {
  if (schema.type === "union" || schema.extra.size === 0) return undefined;
  if (!known.has(schema)) known.set(schema, find(schema));
  return known.get(schema);
}

function find(schema: Exclude<AvroSchema, { type: "union" }>): LogicalType | undefined {
  const { type, extra } = schema;
  const name = extra.get("logicalType");
  const size = schema.type === "fixed" ? Number(schema.size.text) : undefined;
  if (typeof name !== "string") return undefined;
  if (name === "decimal" && (type === "bytes" || type === "fixed")) {
    const [precision = 0, scale = 0] = [extra.get("precision"), extra.get("scale")].map((each) => {
      if (each === undefined) return undefined;
      return each instanceof JsonNumber && each.isInteger ? Number(each.text) : NaN;
    });
    const isBounded = Math.max(precision, size ?? 0) <= DECIMAL_DIGITS_MAX;
    const fits = size === undefined || precision <= (8 * size - 1) * Math.log10(2);
    const isValid = precision > 0 && scale >= 0 && scale <= precision && fits;
    return isBounded && isValid ? decimal({ precision, scale, size }) : undefined;
  }
  if (name === "date" && type === "int") return date;
  if (name === "time-millis" && type === "int") return timeOfDay(name, 3);
  if (name === "time-micros" && type === "long") return timeOfDay(name, 6);
  if (name === "uuid" && size === 16) return uuid;
  if (name === "duration" && size === 12) return duration;
  const [, local, unit] = /^(local-)?timestamp-(millis|micros|nanos)$/.exec(name) ?? [];
  if (unit === undefined || type !== "long") return undefined;
  return timestamp(name, fractionDigits[unit as keyof typeof fractionDigits], local ? "" : "Z");
}

/** A decimal is a string for programs. Its base value is the unscaled integer, in big-endian two's complement. */
function decimal({ precision, scale, size }: { precision: number; scale: number; size?: number }): LogicalType {
  return {
    name: `decimal with scale ${scale}`,
    typeScript: "string",
    fromBase(base) {
      const bytes = bufferOf(base as Uint8Array);
      if (bytes.length > DECIMAL_DIGITS_MAX) throw new Mismatch(`a decimal has more than ${precision} digits`);
      const unscaled = fromTwosComplement(bytes, DECIMAL_DIGITS_MAX);
      const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
      return (unscaled < 0n ? "-" : "") + (scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`);
    },
    toBase(value) {
      if (typeof value === "object" && !(value instanceof ExactNumber)) return value;
      const parts = /^(-?\d{1,1000})(?:\.(\d{1,1000}))?(?:e([+-]?\d{1,3}))?$/i.exec(String(value));
      if (!parts) throw new Mismatch('expected a decimal such as "12.50"');
      const [, whole, fraction = "", exponent = 0] = parts;
      const digits = BigInt(whole! + fraction);
      if (typeof value === "number" && !Number.isSafeInteger(value) && Math.abs(Number(digits)) >= 1e15) {
        throw new Mismatch("a number with this many digits may have been rounded; give the decimal as a string");
      }
      const shift = scale - fraction.length + Number(exponent);
      const factor = 10n ** BigInt(Math.abs(shift));
      if (shift < 0 && digits % factor !== 0n) throw new Mismatch(`more than ${scale} digits after the point`);
      const unscaled = shift < 0 ? digits / factor : digits * factor;
      if (String(unscaled).replace("-", "").length > precision) throw new Mismatch(`more than ${precision} digits`);
      return Buffer.from(toTwosComplement(unscaled, size));
    },
  };
}

const date: LogicalType = {
  name: "date",
  typeScript: "string",
  fromBase: (days) => printTime(BigInt(days as number) * BigInt(DAY_MS), 3)?.split("T")[0] ?? days,
  toBase(value) {
    if (types.isDate(value)) {
      if (millisecondsOf(value) % DAY_MS === 0) return value.getTime() / DAY_MS;
      throw new Mismatch('a date has no time of day; give midnight UTC, or a string such as "2030-01-31"');
    }
    return typeof value === "string" ? Number(parseTime(`${value}T00:00:00Z`, 3, "2030-01-31")) / DAY_MS : value;
  },
};

function timeOfDay(name: string, digits: number): LogicalType {
  const day = "1970-01-01T";
  return {
    name,
    typeScript: "string",
    fromBase(base) {
      const text = printTime(BigInt(base as number), digits);
      return text?.startsWith(day) ? text.slice(day.length) : base;
    },
    toBase: (value) => (typeof value === "string" ? parseTime(`${day}${value}Z`, digits, "23:59:00") : value),
  };
}

/** Only an instant in milliseconds becomes a `Date`; finer ones would lose digits. */
function timestamp(name: string, digits: number, zone: "Z" | ""): LogicalType {
  const isDate = digits === 3 && zone === "Z";
  return {
    name,
    typeScript: isDate ? "Date" : "string",
    fromBase(base, form) {
      if (isDate && form === "value" && Math.abs(Number(base)) <= DATE_MS_MAX) return new Date(base as number);
      return printTime(BigInt(base as number), digits)?.concat(zone) ?? base;
    },
    toBase(value) {
      if (types.isDate(value) && zone === "")
        throw new Mismatch(
          'a local timestamp has no time zone, unlike a Date; give a string such as "2030-01-31T23:59:00"',
        );
      if (types.isDate(value) && digits === 3) return millisecondsOf(value);
      if (types.isDate(value)) return BigInt(millisecondsOf(value)) * 10n ** BigInt(digits - 3);
      if (typeof value !== "string") return value;
      return parseTime(zone === "" ? `${value}Z` : value, digits, `2030-01-31T23:59:00${zone}`);
    },
  };
}

/**
 * Formats a count of 10^-`digits` seconds since 1970 as ISO 8601, in UTC without a zone. Returns undefined beyond the range
 * of `Date`.
 */
function printTime(units: bigint, digits: number): string | undefined {
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((units % perSecond) + perSecond) % perSecond;
  const ms = Number((units - fraction) / perSecond) * 1000;
  if (Math.abs(ms) > DATE_MS_MAX) return undefined;
  return new Date(ms).toISOString().slice(0, -4) + String(fraction).padStart(digits, "0");
}

const isoTime = /^((?:[+-]\d\d)?\d{4}-\d\d-(\d\d)T\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

/** Parses an ISO 8601 time with a zone into a count of 10^-`digits` seconds since 1970. `example` is shown in the error. */
function parseTime(text: string, digits: number, example: string): number | bigint {
  const [, seconds, day, fraction = "", zone] = isoTime.exec(text) ?? [];
  const ms = Date.parse(`${seconds}${zone}`);
  // `Date` would accept February 30 as a day in March.
  if (Number.isNaN(ms) || new Date(`${seconds}Z`).getUTCDate() !== Number(day)) {
    throw new Mismatch(`expected a text such as "${example}", or a number`);
  }
  if (Number(fraction.slice(digits)) > 0) throw new Mismatch(`more than ${digits} digits after the seconds`);
  return narrowed(BigInt(ms / 1000) * 10n ** BigInt(digits) + BigInt(fraction.slice(0, digits).padEnd(digits, "0")));
}

const uuid: LogicalType = {
  name: "uuid",
  typeScript: "string",
  fromBase: (base) => uuidText(base as Uint8Array),
  toBase(value) {
    if (typeof value !== "string") return value;
    if (!/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value)) throw new Mismatch("expected a UUID");
    return Buffer.from(value.replaceAll("-", ""), "hex");
  },
};

const durationParts = ["months", "days", "milliseconds"];

const duration: LogicalType = {
  name: "duration",
  typeScript: "{ months: number; days: number; milliseconds: number }",
  fromBase: (base) =>
    Object.fromEntries(durationParts.map((name, i) => [name, bufferOf(base as Uint8Array).readUInt32LE(4 * i)])),
  toBase(value) {
    if (!isFields(value)) return value;
    const stray = keysOf(value).find((key) => !durationParts.includes(key));
    if (stray !== undefined) throw Mismatch.under(stray, new Mismatch("a duration has no such field"));
    const bytes = Buffer.alloc(12);
    for (const [i, name] of durationParts.entries()) {
      const part = value[name];
      if (typeof part !== "number" || part >>> 0 !== part) throw new Mismatch(`expected a whole number of ${name}`);
      bytes.writeUInt32LE(part, 4 * i);
    }
    return bytes;
  },
};
