// Compiles a schema into a function that prints its values as JSON.
import { cachedBySchema, fieldOf, isDecimal, isMap, LogicalNames } from "@moldau/connect";
import type { Schema, StructSchema, Value } from "@moldau/connect";
import { shortestFloat, toTwosComplement } from "@moldau/rows";
import { bufferOf } from "../bytes";
import * as check from "../checks";
import { decimalText, doubleText, quoted } from "../java-text";
import type { JsonOutput, Write } from "./json-output";
import { structWriter } from "./write-struct";

export interface JsonDialect {
  readonly decimalFormat: "BASE64" | "NUMERIC";
  readonly replacesNull: boolean;
  /** Confluent's JSON Schema mapping: an entry of a map is `{key, value}` instead of a pair, and a union is its one member. */
  readonly isJsonSchema?: boolean;
}

export const ONE_OF = "io.confluent.connect.json.OneOf";

/** Returns the writer of each schema. Writers throw `DataError`. */
export function jsonWriters(dialect: JsonDialect): (schema: Schema) => Write {
  const structWriterOf = cachedBySchema((schema: StructSchema) => structWriter(schema, writerOf));

  /** Strings and integers are written without a further call, because V8 cannot inline a call that all types share. */
  function writerOf(schema: Schema): Write {
    const write = nonNullWriter(schema);
    const writeAny: Write = (out, value) => {
      const present = value ?? check.substituteOf(schema, dialect.replacesNull);
      if (present === null) out.text("null");
      else write(out, present);
    };
    if (schema.type === "string")
      return (out, value) => (typeof value === "string" ? out.string(value) : writeAny(out, value));
    if (schema.type === "int32")
      return (out, value) =>
        typeof value === "number" && (value | 0) === value ? out.integer(value) : writeAny(out, value);
    if (schema.type === "int64")
      return (out, value) => (Number.isSafeInteger(value) ? out.integer(value as number) : writeAny(out, value));
    return writeAny;
  }

  function nonNullWriter(schema: Schema): Write {
    switch (schema.type) {
      case "int8":
      case "int16":
      case "int32":
      case "int64":
        return integerWriter(check.INTEGER_BITS[schema.type]);
      case "float32":
        return (out, value) => out.text(writeDouble(shortestFloat(check.asNumber(value))));
      case "float64":
        return (out, value) => out.text(writeDouble(check.asNumber(value)));
      case "boolean":
        return (out, value) => out.text(check.asBoolean(value) ? "true" : "false");
      case "string":
        return (out, value) => out.string(check.asString(value));
      case "bytes": {
        if (schema.name !== LogicalNames.decimal) return (out, value) => out.text(writeBytes(check.asBytes(value)));
        const scale = check.scaleOf(schema);
        return dialect.decimalFormat === "NUMERIC"
          ? (out, value) => out.text(decimalText(check.asDecimal(value, scale)))
          : (out, value) => out.string(shortBase64(toTwosComplement(check.asDecimal(value, scale).unscaled)));
      }
      case "array": {
        const item = writerOf(schema.items);
        return (out, value) => writeList(out, "[]", check.asArray(value), item);
      }
      case "map":
        return mapWriter(schema);
      case "struct":
        return dialect.isJsonSchema && schema.name === ONE_OF ? unionWriter(schema) : structWriterOf(schema);
    }
  }

  function mapWriter({ keys, values }: Record<"keys" | "values", Schema>): Write {
    const [writeKey, writeItem] = [writerOf(keys), writerOf(values)];
    const isObject = isObjectMap(keys, dialect);
    const { open, middle, close } = entrySyntaxOf(isObject, dialect);
    const writeEntry = (out: JsonOutput, [key, item]: readonly [Value, Value]): void => {
      if (isObject && (key ?? check.substituteOf(keys, dialect.replacesNull)) === null)
        throw new check.Mismatch("is a map with the key null, which a JSON object cannot have");
      out.text(open);
      writeKey(out, key);
      out.text(middle);
      writeItem(out, item);
      out.text(close);
    };
    return (out, value) => writeList(out, isObject ? "{}" : "[]", check.asEntries(value), writeEntry);
  }

  function unionWriter({ fields }: StructSchema): Write {
    const members = fields.map(({ name, schema }) => ({ name, write: writerOf(schema) }));
    return (out, value) => {
      const struct = check.asStruct(value);
      const field = members.find(({ name }) => fieldOf(struct, name) !== null);
      if (field) field.write(out, fieldOf(struct, field.name));
      else out.text("null");
    };
  }

  return writerOf;
}

export function isObjectMap(keys: Schema, { isJsonSchema }: JsonDialect): boolean {
  return keys.type === "string" && !(isJsonSchema && keys.optional);
}

/**
 * Returns a writer that remembers the text of the last bigint. A bigint is slow to print, and a time in nanoseconds often
 * repeats.
 */
function integerWriter(bits: 8 | 16 | 32 | 64): Write {
  let previous: Value = null;
  let text = "";
  return (out, value) => {
    if (typeof value === "number") return out.integer(check.asInteger(value, bits) as number);
    if (value !== previous) text = `${check.asInteger(value, bits)}`;
    previous = value;
    out.text(text);
  };
}

function writeList<T>(
  out: JsonOutput,
  brackets: "[]" | "{}",
  items: readonly T[],
  write: (out: JsonOutput, item: T) => void,
): void {
  out.text(brackets[0]!);
  for (let index = 0; index < items.length; index++) {
    if (index > 0) out.text(",");
    write(out, items[index]!);
  }
  out.text(brackets[1]!);
}

const member = (key: string, item: string) => `${key}:${item}`;
const pair = (key: string, item: string) => `[${key},${item}]`;

function writeDouble(value: number): string {
  return Number.isFinite(value) ? doubleText(value) : `"${value}"`;
}

function writeBytes(bytes: Uint8Array): string {
  return `"${bufferOf(bytes).toString("base64")}"`;
}

const BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const PAD = "=".charCodeAt(0);

/** For the few bytes of a decimal, a Buffer and a native call would cost several times as much. */
function shortBase64(bytes: readonly number[]): string {
  const digit = (bits: number): number => BASE64.charCodeAt(bits & 63);
  let text = "";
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
  return text;
}

export const writeSchemaless: Write = (out, value) => out.text(schemalessText(value));

export function schemalessText(value: Value | undefined): string {
  if (value === null || value === undefined) return "null";
  if (typeof value === "string") return quoted(value);
  if (typeof value === "number") return Number.isSafeInteger(value) ? String(value) : writeDouble(value);
  if (typeof value === "bigint" || typeof value === "boolean") return String(value);
  if (typeof value !== "object") throw new check.Mismatch(`contains a ${typeof value}, which JSON cannot hold`);
  if (Array.isArray(value)) return `[${Array.from(value as Value[], schemalessText).join(",")}]`;
  if (ArrayBuffer.isView(value)) return writeBytes(value);
  if (isDecimal(value)) return decimalText(value);
  // A JavaScript Date from a plug-in would otherwise become an empty object.
  if ("toJSON" in value && typeof value.toJSON === "function") return JSON.stringify(value);
  const entries = check.asEntries(value);
  const isObject = !isMap(value) || entries.every(([key]) => typeof key === "string");
  const texts = entries.map(([key, item]) => (isObject ? member : pair)(schemalessText(key), schemalessText(item)));
  return isObject ? `{${texts.join(",")}}` : `[${texts.join(",")}]`;
}

/** Returns the text before, between and after the key and the value of a map's entry. */
function entrySyntaxOf(isObject: boolean, dialect: JsonDialect): { open: string; middle: string; close: string } {
  if (isObject) return { open: "", middle: ":", close: "" };
  if (dialect.isJsonSchema) return { open: '{"key":', middle: ',"value":', close: "}" };
  return { open: "[", middle: ",", close: "]" };
}
