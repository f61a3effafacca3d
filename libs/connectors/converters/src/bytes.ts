import { isUtf8 } from "node:buffer";
import { DataError } from "@moldau/connect";

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** @throws DataError, so that invalid bytes are not replaced silently */
export function textOf(bytes: Uint8Array, start = 0, end = bytes.length): string {
  const text = bufferOf(bytes).toString("utf8", start, end);
  if (!text.includes("\uFFFD") || isUtf8(bytes.subarray(start, end))) return text;
  throw new DataError(`The bytes are not UTF-8 text.${registryHint(bytes)}`);
}

/** Returns a hint if the bytes begin like a record with a schema ID, which is the usual reason for bytes that are not text. */
export function registryHint(bytes: Uint8Array): string {
  return bytes[0] === 0 && bytes.length > 4
    ? " They begin with a schema id: use AvroConverter, ProtobufConverter or JsonSchemaConverter."
    : "";
}
