// Keys and values without a schema, from the JSON of a request to bytes and back.
import { isUtf8 } from "node:buffer";
import { JsonScanner } from "@moldau/base";
import { HttpError } from "@moldau/services-kit";
import { compact } from "./json-text";

export type Part = "key" | "value";

/** Converts JSON text to the bytes of a record. Throws an HttpError. */
export type Encode = (json: string) => Uint8Array;

/** Why a key or value cannot be converted to JSON. It is no error, because each key of a topic may be unreadable. */
export class Unreadable {
  constructor(readonly reason: string) {}
}

const OPENING = [...Buffer.from("[{")];

export const plainEncoders = {
  BINARY: (json) => fromBase64(stringOf(json)),
  JSON: (json) => Buffer.from(compact(json)),
  STRING: (json) => fromText(stringOf(json)),
} satisfies Record<string, Encode>;

/** Encodes a key or value. In every format, null or an absent field gives a null key or a tombstone. `where` is for the error. */
export function encoded(json: string | undefined, encode: Encode, where: string): Uint8Array | null {
  try {
    return json === undefined || json === "null" ? null : encode(json);
  } catch (error) {
    throw error instanceof HttpError ? new HttpError(error.code, `${where}: ${error.message}`) : error;
  }
}

function fromText(text: string): Uint8Array {
  if (!/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  throw new HttpError(400, "the string has a lone surrogate, which UTF-8 cannot encode; use the BINARY format");
}

/** Validates the text first, because Node's decoder silently skips invalid characters. */
function fromBase64(text: string): Uint8Array {
  const digits = text.replace(/==?$/, "");
  if (digits.length % 4 !== 1 && !/[^A-Za-z0-9+/]/.test(digits)) return Buffer.from(digits, "base64");
  throw new HttpError(400, "binary data must be written in base64");
}

/** An ISO 8601 time in ms; the zone may be Z, +01:00, +0100 or +01. Without a zone it would depend on the proxy's. */
export function timeOf(text: string): number {
  const [, day, time, zone, minutes = "00"] =
    /^(\d{4}-\d\d-\d\d)T([\d:.]+)(?:Z|([+-]\d\d)(?::?(\d\d))?)$/i.exec(text) ?? [];
  const ms = Date.parse(`${day}T${time}${zone ? `${zone}:${minutes}` : "Z"}`);
  // `Date` takes February 30 for a day in March.
  if (day !== undefined && ms >= 0 && new Date(day).toISOString().startsWith(day)) return ms;
  throw new HttpError(400, "timestamp must be a time since 1970 with a zone, such as 2030-01-31T12:00:00Z");
}

export function asBase64(bytes: Uint8Array): string {
  return `"${bufferOf(bytes).toString("base64")}"`;
}

export function isJson(bytes: Uint8Array): boolean {
  const scanner = new JsonScanner(bytes);
  try {
    scanner.skipValue();
    return scanner.peek() === -1 && (!scanner.hasNonAscii || isUtf8(bytes));
  } catch {
    // The scanner also gives up where an array or object is nested deeply.
    return OPENING.includes(bytes[scanner.at]!) && isUtf8(bytes) && parses(bufferOf(bytes).toString());
  }
}

function parses(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function stringOf(json: string): string {
  if (json.startsWith('"')) return JSON.parse(json) as string;
  throw new HttpError(400, "this format takes a string; the JSON format takes any value");
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
