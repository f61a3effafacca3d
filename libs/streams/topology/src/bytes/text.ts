// Conversions between text, bytes and store keys. Short ASCII text, which most keys are, takes no call into the runtime.
import type { StoreKey } from "../ports";

declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, bytes: Uint8Array): { written: number };
};
declare const TextDecoder: new (
  label: string,
  options: { ignoreBOM: boolean; fatal?: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const strictDecoder = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });

/** Up to this length, a loop is faster than TextDecoder. */
const SHORT_TEXT_MAX = 24;
/** An array of character codes for each length, so that decoding allocates only its result. */
const codesByLength = Array.from({ length: SHORT_TEXT_MAX + 1 }, (_, length) => Array.from({ length }, () => 0));
/** Above this length, TextEncoder is faster than a loop. */
const COPIED_TEXT_MAX = 256;
const ARGUMENTS_MAX = 4096;

function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return false;
  return true;
}

/** Whether the text is best encoded by copying its character codes. */
export function isShortAscii(text: string): boolean {
  return text.length <= COPIED_TEXT_MAX && isAscii(text);
}

export function encodeUtf8(text: string): Uint8Array {
  return isShortAscii(text) ? bytesOfKey(text) : encoder.encode(text);
}

/** Returns the number of bytes, which is at most three times the length of the text. */
export function encodeUtf8Into(text: string, bytes: Uint8Array): number {
  return encoder.encodeInto(text, bytes).written;
}

/** A Buffer decodes itself faster than TextDecoder does, with the same result. */
function decodeNatively(bytes: Uint8Array & { utf8Slice?(): string }): string {
  return bytes.utf8Slice ? bytes.utf8Slice() : decoder.decode(bytes);
}

export function decodeUtf8(bytes: Uint8Array): string {
  if (bytes.length > SHORT_TEXT_MAX) return decodeNatively(bytes);
  const codes = codesByLength[bytes.length]!;
  for (let i = 0; i < bytes.length; i++) {
    if (bytes[i]! > 0x7f) return decodeNatively(bytes);
    codes[i] = bytes[i]!;
  }
  return String.fromCharCode.apply(null, codes);
}

/** Returns undefined for invalid UTF-8, in which `decodeUtf8` replaces different bytes with the same character. */
export function decodeValidUtf8(bytes: Uint8Array): string | undefined {
  const text = decodeUtf8(bytes);
  if (!text.includes("\ufffd")) return text;
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return undefined;
  }
}

export function toBytes(data: Uint8Array | string): Uint8Array {
  return typeof data === "string" ? encodeUtf8(data) : data;
}

/** Copies bytes, and keeps a Buffer a Buffer. Buffer's own `slice` would return a view. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

export function toStoreKey(data: Uint8Array | string): StoreKey {
  if (typeof data === "string") return isAscii(data) ? data : toStoreKey(encoder.encode(data));
  if (data.length <= ARGUMENTS_MAX) return String.fromCharCode.apply(null, data as unknown as number[]);
  let key = "";
  for (let at = 0; at < data.length; at += ARGUMENTS_MAX) key += toStoreKey(data.subarray(at, at + ARGUMENTS_MAX));
  return key;
}

export function bytesOfKey(key: StoreKey): Uint8Array {
  const bytes = new Uint8Array(key.length);
  for (let i = 0; i < key.length; i++) bytes[i] = key.charCodeAt(i);
  return bytes;
}

/** A store key as the key of a changelog record. */
export function recordKeyOf(key: StoreKey): Uint8Array | string {
  return isAscii(key) ? key : bytesOfKey(key);
}
