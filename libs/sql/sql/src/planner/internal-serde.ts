// The format of rows in stores and internal topics: a JSON array with one element for each slot. It holds every type exactly, needs no
// schema registry, and the native parser reads it faster than JavaScript reads a binary format. Stored state depends on it.
//   BIGINT beyond 2^53, DECIMAL, NaN and infinities: a string.  BYTES: Base64.  STRUCT: an array.  MAP: an array of pairs.
import { type DataType, Decimal, type Row, type Value } from "@moldau/rows";
import type { Serde } from "@moldau/topology";
import type { Environment } from "../functions";
import { integerBytes, integerText, parseIntegers } from "./integer-rows";
import type { Layout } from "./layout";

/** Neither function sees null. A type that JSON holds as it is has no mapping. */
interface Mapping {
  write(value: never): unknown;
  read(json: never): Value;
}

/** A cache does not measure the rows that it keeps as objects, so only small ones qualify. */
const CACHED_SLOTS_MAX = 16;
const CACHED_TEXT_MAX = 64;
const REMEMBERED_BYTES_MAX = 256;

const INTEGER_KINDS: ReadonlySet<DataType["kind"]> = new Set(["INTEGER", "BIGINT", "DATE", "TIME", "TIMESTAMP"]);

/** With the role "key", a row is always serialized as text. */
export function internalSerde(
  types: readonly DataType[],
  environment: Environment,
  role: "key" | "value" = "value",
): Serde<Row | null> {
  const { write, read } = tupleMapping(types, environment);
  const isNumeric = types.every(({ kind }) => INTEGER_KINDS.has(kind));
  const printIntegers = role === "key" ? integerText : integerBytes;
  // A join reads the same partner for many records in a row. Rows are never modified, so they can be shared.
  const lastBytes = new Uint8Array(REMEMBERED_BYTES_MAX);
  let last = { length: -1, row: [] as Row };
  const parse = (bytes: Uint8Array): Row => {
    const { length } = bytes;
    let at = 0;
    if (length === last.length) while (at < length && bytes[at] === lastBytes[at]) at++;
    if (at === last.length) return last.row;
    const row = read(JSON.parse(environment.toText(bytes, "utf8")) as unknown[]);
    if (length > lastBytes.length) return row;
    lastBytes.set(bytes);
    last = { length, row };
    return row;
  };
  const serde = {
    serialize: (row: Row | null) => (isNumeric && printIntegers(row!)) || JSON.stringify(write(row!)),
    deserialize: (bytes: Uint8Array | null): Row => (isNumeric && parseIntegers(bytes!, types.length)) || parse(bytes!),
    sharesBytes: false,
    isExact: (row: Row | null) => row !== null && isSmall(row),
  };
  return serde;
}

/**
 * Rows that begin with the ids of their slots, so that a reader with another layout finds its own. `onMissing` is called for a row that
 * lacks some, which are then null.
 */
export function labeledSerde(
  layout: Layout,
  environment: Environment,
  onMissing: (ids: string[]) => void,
): Serde<Row | null> {
  const { write, read } = tupleMapping(
    layout.map(({ type }) => type),
    environment,
  );
  const ids = layout.map(({ id }) => id);
  const label = ids.join("\0");
  const prefix = `[${JSON.stringify(label)},`;
  return {
    serialize: (row) => `${prefix}${JSON.stringify(write(row!))}]`,
    deserialize(bytes) {
      const [written, json] = JSON.parse(environment.toText(bytes!, "utf8")) as [string, unknown[]];
      if (written === label) return read(json);
      const present = written.split("\0");
      const missing = ids.filter((id) => !present.includes(id));
      if (missing.length > 0) onMissing(missing);
      return read(ids.map((id) => json[present.indexOf(id)] ?? null));
    },
    sharesBytes: false,
  };
}

/** A row in the same format, as text without line breaks. */
export interface RowText {
  print(this: void, row: Row): string;
  parse(this: void, text: string): Row;
}

export function rowText(types: readonly DataType[], environment: Environment): RowText {
  const { write, read } = tupleMapping(types, environment);
  const isNumeric = types.every(({ kind }) => INTEGER_KINDS.has(kind));
  const print = (row: Row) => (isNumeric && integerText(row)) || JSON.stringify(write(row));
  return { print, parse: (text) => read(JSON.parse(text) as unknown[]) };
}

function isSmall(value: Value, depth = 0): boolean {
  if (typeof value === "string") return value.length <= CACHED_TEXT_MAX;
  if (typeof value !== "object" || value === null || value instanceof Decimal) return true;
  if (!Array.isArray(value) || value.length > CACHED_SLOTS_MAX || depth > 1) return false;
  for (let index = 0; index < value.length; index++) if (!isSmall(value[index] as Value, depth + 1)) return false;
  return true;
}

function tupleMapping(types: readonly DataType[], environment: Environment) {
  const mapped = types.flatMap((type, index) => {
    const mapping = mappingOf(type, environment);
    return mapping ? [{ index, mapping }] : [];
  });
  return {
    write(row: Row): readonly unknown[] {
      let copy: unknown[] | undefined;
      for (const { index, mapping } of mapped) {
        const value = row[index];
        const json = value === null ? null : mapping.write(value as never);
        if (json !== value) (copy ??= row.slice())[index] = json;
      }
      return copy ?? row;
    },
    read(json: unknown[]): Row {
      // A row that was stored before ALTER added columns is shorter.
      while (json.length < types.length) json.push(null);
      for (const { index, mapping } of mapped)
        if (json[index] !== null) json[index] = mapping.read(json[index] as never);
      return json as Row;
    },
  };
}

function mappingOf(type: DataType, environment: Environment): Mapping | undefined {
  switch (type.kind) {
    case "BIGINT":
    case "TIMESTAMP(6)":
      return {
        write: (value: number | bigint) => (typeof value === "bigint" ? String(value) : value),
        read: (json: number | string) => (typeof json === "string" ? BigInt(json) : json),
      };
    case "DOUBLE":
      return {
        write(value: number) {
          if (Object.is(value, -0)) return "-0";
          return Number.isFinite(value) ? value : String(value);
        },
        read: Number,
      };
    case "DECIMAL":
      return { write: String, read: (json: string) => Decimal.parse(json) };
    case "BYTES":
      return {
        write: (value: Uint8Array) => environment.toText(value, "base64"),
        read: (json: string) => environment.toBytes(json, "base64"),
      };
    case "STRUCT":
      return tupleMapping(
        type.fields.map((field) => field.type),
        environment,
      );
    case "ARRAY": {
      const element = mappingOf(type.element, environment);
      if (!element) return undefined;
      return {
        write: (values: Row) => values.map((value) => (value === null ? null : element.write(value as never))),
        read: (json: unknown[]) => json.map((each) => (each === null ? null : element.read(each as never))),
      };
    }
    case "MAP": {
      const entry = tupleMapping([type.key, type.value], environment);
      return {
        write: (map: ReadonlyMap<Value, Value>) => Array.from(map, entry.write),
        read: (json: unknown[][]) => new Map(json.map((pair) => entry.read(pair) as [Value, Value])),
      };
    }
    default:
      return undefined;
  }
}
