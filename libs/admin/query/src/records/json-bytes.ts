import { isUtf8 } from "node:buffer";
import { ValueError } from "@moldau/rows";
import { parseJson } from "@moldau/schema-codecs";
import type { Datum } from "../columns/shape";

/** Matches each escape, and captures half of a surrogate pair, which UTF-8 cannot represent. */
const ESCAPE = /\\(?:ud[89ab]..\\ud[c-f]..|(ud[89a-f])|.)/gi;

/** `json` is the same text on one line. @throws ValueError */
export function parseJsonBytes(bytes: Uint8Array): { datum: Datum; json: string } {
  if (!isUtf8(bytes)) throw new ValueError("it is not UTF-8 text");
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  if (text.includes("\\u") && [...text.matchAll(ESCAPE)].some(([, half]) => half !== undefined)) {
    throw new ValueError("a string has half of a surrogate pair");
  }
  try {
    return { datum: parseJson(text), json: text.replace(/[\n\r]/g, " ") };
  } catch (error) {
    throw new ValueError(`it is not valid JSON (${(error as Error).message})`);
  }
}
