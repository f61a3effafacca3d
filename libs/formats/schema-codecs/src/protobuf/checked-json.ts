// Checks a JSON value before it is passed to `fromJson` of @bufbuild/protobuf. That function would silently round long
// numbers, roll February 30 over into March, and ignore text after a duration. Source: protobuf.dev, "ProtoJSON Format".
import { types } from "node:util";
import {
  type DescExtension,
  type DescField,
  type DescMessage,
  type JsonValue,
  type Registry,
  ScalarType,
} from "@bufbuild/protobuf";
import { hasCustomJsonRepresentation, isWrapperDesc } from "@bufbuild/protobuf/wkt";
import { bufferOf } from "../bytes";
import { Mismatch } from "../codec-error";
import {
  afterToJson,
  entriesOf,
  type Fields,
  hiddenKeysOf,
  isFields,
  keysOf,
  put,
  under,
  unexpected,
  wellFormed,
} from "../objects";
import { listOf, mapOf, requireMessageDepth, scalarOf, structOf, structValueOf } from "./scalars";

const fieldsByName = new WeakMap<DescMessage, ReadonlyMap<string, DescField>>();

/**
 * Returns a copy of the value that `fromJson` reads without loss, with 64-bit integers as strings.
 * @throws Mismatch with the path of a part that does not fit
 */
export function checkedJson(type: DescMessage, value: unknown, registry: Registry): JsonValue {
  return new JsonChecker(registry).message(type, value, 1) as JsonValue;
}

class JsonChecker {
  constructor(private readonly registry: Registry) {}

  message(type: DescMessage, given: unknown, depth: number): unknown {
    requireMessageDepth(depth);
    const value = afterToJson(given);
    if (isWrapperDesc(type)) return scalar(type.fields[0].scalar, given);
    switch (type.typeName) {
      case "google.protobuf.Timestamp":
        if (typeof value === "string" && isOnCalendar(value)) return value;
        throw unexpected('a time such as "2030-01-31T23:59:00Z"', value);
      case "google.protobuf.Duration":
        if (typeof value === "string" && /^-?\d+(\.\d{1,9})?s$/.test(value)) return value;
        throw unexpected('a duration such as "1.5s"', value);
      case "google.protobuf.FieldMask":
        return typeof value === "string" ? wellFormed(value) : value;
      case "google.protobuf.Struct":
        return structOf(value, depth);
      case "google.protobuf.Value":
        return structValueOf(value, depth);
      case "google.protobuf.ListValue":
        return structValueOf(value, depth - 1);
      case "google.protobuf.Any":
        return this.any(value, depth);
      default:
        return this.fields(type, value, depth);
    }
  }

  private any(value: unknown, depth: number): unknown {
    if (!isFields(value)) throw unexpected("an object for google.protobuf.Any", value);
    const { "@type": url, ...rest } = value;
    const type = typeof url === "string" ? this.registry.getMessage(url.slice(url.lastIndexOf("/") + 1)) : undefined;
    // `fromJson` reports a missing or unknown type.
    if (type === undefined) return value;
    if (!hasCustomJsonRepresentation(type)) return { "@type": url, ...this.fields(type, rest, depth + 1) };
    const stray = keysOf(rest).find((key) => key !== "value");
    if (stray !== undefined) throw Mismatch.under(stray, new Mismatch(`${type.typeName} in an Any has only "value"`));
    return { "@type": url, value: under("value", () => this.message(type, rest.value, depth + 1)) };
  }

  private fields(type: DescMessage, value: unknown, depth: number): Fields {
    const entries = entriesOf(value);
    if (entries === undefined) throw unexpected(`an object for ${type.typeName}`, value);
    const json: Fields = {};
    for (const [name, content] of isFields(value) ? withGetters(type, value, entries) : entries) {
      const key = String(name);
      const field = this.fieldNamed(type, key);
      if (field === undefined)
        throw Mismatch.under(key, new Mismatch(`${type.typeName} has no field ${JSON.stringify(key)}`));
      put(json, key, content === null ? null : under(key, () => this.field(field, content, depth)));
    }
    return json;
  }

  private fieldNamed(type: DescMessage, key: string): DescField | DescExtension | undefined {
    const extension = /^\[.*\]$/.test(key) ? this.registry.getExtension(key.slice(1, -1)) : undefined;
    return extension?.extendee === type ? extension : fieldsByNameOf(type).get(key);
  }

  private field(field: DescField | DescExtension, value: unknown, depth: number): unknown {
    const item = (each: unknown) => {
      if (field.message) return this.message(field.message, each, depth + 1);
      if (!field.enum) return scalar(field.scalar, each);
      return typeof each === "string" || each === null ? each : scalarOf(ScalarType.INT32, each);
    };
    if (field.fieldKind === "list") return listOf(value, item);
    return field.fieldKind === "map" ? mapOf(field.mapKey, value, item) : item(value);
  }
}

/** Adds the fields that an instance of a class has only as getters. */
function withGetters(type: DescMessage, value: Fields, entries: [unknown, unknown][]): [unknown, unknown][] {
  const fields = fieldsByNameOf(type);
  const given = new Set(entries.map(([name]) => fields.get(String(name))));
  const all = [...entries];
  for (const key of hiddenKeysOf(value, fields.keys())) {
    if (!given.has(fields.get(key))) all.push([key, value[key]]);
    given.add(fields.get(key));
  }
  return all;
}

function fieldsByNameOf(type: DescMessage): ReadonlyMap<string, DescField> {
  if (!fieldsByName.has(type)) {
    const names = type.fields.flatMap((field) => [field.name, field.jsonName].map((name) => [name, field] as const));
    fieldsByName.set(type, new Map(names));
  }
  return fieldsByName.get(type)!;
}

function scalar(type: ScalarType, given: unknown): unknown {
  if (type === ScalarType.BYTES) {
    if (types.isUint8Array(given)) return bufferOf(given).toString("base64");
    if (typeof given === "string" && /^[\w+/\s-]*(?:=\s*){0,2}$/.test(given)) return given;
    throw unexpected("bytes in base64", given);
  }
  const value = afterToJson(given);
  if (type === ScalarType.STRING && typeof value !== "string") throw unexpected("string", value);
  if (type === ScalarType.BOOL && typeof value !== "boolean") throw unexpected("bool", value);
  const checked = scalarOf(type, value);
  return typeof checked === "bigint" || (typeof checked === "number" && !Number.isFinite(checked))
    ? String(checked)
    : checked;
}

function isOnCalendar(time: string): boolean {
  return new Date(`${time.slice(0, 10)}T00:00:00Z`).getUTCDate() === Number(time.slice(8, 10));
}
