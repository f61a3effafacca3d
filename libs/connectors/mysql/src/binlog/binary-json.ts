// MySQL's binary JSON (sql-common/json_binary.h), as text without spaces.
import { formatMicros } from "@moldau/rows";
import { formatDate, formatDateTime } from "../columns/format-times";
import { ByteReader } from "../server/byte-reader";
import { decimalReader, unpackDateTime, unpackTime } from "./packed-values";
import { FieldType } from "./table-map";

const Type = {
  smallObject: 0,
  largeObject: 1,
  smallArray: 2,
  largeArray: 3,
  literal: 4,
  int16: 5,
  uint16: 6,
  int32: 7,
  uint32: 8,
  int64: 9,
  uint64: 10,
  double: 11,
  string: 12,
  opaque: 15,
} as const;

const LITERALS = ["null", "true", "false"];

export function formatBinaryJson(document: Buffer): string {
  // INSERT IGNORE stores an empty document in a column that allows no nulls.
  return document.length === 0 ? "null" : formatValue(document, document[0]!, 1);
}

function formatValue(document: Buffer, type: number, at: number): string {
  switch (type) {
    case Type.smallObject:
    case Type.largeObject:
    case Type.smallArray:
    case Type.largeArray:
      return formatContainer(document, type, at);
    case Type.literal:
      return LITERALS[document[at]!]!;
    case Type.int16:
      return String(document.readInt16LE(at));
    case Type.uint16:
      return String(document.readUInt16LE(at));
    case Type.int32:
      return String(document.readInt32LE(at));
    case Type.uint32:
      return String(document.readUInt32LE(at));
    case Type.int64:
      return String(document.readBigInt64LE(at));
    case Type.uint64:
      return String(document.readBigUInt64LE(at));
    case Type.double: {
      const text = String(document.readDoubleLE(at)).replace("e+", "e");
      return /[.e]/.test(text) ? text : `${text}.0`;
    }
    case Type.string:
      return JSON.stringify(sizedBytes(document, at).toString());
    case Type.opaque:
      return formatOpaque(document[at]!, sizedBytes(document, at + 1));
    default:
      throw new RangeError(`A JSON document in the binlog has a value of the unknown type ${type}.`);
  }
}

/** A container has a count, a size, an entry for each key, and an entry for each value. Offsets are relative to the count. */
function formatContainer(document: Buffer, type: number, start: number): string {
  const width = type === Type.largeObject || type === Type.largeArray ? 4 : 2;
  const isObject = type <= Type.largeObject;
  const inlinedTypeMax = width === 4 ? Type.uint32 : Type.uint16;
  const count = document.readUIntLE(start, width);
  let keyEntry = start + 2 * width;
  let valueEntry = keyEntry + (isObject ? count * (width + 2) : 0);
  let text = "";
  for (let index = 0; index < count; index++, keyEntry += width + 2, valueEntry += width + 1) {
    if (index > 0) text += ",";
    if (isObject) {
      const key = start + document.readUIntLE(keyEntry, width);
      text += `${JSON.stringify(document.toString("utf8", key, key + document.readUInt16LE(keyEntry + width)))}:`;
    }
    const valueType = document[valueEntry]!;
    const isInlined = valueType >= Type.literal && valueType <= inlinedTypeMax;
    const at = isInlined ? valueEntry + 1 : start + document.readUIntLE(valueEntry + 1, width);
    text += formatValue(document, valueType, at);
  }
  return isObject ? `{${text}}` : `[${text}]`;
}

/** The length comes first, with 7 bits in each byte. */
function sizedBytes(document: Buffer, at: number): Buffer {
  const reader = new ByteReader(document, at);
  let length = 0;
  for (let factor = 1, byte = 0x80; byte & 0x80; factor *= 128) {
    byte = reader.byte();
    length += (byte & 0x7f) * factor;
  }
  return reader.bytes(length);
}

/** A value of an SQL type, as the server prints it. */
function formatOpaque(fieldType: number, bytes: Buffer): string {
  /** Splits a packed date or time into its whole part and its microseconds, which are the low 24 bits. */
  const packed = (): [number, number] => {
    const signed = bytes.readBigInt64LE(0);
    const magnitude = signed < 0n ? -signed : signed;
    return [Number(magnitude >> 24n), Number(magnitude & 0xff_ffffn)];
  };
  switch (fieldType) {
    case FieldType.decimal:
      return decimalReader({ precision: bytes[0]!, scale: bytes[1]! })(new ByteReader(bytes, 2));
    case FieldType.date:
      return `"${formatDate(unpackDateTime(...packed()))}"`;
    case FieldType.oldDatetime:
    case FieldType.oldTimestamp:
      return `"${formatDateTime(unpackDateTime(...packed()))}"`;
    case FieldType.oldTime:
      return `"${formatMicros((bytes[7]! & 0x80 ? -1 : 1) * unpackTime(...packed()))}"`;
    default:
      return `"base64:type${fieldType}:${bytes.toString("base64")}"`;
  }
}
