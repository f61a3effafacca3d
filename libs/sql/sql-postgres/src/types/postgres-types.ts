// PostgreSQL's types, and the one that stands for each type of a column.
import type { DataType } from "@moldau/rows";

export interface PostgresType {
  readonly oid: number;
  /** The name in `pg_type`. */
  readonly name: string;
  /** The name that `format_type` prints. */
  readonly sqlName: string;
  /** The size in bytes; -1 if it varies. */
  readonly length: number;
  readonly category: string;
  readonly arrayOid: number;
  readonly element?: PostgresType;
}

/** Each row has the name, the OID, the OID of its array type, the length, the `typcategory`, and the SQL name if that differs. */
const SCALARS = [
  ["bool", 16, 1000, 1, "B", "boolean"],
  ["bytea", 17, 1001, -1, "U"],
  ["name", 19, 1003, 64, "S"],
  ["int8", 20, 1016, 8, "N", "bigint"],
  ["int2", 21, 1005, 2, "N", "smallint"],
  ["int4", 23, 1007, 4, "N", "integer"],
  ["text", 25, 1009, -1, "S"],
  ["oid", 26, 1028, 4, "N"],
  ["json", 114, 199, -1, "U"],
  ["float4", 700, 1021, 4, "N", "real"],
  ["float8", 701, 1022, 8, "N", "double precision"],
  ["bpchar", 1042, 1014, -1, "S", "character"],
  ["varchar", 1043, 1015, -1, "S", "character varying"],
  ["date", 1082, 1182, 4, "D"],
  ["time", 1083, 1183, 8, "D", "time without time zone"],
  ["timestamp", 1114, 1115, 8, "D", "timestamp without time zone"],
  ["timestamptz", 1184, 1185, 8, "D", "timestamp with time zone"],
  ["interval", 1186, 1187, 16, "T"],
  ["numeric", 1700, 1231, -1, "N"],
  ["uuid", 2950, 2951, 16, "U"],
  ["jsonb", 3802, 3807, -1, "U"],
] as const;

export type ScalarName = (typeof SCALARS)[number][0];

export const TYPES: readonly PostgresType[] = SCALARS.flatMap(([name, oid, arrayOid, length, category, sqlName]) => {
  const element = { name, oid, arrayOid, length, category, sqlName: sqlName ?? name };
  const names = { name: `_${name}`, sqlName: `${element.sqlName}[]` };
  return [element, { ...names, oid: arrayOid, arrayOid: 0, length: -1, category: "A", element }];
});

const BY_OID = new Map(TYPES.map((type) => [type.oid, type]));
const BY_NAME = new Map(TYPES.flatMap((type) => [type.name, type.sqlName].map((name) => [name, type])));

export const typeOfOid = (oid: number) => BY_OID.get(oid);
export const typeOfName = (name: string) => BY_NAME.get(name);

/** A type modifier counts the header of a value. */
const HEADER_BYTES = 4;

export function postgresTypeOf(type: DataType): PostgresType {
  const isList = type.kind === "ARRAY" && type.element.kind !== "ARRAY";
  return BY_NAME.get(isList ? `_${scalarNameOf(type.element)}` : scalarNameOf(type))!;
}

/** PostgreSQL has no maps, anonymous structs or arrays of arrays with different lengths, so they are JSON. */
export function scalarNameOf(type: DataType): ScalarName {
  switch (type.kind) {
    case "BOOLEAN":
      return "bool";
    case "INTEGER":
      return "int4";
    case "BIGINT":
      return type.meaning === undefined ? "int8" : "interval";
    case "DOUBLE":
      return type.isReal ? "float4" : "float8";
    case "DECIMAL":
      return "numeric";
    case "STRING":
      if (type.meaning === "json") return "jsonb";
      if (type.meaning === "uuid") return "uuid";
      return type.paddedTo === undefined ? "text" : "bpchar";
    case "BYTES":
      return "bytea";
    case "DATE":
      return "date";
    case "TIME":
    case "TIME(6)":
      return "time";
    case "TIMESTAMP":
    case "TIMESTAMP(6)":
      return type.isLocal ? "timestamp" : "timestamptz";
    case "ARRAY":
    case "MAP":
    case "STRUCT":
      return "json";
  }
}

/** -1 for a type without a length or a fixed scale. */
export function modifierOf(type: DataType): number {
  if (type.kind === "DECIMAL") return type.hasVariableScale ? -1 : (type.precision << 16) + type.scale + HEADER_BYTES;
  return type.kind === "STRING" && typeof type.paddedTo === "number" ? type.paddedTo + HEADER_BYTES : -1;
}

/** PostgreSQL's `format_type`. */
export function formatPostgresType(oid: number, modifier: number): string {
  const { name, sqlName = "???" } = BY_OID.get(oid) ?? {};
  const size = modifier - HEADER_BYTES;
  if (size < 0) return sqlName;
  return name === "numeric" ? `numeric(${size >> 16},${size & 0xffff})` : `${sqlName}(${size})`;
}
