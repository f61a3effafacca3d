// Finds the members `op` (the operation) and `after` (the new row) in the JSON of a Debezium change event, without parsing the
// rest, which is most of it. Of the other members, only the quotes and brackets are checked.
import { parseBytes } from "./connect-json";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COLON = 0x3a;
const COMMA = 0x2c;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const [OP, AFTER] = [Buffer.from('"op"'), Buffer.from('"after"')];
const NOT_FOUND = -1;

/** Returns undefined unless the bytes are an object with both members, and without spaces or escapes around its names. */
export function eventMembersOf(bytes: Buffer): { op: unknown; after: unknown } | undefined {
  if (bytes[0] !== OPEN_OBJECT) return undefined;
  let op: Buffer | undefined;
  let after: Buffer | undefined;
  let at = 0;
  do {
    const name = at + 1;
    const colon = bytes[name] === QUOTE ? endOfName(bytes, name) : NOT_FOUND;
    if (colon === NOT_FOUND || bytes[colon] !== COLON) return undefined;
    at = endOfValue(bytes, colon + 1);
    if (at === NOT_FOUND) return undefined;
    if (hasAt(bytes, name, OP)) op = bytes.subarray(colon + 1, at);
    else if (hasAt(bytes, name, AFTER)) after = bytes.subarray(colon + 1, at);
  } while (bytes[at] === COMMA);
  if (!op || !after || at !== bytes.length - 1 || bytes[at] !== CLOSE_OBJECT) return undefined;
  try {
    return { op: parseBytes(op), after: parseBytes(after) };
  } catch {
    // The caller then parses the whole text, so that the error names the right position.
    return undefined;
  }
}

function hasAt(bytes: Buffer, start: number, part: Buffer): boolean {
  for (let index = 0; index < part.length; index++) if (bytes[start + index] !== part[index]) return false;
  return true;
}

/** The position after the closing quote. */
function endOfName(bytes: Buffer, start: number): number {
  for (let at = start + 1; at < bytes.length && bytes[at] !== BACKSLASH; at++) if (bytes[at] === QUOTE) return at + 1;
  return NOT_FOUND;
}

/** The position of the comma or the bracket after a value. */
function endOfValue(bytes: Buffer, start: number): number {
  const { length } = bytes;
  let depth = 0;
  for (let at = start; at < length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      for (at++; at < length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++;
    else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      if (depth-- === 0) return at;
    } else if (byte === COMMA && depth === 0) return at;
  }
  return NOT_FOUND;
}
