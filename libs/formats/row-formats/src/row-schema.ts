import { type DescMessage, toBinary } from "@bufbuild/protobuf";
import type { ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type AvroSchema, parseSchema } from "@moldau/avro";
import { type DataType, type Field, payloadType, type RowFormat, Types, type Value, ValueError } from "@moldau/rows";
import { type Codec, compileSchema, descriptorOf, type SchemaSource } from "@moldau/schema-codecs";
import { avroBinding } from "./avro/avro-binding";
import { avroSchemaOf, DEFAULT_NAMESPACE } from "./avro/avro-schema";
import { directReader } from "./avro/direct-reader";
import { directWriter } from "./avro/direct-writer";
import { apply, resolutionOf } from "./avro/resolve-avro";
import { textOf } from "./bytes";
import { indexOfField } from "./conversion";
import { jsonSchemaOf, typeOfJsonSchema } from "./json/json-schema";
import { jsonReader } from "./json/read-json";
import { jsonWriter } from "./json/write-json";
import type { RenamedField } from "./misfit";
import { messageBinding, type MessageOptions, parseMessage } from "./protobuf/protobuf-binding";
import { protobufSchemaOf } from "./protobuf/protobuf-schema";

/** A schema as a column type, with the names that the schema uses. `read` and `write` throw `ValueError`. */
export interface RowSchema {
  readonly type: DataType;
  read(payload: Uint8Array): Value;
  write(value: Value): Uint8Array;
}

type ReadOptions = Omit<MessageOptions, "reader">;

/**
 * Maps a registered Avro, Protobuf or JSON schema to a column type, with functions that read and write its payloads. `codec`
 * is that of `source`; for Protobuf it selects the message.
 * @throws FormatError
 */
export function rowSchema(source: SchemaSource, codec: Codec, options: MessageOptions = {}): RowSchema {
  const { type, read, write } = bind(source, codec, options);
  return { type, read: asValueErrors(read), write: asValueErrors(write) };
}

/**
 * Returns the schema for reading records of `source` when the columns come from `reader`. With Avro, the type also has
 * the reader's fields that
 * have a default or an alias. With Protobuf, it has those whose numbers have other names in `source`. @throws FormatError
 */
export function resolvedRowSchema(
  source: SchemaSource,
  codec: Codec,
  reader: SchemaSource | undefined,
  options?: ReadOptions,
): RowSchema {
  const own = rowSchema(source, codec, { ...options, reader: reader && counterpartOf(codec, reader) });
  const isAvro = ({ schemaType = "AVRO" }: SchemaSource) => schemaType === "AVRO";
  if (!reader || !isAvro(source) || !isAvro(reader)) return own;
  const resolution = resolutionOf(own.type, { writer: parseAvro(source), reader: parseAvro(reader) });
  if (!resolution) return own;
  const target = options?.columns && withRenamed(Types.struct(options.columns), resolution.type);
  const { read } = target?.kind === "STRUCT" ? rowSchema(source, codec, { columns: target.fields }) : own;
  return { ...own, type: resolution.type, read: (payload) => apply(resolution, read(payload)) };
}

/**
 * Adds the writer's renamed fields to the fields that are read. A column under the new name takes its value from such a
 * field, which would otherwise be skipped.
 */
function withRenamed(target: DataType, resolved: DataType | undefined): DataType {
  if (target.kind === "ARRAY" && resolved?.kind === "ARRAY")
    return Types.array(withRenamed(target.element, resolved.element));
  if (target.kind === "MAP" && resolved?.kind === "MAP")
    return Types.map(target.key, withRenamed(target.value, resolved.value));
  if (target.kind !== "STRUCT" || resolved?.kind !== "STRUCT") return target;
  const { fields } = resolved;
  return Types.struct([
    ...target.fields.map(({ name, type }) => ({
      name,
      type: withRenamed(type, fields[indexOfField(fields, name)]?.type),
    })),
    ...fields.filter(({ isRenamed }: RenamedField) => isRenamed),
  ]);
}

/** The schema to register for these columns; undefined for a format without schemas. @throws FormatError */
export function schemaOfColumns(format: RowFormat, columns: readonly Field[]): SchemaSource | undefined {
  const type = payloadType(format, columns);
  switch (format.name) {
    case "AVRO": {
      const schema = avroSchemaOf(type, format.fullName ?? `${DEFAULT_NAMESPACE}.KsqlDataSourceSchema`);
      return { schemaType: "AVRO", schema: JSON.stringify(schema) };
    }
    case "JSON_SR":
      return {
        schemaType: "JSON",
        schema: JSON.stringify(jsonSchemaOf(type, { isOptional: format.unwrapped === true })),
      };
    case "PROTOBUF":
    case "PROTOBUF_NOSR":
      return { schemaType: "PROTOBUF", schema: protobufSchemaOf(columns, format) };
    default:
      return undefined;
  }
}

function bind(source: SchemaSource, codec: Codec, options: MessageOptions): RowSchema {
  const message = descriptorOf(codec);
  if (message) {
    const { type, read, write } = messageBinding(message, options);
    return {
      type,
      read(payload) {
        // The check bounds the work, and rejects what the library would coerce.
        codec.check(payload);
        return read(parseMessage(message, payload));
      },
      write: (value) => toBinary(message, (write(value) as ReflectMessage).message),
    };
  }
  if (source.schemaType === "JSON") {
    const type = typeOfJsonSchema(source);
    const read = jsonReader(type);
    const withoutNulls = jsonWriter(type, { omitsNulls: true });
    const withNulls = jsonWriter(type);
    return {
      type,
      read: (payload) => read(textOf(payload)),
      write(value) {
        // A schema may require a nullable field, or allow a field to be absent but not null.
        try {
          return checked(codec, withNulls(value));
        } catch {
          return checked(codec, withoutNulls(value));
        }
      },
    };
  }
  const schema = parseAvro(source);
  const target = options.columns && Types.struct(options.columns);
  const { type, read, write } = avroBinding(schema, target);
  return {
    type,
    read: withFallback(directReader(schema, type, target), (payload) => read(codec.decode(payload, "avro-json"))),
    write: withFallback(directWriter(schema, type), (value) => codec.encode(write(value), "avro-json")),
  };
}

/** The reader's version of a Protobuf message, if it has one. */
function counterpartOf(codec: Codec, reader: SchemaSource): DescMessage | undefined {
  const name = reader.schemaType === "PROTOBUF" ? descriptorOf(codec)?.typeName : undefined;
  try {
    return name === undefined ? undefined : descriptorOf(compileSchema(reader).codec(name));
  } catch {
    return undefined;
  }
}

function parseAvro({ schema, references = [] }: SchemaSource): AvroSchema {
  return parseSchema(schema, { references: references.map((each) => each.schema) });
}

/** Tries `fast` first. If that throws, `general` either handles the argument or throws an error that explains the problem. */
function withFallback<A, R>(fast: ((argument: A) => R) | undefined, general: (argument: A) => R): (argument: A) => R {
  if (!fast) return general;
  return (argument) => {
    try {
      return fast(argument);
    } catch {
      return general(argument);
    }
  };
}

function checked(codec: Codec, text: string): Uint8Array {
  const payload = Buffer.from(text);
  codec.check(payload);
  return payload;
}

function asValueErrors<A, R>(work: (argument: A) => R): (argument: A) => R {
  return (argument) => {
    try {
      return work(argument);
    } catch (error) {
      throw error instanceof ValueError ? error : new ValueError((error as Error).message, { cause: error });
    }
  };
}
