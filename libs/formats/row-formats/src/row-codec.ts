import {
  checkColumns,
  type DataType,
  type Field,
  payloadType,
  type Row,
  type RowCodec,
  type RowFormat,
  type Value,
} from "@moldau/rows";
import { compileSchema } from "@moldau/schema-codecs";
import { textOf } from "./bytes";
import { conversion } from "./conversion";
import { delimitedCodec } from "./delimited";
import { jsonReader } from "./json/read-json";
import { jsonScanner } from "./json/scan-json";
import { jsonWriter } from "./json/write-json";
import { kafkaCodec } from "./kafka";
import { type RowSchema, rowSchema, schemaOfColumns } from "./row-schema";

/**
 * `schema` is the one that a record names, or that it is to be written with; by default it is `schemaOfColumns`.
 * @throws FormatError
 */
export function rowCodec(format: RowFormat, columns: readonly Field[], schema?: RowSchema): RowCodec {
  checkColumns(format, columns);
  if (columns.length === 0) return { read: () => [], write: () => null };
  if (format.name === "KAFKA") return kafkaCodec(columns[0]!.type);
  if (format.name === "DELIMITED") return delimitedCodec(columns, format.delimiter);
  const { read, write } = payloadCodec(format, columns, schema);
  if (!format.unwrapped || columns.length > 1) return { read: read as RowCodec["read"], write };
  return {
    read(payload): Row | null {
      const value = read(payload);
      return value === null ? null : [value];
    },
    write: ([value]) => (value === null ? null : write(value!)),
  };
}

interface PayloadCodec {
  readonly read: (payload: Uint8Array) => Value;
  readonly write: (value: Value) => Uint8Array | string;
}

function payloadCodec(format: RowFormat, columns: readonly Field[], given: RowSchema | undefined): PayloadCodec {
  const type = payloadType(format, columns);
  const isJson = format.name === "JSON" || format.name === "JSON_SR";
  const readJson = isJson ? jsonPayloadReader(type, format) : undefined;
  if (readJson && !given) return { read: readJson, write: jsonWriter(type) };
  const schema = given ?? generatedSchema(format, columns);
  const [toColumns, toSchema] = [conversion(schema.type, type), conversion(type, schema.type)];
  return {
    read: readJson ?? ((payload) => toColumns(schema.read(payload))),
    write: (value) => schema.write(toSchema(value)),
  };
}

function jsonPayloadReader(type: DataType, format: RowFormat): PayloadCodec["read"] {
  const read = jsonReader(type, format);
  const scan = type.kind === "STRUCT" ? jsonScanner(type.fields, format) : undefined;
  return (payload) => scan?.(payload) ?? read(textOf(payload));
}

function generatedSchema(format: RowFormat, columns: readonly Field[]): RowSchema {
  const source = schemaOfColumns(format, columns)!;
  return rowSchema(source, compileSchema(source).codec());
}
