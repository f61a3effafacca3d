// A schema can say more about a value than its column type does, for example that a BIGINT holds microseconds. Types are
// stored in the SQL catalog, so these annotations are not properties. Instead, the `with…` functions return a copy of the
// type, and WeakMaps hold the annotations of that object. They are lost when the type is copied or serialized.
import {
  avroLogicalType,
  type ConnectSchema,
  type DatabaseMeaning,
  type DataType,
  type LogicalType,
  logicalTypeOf,
  RANGE_KINDS,
} from "@moldau/rows";

/** Avro's names for logical types, and `float` for a DOUBLE that was written with 32 bits. */
const MEANINGS = [
  "float",
  "uuid",
  "time-micros",
  "time-nanos",
  "timestamp-micros",
  "timestamp-nanos",
  "local-timestamp-millis",
  "local-timestamp-micros",
  "local-timestamp-nanos",
] as const;

export type Meaning = (typeof MEANINGS)[number];

const meanings = new WeakMap<DataType, Meaning>();

/** An equal type for which `meaningOf` returns the meaning, unless that is unknown. */
export function withMeaning(type: DataType, name: unknown): DataType {
  const meaning = MEANINGS.find((each) => each === name);
  if (meaning === undefined) return type;
  const copy = { ...type };
  meanings.set(copy, meaning);
  return copy;
}

/** Returns the meaning of a scalar type within the type of a `RowSchema`. */
export function meaningOf(type: DataType): Meaning | undefined {
  return meanings.get(type);
}

const logicalTypes = new WeakMap<DataType, LogicalType>();

const labels = new WeakMap<DataType, readonly string[]>();

/** The values of an enum, in the database's order. */
export function labelsOf(type: DataType): readonly string[] | undefined {
  return labels.get(type);
}

const charLengths = new WeakMap<DataType, number>();
/** PostgreSQL's limit. The JDBC driver reports a greater length for a `bpchar` that has none. */
const CHAR_LENGTH_MAX = 10_485_760;

/** Returns the n of PostgreSQL's `char(n)`, and 0 for any other text, if the connector has `column.propagate.source.type`. */
export function charLengthOf(type: DataType): number | undefined {
  return charLengths.get(type);
}

const textMeanings = new WeakMap<DataType, DatabaseMeaning>();

/** Returns the special meaning of a column that holds text, if its schema names the database's type. */
export function textMeaningOf(type: DataType): DatabaseMeaning | undefined {
  return textMeanings.get(type);
}

const moneyScales = new WeakMap<DataType, number>();

/** Returns the places of the currency, if the schema names the type as PostgreSQL's `money`. */
export function moneyScaleOf(type: DataType): number | undefined {
  return moneyScales.get(type);
}

const TEXT_MEANINGS = new Map<unknown, DatabaseMeaning>([
  ["CITEXT", "citext"],
  ["INET", "inet"],
  ["CIDR", "inet"],
  ...["ISBN", "MACADDR", "MACADDR8"].map((name) => [name, "opaque"] as const),
  ...RANGE_KINDS.map((kind) => [kind.toUpperCase(), kind] as const),
]);
const OPAQUE_NAME = /^io\.debezium\.data\.(?:Xml|Ltree|Tsvector)$/;

function withTextMeaning(type: DataType, meaning: DatabaseMeaning | undefined): DataType {
  const copy = withMeaning({ ...type }, meaningOf(type));
  if (meaning) textMeanings.set(copy, meaning);
  return copy;
}

/** Annotates a text column with what Debezium's parameters say about its type in the database. */
function withSourceType(type: DataType, parameters: Readonly<Record<string, unknown>>): DataType {
  const [name, length] = ["type", "length"].map((part) => parameters[`__debezium.source.column.${part}`]);
  if (type.kind !== "STRING" || name === undefined) return type;
  const copy = withTextMeaning(type, TEXT_MEANINGS.get(name));
  charLengths.set(copy, name === "BPCHAR" && Number(length) <= CHAR_LENGTH_MAX ? Number(length) : 0);
  return copy;
}

function withBaseType(type: DataType, name: string): DataType {
  const length = /^bpchar\((\d+)\)$/.exec(name)?.[1];
  if (length === undefined) return withTextMeaning(type, TEXT_MEANINGS.get(name.toUpperCase()) ?? "opaque");
  const copy = { ...type };
  charLengths.set(copy, Number(length) <= CHAR_LENGTH_MAX ? Number(length) : 0);
  return copy;
}

const PLAIN_TYPES: Partial<Record<DataType["kind"], ConnectSchema["type"]>> = {
  INTEGER: "int32",
  BIGINT: "int64",
  STRING: "string",
  BYTES: "bytes",
  DECIMAL: "bytes",
  STRUCT: "struct",
};

/**
 * Returns a copy of the type that is annotated with what a Connect schema's name and parameters mean: a logical type, the
 * labels of an enum, or the database's text type. Returns the type itself if they mean nothing.
 */
export function withLogicalType(
  type: DataType,
  { name, parameters }: { readonly name?: unknown; readonly parameters?: unknown },
): DataType {
  const fields = type.kind === "STRUCT" ? type.fields : undefined;
  const members: unknown = parameters instanceof Map ? Object.fromEntries(parameters) : parameters;
  const { allowed, "moldau.base.type": baseType } = (members ?? {}) as Record<string, unknown>;
  const moneyScale = typeof baseType === "string" ? /^money\((\d\d?)\)$/.exec(baseType)?.[1] : undefined;
  // A capture names the types that its schemas would disguise, also those of domains.
  const isDisguised = moneyScale === undefined && (type.kind === "STRING" || type.kind === "BYTES");
  if (typeof baseType === "string" && isDisguised) return withBaseType(type, baseType);
  if (typeof name !== "string") return withSourceType(type, (members ?? {}) as Record<string, unknown>);
  if (type.kind === "STRING" && OPAQUE_NAME.test(name)) return withTextMeaning(type, "opaque");
  if (type.kind === "STRING" && name === "moldau.data.BitString") return withTextMeaning(type, "unordered");
  if (name === "io.debezium.data.Enum" && type.kind === "STRING" && typeof allowed === "string") {
    const copy = { ...type };
    labels.set(copy, allowed.split(","));
    return copy;
  }
  try {
    const logical = logicalTypeOf({ type: PLAIN_TYPES[type.kind], name, parameters: members, fields } as ConnectSchema);
    if (logical === undefined) return type;
    const copy = withMeaning({ ...type }, meaningOf(type));
    logicalTypes.set(copy, logical);
    if (moneyScale !== undefined) moneyScales.set(copy, Number(moneyScale));
    return copy;
  } catch {
    // Invalid parameters leave the plain type, which is all that most readers use.
    return type;
  }
}

/** Returns the logical type of a type within the type of a `RowSchema` or a `ConnectRow`. */
export function logicalTypeIn(type: DataType): LogicalType | undefined {
  return logicalTypes.get(type) ?? (type.kind === "BIGINT" ? avroLogicalType(meaningOf(type)) : undefined);
}
