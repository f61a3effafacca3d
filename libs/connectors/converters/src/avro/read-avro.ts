/**
 * A fast path for reading Avro. It compiles a function that reads records of primitives, decimals and nullable fields straight
 * into Connect's values. The general way, through Avro's JSON encoding (from-avro-schema.ts), takes several times as long. It
 * handles all other schemas, and reads an invalid record again to explain the error.
 */
import type { AvroSchema, RecordSchema } from "@moldau/avro";
import { Decimal, LogicalNames, type StructSchema, type Value } from "@moldau/connect";
import { fromTwosComplement, shortestFloat } from "@moldau/rows";
import { ByteReader } from "@moldau/schema-codecs";
import { scaleOf } from "../checks";
import type { AvroBindings } from "./from-avro-schema";

type Read = (input: ByteReader) => Value;

/** Limits the compiled code. Records that share their types can expand to far more values than the schema's text suggests. */
const VALUES_MAX = 5_000;
const REPEATED_TEXT_MAX = 100;

class Unsupported extends Error {}

/**
 * Returns a fast decoder, or undefined if the schema needs the general way. The decoder returns undefined for a payload that
 * needs the general way.
 */
export function avroDecoder(
  avro: AvroSchema,
  bindings: AvroBindings,
): ((payload: Uint8Array) => Value | undefined) | undefined {
  if (avro.type !== "record") return undefined;
  let read: Read;
  try {
    read = new ReaderCompiler(bindings).reader(avro);
  } catch (error) {
    if (error instanceof Unsupported) return undefined;
    throw error;
  }
  return (payload) => {
    const input = new ByteReader(payload);
    try {
      const value = read(input);
      return input.at === input.end ? value : undefined;
    } catch {
      return undefined;
    }
  };
}

/**
 * Returns a reader that reuses the previous string if the bytes are equal. Many fields repeat their value, such as those of an
 * event's `source`, and comparing is faster than creating a string.
 */
function textReader(): Read {
  let last = "";
  return (input) => {
    const { bytes } = input;
    const length = input.int();
    if (length === last.length && length <= input.end - input.at) {
      let same = 0;
      while (same < length && bytes[input.at + same]! < 0x80 && bytes[input.at + same] === last.charCodeAt(same))
        same++;
      if (same === length) {
        input.take(length);
        return last;
      }
    }
    const start = input.takeText(length);
    const text = bytes.toString("utf8", start, input.at);
    if (length <= REPEATED_TEXT_MAX) last = text;
    return text;
  };
}

function readBytes(input: ByteReader): Uint8Array {
  const start = input.take(input.int());
  return input.bytes.subarray(start, input.at);
}

/** Checks a boolean, or the branch of a union of two. */
function oneOfTwo(value: number): number {
  if (value !== 0 && value !== 1) throw new Unsupported();
  return value;
}

class ReaderCompiler {
  private values = 0;

  constructor(private readonly bindings: AvroBindings) {}

  reader(avro: AvroSchema): Read {
    if (++this.values > VALUES_MAX) throw new Unsupported();
    const { schema, read } = this.bindings.of(avro);
    switch (avro.type) {
      case "boolean":
        return (input) => oneOfTwo(input.bytes[input.take(1)]!) === 1;
      case "int":
        return schema.type === "int32" ? (input) => input.int() : (input) => read(input.int());
      case "long":
        return (input) => input.zigzag();
      case "float":
        return (input) => {
          const value = input.bytes.readFloatLE(input.take(4));
          return Number.isFinite(value) ? shortestFloat(value) : value;
        };
      case "double":
        return (input) => input.bytes.readDoubleLE(input.take(8));
      case "string":
        return textReader();
      case "bytes": {
        if (schema.name !== LogicalNames.decimal) return (input) => Buffer.from(readBytes(input));
        const scale = scaleOf(schema);
        return (input) => new Decimal(fromTwosComplement(readBytes(input)), scale);
      }
      case "union": {
        const nullIndex = avro.branches.findIndex(({ type }) => type === "null");
        if (avro.branches.length !== 2 || nullIndex < 0) throw new Unsupported();
        const readPresent = this.reader(avro.branches[1 - nullIndex]!);
        return (input) => (oneOfTwo(input.int()) === nullIndex ? null : readPresent(input));
      }
      case "record":
        return this.recordReader(avro, schema as StructSchema);
      default:
        throw new Unsupported();
    }
  }

  /**
   * Generates the code that reads a record, such as `(input) => ({ "id": read0(input), "name": read1(input) })`. An object
   * literal is several times faster than assignments in a loop. Names enter the code only as JSON strings.
   */
  private recordReader(avro: RecordSchema, { fields }: StructSchema): Read {
    const readers = avro.fields.map(({ schema }) => this.reader(schema));
    const members = fields.map(
      ({ name }, index) => `${name === "__proto__" ? '["__proto__"]' : JSON.stringify(name)}: read${index}(input)`,
    );
    const create = new Function(
      ...readers.map((_, index) => `read${index}`),
      `return (input) => ({ ${members.join(", ")} });`,
    );
    return create(...readers) as Read;
  }
}
