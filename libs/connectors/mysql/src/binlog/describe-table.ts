/**
 * Reconstructs the definition that a table had when a binlog event was written. The table map event that precedes the rows
 * decides the columns and their types. The catalog, which may be newer, adds what the map lacks, such as defaults, for each
 * column whose type still matches.
 */
import { ConfigError } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import { textDecoder } from "../columns/charsets";
import { type ColumnDefinition, geometryTypes, kindOf, type TableDefinition } from "../columns/definition";
import type { Charset } from "../server/catalog";
import { FieldType, type MappedColumn, type TableMap } from "./table-map";

export interface Sources {
  readonly map: TableMap;
  /** The catalog's present definition. The table may have changed or disappeared since the event. */
  readonly current: TableDefinition | undefined;
  readonly charsets: ReadonlyMap<number, Charset>;
}

const typeNames = new Map<number, string>(Object.entries(FieldType).map(([name, code]) => [code, name]));
/** The prefix of a BLOB or TEXT type's name, by the number of bytes of its length. */
const BLOB_PREFIXES = ["", "tiny", "", "medium", "long"];
const ADDRESS_BYTES: Readonly<Record<string, number>> = { uuid: 16, inet6: 16, inet4: 4 };

export function hasColumnNames({ columns }: TableMap): boolean {
  return columns[0]?.name !== undefined;
}

/** The result has the first columns of the map. Any further ones are hidden columns of the server. @throws ConfigError */
export function describeTable(id: TableId, { map, current, charsets }: Sources): TableDefinition {
  if (map.columns.some(({ type }) => typeNames.get(type)?.startsWith("old"))) {
    throw new ConfigError(
      `${qualifiedName(id)} stores times in the format from before MySQL 5.6.4. ` +
        "Run ALTER TABLE … FORCE with mysql56_temporal_format=ON, and delete the connector's offsets.",
    );
  }
  const logged = map.columns.map((column) => describeColumn(column, charsets));
  if (!hasColumnNames(map)) {
    const fits = (column: ColumnDefinition, index: number): boolean => isStoredAlike(column, logged[index]!);
    if (current?.columns.length === logged.length && current.columns.every(fits)) return current;
    throw new ConfigError(
      `A change of ${qualifiedName(id)} was logged without binlog_row_metadata=FULL, and the table has been altered or dropped since. ` +
        "Make that setting permanent, and delete the connector's offsets to take a new snapshot.",
    );
  }

  const known = new Map(current?.columns.map((column) => [column.name, column]));
  // MariaDB adds these columns for unique indexes on long values.
  while (/^DB_ROW_HASH_\d+$/.test(logged.at(-1)!.name) && !known.has(logged.at(-1)!.name)) logged.pop();
  const columns = logged.map((column) => {
    const inCatalog = known.get(column.name);
    if (inCatalog === undefined || !isSameType(inCatalog, column)) return column;
    return { ...inCatalog, nullable: column.nullable, members: column.members, charset: column.charset };
  });
  return { ...id, columns, primaryKey: map.primaryKey.flatMap((index) => columns[index]?.name ?? []) };
}

function describeColumn(column: MappedColumn, charsets: Sources["charsets"]): ColumnDefinition {
  const { name = "", nullable, size } = column;
  const charset = column.collationId === undefined ? undefined : charsets.get(column.collationId);
  if (column.collationId !== undefined && charset === undefined) {
    throw new Error(`The server does not know the collation ${column.collationId} of the column ${name}.`);
  }
  const isText = charset !== undefined && charset.name !== "binary";
  const base = { name, nullable, charset: isText ? charset.name : undefined };
  const characters = Math.floor(size / (charset?.bytesPerCharacterMax ?? 1));
  const type = typeNames.get(column.type) ?? `number ${column.type}`;
  switch (column.type) {
    case FieldType.char:
      return { ...base, type: isText ? "char" : "binary", length: characters };
    case FieldType.varchar:
    case FieldType.compressedVarchar:
      return { ...base, type: isText ? "varchar" : "varbinary", length: characters };
    case FieldType.blob:
    case FieldType.compressedBlob:
      return { ...base, type: `${BLOB_PREFIXES[size]}${isText ? "text" : "blob"}` };
    case FieldType.enum:
    case FieldType.set: {
      const decode = textDecoder(charset?.name ?? "utf8");
      return { ...base, type, members: column.members?.map((bytes) => decode(bytes, 0, bytes.length)) };
    }
    case FieldType.geometry:
      return { ...base, type: geometryTypes[column.geometryType ?? 0] ?? type };
    case FieldType.decimal:
      return { ...base, type, unsigned: column.unsigned, length: size, scale: column.scale };
    case FieldType.bit:
    case FieldType.timestamp:
    case FieldType.datetime:
    case FieldType.time:
      return { ...base, type, length: size || undefined };
    default:
      return { ...base, type, unsigned: column.unsigned && column.type !== FieldType.year };
  }
}

function isSameType(inCatalog: ColumnDefinition, logged: ColumnDefinition): boolean {
  if (!isStoredAlike(inCatalog, logged) || Boolean(inCatalog.unsigned) !== Boolean(logged.unsigned)) return false;
  return inCatalog.type === logged.type || (kindOf(inCatalog) === "address" && logged.type === "binary");
}

/** Compares only what every table map has, whatever `binlog_row_metadata` is. */
function isStoredAlike(inCatalog: ColumnDefinition, logged: ColumnDefinition): boolean {
  // The map lacks the number of dimensions.
  if (logged.type === "vector") return inCatalog.type === "vector";
  const storageOf = (column: ColumnDefinition): string => {
    const kind = kindOf(column);
    if (kind === "address") return "binary";
    if (kind === "text") return column.type.replace("char", "binary").replace("text", "blob");
    if (kind === "geometry") return kind;
    const hasSize = ["decimal", "bit", "timestamp", "datetime", "time"].includes(kind);
    return hasSize ? `${kind}(${column.length ?? 0},${column.scale ?? 0})` : column.type;
  };
  return (
    storageOf(inCatalog) === storageOf(logged) && (ADDRESS_BYTES[inCatalog.type] ?? logged.length) === logged.length
  );
}
