// Most strings between roles are topic ids and method names: short, ASCII and recurring. For them, a loop costs less than a call into
// Node's UTF-8 codec.

const LENGTH_MAX = 32;
const SLOTS = 1024;
/** A cache of decoded strings. Each slot holds the latest string that had its hash. */
const recent = Array<string>(SLOTS).fill("");

export function isShortAscii(value: string): boolean {
  if (value.length > LENGTH_MAX) return false;
  for (let i = 0; i < value.length; i++) if (value.charCodeAt(i) >= 0x80) return false;
  return true;
}

/** Decodes UTF-8. A recurring string is the same object each time, so a map need not hash it again. */
export function decodeString(bytes: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length < 3 || length > LENGTH_MAX) return bytes.toString("utf8", start, end);
  // The hash takes only three bytes, because the string in the slot is compared in full anyway.
  const slot = (bytes[start]! * 961 + bytes[start + 1]! * 31 + bytes[end - 2]!) % SLOTS;
  const known = recent[slot]!;
  if (known.length === length) {
    let same = 0;
    while (same < length && known.charCodeAt(same) === bytes[start + same]) same++;
    if (same === length) return known;
  }
  const value = bytes.toString("utf8", start, end);
  if (isShortAscii(value)) recent[slot] = value;
  return value;
}
