// JSON.parse is several times faster than an exact parser, but rounds numbers. So a text is parsed a second time, exactly, only if a
// column needs digits that a double may have lost.
import {
  checkedInt64,
  containsType,
  type DataType,
  Decimal,
  excerpt,
  type Field,
  type RowFormat,
  type Value,
  ValueError,
} from "@moldau/rows";
import { type Json, JsonNumber, parseJson, printJson } from "@moldau/schema-language";
import { inField } from "../conversion";
import type { Misfit, MisfitListener } from "../misfit";
import { checkedInteger, parseExactScalar, parseScalar } from "../scalars";

/** Takes a result of either parser. */
type Reader = (json: unknown) => Value;

export interface JsonOptions extends Pick<RowFormat, "rejectsFractions" | "rejectsMicros"> {
  /** Called for a part that is read without an error, but not faithfully: a field without a column, or a non-string in a STRING. */
  readonly onMisfit?: MisfitListener | undefined;
  /** Called when an integer column cuts a fraction. */
  readonly onFraction?: (path: readonly string[]) => void;
  /** The names of the fields around the value. */
  readonly path?: readonly string[];
}

export function optionsOfField(options: JsonOptions, name: string): JsonOptions {
  return { ...options, path: [...(options.path ?? []), name] };
}

export function hiddenField({ path = [] }: JsonOptions, name: string): Misfit {
  return { kind: "hidden", path: [...path, name] };
}

/** A reader throws this to request the exact parser, whose numbers are `JsonNumber`s and whose objects are `Map`s. */
const NEEDS_DIGITS = new Error("the value must be parsed exactly");

/**
 * Returns a function that reads a JSON text as a value of the type, or throws `ValueError`. Fields are matched by name,
 * first exactly and then in upper case.
 */
export function jsonReader(type: DataType, options: JsonOptions = {}): (text: string) => Value {
  const read = readerOf(type, options);
  const isAlwaysExact = containsType(type, ({ kind }) => kind === "DECIMAL");
  return (text) => {
    if (!isAlwaysExact) {
      try {
        return read(JSON.parse(text));
      } catch (error) {
        if (error !== NEEDS_DIGITS && !(error instanceof SyntaxError)) throw error;
      }
    }
    return read(parseExactly(text));
  };
}

/** Returns a reader for JSON that has been parsed with `exactDecimals`. The result throws `ValueError`. */
export function parsedJsonReader(type: DataType, options: JsonOptions = {}): (json: Json) => Value {
  return readerOf(type, options);
}

export function parseExactly(text: string): Json {
  try {
    return parseJson(text, { exactDecimals: true });
  } catch (error) {
    throw new ValueError((error as Error).message);
  }
}

function readerOf(type: DataType, options: JsonOptions): Reader {
  switch (type.kind) {
    case "STRING": {
      const misfit: Misfit = { kind: "text", path: options.path ?? [] };
      return (json) => {
        if (json === null || typeof json === "string") return json;
        options.onMisfit?.(misfit);
        return textOfOther(json);
      };
    }
    case "BOOLEAN":
      return (json) => (json === null || typeof json === "boolean" ? json : fromText(type, json));
    case "DOUBLE":
      if (type.isReal)
        return (json) =>
          json === null ? null : Math.fround((Number.isFinite(json) ? json : fromText(type, json)) as number);
      return (json) => (json === null || Number.isFinite(json) ? (json as Value) : fromText(type, json));
    case "BYTES":
    case "DECIMAL":
      return (json) => (json === null ? null : fromText(type, json));
    case "ARRAY": {
      const element = readerOf(type.element, options);
      return (json) => {
        if (json === null) return null;
        return Array.isArray(json) ? json.map(element) : mismatch(type, json);
      };
    }
    case "MAP": {
      const entry = readerOf(type.value, options);
      return (json) =>
        json === null
          ? null
          : new Map(Array.from(membersOf(type, json), ([key, value]) => [parseScalar(type.key, key), entry(value)]));
    }
    case "STRUCT":
      return structReader(type, type.fields, options);
    default:
      // The remaining types are represented by integers. Adding 0 turns -0 into 0.
      return (json) => {
        if (json === null) return null;
        if (Number.isSafeInteger(json)) return checkedInteger(type, (json as number) + 0);
        if (typeof json === "string" && options.rejectsMicros) return parseExactScalar(type, json);
        if (!(json instanceof JsonNumber)) return fromText(type, json);
        const number = Decimal.parse(json.text);
        const whole = number.toBigInt();
        if (number.compare(Decimal.of(whole)) !== 0) {
          if (options.rejectsFractions)
            throw new ValueError(`${excerpt(json.text)} is not an integer; declare the column as DOUBLE or DECIMAL`);
          options.onFraction?.(options.path ?? []);
        }
        return checkedInteger(type, checkedInt64(whole));
      };
  }
}

function structReader(type: DataType, fields: readonly Field[], options: JsonOptions): Reader {
  const readers = fields.map((field) => readerOf(field.type, optionsOfField(options, field.name)));
  const indexes = new Map(fields.map(({ name }, index) => [name, index]));
  // Records of a topic nearly always have the same keys in the same order, so the last record's matches are kept by position.
  let keys: readonly string[] = [];
  // For each field, this is the position of its key in `keys`, or -1 if the record lacks it.
  let sources = fields.map(() => -1);
  let hidden: readonly Misfit[] = [];
  const match = (found: readonly string[]) => {
    keys = found;
    sources = fields.map(() => -1);
    found.forEach((key, position) => {
      const exact = indexes.get(key);
      const index = exact ?? indexes.get(key.toUpperCase());
      if (index !== undefined && (exact !== undefined || sources[index] === -1)) sources[index] = position;
    });
    if (!options.onMisfit) return;
    const taken = new Set(sources);
    hidden = found.flatMap((key, position) => (taken.has(position) ? [] : [hiddenField(options, key)]));
  };
  return (json) => {
    if (json === null) return null;
    if (!isObject(json)) return mismatch(type, json);
    const found = json instanceof Map ? [...(json.keys() as Iterable<string>)] : Object.keys(json);
    const values: unknown[] = json instanceof Map ? [...json.values()] : Object.values(json);
    if (!sameKeys(found, keys)) match(found);
    for (const misfit of hidden) options.onMisfit?.(misfit);
    const row = new Array<Value>(readers.length);
    let index = 0;
    try {
      for (; index < readers.length; index++) {
        const source = sources[index]!;
        row[index] = source < 0 ? null : readers[index]!(values[source]);
      }
    } catch (error) {
      throw inField(fields[index]!.name, error);
    }
    return row;
  };
}

function sameKeys(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}

function isObject(json: unknown): json is object {
  return typeof json === "object" && !Array.isArray(json) && !(json instanceof JsonNumber);
}

function membersOf(type: DataType, json: unknown): Iterable<[string, unknown]> {
  if (json instanceof Map) return json;
  return isObject(json) ? Object.entries(json) : mismatch(type, json);
}

/** A string column holds the JSON text of any other value. */
function textOfOther(json: unknown): string {
  if (!isExact(json)) throw NEEDS_DIGITS;
  return printJson(json);
}

function isExact(json: unknown, depth = 0): json is Json {
  // Only the exact parser limits the depth.
  if (Array.isArray(json)) return depth <= 200 && json.every((element) => isExact(element, depth + 1));
  if (typeof json === "object") return json === null || json instanceof Map || json instanceof JsonNumber;
  return typeof json !== "number";
}

function fromText(type: DataType, json: unknown): Value {
  if (typeof json === "string") return parseScalar(type, json);
  if (type.kind === "BYTES" || type.kind === "BOOLEAN") return mismatch(type, json);
  if (typeof json === "number") throw NEEDS_DIGITS;
  return json instanceof JsonNumber ? parseScalar(type, json.text) : mismatch(type, json);
}

function mismatch(type: DataType, json: unknown): never {
  let kind: string = typeof json;
  if (Array.isArray(json)) kind = "array";
  else if (json instanceof JsonNumber) kind = "number";
  throw new ValueError(`a JSON ${kind} cannot be read as ${type.kind}`);
}
