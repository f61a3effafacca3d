// PostgreSQL's binary formats: results are written in them, and parameters are read from them as their text.
import {
  type DataType,
  DAY_MS,
  Decimal,
  hasMicros,
  INFINITE_MS,
  type Int64,
  shortestFloat,
  splitMicros,
  type Value,
} from "@moldau/rows";
import { PostgresError } from "../errors";
import { decodeText, Fields } from "../wire/fields";
import { int16, int32 } from "../wire/messages";
import { postgresTypeOf, type PostgresType, scalarNameOf, type ScalarName } from "./postgres-types";
import { dateText, intervalPartsOf, printerOf, timestampText, timeText } from "./text-format";

/** Binary dates and timestamps count from 2000-01-01. */
const EPOCH_DAYS = 10_957;
const EPOCH_MICROS = BigInt(EPOCH_DAYS * DAY_MS) * 1000n;
const INT32_MAX = 2 ** 31 - 1;
const INT64_MAX = 2n ** 63n - 1n;
/** The sign field of a negative numeric. Any value other than this and 0 is read as NaN. */
const NEGATIVE = 0x4000;

type Write = (value: never) => Uint8Array;

function written(length: number, write: (buffer: Buffer) => void): Buffer {
  const buffer = Buffer.allocUnsafe(length);
  write(buffer);
  return buffer;
}

const int64 = (value: Int64) => written(8, (buffer) => buffer.writeBigInt64BE(BigInt(value)));

/** Returns the function that encodes values other than NULL. */
export function writerOf(type: DataType): (value: Value) => Uint8Array {
  const isList = type.kind === "ARRAY" && type.element.kind !== "ARRAY";
  return (isList ? arrayWriterOf(type.element) : scalarWriterOf(type)) as (value: Value) => Uint8Array;
}

function scalarWriterOf(type: DataType): Write {
  const print = printerOf(type);
  const microsOf = (value: Int64) => BigInt(value) * (hasMicros(type) ? 1n : 1000n);
  const timestamp = (value: Int64) => {
    const micros = microsOf(value);
    const isInfinite = Math.abs(Number(micros / 1000n)) >= INFINITE_MS;
    if (isInfinite) return int64(micros < 0 ? -INT64_MAX - 1n : INT64_MAX);
    return int64(micros - EPOCH_MICROS);
  };
  const writers: Partial<Record<ScalarName, Write>> = {
    bool: (value: boolean) => Buffer.of(Number(value)),
    int4: int32,
    int8: int64,
    float4: (value: number) => written(4, (buffer) => buffer.writeFloatBE(value)),
    float8: (value: number) => written(8, (buffer) => buffer.writeDoubleBE(value)),
    numeric: (value: Value) => writeNumeric(print(value)),
    bytea: (value: Uint8Array) => value,
    date: (days: number) => {
      if (Math.abs(days) * DAY_MS >= INFINITE_MS) return int32(days < 0 ? -INT32_MAX - 1 : INT32_MAX);
      return int32(days - EPOCH_DAYS);
    },
    time: (value: Int64) => int64(microsOf(value)),
    uuid: (value: string) => Buffer.from(value.replaceAll("-", ""), "hex"),
    // The first byte is the version of the format.
    jsonb: (value: string) => Buffer.from(`\x01${value}`),
    interval(value: Int64) {
      const { days, micros } = intervalPartsOf(value, type);
      return Buffer.concat([int64(micros), int32(days), int32(0)]);
    },
    timestamp,
    timestamptz: timestamp,
  };
  return writers[scalarNameOf(type)] ?? ((value: Value) => Buffer.from(print(value)));
}

/** Digits in base 10,000, after their count, the exponent of the first one, the sign and the scale. */
function writeNumeric(text: string): Buffer {
  const [whole = "", fraction = ""] = text.replace("-", "").split(".");
  const groupsOf = (digits: string) => Math.ceil(digits.length / 4);
  const aligned = whole.padStart(4 * groupsOf(whole), "0") + fraction.padEnd(4 * groupsOf(fraction), "0");
  const groups = aligned.match(/.{4}/g)!.map(Number);
  const first = groups.findIndex(Boolean);
  const digits = first < 0 ? [] : groups.slice(first, groups.findLastIndex(Boolean) + 1);
  const weight = first < 0 ? 0 : groupsOf(whole) - 1 - first;
  return Buffer.concat(
    [digits.length, weight, text.startsWith("-") ? NEGATIVE : 0, fraction.length, ...digits].map(int16),
  );
}

/** An array is its number of dimensions, a flag for NULLs, the element type, its length and first index, and then the elements. */
function arrayWriterOf(element: DataType): Write {
  const [write, { oid }] = [writerOf(element), postgresTypeOf(element)];
  return (values: readonly Value[]) => {
    const bounds = values.length === 0 ? [] : [values.length, 1];
    const parts = values.flatMap((value) => {
      const bytes = value === null ? undefined : write(value);
      return bytes ? [int32(bytes.length), bytes] : [int32(-1)];
    });
    return Buffer.concat([...[bounds.length / 2, Number(values.includes(null)), oid, ...bounds].map(int32), ...parts]);
  };
}

function readTimestamp(bytes: Buffer, hasZone: boolean): string {
  const micros = bytes.readBigInt64BE();
  if (micros === INT64_MAX || micros < -INT64_MAX) return micros < 0 ? "-infinity" : "infinity";
  return timestampText(splitMicros(micros + EPOCH_MICROS), hasZone);
}

function readNumeric(bytes: Buffer): string {
  const fields = new Fields(bytes);
  const [count, weight, sign, scale] = [
    fields.uint16(),
    fields.bytes(2).readInt16BE(),
    fields.uint16(),
    fields.uint16(),
  ];
  if ((sign | NEGATIVE) !== NEGATIVE) return "NaN";
  const digits = Array.from({ length: count }, () => String(fields.uint16()).padStart(4, "0")).join("");
  const value = Decimal.parse(`${sign ? "-" : ""}0${digits}e${4 * (weight + 1 - count)}`);
  return value.withScale(scale, "down").toString();
}

const READERS: Readonly<Record<ScalarName, (bytes: Buffer) => string>> = {
  bool: (bytes) => String(bytes[0] !== 0),
  bytea: (bytes) => `\\x${bytes.toString("hex")}`,
  int2: (bytes) => String(bytes.readInt16BE()),
  int4: (bytes) => String(bytes.readInt32BE()),
  int8: (bytes) => String(bytes.readBigInt64BE()),
  oid: (bytes) => String(bytes.readUInt32BE()),
  float4: (bytes) => String(shortestFloat(bytes.readFloatBE())),
  float8: (bytes) => String(bytes.readDoubleBE()),
  numeric: readNumeric,
  name: decodeText,
  text: decodeText,
  bpchar: decodeText,
  varchar: decodeText,
  json: decodeText,
  jsonb: (bytes) => decodeText(bytes.subarray(1)),
  uuid: (bytes) => bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
  date: (bytes) => dateText(bytes.readInt32BE() + EPOCH_DAYS, ""),
  time: (bytes) => timeText(Number(bytes.readBigInt64BE())),
  timestamp: (bytes) => readTimestamp(bytes, false),
  timestamptz: (bytes) => readTimestamp(bytes, true),
  interval: (bytes) =>
    `${bytes.readInt32BE(12)} months ${bytes.readInt32BE(8)} days ${Number(bytes.readBigInt64BE()) / 1e6} seconds`,
};

/** The text of a binary value that is no array. @throws PostgresError */
export function readScalar(bytes: Buffer, { name, length, category, sqlName }: PostgresType): string {
  if (length < 0 || category === "S" || bytes.length === length) return READERS[name as ScalarName](bytes);
  throw new PostgresError(
    "invalid_binary_representation",
    `A binary ${sqlName} has ${length} bytes, not ${bytes.length}.`,
  );
}

/** The texts of the elements of a binary array. @throws PostgresError */
export function readArray(bytes: Buffer, element: PostgresType): (string | null)[] {
  const fields = new Fields(bytes);
  const dimensions = fields.int32();
  if (dimensions === 0) return [];
  if (dimensions !== 1)
    throw new PostgresError("feature_not_supported", "An array parameter can have only one dimension.");
  // The flags and the type precede the length, and the first index follows it.
  const count = fields.bytes(16).readInt32BE(8);
  const texts: (string | null)[] = [];
  while (texts.length < count) {
    const value = fields.value();
    texts.push(value && readScalar(value, element));
  }
  return texts;
}
