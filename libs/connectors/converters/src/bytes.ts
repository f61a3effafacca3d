import { isUtf8 } from "node:buffer";
import { DataError } from "@moldau/connect";
import { DECIMAL_DIGITS_MAX } from "@moldau/rows";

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

/** Buffer writes integers of up to six bytes without the detour through hexadecimal text. */
const SMALL_INTEGER_END = 2n ** 47n;

/** Big-endian two's complement, as Java's BigInteger.toByteArray. */
export function bytesOfInteger(value: bigint, size?: number): Buffer {
  if (size === undefined && value < SMALL_INTEGER_END && value >= -SMALL_INTEGER_END)
    return bytesOfNumber(Number(value));
  const length = size ?? ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  if (BigInt.asIntN(8 * length, value) !== value) throw new DataError(`${value} does not fit ${length} bytes.`);
  const hex = BigInt.asUintN(8 * length, value).toString(16);
  return Buffer.from(hex.padStart(2 * length, "0"), "hex");
}

function bytesOfNumber(value: number): Buffer {
  let length = 1;
  for (let end = 128; value >= end || value < -end; end *= 256) length++;
  const bytes = Buffer.allocUnsafe(length);
  bytes.writeIntBE(value, 0, length);
  return bytes;
}

export function integerOf(bytes: Uint8Array): bigint {
  if (bytes.length > DECIMAL_DIGITS_MAX) throw new DataError(`A decimal number has ${bytes.length} bytes.`);
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bufferOf(bytes).toString("hex")}`));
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
