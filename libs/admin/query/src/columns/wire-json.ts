// Prints decoded keys and values as JSON that DuckDB reads without loss, for the file from which `moldau query` reads a topic.
import { ExactNumber } from "@moldau/schema-codecs";
import type { Datum } from "./shape";

/** Matches each escape, and captures half of a surrogate pair, which UTF-8 cannot represent. */
const ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]..|(ud[89a-f][\da-f]{2})|.)/gi;

/** JSON text with U+FFFD for each half of a surrogate pair. */
export function wellFormed(json: string): string {
  return json.includes("\\u") ? json.replace(ESCAPE, (escape, half?: string) => (half ? "\\ufffd" : escape)) : json;
}

/**
 * Returns bytes as the JSON string that DuckDB casts to a BLOB. Printable ASCII stays, and other bytes, quotes and backslashes
 * become \xNN.
 */
export function blobJson(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
  return `"${text.replace(/[^ !#-[\]-~]/g, (byte) => `\\\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;
}

/** Long fractions and NaN are strings, which DuckDB casts to the column's type. */
export function wireJson(datum: Datum): string {
  if (typeof datum === "string") return wellFormed(JSON.stringify(datum));
  if (typeof datum === "number") return Number.isFinite(datum) ? String(datum) : `"${datum}"`;
  if (datum === null || typeof datum === "boolean" || typeof datum === "bigint") return String(datum);
  if (datum instanceof ExactNumber) return `"${datum.text}"`;
  if (datum instanceof Uint8Array) return blobJson(datum);
  if (Array.isArray(datum)) return `[${datum.map(wireJson).join(",")}]`;
  const entries: [Datum, Datum][] =
    datum instanceof Map ? [...(datum as Map<Datum, Datum>)] : Object.entries(datum as object);
  return `{${entries.map(([key, value]) => `${keyJson(key)}:${wireJson(value)}`).join(",")}}`;
}

function keyJson(key: Datum): string {
  const json = wireJson(key);
  return json.startsWith('"') ? json : JSON.stringify(json);
}
