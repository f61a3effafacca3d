import { Decimal } from "@moldau/rows";
import { abbreviate, quoteString, type Span, SqlError } from "@moldau/sql-catalog";
import type { Duration, Literal, TimeUnit } from "./ast";
import type { Cursor } from "./cursor";
import type { Token } from "./lexer";
import { DECIMAL_PRECISION_MAX } from "./parse-type";

export const UNIT_MS: ReadonlyMap<TimeUnit, number> = new Map([
  ["MILLISECONDS", 1],
  ["SECONDS", 1000],
  ["MINUTES", 60_000],
  ["HOURS", 3_600_000],
  ["DAYS", 86_400_000],
]);

function isNumber({ kind }: Token): boolean {
  return kind === "integer" || kind === "decimal" || kind === "double";
}

/** Consumes a literal if one is next. */
export function acceptLiteral(cursor: Cursor): Literal | undefined {
  const first = cursor.token;
  if (first.kind === "string") {
    const { text, at } = cursor.string();
    return { kind: "literal", type: { kind: "STRING" }, value: text, text: quoteString(text), at };
  }
  if (cursor.acceptPhrase("NULL")) {
    return { kind: "literal", type: null, value: null, text: "NULL", at: cursor.since(first) };
  }
  if (cursor.acceptPhrase("TRUE") || cursor.acceptPhrase("FALSE")) {
    const text = first.value;
    return { kind: "literal", type: { kind: "BOOLEAN" }, value: text === "TRUE", text, at: cursor.since(first) };
  }
  const sign = cursor.sees("-") && isNumber(cursor.peek()) ? cursor.advance().value : "";
  if (!isNumber(cursor.token)) return undefined;
  const { kind, value } = cursor.advance();
  const text = sign + value.replace(/^0+(?=\d)/, "").toUpperCase();
  const at = cursor.since(first);
  if (kind === "integer") return { kind: "literal", text, at, ...integer(text, at) };
  return { kind: "literal", text, at, ...(kind === "decimal" ? decimal(text, at) : double(text, at)) };
}

type TypedValue = Pick<Literal, "type" | "value">;

function integer(text: string, at: Span): TypedValue {
  const value = Number(text) || 0;
  if (value === (value | 0)) return { type: { kind: "INTEGER" }, value };
  if (Number.isSafeInteger(value)) return { type: { kind: "BIGINT" }, value };
  if (text.length > 20 || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) {
    throw new SqlError(`The number ${abbreviate(text)} does not fit in a BIGINT. Add ".0" to make it a DECIMAL.`, at);
  }
  return { type: { kind: "BIGINT" }, value: BigInt(text) };
}

function decimal(text: string, at: Span): TypedValue {
  const scale = text.length - text.indexOf(".") - 1;
  const precision = Math.max(1, text.replace(/^-?0*/, "").length - 1);
  if (precision > DECIMAL_PRECISION_MAX) {
    throw new SqlError(`A DECIMAL has at most ${DECIMAL_PRECISION_MAX} digits.`, at);
  }
  return { type: { kind: "DECIMAL", precision, scale }, value: new Decimal(BigInt(text.replace(".", "")), scale) };
}

function double(text: string, at: Span): TypedValue {
  const value = Number(text);
  if (!Number.isFinite(value)) throw new SqlError(`The number ${abbreviate(text)} does not fit in a DOUBLE.`, at);
  return { type: { kind: "DOUBLE" }, value };
}

/** Consumes a unit in the singular or plural. */
export function parseTimeUnit(cursor: Cursor): TimeUnit {
  for (const unit of UNIT_MS.keys()) if (cursor.accept(unit) || cursor.acceptPhrase(unit.slice(0, -1))) return unit;
  return cursor.fail();
}

export function parseDuration(cursor: Cursor): Duration {
  const first = cursor.token;
  const amount = cursor.integer();
  const unit = parseTimeUnit(cursor);
  const ms = amount * UNIT_MS.get(unit)!;
  if (!Number.isSafeInteger(ms)) throw new SqlError("The duration is too long.", cursor.since(first));
  return { amount, unit, ms, at: cursor.since(first) };
}
