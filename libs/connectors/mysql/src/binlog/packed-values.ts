// The storage formats of decimals and times (decimal2bin, mysys/my_time.cc).
import type { Instant } from "@moldau/connectors-change-capture";
import type { LocalDateTime } from "../columns/definition";
import type { ByteReader } from "../server/byte-reader";

/** The number of bytes for a group of up to nine digits. */
const BYTES_FOR_DIGITS = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];
/** The microseconds of a unit, by the number of bytes of a fraction. */
const MICROS_PER_UNIT = [0, 10_000, 100, 1];

/**
 * Returns a reader that decodes a DECIMAL to text. The digits are stored as big-endian groups of nine, counted from the
 * decimal point in both directions, so the outermost groups may be shorter. The first bit is inverted. A negative number also
 * has all its bits inverted.
 */
export function decimalReader({
  precision,
  scale,
}: {
  precision: number;
  scale: number;
}): (reader: ByteReader) => string {
  const groups = (digits: number): number[] => Array<number>(Math.floor(digits / 9)).fill(9);
  const integerGroups = [(precision - scale) % 9, ...groups(precision - scale)].filter(Boolean);
  const allGroups = [...integerGroups, ...groups(scale), scale % 9].filter(Boolean);
  return (reader) => {
    const inversion = reader.buffer[reader.offset]! & 0x80 ? 0 : 0xff;
    let text = "";
    for (let group = 0; group < allGroups.length; group++) {
      const digits = allGroups[group]!;
      let value = reader.byte() ^ inversion ^ (group === 0 ? 0x80 : 0);
      for (let left = BYTES_FOR_DIGITS[digits]! - 1; left > 0; left--)
        value = value * 256 + (reader.byte() ^ inversion);
      if (group === integerGroups.length) text = `${text || "0"}.`;
      if (text !== "") text += String(value).padStart(digits, "0");
      else if (value !== 0) text = String(value);
    }
    if (text === "") return "0";
    return inversion ? `-${text}` : text;
  };
}

/** From the highest bits: the year, the month in 4 bits, and the day in 5. */
export function readDate(reader: ByteReader): LocalDateTime {
  const packed = reader.uint(3);
  return { year: packed >> 9, month: (packed >> 5) & 15, day: packed & 31, micros: 0 };
}

export function readDateTime(reader: ByteReader, digits: number): LocalDateTime {
  return unpackDateTime(reader.uintBigEndian(5) - 2 ** 39, readFraction(reader, digits));
}

/** From the highest bits: the year times 13 plus the month, the day in 5 bits, and the time in 17. */
export function unpackDateTime(packed: number, micros: number): LocalDateTime {
  const date = Math.floor(packed / 2 ** 17);
  const months = date >> 5;
  const time = unpackTime(packed - date * 2 ** 17, micros);
  return { year: Math.floor(months / 13), month: months % 13, day: date & 31, micros: time };
}

export function readTimestamp(reader: ByteReader, digits: number): Instant {
  return { seconds: reader.uintBigEndian(4), micros: readFraction(reader, digits) };
}

/** The time and its fraction together are one signed number. */
export function readTime(reader: ByteReader, digits: number): number {
  const fractionBytes = (digits + 1) >> 1;
  const unit = 256 ** fractionBytes;
  const signed = reader.uintBigEndian(3 + fractionBytes) - 2 ** 23 * unit;
  const magnitude = Math.abs(signed);
  const micros = unpackTime(Math.floor(magnitude / unit), (magnitude % unit) * MICROS_PER_UNIT[fractionBytes]!);
  return signed < 0 ? -micros : micros;
}

/** Minutes and seconds have 6 bits each. */
export function unpackTime(packed: number, micros: number): number {
  return ((packed >> 12) * 3600 + ((packed >> 6) & 63) * 60 + (packed & 63)) * 1e6 + micros;
}

function readFraction(reader: ByteReader, digits: number): number {
  const bytes = (digits + 1) >> 1;
  return reader.uintBigEndian(bytes) * MICROS_PER_UNIT[bytes]!;
}
