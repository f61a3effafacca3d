import type { Instant, TableId } from "@moldau/connectors-change-capture";

export interface ColumnDefinition {
  readonly name: string;
  /** In lower case and without arguments, such as `varchar`. */
  readonly type: string;
  readonly unsigned?: boolean | undefined;
  readonly zerofill?: boolean | undefined;
  /** The first argument of the type: a length, a precision, or the fractional digits of a time. */
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
  /** The members of an ENUM or a SET. */
  readonly members?: readonly string[] | undefined;
  readonly charset?: string | undefined;
  readonly collation?: string | undefined;
  readonly nullable: boolean;
  /** A constant default, as the text protocol would send it. */
  readonly default?: Buffer | undefined;
  readonly defaultsToNow?: boolean | undefined;
  readonly autoIncremented?: boolean | undefined;
  readonly generated?: boolean | undefined;
}

export interface TableDefinition extends TableId {
  readonly columns: readonly ColumnDefinition[];
  readonly primaryKey: readonly string[];
  /** How many columns MariaDB has added for unique indexes on long values. Only the binlog shows them. */
  readonly hiddenColumns?: number | undefined;
  /** Whether MariaDB keeps the history of its rows in it. Only the catalog shows that. */
  readonly isVersioned?: boolean;
  readonly charset?: string | undefined;
}

/** The value of a DATE or a DATETIME. Month and day can be zero. */
export interface LocalDateTime {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  /** The time since midnight. */
  readonly micros: number;
}

/** What a snapshot and the binlog both decode a value to, before the connector's configuration applies. */
export interface RawValues {
  integer: number | bigint;
  year: number;
  float: number;
  decimal: string;
  /** The bits, with the most significant byte first. */
  bit: Buffer;
  date: LocalDateTime;
  datetime: LocalDateTime;
  /** The epoch itself stands for `0000-00-00 00:00:00`. */
  timestamp: Instant;
  /** Microseconds. */
  time: number;
  text: string;
  enum: string;
  set: string;
  json: string;
  /** MariaDB's UUID, INET4 and INET6. */
  address: string;
  binary: Buffer;
  /** The SRID in 4 bytes, and then the well-known binary form. */
  geometry: Buffer;
  /** Floats of 4 bytes, with the least significant byte first. */
  vector: Buffer;
  unknown: Buffer;
}

export type Kind = keyof RawValues;
export type RawValue = RawValues[Kind] | null;
export type RawRow = readonly RawValue[];

const typesByKind = {
  integer: ["tinyint", "smallint", "mediumint", "int", "bigint"],
  float: ["float", "double"],
  text: ["char", "varchar", "tinytext", "text", "mediumtext", "longtext"],
  binary: ["binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob"],
  address: ["uuid", "inet4", "inet6"],
  vector: ["vector"],
  geometry: [
    ...["geometry", "point", "linestring", "polygon", "multipoint", "multilinestring", "multipolygon"],
    ...["geometrycollection", "geomcollection"],
  ],
};
const ownKinds = ["year", "decimal", "bit", "date", "datetime", "timestamp", "time", "enum", "set", "json"] as const;
const kinds = new Map<string, Kind>([
  ...Object.entries(typesByKind).flatMap(([kind, types]) => types.map((type) => [type, kind as Kind] as const)),
  ...ownKinds.map((kind) => [kind, kind] as const),
]);

/** The types of geometries, by their code in the binlog. */
export const geometryTypes: readonly string[] = typesByKind.geometry;

export function kindOf({ type }: ColumnDefinition): Kind {
  return kinds.get(type) ?? "unknown";
}

/** Returns the type as Debezium names it, such as `INT UNSIGNED`. */
export function typeNameOf({ type, unsigned, zerofill }: ColumnDefinition): string {
  return `${type.toUpperCase()}${unsigned ? " UNSIGNED" : ""}${zerofill ? " ZEROFILL" : ""}`;
}
