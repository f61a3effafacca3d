// Arithmetic on PostgreSQL's `money`, which is a whole number of cents. Source: cash.c in PostgreSQL.
import { checkedInt64, Decimal, type Int64, Types, ValueError } from "@moldau/rows";
import type { ExpressionOf } from "../syntax";
import { asDecimal, isNumeric } from "../values/common-type";
import { roundToEven } from "../values/convert";
import { moneyScaleOf, withMoneyScale } from "../values/database-types";
import { derived } from "./intervals";
import { coerce, type Operand } from "./operand";

/** The digits of a 64-bit number of cents. */
const MONEY_DIGITS = 19;

function nonZero<T extends Int64>(divisor: T): T {
  if (Number(divisor) === 0) throw new ValueError("division by zero");
  return divisor;
}

/** Compiles a product or a quotient of money. Returns undefined for other arithmetic. */
export function compileMoneyScaling(
  { operator, at }: ExpressionOf<"arithmetic">,
  left: Operand,
  right: Operand,
): Operand | undefined {
  const [amount, factor] = operator === "*" && moneyScaleOf(left.type) === undefined ? [right, left] : [left, right];
  const places = moneyScaleOf(amount.type);
  if (places === undefined || !"*/".includes(operator) || !factor.type || !isNumeric(factor.type)) return undefined;
  const centsOf = (value: Decimal) => value.withScale(places, "half-up").unscaled;
  if (moneyScaleOf(factor.type) !== undefined) {
    const ratio = (a: Decimal, b: Decimal) => Number(centsOf(a)) / Number(nonZero(centsOf(b)));
    return operator === "/" ? derived(Types.DOUBLE, [amount, factor], ratio, at) : undefined;
  }
  const { scale } = asDecimal(amount.type!);
  const type = withMoneyScale(Types.decimal(MONEY_DIGITS + scale, scale), places);
  const moneyOf = (cents: bigint) => new Decimal(BigInt(checkedInt64(cents)), places).withScale(scale, "half-up");
  // A quotient by an integer is truncated. Any other factor counts as a double, and the result is rounded.
  const byInteger = (value: Decimal, by: Int64) =>
    moneyOf(operator === "*" ? centsOf(value) * BigInt(by) : centsOf(value) / BigInt(nonZero(by)));
  const byDouble = (value: Decimal, by: number) => {
    const cents = roundToEven(operator === "*" ? Number(centsOf(value)) * by : Number(centsOf(value)) / nonZero(by));
    if (!Number.isFinite(cents)) throw new ValueError("the amount of money is out of range");
    return moneyOf(BigInt(cents));
  };
  return factor.type.kind === "INTEGER" || factor.type.kind === "BIGINT"
    ? derived(type, [amount, factor], byInteger, at)
    : derived(type, [amount, coerce(factor, Types.DOUBLE)], byDouble, at);
}
