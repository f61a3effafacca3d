// Parses the text that PostgreSQL's output functions produce for containers, bit strings and money.
import { DataError } from "@moldau/connect";

/** The elements of a one-dimensional array (`array_out`). @throws DataError for more dimensions */
export function parseArray(text: string, delimiter = ","): (string | null)[] {
  // Bounds such as [0:2]= precede an array that does not start at index 1.
  let at = text.indexOf("{") + 1;
  if (text[at] === "{")
    throw new DataError("An array with several dimensions cannot be represented. Exclude the column.");
  const elements: (string | null)[] = [];
  const last = text.length - 1;
  while (at < last) {
    let end: number;
    if (text[at] === '"') {
      end = endOfQuoted(text, at);
      elements.push(unquote(text.slice(at, end)));
    } else {
      end = text.indexOf(delimiter, at);
      if (end < 0) end = last;
      const element = text.slice(at, end);
      elements.push(element === "NULL" ? null : element);
    }
    at = end + 1;
  }
  return elements;
}

/** Parses `"a"=>"1", "b"=>NULL`. */
export function parseHstore(text: string): Map<string, string | null> {
  const entries = new Map<string, string | null>();
  for (let at = 0; at < text.length;) {
    const keyEnd = endOfQuoted(text, at);
    const valueStart = keyEnd + "=>".length;
    const isNull = text[valueStart] !== '"';
    const valueEnd = isNull ? valueStart + "NULL".length : endOfQuoted(text, valueStart);
    entries.set(unquote(text.slice(at, keyEnd)), isNull ? null : unquote(text.slice(valueStart, valueEnd)));
    at = valueEnd + ", ".length;
  }
  return entries;
}

function endOfQuoted(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at + 1;
}

function unquote(quoted: string): string {
  return quoted.slice(1, -1).replace(/\\(.)/gs, "$1");
}

/** In little-endian order and without leading zeros, as Java's `BitSet.toByteArray`. */
export function parseBits(text: string): Uint8Array {
  const first = text.indexOf("1");
  const count = first < 0 ? 0 : text.length - first;
  const bytes = Buffer.alloc(Math.ceil(count / 8));
  for (let bit = 0; bit < count; bit++) if (text[text.length - 1 - bit] === "1") bytes[bit >> 3]! |= 1 << (bit & 7);
  return bytes;
}

/** Converts an amount in any locale, such as `-$1,234.50`, to plain decimal text. `scale` is that of the locale. */
export function parseMoney(text: string, scale: number): string {
  const digits = text.replace(/\D/g, "").padStart(scale + 1, "0");
  const sign = /[-(]/.test(text) ? "-" : "";
  return scale === 0 ? sign + digits : `${sign}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
