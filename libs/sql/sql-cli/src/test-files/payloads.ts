// The keys and values of a test file as bytes, and back. Where a format has a schema, it is used instead of the source's columns, as
// other producers and consumers would.
import { jsonWriter, parsedJsonReader, parseExactly, rowCodec, rowSchema, schemaOfColumns } from "@moldau/row-formats";
import { type DataType, formatTraits, payloadType, type Row, Types } from "@moldau/rows";
import { compileSchema, readFrame, writeSchemaId } from "@moldau/schema-codecs";
import { type Json, printJson } from "@moldau/schema-language";
import { columnsOf, type Source } from "@moldau/sql";
import { codecOf, formatOfRole, type RegistryPort, type Role, subjectOf, typeInUpperCase } from "@moldau/sql-engine";
import { plainText } from "./test-file";

/** The key or the value of a source's records. */
export interface Part {
  readonly source: Source;
  readonly role: Role;
  readonly registry: RegistryPort;
}

export interface TypedJson {
  readonly json: Json;
  readonly type?: DataType;
}

/**
 * Serializes a test's JSON in the source's format. A format with a registry uses the registered schema, or registers that of
 * the columns.
 */
export async function encodePayload(json: Json, { source, role, registry }: Part): Promise<Buffer | null> {
  if (json === null) return null;
  const [format, columns] = [formatOfRole(source, role), columnsOf(source, role)];
  if (format.name === "JSON") return Buffer.from(printJson(json));
  if (format.name === "DELIMITED" || columns.length === 0) return Buffer.from(plainText(json));
  if (formatTraits[format.name].schemaType === undefined) {
    const value = parsedJsonReader(payloadType({ ...format, unwrapped: format.name === "KAFKA" }, columns))(json);
    return Buffer.from(rowCodec(format, columns).write(format.name === "KAFKA" ? [value] : (value as Row))!);
  }
  const subject = subjectOf(source.topic, role);
  const registered =
    format.schemaId === undefined
      ? await registry.latest(subject)
      : await registry.schema({ id: format.schemaId }, subject);
  const schema = registered ?? schemaOfColumns(format, columns)!;
  const id = format.schemaId ?? (await registry.latest(subject))?.id ?? (await registry.register(subject, schema));
  const codec = codecOf(schema, format);
  const prefix = writeSchemaId({ id }, codec);
  if (format.name === "JSON_SR") return Buffer.concat([prefix, Buffer.from(printJson(json))]);
  const { type, write } = rowSchema(schema, codec);
  return Buffer.concat([prefix, write(parsedJsonReader(typeInUpperCase(type))(json))]);
}

export async function decodePayload(bytes: Buffer | null, { source, role, registry }: Part): Promise<TypedJson> {
  if (bytes === null) return { json: null };
  const [format, columns] = [formatOfRole(source, role), columnsOf(source, role)];
  if (format.name === "DELIMITED" || columns.length === 0) return { json: bytes.toString() };
  const declared = payloadType({ ...format, unwrapped: format.unwrapped ?? format.name === "KAFKA" }, columns);
  if (format.name === "JSON") return { json: parseExactly(bytes.toString()), type: declared };
  if (formatTraits[format.name].schemaType === undefined) {
    const row = rowCodec(format, columns).read(bytes)!;
    return format.name === "KAFKA" ? typed(row[0]!, declared) : typed(row, Types.struct(columns));
  }
  const { schemaId, open } = readFrame(bytes, { isKey: role === "key" });
  const schema = (await registry.schema(schemaId, subjectOf(source.topic, role)))!;
  const { codec, payload } = open(compileSchema(schema));

  const { type, read } = rowSchema(schema, codec);
  return typed(read(payload), type);
}

function typed(value: Row[number], type: DataType): TypedJson {
  return { json: parseExactly(jsonWriter(type)(value)), type };
}
