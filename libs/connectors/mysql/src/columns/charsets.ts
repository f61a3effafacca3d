// The binlog holds text in the character set of its column.
import { DataError } from "@moldau/connect";
import iconv from "iconv-lite";

export type TextDecoder = (buffer: Buffer, start: number, end: number) => string;

/** The names that differ in iconv-lite. */
const ENCODINGS: Readonly<Record<string, string>> = {
  ucs2: "utf16be",
  utf16: "utf16be",
  utf32: "utf32be",
  latin5: "iso88599",
  latin7: "iso885913",
  ujis: "eucjp",
  eucjpms: "eucjp",
  macce: "maccenteuro",
};

/** The server's latin1 is Windows-1252, in which the five unassigned bytes stand for control characters. */
const LATIN1_FROM_0X80 = "€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";

/** The decoder throws a DataError instead of replacing a character. */
export function textDecoder(charset: string): TextDecoder {
  if (charset.startsWith("utf8") || charset === "ascii" || charset === "binary") {
    return (buffer, start, end) => buffer.toString("utf8", start, end);
  }
  if (charset === "latin1") {
    const replace = (character: string): string => LATIN1_FROM_0X80[character.charCodeAt(0) - 0x80]!;
    return (buffer, start, end) => buffer.toString("latin1", start, end).replace(/[\x80-\x9f]/g, replace);
  }
  const encoding = ENCODINGS[charset] ?? charset;
  const isKnown: boolean = iconv.encodingExists(encoding);
  const isUnicode = encoding.startsWith("utf") || encoding === "gb18030";
  return (buffer, start, end) => {
    const text = isKnown ? iconv.decode(buffer.subarray(start, end), encoding, { stripBOM: false }) : undefined;
    if (text !== undefined && (isUnicode || !text.includes("\ufffd"))) return text;
    throw new DataError(`A value in the character set ${charset} cannot be decoded. Convert its column to utf8mb4.`);
  };
}
