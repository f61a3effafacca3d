/**
 * Packs a table of whole numbers from 0 to 2^53, given row by row. Each number is stored as a varint of its difference from the
 * row above, so that ascending offsets and similar times take one or two bytes. The format is for memory only.
 */
export function packRows(values: readonly number[], columns: number): Uint8Array {
  const bytes: number[] = [];
  for (let i = 0; i < values.length; i++) {
    const delta = values[i]! - (i < columns ? 0 : values[i - columns]!);
    // The sign has a bit of its own, because zigzag encoding would exceed 2^53.
    let byte = (Math.abs(delta) % 64) | (delta < 0 ? 64 : 0);
    for (let rest = Math.floor(Math.abs(delta) / 64); rest > 0; rest = Math.floor(rest / 128)) {
      bytes.push(byte | 128);
      byte = rest % 128;
    }
    bytes.push(byte);
  }
  return new Uint8Array(bytes);
}

/** The inverse of `packRows`. */
export function unpackRows(bytes: Uint8Array, columns: number): number[] {
  const values: number[] = [];
  for (let at = 0; at < bytes.length; at++) {
    const isNegative = (bytes[at]! & 64) !== 0;
    let size = bytes[at]! & 63;
    for (let scale = 64; bytes[at]! >= 128; scale *= 128) size += (bytes[++at]! & 127) * scale;
    const above = values.length < columns ? 0 : values[values.length - columns]!;
    values.push(isNegative ? above - size : above + size);
  }
  return values;
}
