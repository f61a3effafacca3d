// PostgreSQL's `citext`, `jsonb`, `uuid` and `interval` are stored as STRING or BIGINT. The `meaning` of such a type records
// which database type it stands for. Only the standard dialect uses it.
import { type DatabaseMeaning, type DataType, excerpt, ValueError } from "@moldau/rows";
import { type Span, SqlError } from "../syntax";
import { addressText } from "./addresses";
import { paddingOf } from "./database-types";
import { checkedJson, jsonbText } from "./json-text";
import { simpleLowerCase } from "./letter-case";
import { parseRange, rangeKindOf, rangeText } from "./ranges";

export function meaningOf(type: DataType | null): DatabaseMeaning | undefined {
  return type !== null && "meaning" in type ? type.meaning : undefined;
}

export function withMeaning(type: DataType, meaning: DatabaseMeaning | undefined): DataType {
  if (meaningOf(type) === meaning || (type.kind !== "STRING" && type.kind !== "BIGINT")) return type;
  return meaning ? { kind: type.kind, meaning } : { kind: type.kind };
}

/** Whether the type is an interval. A `storedInterval` does not count, because its months have been converted to days. */
export function isInterval(type: DataType | null): boolean {
  return meaningOf(type) === "interval" || meaningOf(type) === "difference";
}

export const LOST_MONTHS =
  "An interval of a table has lost its months. To compute with 30.4375 days for each, write column::INTERVAL, or column::BIGINT for microseconds.";

/** Rejects an operation whose result would differ from PostgreSQL's for an interval with months. @throws SqlError */
export function rejectStoredInterval(type: DataType | null, at: Span): void {
  if (meaningOf(type) !== "storedInterval") return;
  throw new SqlError(LOST_MONTHS, at);
}

/** Whether the type is a range, an address or opaque. Its text is only a notation, to which the functions of text do not apply. */
export function isNotation(type: DataType | null): boolean {
  return meaningOf(type) === "opaque" || meaningOf(type) === "inet" || rangeKindOf(meaningOf(type)) !== undefined;
}

/** Rejects an operation that would take such a notation for text. @throws SqlError */
export function rejectAsText(type: DataType | null, at: Span): void {
  if (!isNotation(type)) return;
  if (meaningOf(type) === "inet")
    throw new SqlError("An inet or cidr has no order or functions here, only equality. Cast it to TEXT.", at);
  throw new SqlError(
    meaningOf(type) === "opaque"
      ? "A value of this database type can only be selected, tested for NULL, and cast to TEXT. That also holds for a result of AGE."
      : "A range does not support this operation here. Use its bounds LOWER and UPPER, or cast it to TEXT.",
    at,
  );
}

/** Rejects a type without an order, for an operation that needs one. @throws SqlError */
export function rejectUnordered(type: DataType | null, at: Span): void {
  rejectAsText(type, at);
  if (meaningOf(type) !== "unordered") return;
  throw new SqlError(
    "An inet, cidr, timetz or bit string has no order here. To order it as text, cast it to TEXT.",
    at,
  );
}

export function unorderedJson(at: Span): SqlError {
  return new SqlError("JSON has no order here. Use ->> and CAST.", at);
}

/** Whether equal values can have different texts, or may have as far as is known. */
export function hasLooseEquality(type: DataType | null): boolean {
  return meaningOf(type) === "citext" || meaningOf(type) === "json" || isNotation(type);
}

/** Rejects an operation that would compare the elements of an array by their texts. @throws SqlError */
export function rejectLooseElements(type: DataType | null, at: Span): void {
  if (type?.kind !== "ARRAY" || !(hasLooseEquality(type.element) || paddingOf(type.element))) return;
  throw new SqlError("The elements of this array cannot be compared here. Use UNNEST or a subscript.", at);
}

/** Identical for equal values. @throws ValueError */
export function comparableText(text: string, meaning: DatabaseMeaning | undefined): string {
  if (meaning === "citext") return simpleLowerCase(text);
  if (meaning === "inet") return addressText(text);
  const kind = rangeKindOf(meaning);
  if (kind) return rangeText(kind, parseRange(kind, text));
  return meaning === "json" ? jsonbText(checkedJson(text), false) : text;
}

/** Returns the common meaning of values that are compared or that are alternatives. Beside plain text, a `citext` is plain text too. @throws SqlError */
export function commonMeaning(types: readonly DataType[], at: Span): DatabaseMeaning | undefined {
  const meanings = new Set(types.map(meaningOf));
  if (meanings.size <= 1) return [...meanings][0];
  for (const type of types) rejectAsText(type, at);
  if (types.every(isInterval)) return "interval";
  if (!types.some(isInterval)) return undefined;
  for (const type of types) rejectStoredInterval(type, at);
  throw new SqlError("An interval cannot be mixed with another type. Use EXTRACT(EPOCH FROM …) for its seconds.", at);
}

/** @throws ValueError */
export function uuidText(text: string): string {
  const digits = /^(?:[\da-f]{4}-?){7}[\da-f]{4}$/i.exec(text.replace(/^\{(.*)\}$/, "$1"))?.[0].replaceAll("-", "");
  if (digits === undefined) throw new ValueError(`${excerpt(text)} is not a UUID`);
  return digits.toLowerCase().replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** The elements of an array of one dimension in PostgreSQL's notation, such as `{a,"b c",NULL}`. @throws ValueError */
export function parseArrayText(text: string): (string | null)[] {
  const body = text.trim();
  if (/^\{\s*\}$/.test(body)) return [];
  const element = /\s*(?:"([^"\\]*(?:\\.[^"\\]*)*)"\s*|([^\s"{},\\][^"{},\\]*))(,|\}$)/sy;
  const elements: (string | null)[] = [];
  element.lastIndex = 1;
  for (let found = body.startsWith("{") && element.exec(body); found; found = element.exec(body)) {
    const bare = found[2]?.trimEnd();
    elements.push(bare?.toUpperCase() === "NULL" ? null : (bare ?? found[1]!.replace(/\\(.)/gs, "$1")));
    if (found[3] === "}") return elements;
  }
  throw new ValueError(`${excerpt(text)} is not an array such as {a,b}`);
}
