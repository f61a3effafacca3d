// Parses type names to syntax nodes, and resolves those to data types. A name that is not built in becomes a CUSTOM node. It
// is resolved later, as a type of CREATE TYPE or as one of PostgreSQL's names.

import { type DatabaseMeaning, type DataType, type PrimitiveKind, RANGE_KINDS, Types } from "@moldau/rows";
import { abbreviate, SqlError } from "@moldau/sql-catalog";
import type { TypeNode } from "./ast";
import { type Cursor, isToken, requireDistinct } from "./cursor";
import { nearest } from "./nearest";
import { TYPE_EQUIVALENTS } from "./other-dialects";
import { checkTypeSize } from "./type-size";

/** ksqlDB has no limit. This one bounds the cost of arithmetic. */
export const DECIMAL_PRECISION_MAX = 1000;
const CHAR_LENGTH_MAX = 65_535;

const PRIMITIVES: ReadonlyMap<string, PrimitiveKind> = new Map([
  ["BOOLEAN", "BOOLEAN"],
  ["INT", "INTEGER"],
  ["INTEGER", "INTEGER"],
  ["BIGINT", "BIGINT"],
  ["DOUBLE", "DOUBLE"],
  ["STRING", "STRING"],
  ["VARCHAR", "STRING"],
  ["BYTES", "BYTES"],
  ["DATE", "DATE"],
  ["TIME", "TIME"],
  ["TIMESTAMP", "TIMESTAMP"],
]);

/** PostgreSQL's names. They are not keywords, so a type of CREATE TYPE with such a name takes precedence. */
const POSTGRESQL_TYPES: ReadonlyMap<string, DataType> = new Map<string, DataType>([
  ["BOOL", Types.BOOLEAN],
  ...["SMALLINT", "INT2", "INT4"].map((name) => [name, Types.INTEGER] as const),
  ["INT8", Types.BIGINT],
  ...["REAL", "FLOAT", "FLOAT4", "FLOAT8"].map((name) => [name, Types.DOUBLE] as const),
  ["NUMERIC", Types.decimal(38, 9)],
  ["TEXT", Types.STRING],
  ["BYTEA", Types.BYTES],
  ["TIMESTAMPTZ", Types.TIMESTAMP],
]);

const TEXT_MEANINGS: ReadonlyMap<string, DatabaseMeaning> = new Map([
  ["CITEXT", "citext"],
  ["INET", "inet"],
  ["JSON", "json"],
  ["JSONB", "json"],
  ["UUID", "uuid"],
  ...RANGE_KINDS.map((kind) => [kind.toUpperCase(), kind] as const),
]);

export function parseTypeNode(cursor: Cursor): TypeNode {
  const first = cursor.token;
  const type = (cursor.standard && acceptStandardType(cursor)) ?? parseSharedType(cursor);
  const isArray = cursor.standard && cursor.acceptPhrase("[", "]");
  return isArray ? { kind: "ARRAY", element: type, at: cursor.since(first) } : type;
}

function acceptStandardType(cursor: Cursor): TypeNode | undefined {
  const at = cursor.spanOf(cursor.token);
  // A type is found by its name, whatever its schema.
  if (cursor.seesName() && isToken(cursor.peek(), ".")) {
    cursor.advance();
    cursor.advance();
  }
  if (cursor.acceptPhrase("TIME", "WITHOUT", "TIME", "ZONE")) return { kind: "TIME", at };
  if (["TIME", "TIMESTAMP", "TIMESTAMPTZ"].some((word) => cursor.sees(word, "("))) return parseRoundedTime(cursor);
  if (cursor.sees("DECIMAL") && !cursor.sees("DECIMAL", "(")) {
    cursor.advance();
    return { kind: "CUSTOM", name: "NUMERIC", at };
  }
  if (!cursor.acceptPhrase("VARCHAR", "(") && !cursor.acceptPhrase("CHARACTER", "VARYING", "(")) return undefined;
  const length = cursor.acceptPhrase("STRING") ? undefined : cursor.integer();
  cursor.expect(")");
  return length === undefined ? { kind: "STRING", at } : { kind: "CUSTOM", name: "VARCHAR", length, at };
}

/** A time with a number of digits after the second. As in PostgreSQL, more than 6 count as 6. */
function parseRoundedTime(cursor: Cursor): TypeNode {
  const first = cursor.advance();
  const length = cursor.parenthesized(() => cursor.integer());
  const isTime = first.value === "TIME";
  const hasZone = first.value === "TIMESTAMPTZ" || (!isTime && cursor.acceptPhrase("WITH", "TIME", "ZONE"));
  if (!hasZone) cursor.acceptPhrase("WITHOUT", "TIME", "ZONE");
  const at = cursor.since(first);
  if (length < 6) return { kind: "CUSTOM", name: hasZone ? "TIMESTAMPTZ" : first.value, length, at };
  return { kind: isTime ? "TIME(6)" : "TIMESTAMP(6)", ...(hasZone && { hasZone }), at };
}

/** For a type such as `TIMESTAMP(0)`, the type with all digits, and the number that it keeps. */
export function roundedTimeOf(node: TypeNode): { exact: TypeNode; digits: number } | undefined {
  if (node.kind !== "CUSTOM" || node.length === undefined || !node.name.startsWith("TIME")) return undefined;
  const { name, length: digits, at } = node;
  if (name === "TIMESTAMPTZ") return { exact: { kind: "CUSTOM", name, at }, digits };
  return { exact: { kind: name === "TIME" ? "TIME" : "TIMESTAMP", at }, digits };
}

function parseSharedType(cursor: Cursor): TypeNode {
  return cursor.nested(() => {
    const first = cursor.token;
    if (cursor.acceptPhrase("ARRAY", "<")) {
      const element = parseTypeNode(cursor);
      cursor.expect(">");
      return { kind: "ARRAY", element, at: cursor.since(first) };
    }
    if (cursor.acceptPhrase("MAP", "<")) {
      const key = parseTypeNode(cursor);
      cursor.expect(",");
      const value = parseTypeNode(cursor);
      cursor.expect(">");
      return { kind: "MAP", key, value, at: cursor.since(first) };
    }
    if (cursor.acceptPhrase("STRUCT", "<>")) return { kind: "STRUCT", fields: [], at: cursor.since(first) };
    if (cursor.acceptPhrase("STRUCT", "<")) {
      const fields = cursor.listUntil(">", () => ({ name: cursor.name("a field name"), type: parseTypeNode(cursor) }));
      requireDistinct(
        fields.map(({ name }) => name),
        "field",
      );
      return { kind: "STRUCT", fields, at: cursor.since(first) };
    }
    if (cursor.sees("DECIMAL") || cursor.sees("NUMERIC", "(")) return parseDecimal(cursor);
    if (cursor.acceptPhrase("CHARACTER", "VARYING")) return { kind: "STRING", at: cursor.since(first) };
    if (!cursor.seesName()) cursor.fail("a type");
    const { text, at } = cursor.name();
    if ((text === "CHAR" || text === "CHARACTER") && cursor.sees("("))
      return { kind: "CUSTOM", name: "CHAR", length: cursor.parenthesized(() => cursor.integer()), at };
    const kind = PRIMITIVES.get(text);
    if (kind === "STRING") cursor.acceptPhrase("(", "STRING", ")");
    if (kind === "DOUBLE") cursor.acceptPhrase("PRECISION");
    const hasMicros = (kind === "TIME" || kind === "TIMESTAMP") && acceptMicros(cursor);
    if (kind === "TIMESTAMP" && cursor.acceptPhrase("WITH", "TIME", "ZONE"))
      return { kind: hasMicros ? "TIMESTAMP(6)" : kind, hasZone: true, at };
    if (kind === "TIMESTAMP") cursor.acceptPhrase("WITHOUT", "TIME", "ZONE");
    if (hasMicros) return { kind: `${kind}(6)`, at };
    return kind ? { kind, at } : { kind: "CUSTOM", name: text, at };
  });
}

function acceptMicros(cursor: Cursor): boolean {
  const first = cursor.token;
  if (!cursor.sees("(")) return false;
  if (cursor.parenthesized(() => cursor.integer()) === 6) return true;
  throw new SqlError("The precision of a time can only be 6. Without one, it has milliseconds.", cursor.since(first));
}

function parseDecimal(cursor: Cursor): TypeNode {
  const first = cursor.advance();
  cursor.expect("(");
  const precision = cursor.integer();
  const hasScale = (first.value === "DECIMAL" && !cursor.standard) || !cursor.sees(")");
  if (hasScale) cursor.expect(",");
  const scale = hasScale ? cursor.integer() : 0;
  cursor.expect(")");
  const at = cursor.since(first);
  if (precision < 1 || precision > DECIMAL_PRECISION_MAX) {
    throw new SqlError(`The precision of a DECIMAL must be between 1 and ${DECIMAL_PRECISION_MAX}.`, at);
  }
  if (scale > precision) throw new SqlError("The scale of a DECIMAL cannot exceed its precision.", at);
  return { kind: "DECIMAL", precision, scale, at };
}

/** Whether the node names a type that only the source database can know, such as an enum. */
export function isUnknownType(node: TypeNode, customTypes?: ReadonlyMap<string, DataType>): boolean {
  if (node.kind !== "CUSTOM" || node.length !== undefined || node.name === "INTERVAL") return false;
  return ![customTypes, POSTGRESQL_TYPES, TEXT_MEANINGS].some((types) => types?.has(node.name));
}

/** The type that a node names. `customTypes` are those of CREATE TYPE. */
export function resolveType(node: TypeNode, customTypes?: ReadonlyMap<string, DataType>): DataType {
  const type = typeOf(node, customTypes);
  checkTypeSize(type, node.at);
  return type;
}

/** For the columns of a captured table and the casts of the standard dialect, where these names mean what they do in PostgreSQL. */
export function resolveDatabaseType(node: TypeNode, customTypes?: ReadonlyMap<string, DataType>): DataType {
  if ("hasZone" in node) return { kind: node.kind, isLocal: false };
  const rounded = roundedTimeOf(node);
  if (rounded) return resolveDatabaseType(rounded.exact);
  if (node.kind !== "CUSTOM" || customTypes?.has(node.name)) return resolveType(node, customTypes);
  if (node.name === "TIMESTAMPTZ") return { kind: "TIMESTAMP", isLocal: false };
  if (node.name === "REAL" || node.name === "FLOAT4") return Types.REAL;
  if (node.name === "NUMERIC") return { ...Types.decimal(60, 20), hasVariableScale: true };
  const meaning = TEXT_MEANINGS.get(node.name);
  if (meaning) return { kind: "STRING", meaning };
  if (node.length === undefined) return resolveType(node, customTypes);
  if (node.length >= 1 && node.length <= CHAR_LENGTH_MAX) return { kind: "STRING", paddedTo: node.length };
  throw new SqlError(`The length of a CHAR must be between 1 and ${CHAR_LENGTH_MAX}.`, node.at);
}

function typeOf(node: TypeNode, customTypes: ReadonlyMap<string, DataType> | undefined): DataType {
  const resolve = (child: TypeNode) => typeOf(child, customTypes);
  switch (node.kind) {
    case "DECIMAL":
      return { kind: "DECIMAL", precision: node.precision, scale: node.scale };
    case "ARRAY":
      return { kind: "ARRAY", element: resolve(node.element) };
    case "MAP":
      return { kind: "MAP", key: resolve(node.key), value: resolve(node.value) };
    case "STRUCT":
      return {
        kind: "STRUCT",
        fields: node.fields.map(({ name, type }) => ({ name: name.text, type: resolve(type) })),
      };
    case "CUSTOM": {
      const type = customTypes?.get(node.name) ?? POSTGRESQL_TYPES.get(node.name);
      if (type) return type;
      const suggestion =
        nearest(node.name, customTypes?.keys() ?? []) ??
        TYPE_EQUIVALENTS.get(node.name) ??
        nearest(node.name, PRIMITIVES.keys());
      // Change events have only the base type of a domain, and not its name.
      const remedy = suggestion ? "" : " Declare a domain with CREATE TYPE name AS base_type.";
      throw new SqlError(`Unknown type ${abbreviate(node.name)}.${remedy}`, node.at, suggestion);
    }
    default:
      return { kind: node.kind };
  }
}
