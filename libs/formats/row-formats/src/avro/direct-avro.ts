// Reads and writes the most common Avro schemas, records of optional scalars, without the codec's intermediate objects. Its functions
// throw for anything that does not fit, and the caller then lets the codec decide.
import type { AvroSchema } from "@moldau/avro";
import { type DataType, Decimal, fromTwosComplement, type Row, toTwosComplement, type Value } from "@moldau/rows";
import { ByteReader, ByteWriter } from "@moldau/schema-codecs";
import { checkedInteger } from "../scalars";

interface Direct {
  read(this: void, reader: ByteReader): Value;
  write(writer: ByteWriter, value: NonNullable<Value>): void;
  readonly nullBranch?: number;
}

const MISFIT = new Error("the value needs the general codec");

/**
 * `type` is that of the schema's binding. Undefined unless the schema is a record of supported types. With `readFields`, its other fields
 * are NULL.
 */
export function directAvro(
  schema: AvroSchema,
  type: DataType,
  readFields?: readonly string[],
): { read(payload: Uint8Array): Value; write(value: Value): Uint8Array } | undefined {
  const direct = type.kind === "STRUCT" ? directOf(schema, type, readFields) : undefined;
  if (!direct) return undefined;
  return {
    read(payload) {
      const reader = new ByteReader(payload);
      const value = direct.read(reader);
      if (reader.at < reader.end) throw MISFIT;
      return value;
    },
    write(value) {
      const writer = new ByteWriter();
      writeValue(direct, writer, value);
      return writer.written();
    },
  };
}

function writeValue(direct: Direct, writer: ByteWriter, value: Value): void {
  if (value !== null) direct.write(writer, value);
  else if (direct.nullBranch === undefined) throw MISFIT;
  else writer.zigzag(direct.nullBranch);
}

/** Returns a function that skips a value, for a schema that `directOf` supports. */
function skipperOf(schema: AvroSchema): (reader: ByteReader) => unknown {
  switch (schema.type) {
    case "union": {
      const branches = schema.branches.map(skipperOf);
      return (reader) => branches[reader.int()]!(reader);
    }
    case "record": {
      const fields = schema.fields.map((field) => skipperOf(field.schema));
      return (reader) => {
        for (const skip of fields) skip(reader);
      };
    }
    case "int":
    case "long":
      return (reader) => reader.varint();
    case "string":
    case "bytes":
      return (reader) => reader.take(reader.int());
    default: {
      const length = schema.type === "double" ? 8 : schema.type === "boolean" ? 1 : 0;
      return (reader) => reader.take(length);
    }
  }
}

function directOf(schema: AvroSchema, type: DataType, readFields?: readonly string[]): Direct | undefined {
  switch (schema.type) {
    case "union":
      return optional(schema.branches, type);
    case "record": {
      if (type.kind !== "STRUCT") return undefined;
      const fields = schema.fields.map((field, index) => directOf(field.schema, type.fields[index]!.type));
      if (!fields.every((field) => field !== undefined)) return undefined;
      const readers = schema.fields.map(({ name, schema: inner }, index): Direct["read"] => {
        if (!readFields || readFields.includes(name)) return fields[index]!.read;
        const skip = skipperOf(inner);
        return (reader) => (skip(reader), null);
      });
      return {
        read: (reader) => readers.map((read) => read(reader)),
        write: (writer, row) => fields.forEach((field, index) => writeValue(field, writer, (row as Row)[index]!)),
      };
    }
    case "boolean":
      return {
        read(reader) {
          const byte = reader.bytes[reader.take(1)]!;
          if (byte > 1) throw MISFIT;
          return byte === 1;
        },
        write: (writer, value) => writer.byte(Number(value)),
      };
    case "int":
      return { read: (reader) => reader.int(), write: (writer, value) => writer.zigzag(value as number) };
    case "long":
      return {
        read: (reader) => checkedInteger(type, reader.zigzag()),
        write: (writer, value) => writer.zigzag(value as number | bigint),
      };
    case "double":
      return {
        read: (reader) => reader.bytes.readDoubleLE(reader.take(8)),
        write: (writer, value) => writer.double(value as number),
      };
    case "string":
      return {
        read: (reader) => reader.bytes.toString("utf8", reader.takeText(reader.int()), reader.at),
        write(writer, value) {
          if (/\p{Surrogate}/u.test(value as string)) throw MISFIT;
          writer.text(value as string);
        },
      };
    case "bytes":
      return type.kind === "DECIMAL" ? decimal(type.scale) : undefined;
    default:
      return undefined;
  }
}

function optional(branches: readonly AvroSchema[], type: DataType): Direct | undefined {
  const nullBranch = branches.findIndex((branch) => branch.type === "null");
  const valueBranch = 1 - nullBranch;
  const inner = branches.length === 2 && nullBranch >= 0 ? directOf(branches[valueBranch]!, type) : undefined;
  if (!inner) return undefined;
  return {
    nullBranch,
    read(reader) {
      const branch = reader.int();
      if (branch === valueBranch) return inner.read(reader);
      if (branch === nullBranch) return null;
      throw MISFIT;
    },
    write(writer, value) {
      writer.zigzag(valueBranch);
      inner.write(writer, value);
    },
  };
}

function decimal(scale: number): Direct {
  return {
    read: (reader) =>
      new Decimal(fromTwosComplement(reader.bytes.subarray(reader.take(reader.int()), reader.at)), scale),
    write(writer, value) {
      const bytes = Buffer.from(toTwosComplement((value as Decimal).withScale(scale).unscaled));
      writer.zigzag(bytes.length);
      writer.raw(bytes);
    },
  };
}
