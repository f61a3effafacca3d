// The TABLE_MAP event, which describes a table before each statement that changes it.
import type { TableId } from "@moldau/connectors-change-capture";
import type { Flavor } from "../config";
import { ByteReader } from "../server/byte-reader";

/** enum_field_types. The three `old` types are from before MySQL 5.6.4. */
export const FieldType = {
  tinyint: 1,
  smallint: 2,
  int: 3,
  float: 4,
  double: 5,
  oldTimestamp: 7,
  bigint: 8,
  mediumint: 9,
  date: 10,
  oldTime: 11,
  oldDatetime: 12,
  year: 13,
  varchar: 15,
  bit: 16,
  timestamp: 17,
  datetime: 18,
  time: 19,
  compressedBlob: 140,
  compressedVarchar: 141,
  vector: 242,
  json: 245,
  decimal: 246,
  enum: 247,
  set: 248,
  blob: 252,
  char: 254,
  geometry: 255,
} as const;

/** The optional fields need `binlog_row_metadata=FULL`. */
export interface MappedColumn {
  type: number;
  /**
   * The most bytes of a CHAR or VARCHAR; the bytes of an ENUM, a SET, or the length before a BLOB; the bits of a BIT; the
   * precision of a DECIMAL; the fractional digits of a time.
   */
  size: number;
  scale: number;
  nullable: boolean;
  name?: string;
  unsigned?: boolean;
  collationId?: number;
  members?: Buffer[];
  geometryType?: number;
}

export interface TableMap {
  readonly columns: readonly MappedColumn[];
  /** The indexes of the primary key's columns. */
  readonly primaryKey: readonly number[];
}

/** The optional fields at the end of the event (Table_map_event::Optional_metadata_field_type). */
const Optional = {
  signedness: 1,
  defaultCharset: 2,
  columnCharset: 3,
  columnName: 4,
  setMembers: 5,
  enumMembers: 6,
  geometryType: 7,
  primaryKey: 8,
  primaryKeyWithPrefix: 9,
  enumAndSetDefaultCharset: 10,
  enumAndSetColumnCharset: 11,
} as const;

const T = FieldType;
const NUMERIC: number[] = [T.tinyint, T.smallint, T.mediumint, T.int, T.bigint, T.float, T.double, T.decimal, T.year];
const CHARACTER: number[] = [T.char, T.varchar, T.blob, T.compressedVarchar, T.compressedBlob, T.vector];
const WITH_SIZE_BYTE: number[] = [
  ...[T.float, T.double, T.timestamp, T.datetime, T.time],
  ...[T.blob, T.compressedBlob, T.json, T.geometry, T.vector],
];

/** Where the names of the database and of the table start, after the table's number and the flags. */
export const NAMES_START = 8;

/** Returns the offset after the two names. Each has a byte for its length, and a final zero. */
export function namesEnd(body: Buffer): number {
  const second = NAMES_START + body[NAMES_START]! + 2;
  return second + body[second]! + 2;
}

export function parseTableId(body: Buffer): TableId {
  const reader = new ByteReader(body, NAMES_START);
  const namespace = reader.text(reader.byte());
  reader.skip(1);
  return { namespace, name: reader.text(reader.byte()) };
}

export function parseTableMap(body: Buffer, flavor: Flavor): TableMap {
  const reader = new ByteReader(body, namesEnd(body));
  const types = reader.bytes(reader.packed());
  const metadata = new ByteReader(reader.bytes(reader.packed()));
  const nullable = reader.bytes((types.length + 7) >> 3);
  const columns = [...types].map((type, index): MappedColumn => {
    return { scale: 0, size: 0, type, ...readMetadata(type, metadata), nullable: isSet(nullable, index, "lowest") };
  });

  const ofTypes = (...wanted: number[]): MappedColumn[] => columns.filter(({ type }) => wanted.includes(type));
  const characterColumns = ofTypes(...CHARACTER, ...(flavor === "mariadb" ? [T.geometry] : []));
  const primaryKey: number[] = [];
  while (reader.remaining > 0) {
    const id = reader.byte();
    const field = new ByteReader(reader.bytes(reader.packed()));
    const bytes = (): Buffer => field.bytes(field.packed());
    switch (id) {
      case Optional.signedness:
        ofTypes(...NUMERIC).forEach((column, index) => (column.unsigned = isSet(field.buffer, index, "highest")));
        break;
      case Optional.defaultCharset:
      case Optional.enumAndSetDefaultCharset: {
        const subset = id === Optional.defaultCharset ? characterColumns : ofTypes(T.enum, T.set);
        const usual = field.packed();
        for (const column of subset) column.collationId = usual;
        while (field.remaining > 0) subset[field.packed()]!.collationId = field.packed();
        break;
      }
      case Optional.columnCharset:
      case Optional.enumAndSetColumnCharset:
        for (const column of id === Optional.columnCharset ? characterColumns : ofTypes(T.enum, T.set))
          column.collationId = field.packed();
        break;
      case Optional.columnName:
        for (const column of columns) column.name = bytes().toString();
        break;
      case Optional.setMembers:
      case Optional.enumMembers:
        for (const column of ofTypes(id === Optional.setMembers ? T.set : T.enum)) {
          column.members = Array.from({ length: field.packed() }, bytes);
        }
        break;
      case Optional.geometryType:
        for (const column of ofTypes(T.geometry)) column.geometryType = field.packed();
        break;
      case Optional.primaryKey:
      case Optional.primaryKeyWithPrefix:
        while (field.remaining > 0) {
          primaryKey.push(field.packed());
          // The length of the indexed prefix.
          if (id === Optional.primaryKeyWithPrefix) field.packed();
        }
    }
  }
  return { columns, primaryKey };
}

/** Whether the map has the signs of numbers and the character sets of text, which MariaDB's binlog_row_metadata=NO_LOG leaves out. */
export function hasTypeDetails({ columns }: TableMap): boolean {
  return columns.every(({ type, unsigned, collationId }) =>
    NUMERIC.includes(type) ? unsigned !== undefined : !CHARACTER.includes(type) || collationId !== undefined,
  );
}

function readMetadata(type: number, reader: ByteReader): Partial<MappedColumn> {
  if (WITH_SIZE_BYTE.includes(type)) return { size: reader.byte() };
  if (type === T.varchar || type === T.compressedVarchar) return { size: reader.uint(2) };
  if (type === T.bit) return { size: reader.byte() + 8 * reader.byte() };
  if (type === T.decimal) return { size: reader.byte(), scale: reader.byte() };
  if (type !== T.char) return {};
  // The first byte is the real type (CHAR, ENUM or SET), with two more bits of the size inverted into it.
  const first = reader.byte();
  return { type: first | 0x30, size: (((first & 0x30) ^ 0x30) << 4) | reader.byte() };
}

function isSet(bitmap: Buffer, index: number, firstBit: "lowest" | "highest"): boolean {
  return (bitmap[index >> 3]! & (firstBit === "lowest" ? 1 << (index & 7) : 0x80 >> (index & 7))) !== 0;
}
