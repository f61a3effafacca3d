// PostgreSQL's `real`, `char(n)`, `numeric` and `money` are attributes of DOUBLE, STRING and DECIMAL. Only captured tables and the
// standard dialect set them, and formats store the plain type.
import { type DataType, isReal, Overflow, Types } from "@moldau/rows";
import { type Span, SqlError } from "../syntax";

export function paddingOf(type: DataType | null): number | "mixed" | undefined {
  return type?.kind === "STRING" ? type.paddedTo : undefined;
}

export function hasVariableScale(type: DataType | null): boolean {
  return type?.kind === "DECIMAL" && type.hasVariableScale === true;
}

export function withVariableScale(type: DataType, isVariable = true): DataType {
  return isVariable && type.kind === "DECIMAL" ? { ...type, hasVariableScale: true } : type;
}

export function moneyScaleOf(type: DataType | null): number | undefined {
  return type?.kind === "DECIMAL" ? type.moneyScale : undefined;
}

/** With an undefined scale, the result is not money. */
export function withMoneyScale(type: DataType, moneyScale: number | undefined): DataType {
  if (type.kind !== "DECIMAL" || type.moneyScale === moneyScale) return type;
  const { moneyScale: _, ...plain } = type;
  return moneyScale === undefined ? plain : { ...plain, moneyScale };
}

/** Adds those attributes to the common type of the alternatives of a CASE, a COALESCE or a UNION ALL. */
export function typeOfAlternatives(common: DataType, types: readonly DataType[]): DataType {
  if (types.some(isReal) && types.every((type) => isReal(type) || type.kind !== "DOUBLE")) return Types.REAL;
  if (common.kind !== "DECIMAL" || common.moneyScale !== undefined) return common;
  const differs = (type: DataType) =>
    hasVariableScale(type) || (type.kind === "DECIMAL" ? type.scale : 0) !== common.scale;
  return withVariableScale(common, types.some(differs));
}

/** Rejects mixed padding in values that are grouped by their text. @throws SqlError */
export function checkPadding(type: DataType, at: Span): void {
  if (paddingOf(type) !== "mixed") return;
  throw new SqlError(
    "A CHAR is mixed with text of another length, so equal values can differ in their padding. Cast the result to TEXT.",
    at,
  );
}

export function withoutPadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === " ") end--;
  return text.slice(0, end);
}

/** Cuts or pads to a number of characters. */
export function padded(text: string, length: number): string {
  const characters = Array.from(text.slice(0, 2 * length)).slice(0, length);
  return characters.join("") + " ".repeat(length - characters.length);
}

/** @throws Overflow */
export function toReal(value: number): number {
  const real = Math.fround(value);
  if (real === value || (real !== 0 && Math.abs(real) !== Infinity)) return real;
  throw new Overflow(`${value} is out of range for REAL`);
}
