// Decodes the values of the text protocol, in a session with UTF-8 and UTC.
import { epochDays } from "@moldau/connectors-change-capture";
import { type ColumnDefinition, kindOf, type LocalDateTime, type RawValue } from "./definition";

export type TextReader = (buffer: Buffer, start: number, end: number) => RawValue;

const MINUS = 0x2d;
const COLON = 0x3a;

export function textReader(column: ColumnDefinition): TextReader {
  switch (kindOf(column)) {
    case "integer":
    case "year":
      return readInteger;
    case "float": {
      const round = column.type === "float" ? Math.fround : (value: number) => value;
      return (buffer, start, end) => round(Number(buffer.toString("latin1", start, end)));
    }
    case "decimal":
      return column.zerofill
        ? (buffer, start, end) => buffer.toString("latin1", start, end).replace(/^0+(?=\d)/, "")
        : (buffer, start, end) => buffer.toString("latin1", start, end);
    case "date":
    case "datetime":
      return readDateTime;
    case "timestamp":
      return (buffer, start, end) => {
        const { year, month, day, micros } = readDateTime(buffer, start, end);
        const days = month === 0 ? 0 : epochDays(year, month, day);
        return { seconds: days * 86_400 + Math.floor(micros / 1e6), micros: micros % 1e6 };
      };
    case "time":
      return (buffer, start, end) =>
        buffer[start] === MINUS ? 0 - readMicros(buffer, start + 1, end) : readMicros(buffer, start, end);
    case "text":
    case "enum":
    case "set":
    case "json":
    case "address":
      return (buffer, start, end) => buffer.toString("utf8", start, end);
    case "bit":
    case "binary":
    case "geometry":
    case "vector":
    case "unknown":
      return (buffer, start, end) => buffer.subarray(start, end);
  }
}

function digits(buffer: Buffer, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at++) value = value * 10 + (buffer[at]! - 0x30);
  return value;
}

function readInteger(buffer: Buffer, start: number, end: number): number | bigint {
  if (end - start < 16) return buffer[start] === MINUS ? -digits(buffer, start + 1, end) : digits(buffer, start, end);
  const value = BigInt(buffer.toString("latin1", start, end));
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** `YYYY-MM-DD`, and optionally a time after a space. */
function readDateTime(buffer: Buffer, start: number, end: number): LocalDateTime {
  return {
    year: digits(buffer, start, start + 4),
    month: digits(buffer, start + 5, start + 7),
    day: digits(buffer, start + 8, start + 10),
    micros: end - start > 10 ? readMicros(buffer, start + 11, end) : 0,
  };
}

/** `HH:MM:SS` with two or three digits for the hours, and optionally a fraction. */
function readMicros(buffer: Buffer, start: number, end: number): number {
  const colon = start + (buffer[start + 2] === COLON ? 2 : 3);
  const minutes = digits(buffer, start, colon) * 60 + digits(buffer, colon + 1, colon + 3);
  const seconds = minutes * 60 + digits(buffer, colon + 4, colon + 6);
  const fractionDigits = end - (colon + 7);
  return seconds * 1e6 + (fractionDigits > 0 ? digits(buffer, colon + 7, end) * 10 ** (6 - fractionDigits) : 0);
}
