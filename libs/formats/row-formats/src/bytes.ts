import { isUtf8 } from "node:buffer";
import { DECIMAL_DIGITS_MAX, excerpt, ValueError } from "@moldau/rows";

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** @throws ValueError, so that invalid bytes are not replaced silently */
export function textOf(bytes: Uint8Array): string {
  const text = bufferOf(bytes).toString();
  if (text.includes("\uFFFD") && !isUtf8(bytes)) throw new ValueError("the text is not UTF-8");
  return text;
}

/** @throws ValueError */
export function fromBase64(text: string): Uint8Array {
  if (!/^[\w+/\r\n-]*={0,2}\s*$/.test(text)) throw new ValueError(`${excerpt(text)} is not Base64`);
  return Buffer.from(text, "base64");
}

/** Big-endian two's complement, as Avro and Protobuf store the digits of a decimal. */
export function integerOf(bytes: Uint8Array): bigint {
  if (bytes.length > DECIMAL_DIGITS_MAX) throw new ValueError(`a decimal number has ${bytes.length} bytes`);
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bufferOf(bytes).toString("hex")}`));
}

export function bytesOfInteger(value: bigint, size?: number): Buffer {
  const length = size ?? ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  if (BigInt.asIntN(8 * length, value) !== value) throw new ValueError(`${value} does not fit ${length} bytes`);
  const hex = BigInt.asUintN(8 * length, value).toString(16);
  return Buffer.from(hex.padStart(2 * length, "0"), "hex");
}
