// Writes the most common Avro schemas, records of optional scalars, without the codec's intermediate objects. Its functions throw for
// anything that does not fit, and the caller then lets the codec decide.
import type { AvroSchema } from "@moldau/avro";
import { type DataType, type Decimal, type Row, toTwosComplement, type Value } from "@moldau/rows";
import { ByteWriter } from "@moldau/schema-codecs";

type Write = (writer: ByteWriter, value: Value) => void;

const MISFIT = new Error("the value needs the general codec");

/**
 * Compiles a fast writer of rows, or returns undefined unless the schema is a record of supported types. `type` is the
 * column type of the whole schema.
 */
export function directWriter(schema: AvroSchema, type: DataType): ((value: Value) => Uint8Array) | undefined {
  const write = type.kind === "STRUCT" ? writerOf(schema, type) : undefined;
  if (!write) return undefined;
  return (value) => {
    const writer = new ByteWriter();
    write(writer, value);
    return writer.written();
  };
}

function writerOf(schema: AvroSchema, type: DataType): Write | undefined {
  if (schema.type === "union") return optional(schema.branches, type);
  const write = presentWriter(schema, type);
  if (!write) return undefined;
  return (writer, value) => {
    if (value === null) throw MISFIT;
    write(writer, value);
  };
}

function optional(branches: readonly AvroSchema[], type: DataType): Write | undefined {
  const nullBranch = branches.findIndex((branch) => branch.type === "null");
  const valueBranch = 1 - nullBranch;
  const write = branches.length === 2 && nullBranch >= 0 ? presentWriter(branches[valueBranch]!, type) : undefined;
  if (!write) return undefined;
  return (writer, value) => {
    writer.zigzag(value === null ? nullBranch : valueBranch);
    if (value !== null) write(writer, value);
  };
}

/** Returns the writer for the values of a schema that are not null. */
function presentWriter(schema: AvroSchema, type: DataType): Write | undefined {
  switch (schema.type) {
    case "record": {
      if (type.kind !== "STRUCT") return undefined;
      const fields = schema.fields.map((field, index) => writerOf(field.schema, type.fields[index]!.type));
      if (!fields.every((field) => field !== undefined)) return undefined;
      return (writer, row) => fields.forEach((write, index) => write(writer, (row as Row)[index]!));
    }
    case "boolean":
      return (writer, value) => writer.byte(Number(value));
    case "int":
    case "long":
      return (writer, value) => writer.zigzag(value as number | bigint);
    case "double":
      return (writer, value) => writer.double(value as number);
    case "string":
      return (writer, value) => {
        if (/\p{Surrogate}/u.test(value as string)) throw MISFIT;
        writer.text(value as string);
      };
    case "bytes":
      if (type.kind !== "DECIMAL") return undefined;
      return (writer, value) => {
        const bytes = Buffer.from(toTwosComplement((value as Decimal).withScale(type.scale).unscaled));
        writer.zigzag(bytes.length);
        writer.raw(bytes);
      };
    default:
      return undefined;
  }
}
