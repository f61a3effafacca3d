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

/** The usual reason for bytes that are not text. */
export function registryHint(bytes: Uint8Array): string {
  return bytes[0] === 0 && bytes.length > 4
    ? " They begin with a schema id: use AvroConverter, ProtobufConverter or JsonSchemaConverter."
    : "";
}

const SLAB_BYTES = 256 * 1024;

/** Cuts records from large buffers. Node's own pool has 8 KB, which is three records with their JSON schema. */
export class Slab {
  private buffer = Buffer.alloc(0);
  private used = 0;

  /** The prefix, followed by the text in UTF-8. */
  join(prefix: Uint8Array, text: string): Uint8Array {
    const sizeMax = prefix.length + 3 * text.length;
    if (sizeMax > SLAB_BYTES / 4) return Buffer.concat([prefix, Buffer.from(text)]);
    if (this.used + sizeMax > this.buffer.length) {
      this.buffer = Buffer.allocUnsafeSlow(SLAB_BYTES);
      this.used = 0;
    }
    const { buffer, used: start } = this;
    if (prefix.length > 0) buffer.set(prefix, start);
    this.used += prefix.length + buffer.write(text, start + prefix.length);
    return new Uint8Array(buffer.buffer, start, this.used - start);
  }
}
