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
import { type JsonOptions, jsonReader } from "./json/read-json";
import { jsonScanner } from "./json/scan-json";
import { jsonWriter } from "./json/write-json";
import { kafkaCodec } from "./kafka";
import { type MisfitListener, misfitsOf } from "./misfit";
import type { MessageOptions } from "./protobuf/protobuf-binding";
import { type RowSchema, rowSchema, schemaOfColumns } from "./row-schema";

/** A format, with listeners for the fractions and the digits of times that reading cuts off. */
type WatchedFormat = RowFormat & Pick<JsonOptions, "onFraction"> & Pick<MessageOptions, "onCutTime">;

/**
 * Returns the codec that reads and writes these columns in a format, such as JSON or AVRO. `schema` is the one that a record
 * names, or that it is to be written with; by default it is generated from the columns. `onMisfit` is called for each part
 * of a record that is read without an error but not faithfully, such as a field without a column.
 * @throws FormatError
 */
export function rowCodec(
  format: WatchedFormat,
  columns: readonly Field[],
  schema?: RowSchema,
  onMisfit?: MisfitListener,
): RowCodec {
  checkColumns(format, columns);
  if (columns.length === 0) return { read: () => [], write: () => null };
  if (format.name === "KAFKA") return kafkaCodec(columns[0]!.type);
  if (format.name === "DELIMITED") return delimitedCodec(columns, format);
  const { read, write } = payloadCodec(format, columns, schema, onMisfit);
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

function payloadCodec(
  format: WatchedFormat,
  columns: readonly Field[],
  given: RowSchema | undefined,
  onMisfit: MisfitListener | undefined,
): PayloadCodec {
  const type = payloadType(format, columns);
  const isJson = format.name === "JSON" || format.name === "JSON_SR";
  const readJson = isJson ? jsonPayloadReader(type, { ...format, onMisfit }) : undefined;
  if (readJson && !given) return { read: readJson, write: jsonWriter(type) };
  const schema = given ?? generatedSchema(format, columns);
  const toColumns = conversion(schema.type, type);
  const toSchema = conversion(type, schema.type);
  const misfits = onMisfit ? misfitsOf(schema.type, type) : [];
  const read = (payload: Uint8Array) => {
    for (const misfit of misfits) onMisfit?.(misfit);
    return toColumns(schema.read(payload));
  };
  return {
    read: readJson ?? read,
    write: (value) => schema.write(toSchema(value)),
  };
}

function jsonPayloadReader(type: DataType, options: JsonOptions): PayloadCodec["read"] {
  const read = jsonReader(type, options);
  const scan = type.kind === "STRUCT" ? jsonScanner(type.fields, options) : undefined;
  return (payload) => scan?.(payload) ?? read(textOf(payload));
}

function generatedSchema(format: WatchedFormat, columns: readonly Field[]): RowSchema {
  const source = schemaOfColumns(format, columns)!;
  return rowSchema(source, compileSchema(source).codec(), { onCutTime: format.onCutTime });
}
