// The functions that encode, decode and hash bytes. A `strict` variant (overload) returns NULL for a NULL argument, a
// `nullable` one receives NULLs, and a `bound` one is created for each call in a statement.

import { excerpt, int64, type Value, ValueError } from "@moldau/rows";
import { checkLength } from "../../values/limits";
import { bound, type Environment, scalarsOf, strict } from "../definition";

const scalar = scalarsOf("BYTES");

const ENCODINGS = ["hex", "utf8", "ascii", "base64"] as const;

function encodingOf(name: string) {
  const encoding = ENCODINGS.find((each) => each === name.toLowerCase());
  if (encoding === undefined)
    throw new ValueError(`the encoding ${excerpt(name)} is not one of ${ENCODINGS.join(", ")}`);
  return encoding;
}

function toBytes(environment: Environment, text: string, name: string): Uint8Array {
  const encoding = encodingOf(name);
  if (encoding === "ascii") return environment.toBytes(text.replace(/\P{ASCII}/gu, "?"), "latin1");
  const isInvalid =
    encoding === "hex"
      ? text.length % 2 !== 0 || /[^\da-f]/i.test(text)
      : encoding === "base64" && !/^[\w+/\r\n-]*={0,2}$/.test(text);
  if (isInvalid) throw new ValueError(`${excerpt(text)} is not valid ${encoding}`);
  return environment.toBytes(text, encoding);
}

function toText(environment: Environment, bytes: Uint8Array, name: string): string {
  const encoding = encodingOf(name);
  checkLength(bytes.length * (encoding === "hex" ? 2 : 1));
  if (encoding !== "ascii") return environment.toText(bytes, encoding);
  return environment.toText(bytes, "latin1").replace(/\P{ASCII}/gu, "\ufffd");
}

/** Removes the notations `0x1F` (whose first zero may be left out) and `X'1F'`. */
function bareHex(text: string): string {
  if (/^0x/i.test(text)) return (text.length % 2 === 0 ? "" : "0") + text.slice(2);
  return /^x'(.*)'$/i.exec(text)?.[1] ?? text;
}

function fromBytes(type: string, size: number, read: (view: DataView, isLittleEndian: boolean) => Value) {
  return scalar(
    `${type}_FROM_BYTES`,
    `Reads ${size} bytes in the order BIG_ENDIAN (the default) or LITTLE_ENDIAN.`,
    strict("bytes BYTES, [order STRING]", type, (bytes: Uint8Array, order = "BIG_ENDIAN") => {
      if (bytes.length !== size) throw new ValueError(`expected ${size} bytes, but got ${bytes.length}`);
      if (!/^(BIG|LITTLE)_ENDIAN$/i.test(order)) throw new ValueError(`${excerpt(order)} is not a byte order`);
      return read(new DataView(bytes.buffer, bytes.byteOffset, size), /^L/i.test(order));
    }),
  );
}

function hash(algorithm: Parameters<Environment["digest"]>[0]) {
  const name = algorithm.toUpperCase();
  return scalar(
    name,
    `The ${name} hash of the string's UTF-8 bytes, in hexadecimal.`,
    bound(
      "text STRING",
      "STRING",
      ({ environment }) =>
        (text: string) =>
          environment.toText(environment.digest(algorithm, environment.toBytes(text, "utf8")), "hex"),
    ),
  );
}

export const byteFunctions = [
  scalar(
    "TO_BYTES",
    "The bytes that a string represents in the encoding hex, utf8, ascii or base64.",
    bound(
      "text STRING, encoding STRING",
      "BYTES",
      ({ environment }) =>
        (text: string, encoding: string) =>
          toBytes(environment, text, encoding),
    ),
  ),
  scalar(
    "FROM_BYTES",
    "Represents bytes in the encoding hex, utf8, ascii or base64.",
    bound("bytes BYTES, encoding STRING", "STRING", ({ environment }) => (bytes: Uint8Array, encoding: string) => {
      const text = toText(environment, bytes, encoding);
      return encodingOf(encoding) === "hex" ? text.toUpperCase() : text;
    }),
  ),
  scalar(
    "ENCODE",
    "Converts a string between the encodings hex, utf8, ascii and base64.",
    bound(
      "text STRING, from STRING, to STRING",
      "STRING",
      ({ environment }) =>
        (text: string, from: string, to: string) =>
          toText(environment, toBytes(environment, encodingOf(from) === "hex" ? bareHex(text) : text, from), to),
    ),
  ),
  fromBytes("INT", 4, (view, isLittleEndian) => view.getInt32(0, isLittleEndian)),
  fromBytes("BIGINT", 8, (view, isLittleEndian) => int64(view.getBigInt64(0, isLittleEndian))),
  fromBytes("DOUBLE", 8, (view, isLittleEndian) => view.getFloat64(0, isLittleEndian)),
  hash("md5"),
  hash("sha1"),
  hash("sha256"),
  hash("sha512"),
];
