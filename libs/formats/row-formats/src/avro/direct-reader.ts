// Reads the most common Avro schemas without the codec's intermediate objects, and steps over the fields that nobody uses. Its functions
// throw for anything that does not fit, and the caller then lets the codec decide. Source: Avro's specification, "Binary Encoding".
import type { AvroSchema, RecordSchema } from "@moldau/avro";
import { type DataType, Decimal, fromTwosComplement, type Value } from "@moldau/rows";
import { ByteReader } from "@moldau/schema-codecs";
import { targetOfField } from "../binding";
import { checkedInteger } from "../scalars";

type Read = (reader: ByteReader) => Value;
type Skip = (reader: ByteReader) => unknown;

const MISFIT = new Error("the value needs the general codec");
/** A record can refer to itself, or to another one any number of times. */
const SKIPPED_SCHEMAS_MAX = 2000;
const SKIPPED_DEPTH_MAX = 32;
const SHARED_TEXTS = 64;
const SHARED_LENGTH_MAX = 16;
/** Up to this length, `readIntBE` reads a number. */
const SMALL_DECIMAL_BYTES = 6;

/**
 * Compiles a fast reader of rows, or returns undefined unless the schema is a record of supported types. `type` is the
 * column type of the whole schema. `target` has the fields that the caller needs; the others are skipped unchecked, and are
 * NULL.
 */
export function directReader(
  schema: AvroSchema,
  type: DataType,
  target?: DataType,
): ((payload: Uint8Array) => Value) | undefined {
  const read = type.kind === "STRUCT" ? new Readers().readerOf(schema, type, target) : undefined;
  if (!read) return undefined;
  return (payload) => {
    const reader = new ByteReader(payload);
    const value = read(reader);
    if (reader.at < reader.end) throw MISFIT;
    return value;
  };
}

/** Visits the items of an array or a map. Each item must have a byte, which bounds the work for a record. */
function eachItem(reader: ByteReader, visit: Skip): void {
  for (let count = reader.int(); count !== 0; count = reader.int()) {
    // A negative count precedes the size of its block, which few writers use.
    if (count < 0) throw MISFIT;
    for (; count > 0; count--) {
      const start = reader.at;
      visit(reader);
      if (reader.at === start) throw MISFIT;
    }
  }
}

const skipSized: Skip = (reader) => reader.take(reader.int());
const skipVarint: Skip = (reader) => reader.varint();
const FIXED_LENGTHS = { null: 0, boolean: 1, float: 4, double: 8 };

class Readers {
  private skipperCount = 0;

  readerOf(schema: AvroSchema, type: DataType, target: DataType | undefined): Read | undefined {
    switch (schema.type) {
      case "union":
        return this.optional(schema.branches, type, target);
      case "record":
        return this.record(schema, type, target);
      case "array": {
        if (type.kind !== "ARRAY") return undefined;
        const read = this.readerOf(schema.items, type.element, target?.kind === "ARRAY" ? target.element : undefined);
        if (!read) return undefined;
        return (reader) => {
          const items: Value[] = [];
          eachItem(reader, () => items.push(read(reader)));
          // The copy saves memory, because unlike the grown array it has no spare capacity.
          return items.slice();
        };
      }
      default:
        return scalarReader(schema, type);
    }
  }

  private optional(branches: readonly AvroSchema[], type: DataType, target: DataType | undefined): Read | undefined {
    const nullBranch = branches.findIndex((branch) => branch.type === "null");
    if (branches.length !== 2 || nullBranch < 0) return undefined;
    const valueBranch = 1 - nullBranch;
    const read = this.readerOf(branches[valueBranch]!, type, target);
    if (!read) return undefined;
    return (reader) => {
      const branch = reader.int();
      if (branch === valueBranch) return read(reader);
      if (branch === nullBranch) return null;
      throw MISFIT;
    };
  }

  private record(schema: RecordSchema, type: DataType, target: DataType | undefined): Read | undefined {
    if (type.kind !== "STRUCT") return undefined;
    // A field's target is null if the caller does not need the field.
    const targets = schema.fields.map(({ name }) => targetOfField(target, name));
    const steps = schema.fields.map((field, index) => {
      const wanted = targets[index];
      return wanted === null
        ? this.skipperOf(field.schema, 0)
        : this.readerOf(field.schema, type.fields[index]!.type, wanted);
    });
    if (!steps.every((step) => step !== undefined)) return undefined;
    return (reader) => {
      const row = new Array<Value>(steps.length);
      for (let index = 0; index < steps.length; index++) {
        const value = steps[index]!(reader);
        row[index] = targets[index] === null ? null : (value as Value);
      }
      return row;
    };
  }

  private skipperOf(schema: AvroSchema, depth: number): Skip | undefined {
    if (++this.skipperCount > SKIPPED_SCHEMAS_MAX || depth > SKIPPED_DEPTH_MAX) return undefined;
    switch (schema.type) {
      case "union": {
        const branches = this.skippersOf(schema.branches, depth);
        return branches && ((reader) => branches[reader.int()]!(reader));
      }
      case "record":
      case "error": {
        const schemas = schema.fields.map((field) => field.schema);
        const fields = this.skippersOf(schemas, depth);
        if (!fields) return undefined;
        return (reader) => {
          for (let index = 0; index < fields.length; index++) fields[index]!(reader);
        };
      }
      case "array": {
        const skip = this.skipperOf(schema.items, depth + 1);
        return skip && ((reader) => eachItem(reader, skip));
      }
      case "map": {
        const skip = this.skipperOf(schema.values, depth + 1);
        return skip && ((reader) => eachItem(reader, () => [skipSized(reader), skip(reader)]));
      }
      case "int":
      case "long":
      case "enum":
        return skipVarint;
      case "string":
      case "bytes":
        return skipSized;
      default: {
        const length = schema.type === "fixed" ? Number(schema.size.text) : FIXED_LENGTHS[schema.type];
        return (reader) => reader.take(length);
      }
    }
  }

  private skippersOf(schemas: readonly AvroSchema[], depth: number): Skip[] | undefined {
    const skippers = schemas.map((schema) => this.skipperOf(schema, depth + 1));
    return skippers.every((skip) => skip !== undefined) ? skippers : undefined;
  }
}

function scalarReader(schema: AvroSchema, type: DataType): Read | undefined {
  switch (schema.type) {
    case "boolean":
      return (reader) => {
        const byte = reader.bytes[reader.take(1)]!;
        if (byte > 1) throw MISFIT;
        return byte === 1;
      };
    case "int":
      return (reader) => reader.int();
    case "long":
      return (reader) => checkedInteger(type, reader.zigzag());
    case "float":
      return (reader) => reader.bytes.readFloatLE(reader.take(4));
    case "double":
      return (reader) => reader.bytes.readDoubleLE(reader.take(8));
    case "string":
      return textReader();
    case "enum":
      return (reader) => {
        const symbol = schema.symbols[reader.int()];
        if (symbol === undefined) throw MISFIT;
        return symbol;
      };
    case "bytes":
      if (type.kind === "DECIMAL") return decimalReader(type.scale);
      return (reader) => {
        const start = reader.take(reader.int());
        return Buffer.from(reader.bytes.subarray(start, reader.at));
      };
    default:
      return undefined;
  }
}

/** Short texts of a field, such as those of a status, repeat. Sharing them saves a call into Node, and the memory of stored rows. */
function textReader(): Read {
  const shared = new Array<string>(SHARED_TEXTS).fill("");
  return (reader) => {
    const { bytes } = reader;
    const length = reader.int();
    const start = reader.takeText(length);
    if (length > SHARED_LENGTH_MAX) return bytes.toString("utf8", start, reader.at);
    let hash = 0;
    for (let at = 0; at < length; at++) hash = (31 * hash + bytes[start + at]!) | 0;
    const slot = hash & (SHARED_TEXTS - 1);
    const known = shared[slot]!;
    let matchingBytes = 0;
    // Only ASCII has one character for each byte.
    while (
      matchingBytes < length &&
      matchingBytes < known.length &&
      bytes[start + matchingBytes] === known.charCodeAt(matchingBytes)
    )
      matchingBytes++;
    if (matchingBytes === length && known.length === length) return known;
    const text = bytes.toString("utf8", start, reader.at);
    if (text.length === length) shared[slot] = text;
    return text;
  };
}

function decimalReader(scale: number): Read {
  return (reader) => {
    const length = reader.int();
    const start = reader.take(length);
    const isSmall = length > 0 && length <= SMALL_DECIMAL_BYTES;
    const { bytes } = reader;
    const digits = isSmall
      ? BigInt(bytes.readIntBE(start, length))
      : fromTwosComplement(bytes.subarray(start, reader.at));
    return new Decimal(digits, scale);
  };
}
