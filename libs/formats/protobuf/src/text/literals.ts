// Protobuf's strings are bytes. Here they are text, in which U+DC80 to U+DCFF stand for bytes that are not UTF-8.
import { getTextEncoding } from "@bufbuild/protobuf/wire";

const RAW = 0xdc00;
/** The escape letters, as in `\a`. `controls` has the characters that they stand for, at the same positions. */
const letters = "abfnrtv\\'\"";
const controls = "\x07\b\f\n\r\t\v\\'\"";

export function bytesOf(text: string): Uint8Array {
  const { encodeUtf8 } = getTextEncoding();
  const parts = text.split(/([\udc80-\udcff])/u);
  if (parts.length === 1) return encodeUtf8(text);
  return Uint8Array.from(
    parts.flatMap((part, i) => {
      const isRawByte = i % 2 === 1;
      if (isRawByte) return part.charCodeAt(0) - RAW;
      return part === "" ? [] : [...encodeUtf8(part)];
    }),
  );
}

/** Decodes bytes as UTF-8. If they are not valid UTF-8, each byte above 0x7f becomes a placeholder that `bytesOf` restores. */
export function textOf(bytes: Uint8Array): string {
  const text = getTextEncoding().decodeUtf8(bytes);
  const again = bytesOf(text);
  if (again.length === bytes.length && again.every((byte, i) => byte === bytes[i])) return text;
  return Array.from(bytes, characterOf).join("");
}

const characterOf = (byte: number) => String.fromCharCode(byte < 0x80 ? byte : RAW + byte);
const octal = (byte: number) => `\\${byte.toString(8).padStart(3, "0")}`;

/** Resolves the escapes in the text between a literal's quotes. Escaped bytes that together are UTF-8 become characters. */
export function unescaped(literal: string): string {
  const text = literal.replace(
    /\\([0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[\da-fA-F]{4}|U00(?:0[\da-fA-F]|10)[\da-fA-F]{4}|.)/g,
    (_, code: string) => {
      if (/^[0-7]/.test(code)) return characterOf(parseInt(code, 8) & 0xff);
      if (code.length === 1) return controls[letters.indexOf(code)] ?? code;
      const number = parseInt(code.slice(1), 16);
      return /^x/i.test(code) ? characterOf(number) : String.fromCodePoint(number);
    },
  );
  return /[\ud800-\udfff]/u.test(text) ? textOf(bytesOf(text)) : text;
}

export function quoted(text: string): string {
  const escape = (character: string) =>
    controls.includes(character) ? `\\${letters[controls.indexOf(character)]}` : octal(character.charCodeAt(0) & 0xff);
  return `"${text.replace(/[\0\x07-\r\\'"\udc80-\udcff]/gu, escape)}"`;
}

/** The default of a `bytes` field in a descriptor. Source: CEscape of Abseil. */
export function escapedBytes(text: string): string {
  const isPrintable = (byte: number) => byte >= 0x20 && byte < 0x7f;
  const isPlain = (byte: number) => isPrintable(byte) || "\t\n\r".includes(characterOf(byte));
  return Array.from(bytesOf(text), (byte) =>
    isPlain(byte) ? quoted(characterOf(byte)).slice(1, -1) : octal(byte),
  ).join("");
}

/** Parses a decimal, hexadecimal or octal integer. Returns undefined for any other word. */
export function integerOf(word: string): bigint | undefined {
  const [, sign, digits] = /^(-?)(0x[\da-f]+|\d+)$/i.exec(word) ?? [];
  if (digits === undefined) return undefined;
  const size = BigInt(digits.replace(/^0(?=[0-7]+$)/, "0o"));
  return sign === "-" ? -size : size;
}

export function floatOf(word: string): number | undefined {
  if (/^-?nan$/i.test(word)) return NaN;
  const number = Number(
    integerOf(word) ?? word.replace(/^(-?)inf(inity)?$/i, "$1Infinity").replace(/(?<=[\d.])f$/i, ""),
  );
  return Number.isNaN(number) ? undefined : number;
}

/** One spelling for each number: decimal, with no zeros at the end of a fraction. Other words stay as they are. */
export function plainNumber(word: string): string {
  const number = integerOf(word) ?? floatOf(word);
  if (number === undefined || !Number.isFinite(Number(number))) return word;
  return String(number).replace(
    /(\d)\.?(\d*)e\+(\d+)/,
    (_, first: string, rest: string, zeros: string) => first + rest.padEnd(Number(zeros), "0"),
  );
}
