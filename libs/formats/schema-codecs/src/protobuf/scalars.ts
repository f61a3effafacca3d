// Checks for values that go into Protobuf fields. @bufbuild/protobuf coerces or drops what does not fit.
import { types } from "node:util";
import { type JsonValue, ScalarType } from "@bufbuild/protobuf";
import { Mismatch } from "../codec-error";
import { asDouble, asFloat, INT32, INT64, integerIn, isNumeric, nonFiniteIn, numberIn } from "../numbers";
import { afterToJson, entriesOf, type Fields, isFields, put, under, unexpected, wellFormed } from "../objects";

/** Google's parsers have the same limit. */
export const MESSAGE_DEPTH_MAX = 100;

const UINT32 = [0n, 2n ** 32n - 1n] as const;
const UINT64 = [0n, 2n ** 64n - 1n] as const;

export const integerRanges: ReadonlyMap<ScalarType, readonly [bigint, bigint]> = new Map([
  [ScalarType.INT32, INT32],
  [ScalarType.SINT32, INT32],
  [ScalarType.SFIXED32, INT32],
  [ScalarType.UINT32, UINT32],
  [ScalarType.FIXED32, UINT32],
  [ScalarType.INT64, INT64],
  [ScalarType.SINT64, INT64],
  [ScalarType.SFIXED64, INT64],
  [ScalarType.UINT64, UINT64],
  [ScalarType.FIXED64, UINT64],
]);

export function requireMessageDepth(depth: number): void {
  if (depth > MESSAGE_DEPTH_MAX) throw new Mismatch(`messages are nested more than ${MESSAGE_DEPTH_MAX} levels deep`);
}

/** The value as a message holds it. Numbers may be given as strings, as in Protobuf's JSON. */
export function scalarOf(type: ScalarType, value: unknown): string | boolean | number | bigint | Uint8Array {
  if (type === ScalarType.STRING) {
    if (typeof value === "string") return wellFormed(value);
    if (isNumeric(value) || typeof value === "boolean") return String(value);
  } else if (type === ScalarType.BOOL) {
    if (typeof value === "boolean" || value === 0 || value === 1) return Boolean(value);
  } else if (type === ScalarType.BYTES) {
    if (value instanceof Uint8Array) return value;
    const isByte = (each: unknown) => typeof each === "number" && (each & 0xff) === each;
    if (types.isUint8Array(value) || (Array.isArray(value) && [...value].every(isByte))) return Uint8Array.from(value);
  } else {
    const given = isLong(value) ? value.toString() : value;
    const number = typeof given === "string" ? (nonFiniteIn(given) ?? numberIn(given)) : given;
    const range = integerRanges.get(type);
    if (!range && isNumeric(number)) return type === ScalarType.FLOAT ? asFloat(number) : asDouble(number);
    const integer = range && integerIn(number, range);
    if (integer !== undefined) return range === INT32 || range === UINT32 ? Number(integer) : BigInt(integer);
  }
  throw unexpected(ScalarType[type].toLowerCase(), value);
}

/**
 * An integer of the package `long`, which protobuf.js and gRPC use for 64 bits. That package marks its integers with `__isLong__`.
 */
function isLong(value: unknown): value is { toString(): string } {
  return isFields(value) && value.__isLong__ === true;
}

/** A `Map` or an object as an object with canonical keys. */
export function mapOf(keyType: ScalarType, value: unknown, convert: (item: unknown) => unknown): Fields {
  const entries = entriesOf(value);
  if (entries === undefined) throw unexpected("a map", value);
  const map: Fields = {};
  for (const [given, item] of entries) {
    const isFlag = keyType === ScalarType.BOOL && (given === "true" || given === "false");
    const key = isFlag ? given : String(scalarOf(keyType, given));
    if (Object.hasOwn(map, key)) throw new Mismatch(`the key ${key} occurs twice in a map`);
    put(
      map,
      key,
      under(key, () => convert(item)),
    );
  }
  return map;
}

export function listOf<T>(value: unknown, convert: (item: unknown) => T): T[] {
  if (!Array.isArray(value)) throw unexpected("an array", value);
  return Array.from(value, (item, i) => under(i, () => convert(item)));
}

/**
 * Checks the JSON content of a `google.protobuf.Value`, whose numbers are doubles. `depth` counts encoded messages, so an
 * array adds two levels: its ListValue, and the Value of each item.
 */
export function structValueOf(given: unknown, depth: number): JsonValue {
  requireMessageDepth(depth);
  const value = afterToJson(given);
  if (value === null || typeof value === "boolean") return value;
  if (typeof value === "string") return wellFormed(value);
  if (isNumeric(value)) return asDouble(value);
  if (Array.isArray(value)) return listOf(value, (item) => structValueOf(item, depth + 2));
  if (typeof value !== "object") throw unexpected("a JSON value", value);
  return structOf(value, depth + 1);
}

export function structOf(value: unknown, depth: number): JsonValue {
  return mapOf(ScalarType.STRING, value, (item) => structValueOf(item, depth + 1)) as JsonValue;
}
