// Compiles a schema into a function that prints its values as JSON.
import { cachedBySchema, fieldOf, isDecimal, isMap, LogicalNames } from "@moldau/connect";
import type { Schema, StructSchema, Value } from "@moldau/connect";
import { shortestFloat, toTwosComplement } from "@moldau/rows";
import { bufferOf } from "../bytes";
import * as check from "../checks";
import { decimalText, doubleText, quoted } from "../java-text";
import { structWriter, type Write } from "./write-struct";

export interface JsonDialect {
  readonly decimalFormat: "BASE64" | "NUMERIC";
  readonly replacesNull: boolean;
  /** Confluent's JSON Schema mapping: an entry of a map is `{key, value}` instead of a pair, and a union is its one member. */
  readonly isJsonSchema?: boolean;
}

export const ONE_OF = "io.confluent.connect.json.OneOf";

/** Returns the writer of each schema. Writers throw `DataError`. */
export function jsonWriters(dialect: JsonDialect): (schema: Schema) => Write {
  const writerOf = cachedBySchema((schema: Schema): Write => {
    const write = nonNullWriter(schema);
    return (value) => {
      const present = value ?? check.substituteOf(schema, dialect.replacesNull);
      return present === null ? "null" : write(present);
    };
  });

  function nonNullWriter(schema: Schema): Write {
    switch (schema.type) {
      case "int8":
      case "int16":
      case "int32":
      case "int64": {
        const bits = check.INTEGER_BITS[schema.type];
        return (value) => `${check.asInteger(value, bits)}`;
      }
      case "float32":
        return (value) => writeDouble(shortestFloat(check.asNumber(value)));
      case "float64":
        return (value) => writeDouble(check.asNumber(value));
      case "boolean":
        return (value) => (check.asBoolean(value) ? "true" : "false");
      case "string":
        return (value) => quoted(check.asString(value));
      case "bytes": {
        if (schema.name !== LogicalNames.decimal) return (value) => writeBytes(check.asBytes(value));
        const scale = check.scaleOf(schema);
        return dialect.decimalFormat === "NUMERIC"
          ? (value) => decimalText(check.asDecimal(value, scale))
          : (value) => writeShortBytes(toTwosComplement(check.asDecimal(value, scale).unscaled));
      }
      case "array": {
        const item = writerOf(schema.items);
        return (value) => `[${Array.from(check.asArray(value), item).join(",")}]`;
      }
      case "map": {
        const [key, item] = [writerOf(schema.keys), writerOf(schema.values)];
        const entries = (value: Value, entry: (key: string, item: string) => string) =>
          check.asEntries(value).map((pair) => entry(key(pair[0]), item(pair[1])));
        if (isObjectMap(schema.keys, dialect)) return (value) => `{${entries(value, member).join(",")}}`;
        return (value) => `[${entries(value, dialect.isJsonSchema ? namedPair : pair).join(",")}]`;
      }
      case "struct":
        return dialect.isJsonSchema && schema.name === ONE_OF ? unionWriter(schema) : structWriter(schema, writerOf);
    }
  }

  function unionWriter({ fields }: StructSchema): Write {
    return (value) => {
      const struct = check.asStruct(value);
      const field = fields.find(({ name }) => fieldOf(struct, name) !== null);
      return field ? writerOf(field.schema)(fieldOf(struct, field.name)) : "null";
    };
  }

  return writerOf;
}

export function isObjectMap(keys: Schema, { isJsonSchema }: JsonDialect): boolean {
  return keys.type === "string" && !(isJsonSchema && keys.optional);
}

function member(key: string, item: string): string {
  if (key === "null") throw new check.Mismatch("is a map with the key null, which a JSON object cannot have");
  return `${key}:${item}`;
}

const pair = (key: string, item: string) => `[${key},${item}]`;
const namedPair = (key: string, item: string) => `{"key":${key},"value":${item}}`;

function writeDouble(value: number): string {
  return Number.isFinite(value) ? doubleText(value) : `"${value}"`;
}

function writeBytes(bytes: Uint8Array): string {
  return `"${bufferOf(bytes).toString("base64")}"`;
}

const BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const PAD = "=".charCodeAt(0);

/** For the few bytes of a decimal, a Buffer and a native call would cost several times as much. */
function writeShortBytes(bytes: readonly number[]): string {
  const digit = (bits: number): number => BASE64.charCodeAt(bits & 63);
  let text = '"';
  for (let at = 0; at < bytes.length; at += 3) {
    const left = bytes.length - at;
    const bits = (bytes[at]! << 16) | (left > 1 ? bytes[at + 1]! << 8 : 0) | (left > 2 ? bytes[at + 2]! : 0);
    text += String.fromCharCode(
      digit(bits >> 18),
      digit(bits >> 12),
      left > 1 ? digit(bits >> 6) : PAD,
      left > 2 ? digit(bits) : PAD,
    );
  }
  return `${text}"`;
}

export function writeSchemaless(value: Value | undefined): string {
  if (value === null || value === undefined) return "null";
  if (typeof value === "string") return quoted(value);
  if (typeof value === "number") return Number.isSafeInteger(value) ? String(value) : writeDouble(value);
  if (typeof value === "bigint" || typeof value === "boolean") return String(value);
  if (typeof value !== "object") throw new check.Mismatch(`contains a ${typeof value}, which JSON cannot hold`);
  if (Array.isArray(value)) return `[${Array.from(value as Value[], writeSchemaless).join(",")}]`;
  if (ArrayBuffer.isView(value)) return writeBytes(value);
  if (isDecimal(value)) return decimalText(value);
  // A JavaScript Date from a plug-in would otherwise become an empty object.
  if ("toJSON" in value && typeof value.toJSON === "function") return JSON.stringify(value);
  const entries = check.asEntries(value);
  const isObject = !isMap(value) || entries.every(([key]) => typeof key === "string");
  const texts = entries.map(([key, item]) => (isObject ? member : pair)(writeSchemaless(key), writeSchemaless(item)));
  return isObject ? `{${texts.join(",")}}` : `[${texts.join(",")}]`;
}
