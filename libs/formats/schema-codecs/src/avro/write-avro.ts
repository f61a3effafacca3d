// Encodes a value in Avro's binary encoding, and throws a `Mismatch` for anything that the schema cannot hold. The value is
// given in one of three forms: JavaScript's own types (`value`), plain JSON (`json`), or the JSON encoding of Avro's
// specification (`avro-json`). In the first two, which this file calls plain, logical types have readable values, and the
// branch of a union is usually inferred.
import { types } from "node:util";
import { type AvroSchema, type Field, isNamed, type RecordSchema, type UnionSchema } from "@moldau/avro";
import { printJson } from "@moldau/schema-language";
import { ByteWriter } from "../bytes";
import type { Form } from "../codec";
import { Mismatch } from "../codec-error";
import { parseJson } from "../exact-json";
import { Budget, requireDepth } from "../limits";
import { asDouble, asFloat, INT32, INT64, integerIn, isNumeric, nonFiniteIn } from "../numbers";
import { entriesOf, fieldOf, type Fields, isFields, keysOf, unexpected, wellFormed } from "../objects";
import { logicalTypeOf } from "./logical-types";
import { isAmbiguous, jsonKindOf, needsName, typeName } from "./unions";

/** Defaults in a schema are written like `avro-json`, but their unions do not name the branch. */
type Notation = Form | "default";

/** Defaults may consist of defaults, so a small schema can describe a huge value. */
const DEFAULT_BYTES_MAX = 64 * 1024 * 1024;
const defaults = new WeakMap<Field, unknown>();

export function writeAvro(schema: AvroSchema, value: unknown, form: Form): Uint8Array {
  const out = new ByteWriter();
  new AvroWriter(out, form).write(schema, value, 0);
  return out.written();
}

/** Encodes the default value of a field. */
export function writeDefault(field: Field): Uint8Array {
  const out = new ByteWriter();
  new AvroWriter(out, "default").writeAbsent(field, 0);
  return out.written();
}

class AvroWriter {
  constructor(
    private readonly out: ByteWriter,
    private readonly notation: Notation,
    private readonly defaultsBudget = new Budget(DEFAULT_BYTES_MAX, 1),
  ) {}

  write(schema: AvroSchema, given: unknown, depth: number): void {
    const { out } = this;
    const value = (this.isPlain ? logicalTypeOf(schema)?.toBase(given) : undefined) ?? given;
    if (this.notation === "default") this.defaultsBudget.spend(64 + (typeof value === "string" ? value.length : 0));
    requireDepth(depth);
    switch (schema.type) {
      case "null":
        if (value === null) return;
        break;
      case "boolean":
        if (typeof value === "boolean") return out.byte(Number(value));
        break;
      case "int":
      case "long": {
        if (typeof value === "number" && (value | 0) === value) return out.zigzag(value);
        const integer = integerIn(value, schema.type === "int" ? INT32 : INT64);
        if (integer !== undefined) return out.zigzag(integer);
        break;
      }
      case "float":
      case "double": {
        const number = nonFiniteIn(value) ?? value;
        if (!isNumeric(number)) break;
        // The registry accepts any number as a default, and Avro's libraries round it.
        if (this.notation === "default") return out[schema.type](Number(number));
        return out[schema.type](schema.type === "float" ? asFloat(number) : asDouble(number));
      }
      case "string":
        if (typeof value === "string") return out.text(wellFormed(value));
        break;
      case "bytes":
      case "fixed": {
        const bytes = this.bytesOf(value);
        if (bytes === undefined) break;
        if (schema.type !== "fixed") out.zigzag(bytes.length);
        else if (bytes.length !== Number(schema.size.text)) throw new Mismatch(`expected ${schema.size.text} bytes`);
        return out.raw(bytes);
      }
      case "enum": {
        const index = schema.symbols.indexOf(value as string);
        if (index >= 0) return out.zigzag(index);
        throw unexpected(`one of ${schema.symbols.join(", ")}`, value);
      }
      case "array":
        if (Array.isArray(value)) return this.writeBlock(schema.items, [...value.entries()], depth);
        break;
      case "map": {
        const entries = entriesOf(value);
        if (entries === undefined) break;
        for (const [key] of entries) if (typeof key !== "string") throw unexpected("a string as a key", key);
        return this.writeBlock(schema.values, entries as [string, unknown][], depth);
      }
      case "record":
      case "error":
        if (isFields(value)) return this.writeRecord(schema, value, depth);
        break;
      case "union":
        return this.writeUnion(schema, value, depth);
    }
    throw unexpected(typeName(schema), value);
  }

  /** Writes the default of a field that the value lacks. */
  writeAbsent(field: Field, depth: number): void {
    if (field.default === undefined) throw new Mismatch("the field is missing and has no default");
    if (!defaults.has(field)) defaults.set(field, parseJson(printJson(field.default)));
    new AvroWriter(this.out, "default", this.defaultsBudget).write(field.schema, defaults.get(field), depth);
  }

  private get isPlain(): boolean {
    return this.notation === "value" || this.notation === "json";
  }

  private bytesOf(value: unknown): Uint8Array | undefined {
    if (types.isUint8Array(value)) return value;
    if (typeof value !== "string" || this.notation === "value") return undefined;
    if (!this.isPlain) return /[\u0100-\uffff]/.test(value) ? undefined : Buffer.from(value, "latin1");
    const bytes = Buffer.from(value, "base64");
    if (bytes.toString("base64") !== value) throw unexpected("bytes in base64", value);
    return bytes;
  }

  /** The items of an array by index, or those of a map by key. */
  private writeBlock(schema: AvroSchema, items: [string | number, unknown][], depth: number): void {
    if (items.length > 0) this.out.zigzag(items.length);
    for (const [key, item] of items) {
      if (typeof key === "string") this.write(mapKey, key, depth);
      try {
        this.write(schema, item, depth + 1);
      } catch (error) {
        throw Mismatch.under(key, error);
      }
    }
    this.out.byte(0);
  }

  private writeRecord(schema: RecordSchema, value: Fields, depth: number): void {
    // A misspelled optional field would otherwise be lost silently.
    const stray = this.notation === "default" ? undefined : strayKey(schema, value);
    if (stray !== undefined) throw Mismatch.under(stray, new Mismatch(`${typeName(schema)} has no such field`));
    for (const field of schema.fields) {
      try {
        const given = fieldOf(value, field.name);
        if (given !== undefined) this.write(field.schema, given, depth + 1);
        else this.writeAbsent(field, depth + 1);
      } catch (error) {
        throw Mismatch.under(field.name, error);
      }
    }
  }

  /**
   * Writes a union's value. Only the value's top level selects the branch, because trying whole values would take
   * exponential time for unions in unions.
   */
  private writeUnion(union: UnionSchema, value: unknown, depth: number): void {
    const { branches } = union;
    const writeAs = (branch: AvroSchema, content: unknown) => {
      this.out.zigzag(branches.indexOf(branch));
      this.write(branch, content, depth);
    };
    const fitting = branches.filter((branch) => this.mayHold(branch, value));
    const named = this.notation === "default" ? undefined : namedBranch(union, value);
    if (named) {
      // An object such as `{ "string": … }` may name a branch, or be the value of a map or a record with that key.
      const [content] = Object.values(value as Fields);
      const isExpected =
        this.notation === "avro-json" || isAmbiguous(union) || needsName(union, named, content, this.notation as Form);
      if (isExpected || fitting.length === 0) return writeAs(named, content);
    }
    if (fitting.length > 1 && isFields(value) && this.notation !== "default") {
      const names = fitting.map(typeName);
      throw new Mismatch(`the value fits ${names.join(" and ")}; name the branch, as in {"${names[0]}": …}`);
    }
    const chosen = fitting.length > 1 && this.notation !== "default" ? this.bestOf(fitting, value) : fitting[0];
    if (chosen) return writeAs(chosen, value);
    // For an optional value, the branch that is not null gives the clearest error.
    const others = branches.filter(({ type }) => type !== "null");
    if (others.length === 1) return writeAs(others[0]!, value);
    throw unexpected(branches.map(typeName).join(" or "), value);
  }

  /** Prefers a branch from which the value is read back unchanged, then one of the value's JSON type. */
  private bestOf(fitting: readonly AvroSchema[], value: unknown): AvroSchema {
    const kind = isNumeric(value) ? "number" : typeof value;
    const natural = this.isPlain ? fitting.filter((branch) => jsonKindOf(branch) === kind) : [];
    const candidates = natural.length > 0 ? natural : fitting;
    const isUnchanged = (branch: AvroSchema) => {
      const logical = this.isPlain ? logicalTypeOf(branch) : undefined;
      if (logical && typeof value === "string") return logical.fromBase(logical.toBase(value), "json") === value;
      if (types.isDate(value)) return logical?.typeScript === "Date";
      if (branch.type === "float") return typeof value === "number" && Object.is(Math.fround(value), value);
      if (branch.type === "double") return typeof value === "number";
      if (branch.type === "bytes" || branch.type === "fixed") return typeof value !== "string";
      return !Object.is(value, -0);
    };
    return candidates.find(isUnchanged) ?? candidates.find(({ type }) => type === "double") ?? candidates[0]!;
  }

  /** Whether a branch fits the value's top level. Scalars are tested by writing them, and then discarding the bytes. */
  private mayHold(schema: AvroSchema, value: unknown): boolean {
    if (value === null || schema.type === "null") return value === null && schema.type === "null";
    if (schema.type === "string" || schema.type === "boolean") return typeof value === schema.type;
    if (schema.type === "array") return Array.isArray(value);
    if (schema.type === "map") return isFields(value) || types.isMap(value);
    if ("fields" in schema) {
      if (!isFields(value) || strayKey(schema, value) !== undefined) return false;
      return schema.fields.every((field) => field.default !== undefined || fieldOf(value, field.name) !== undefined);
    }
    const { length } = this.out;
    try {
      this.write(schema, value, 0);
      return true;
    } catch {
      return false;
    } finally {
      this.out.length = length;
    }
  }
}

const mapKey: AvroSchema = { type: "string", extra: new Map() };

/** Returns the branch that an object with a single key names, by its full name or by a unique short name. */
function namedBranch({ branches }: UnionSchema, value: unknown): AvroSchema | undefined {
  const keys = isFields(value) ? Object.keys(value) : [];
  if (keys.length !== 1) return undefined;
  const exact = branches.find((branch) => typeName(branch) === keys[0]);
  const short = branches.filter((branch) => isNamed(branch) && branch.name === keys[0]);
  if (exact || short.length < 2) return exact ?? short[0];
  throw new Mismatch(`${keys[0]} can be ${short.map(typeName).join(" or ")}; use the full name`);
}

const fieldNames = new WeakMap<RecordSchema, Set<string>>();

/** Returns a key of the value that is not a field of the record. */
function strayKey(schema: RecordSchema, value: Fields): string | undefined {
  if (!fieldNames.has(schema)) fieldNames.set(schema, new Set(schema.fields.map(({ name }) => name)));
  const names = fieldNames.get(schema)!;
  return keysOf(value).find((key) => !names.has(key));
}
