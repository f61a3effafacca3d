// How a record names its schema. The name is either byte 0 and the id as an int32, or byte 1 and the 16 bytes of a GUID. For
// Protobuf, the path of the message follows: a count, and the message's index at each level of nesting. The common path [0] is
// a single zero byte. These bytes precede the payload, or are in a header. Source: Confluent's SchemaId.java and
// MessageIndexes.java.
import { bufferOf, ByteReader, ByteWriter, uuidText } from "./bytes";
import type { Codec, CompiledSchema, MessageHints } from "./codec";
import { blaming, CodecError } from "./codec-error";
import { DEPTH_MAX } from "./limits";

export type SchemaId = { id: number; guid?: undefined } | { guid: string; id?: undefined };

/** Which part of a record some bytes are, and the record's headers. */
export interface RecordPart {
  readonly isKey: boolean;
  readonly headers?: readonly { readonly name: string; readonly value: Uint8Array | null }[];
}

export interface Frame {
  readonly schemaId: SchemaId;
  /** Returns the record's codec and payload. It needs the schema, because a Protobuf payload follows the path of its message. */
  open(schema: CompiledSchema, hints?: MessageHints): { codec: Codec; payload: Uint8Array };
}

/** The lengths of ids, by the first byte. */
const idLengths = [5, 17];

export function schemaHeaderName(isKey: boolean): string {
  return isKey ? "__key_schema_id" : "__value_schema_id";
}

export function writeSchemaId({ id, guid }: SchemaId, { path }: Pick<Codec, "path">): Uint8Array {
  const writer = new ByteWriter();
  writer.byte(guid === undefined ? 0 : 1);
  writer.raw(Buffer.from(guid === undefined ? id.toString(16).padStart(8, "0") : guid.replaceAll("-", ""), "hex"));
  if (path?.length === 1 && path[0] === 0) writer.byte(0);
  else if (path) for (const each of [path.length, ...path]) writer.zigzag(each);
  return Uint8Array.from(writer.written());
}

/** Whether a key or value looks as if a serializer for a schema registry had written it. */
export function namesSchema(bytes: Uint8Array, part: RecordPart): boolean {
  return idLengthOf(headerOf(part) ?? bytes) !== undefined;
}

/** The id in the first five bytes, unless the record names its schema in another way or not at all. It costs less than `readFrame`. */
export function prefixedSchemaId(bytes: Uint8Array, part: RecordPart): number | undefined {
  if (bytes[0] !== 0 || bytes.length < idLengths[0]!) return undefined;
  if (headerOf(part)) return undefined;
  return (bytes[1]! << 24) | (bytes[2]! << 16) | (bytes[3]! << 8) | bytes[4]!;
}

/**
 * Reads the schema id of a key or value. As in Confluent's deserializers, a header takes precedence over a prefix.
 * @throws CodecError if the record names no schema
 */
export function readFrame(bytes: Uint8Array, part: RecordPart): Frame {
  const header = headerOf(part);
  const idBytes = bufferOf(header ?? bytes);
  const length = idLengthOf(idBytes);
  if (length === undefined) {
    const name = schemaHeaderName(part.isKey);
    const reason = header
      ? `its header ${name} holds no id or GUID`
      : `it does not begin with byte 0 and a schema id, and has no header ${name}`;
    throw new CodecError("data", `the ${part.isKey ? "key" : "value"} names no schema: ${reason}`);
  }
  return {
    schemaId: idBytes[0] === 0 ? { id: idBytes.readInt32BE(1) } : { guid: uuidText(idBytes.subarray(1, length)) },
    open(schema, hints) {
      const reader = new ByteReader(idBytes);
      reader.take(length);
      const path = schema.hasMessages ? blaming("data", () => readPath(reader)) : [];
      const payload = header ? bytes : idBytes.subarray(reader.at);
      return { codec: schema.codecOfRecord?.(path, payload, hints) ?? schema.codec(), payload };
    },
  };
}

function headerOf({ isKey, headers }: RecordPart): Uint8Array | undefined {
  if (!headers?.length) return undefined;
  return headers.findLast(({ name }) => name === schemaHeaderName(isKey))?.value ?? undefined;
}

function idLengthOf(bytes: Uint8Array): number | undefined {
  const length = idLengths[bytes[0] ?? -1];
  return length !== undefined && bytes.length >= length ? length : undefined;
}

function readPath(reader: ByteReader): number[] {
  const count = reader.int();
  if (count < 0 || count > DEPTH_MAX) throw new Error("the schema id is not followed by the path of a message");
  return count === 0 ? [0] : Array.from({ length: count }, () => reader.int());
}
