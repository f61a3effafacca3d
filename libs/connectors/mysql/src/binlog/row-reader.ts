// Decodes the row images of a rows event.
import { SocketAddress } from "node:net";
import { inflateRawSync, inflateSync } from "node:zlib";
import { textDecoder } from "../columns/charsets";
import { type ColumnDefinition, kindOf, type RawRow, type RawValue } from "../columns/definition";
import type { ByteReader } from "../server/byte-reader";
import { formatBinaryJson } from "./binary-json";
import { EVENT_BYTES_MAX } from "./events";
import { formatUuid } from "./gtids";
import { decimalReader, readDate, readDateTime, readTime, readTimestamp } from "./packed-values";
import { FieldType, type MappedColumn } from "./table-map";

type ValueReader = (reader: ByteReader) => RawValue;
type BytesDecoder = (buffer: Buffer, start: number, end: number) => RawValue;

/**
 * Returns a function that reads one row image: a bitmap of nulls, and then the other values. `definitions` has a gap for each
 * column whose value is not needed.
 */
export function rowReader(
  columns: readonly MappedColumn[],
  definitions: readonly (ColumnDefinition | undefined)[],
): (reader: ByteReader) => RawRow {
  const readers = columns.map((column, index) => valueReader(column, definitions[index]));
  const bitmapBytes = (columns.length + 7) >> 3;
  return (reader) => {
    const nulls = reader.skip(bitmapBytes);
    const row = new Array<RawValue>(readers.length);
    for (let index = 0; index < readers.length; index++) {
      const isNull = reader.buffer[nulls + (index >> 3)]! & (1 << (index & 7));
      row[index] = isNull ? null : readers[index]!(reader);
    }
    return row;
  };
}

function valueReader({ type, size, scale }: MappedColumn, column: ColumnDefinition | undefined): ValueReader {
  const members = column?.members ?? [];
  switch (type) {
    case FieldType.tinyint:
      return integerReader(1, column);
    case FieldType.smallint:
      return integerReader(2, column);
    case FieldType.mediumint:
      return integerReader(3, column);
    case FieldType.int:
      return integerReader(4, column);
    case FieldType.bigint:
      return bigintReader(column);
    case FieldType.float:
      return (reader) => reader.buffer.readFloatLE(reader.skip(4));
    case FieldType.double:
      return (reader) => reader.buffer.readDoubleLE(reader.skip(8));
    case FieldType.decimal:
      return decimalReader({ precision: size, scale });
    case FieldType.bit:
      return (reader) => reader.bytes((size + 7) >> 3);
    case FieldType.year:
      return (reader) => {
        const since1900 = reader.byte();
        return since1900 === 0 ? 0 : 1900 + since1900;
      };
    case FieldType.date:
      return readDate;
    case FieldType.datetime:
      return (reader) => readDateTime(reader, size);
    case FieldType.timestamp:
      return (reader) => readTimestamp(reader, size);
    case FieldType.time:
      return (reader) => readTime(reader, size);
    case FieldType.enum:
      // Zero is the empty string that replaces an invalid value.
      return (reader) => members[reader.uint(size) - 1] ?? "";
    case FieldType.set:
      return (reader) => {
        const start = reader.skip(size);
        return members.filter((_, bit) => reader.buffer[start + (bit >> 3)]! & (1 << (bit & 7))).join(",");
      };
    case FieldType.char:
    case FieldType.varchar:
      return sizedReader(size > 255 ? 2 : 1, bytesDecoder(column));
    case FieldType.blob:
    case FieldType.json:
    case FieldType.geometry:
    case FieldType.vector:
      return sizedReader(size, bytesDecoder(column));
    case FieldType.compressedVarchar:
      return sizedReader(size > 255 ? 2 : 1, inflating(bytesDecoder(column)));
    case FieldType.compressedBlob:
      return sizedReader(size, inflating(bytesDecoder(column)));
    default:
      throw new Error(`The binlog has a column of the unknown type ${type}. Add its table to table.exclude.list.`);
  }
}

function integerReader(bytes: number, column: ColumnDefinition | undefined): ValueReader {
  return column?.unsigned
    ? (reader) => reader.uint(bytes)
    : (reader) => reader.buffer.readIntLE(reader.skip(bytes), bytes);
}

function bigintReader(column: ColumnDefinition | undefined): ValueReader {
  const unsigned = column?.unsigned;
  return (reader) => {
    const { buffer } = reader;
    const at = reader.skip(8);
    const high = unsigned ? buffer.readUInt32LE(at + 4) : buffer.readInt32LE(at + 4);
    const value = high * 2 ** 32 + buffer.readUInt32LE(at);
    if (Number.isSafeInteger(value)) return value;
    return unsigned ? buffer.readBigUInt64LE(at) : buffer.readBigInt64LE(at);
  };
}

function sizedReader(lengthBytes: number, decode: BytesDecoder): ValueReader {
  return (reader) => decode(reader.buffer, reader.skip(reader.uint(lengthBytes)), reader.offset);
}

function bytesDecoder(column: ColumnDefinition | undefined): BytesDecoder {
  if (column === undefined) return () => null;
  if (kindOf(column) === "text") return textDecoder(column.charset ?? "utf8");
  // The binlog omits the zeros at the end of a value of fixed length.
  const padded = (length: number | undefined, format: (bytes: Buffer) => RawValue): BytesDecoder => {
    return (buffer, start, end) => format(Buffer.concat([buffer.subarray(start, end)], length));
  };
  switch (column.type) {
    case "json":
      return (buffer, start, end) => formatBinaryJson(buffer.subarray(start, end));
    case "binary":
      return padded(column.length, (bytes) => bytes);
    case "uuid":
      return padded(16, (bytes) => formatUuid(bytes, 0));
    case "inet4":
      return padded(4, (bytes) => bytes.join("."));
    case "inet6":
      return padded(16, (bytes) => {
        return new SocketAddress({ address: bytes.toString("hex").match(/.{4}/g)!.join(":"), family: "ipv6" }).address;
      });
    default:
      return (buffer, start, end) => buffer.subarray(start, end);
  }
}

/** MariaDB's COMPRESSED columns. The first byte is zero, or has the size of the length and a flag for raw deflate. */
function inflating(decode: BytesDecoder): BytesDecoder {
  return (buffer, start, end) => {
    const header = start === end ? 0 : buffer[start]!;
    if (header === 0) return decode(buffer, Math.min(start + 1, end), end);
    const inflate = header & 8 ? inflateRawSync : inflateSync;
    const bytes = inflate(buffer.subarray(start + 1 + (header & 7), end), { maxOutputLength: EVENT_BYTES_MAX });
    return decode(bytes, 0, bytes.length);
  };
}
