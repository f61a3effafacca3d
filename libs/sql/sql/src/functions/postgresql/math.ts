// The mathematical functions of the standard dialect. Their result types matter too, because a division of integers truncates.
import { Decimal, type Rounding, Types, ValueError } from "@moldau/rows";
import { DECIMAL_PRECISION_MAX } from "../../syntax";
import type { DecimalType } from "../../values/common-type";
import { roundToEven } from "../../values/convert";
import { type Implementation, strict, type Variant, type VariantsByName } from "../definition";

/** PostgreSQL prefers the variant for doubles when the argument is an integer. */
function ofNumbers(compute: (value: number) => number): Variant<Implementation>[] {
  return ["BIGINT", "DOUBLE"].map((type) =>
    strict(`value ${type}`, "DOUBLE", (value: number) => compute(Number(value))),
  );
}

function rounded(value: Decimal, places: number, mode: Rounding): Decimal {
  return places >= value.scale ? value : value.withScale(Math.max(places, -DECIMAL_PRECISION_MAX - 1), mode);
}

function ofDecimal(parameters: string, mode: Rounding): Variant<Implementation> {
  return {
    parameters,
    returns: "DECIMAL",
    resultType(types, [, places]) {
      const { precision, scale } = types[0] as DecimalType;
      const givenPlaces = typeof places === "number" ? places : scale;
      const wanted = types.length === 1 ? 0 : givenPlaces;
      // 9.9 rounds to 10, which has one more digit.
      const whole = Math.min(precision - scale + 1, DECIMAL_PRECISION_MAX);
      const kept = Math.max(0, Math.min(wanted, DECIMAL_PRECISION_MAX - whole));
      return Types.decimal(whole + kept, kept);
    },
    bind:
      ({ resultType }) =>
      (value: Decimal, places = 0) =>
        rounded(value, places, mode).fit(resultType as DecimalType),
  };
}

const toWhole = (compute: (value: number) => number, mode: Rounding) => [
  ...ofNumbers(compute),
  ofDecimal("value DECIMAL", mode),
];

const toPlaces = (compute: (value: number) => number, mode: Rounding) => [
  ...toWhole(compute, mode),
  ofDecimal("value DECIMAL, places INT", mode),
  strict("value DOUBLE, places INT", "DOUBLE", (value: number, places: number) =>
    Number.isFinite(value) ? rounded(Decimal.of(value), places, mode).toNumber() : value,
  ),
];

/** Fails where Java returns NaN or an infinity. */
function partial(compute: (...args: number[]) => number, parameters = "value DOUBLE"): Variant<Implementation> {
  return strict(parameters, "DOUBLE", (...args: number[]) => {
    const result = compute(...args);
    if (Number.isFinite(result) || !args.every(Number.isFinite)) return result;
    throw new ValueError(`there is no result for ${args.join(" and ")}`);
  });
}

const ceiling = toWhole(Math.ceil, "ceiling");
const power = [partial(Math.pow, "base DOUBLE, exponent DOUBLE")];

export const standardMath: VariantsByName = {
  CEIL: ceiling,
  CEILING: ceiling,
  FLOOR: toWhole(Math.floor, "floor"),
  ROUND: toPlaces(roundToEven, "half-up"),
  TRUNC: toPlaces(Math.trunc, "down"),
  SIGN: [...ofNumbers(Math.sign), strict("value DECIMAL", "DECIMAL(1, 0)", (value: Decimal) => Decimal.of(value.sign))],
  SQRT: [partial(Math.sqrt)],
  EXP: [partial(Math.exp)],
  LN: [partial(Math.log)],
  LOG: [partial(Math.log10), partial((base, value) => Math.log(value) / Math.log(base), "base DOUBLE, value DOUBLE")],
  POW: power,
  POWER: power,
  ASIN: [partial(Math.asin)],
  ACOS: [partial(Math.acos)],
};
