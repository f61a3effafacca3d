import { isUtf8 } from "node:buffer";
import { excerpt, ValueError } from "@moldau/rows";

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
