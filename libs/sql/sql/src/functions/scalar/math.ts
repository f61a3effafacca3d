// The mathematical functions. A `strict` variant (overload) returns NULL for a NULL argument, a `nullable` one receives
// NULLs, and a `bound` one is created for each call in a statement.

import { type DataType, Decimal, excerpt, type Int64, int64, type Rounding, Types, ValueError } from "@moldau/rows";
import type { DecimalType } from "../../values/common-type";
import { doubleToInt64 } from "../../values/convert";
import { type IntegerKind, integerOperations, overflowHandler } from "../../values/integers";
import { bound, type Implementation, nullable, scalarsOf, strict, type Variant } from "../definition";
import { DEPARTURES } from "../departures";

const scalar = scalarsOf("MATHEMATICAL");

/** The least integer has no absolute value of its own type. */
function absolute(type: string, kind: IntegerKind): Variant<Implementation> {
  return bound(`value ${type}`, type, ({ environment }) => {
    const { "-": subtract } = integerOperations(kind, overflowHandler(environment, "ABS"));
    return (value: Int64) => (value < 0 ? subtract(0, value) : value);
  });
}

function ofDouble(name: string, description: string, compute: (value: number) => number) {
  return scalar(name, description, strict("value DOUBLE", "DOUBLE", compute));
}

/** A variant whose result has the type of its first argument, or the type that `resultOf` derives from it. */
function ofDecimal(
  parameters: string,
  compute: (value: Decimal, places: number) => Decimal,
  resultOf = (type: DecimalType): DataType => type,
): Variant<Implementation> {
  return {
    parameters,
    returns: "DECIMAL",
    resultType: ([type]) => resultOf(type as DecimalType),
    bind:
      ({ resultType }) =>
      (value: Decimal, places: number) =>
        compute(value, places).fit(resultType as DecimalType),
  };
}

const wholeNumbers = [
  strict("value INT", "INT", (value: number) => value),
  strict("value BIGINT", "BIGINT", (value: Int64) => value),
];

function toWhole(name: string, description: string, compute: (value: number) => number, rounding: Rounding) {
  const decimal = ofDecimal("value DECIMAL", (value) => value.withScale(0, rounding));
  return scalar(name, description, ...wholeNumbers, decimal, strict("value DOUBLE", "DOUBLE", compute));
}

/**
 * The variants of ROUND or TRUNC. `compute` rounds a double to a whole number, and `modeOf` gives the rounding mode for a
 * decimal.
 */
function toPlaces(compute: (value: number) => number, modeOf: (value: Decimal) => Rounding): Variant<Implementation>[] {
  // No digit is further than this from the point, so more places have no effect.
  const round = (value: Decimal, places: number) =>
    places >= value.scale ? value : value.withScale(Math.max(places, -1001), modeOf(value));
  const wholePart = ({ precision, scale }: DecimalType) => Types.decimal(Math.max(1, precision - scale), 0);
  const ofBigint = (value: Int64, places: number) => int64(round(Decimal.of(value), places).toBigInt());
  return [
    strict("value INT, [places INT]", "BIGINT", (value: number, places = 0) => ofBigint(value, places)),
    strict("value BIGINT, [places INT]", "BIGINT", (value: Int64, places = 0) => ofBigint(value, places)),
    ofDecimal("value DECIMAL", (value) => round(value, 0), wholePart),
    ofDecimal("value DECIMAL, places INT", round),
    strict("value DOUBLE", "BIGINT", (value: number) => doubleToInt64(compute(value))),
    strict("value DOUBLE, places INT", "DOUBLE", (value: number, places: number) =>
      Number.isFinite(value) ? round(Decimal.of(value), places).toNumber() : value,
    ),
  ];
}

/** Standard SQL rounds halves away from zero, and ksqlDB rounds them upward. The environment of each call selects the rule. */
function roundVariants(): Variant<Implementation>[] {
  const standard = toPlaces(
    (value) => (value < 0 ? -Math.round(-value) : Math.round(value)),
    () => "half-up",
  );
  const upward = toPlaces(Math.round, (value) => (value.sign < 0 ? "half-down" : "half-up"));
  return upward.map((variant, index) => ({
    ...variant,
    bind(site) {
      const {
        types,
        constants: [value],
        environment,
      } = site;
      if (environment.isStandard) return standard[index]!.bind(site);
      const isWhole = types.length === 1 && ["INTEGER", "BIGINT"].includes(types[0]!.kind);
      const isPositive = value instanceof Decimal ? value.sign > 0 : Number(value) > 0;
      if (!isWhole && !isPositive) environment.warn?.(DEPARTURES.negativeHalf);
      return variant.bind(site);
    },
  }));
}

const EARTH_RADIUS: ReadonlyMap<string, number> = new Map([
  ...["km", "kilometer", "kilometers", "kilometre", "kilometres"].map((unit) => [unit, 6371] as const),
  ...["mi", "mile", "miles"].map((unit) => [unit, 3959] as const),
]);

/** The haversine formula. */
function geoDistance(lat1: number, lon1: number, lat2: number, lon2: number, unit: string | null = null): number {
  const radius = EARTH_RADIUS.get(unit?.toLowerCase() ?? "km");
  if (radius === undefined) throw new ValueError(`the unit ${excerpt(unit!)} is neither KM nor MILES`);
  if (Math.max(Math.abs(lat1), Math.abs(lat2)) > 90 || Math.max(Math.abs(lon1), Math.abs(lon2)) > 180) {
    throw new ValueError("a latitude must be between -90 and 90, and a longitude between -180 and 180");
  }
  const radians = (degrees: number) => (degrees / 180) * Math.PI;
  const haversine = (degrees: number) => Math.sin(radians(degrees) / 2) ** 2;
  const ofAngle = haversine(lat2 - lat1) + haversine(lon2 - lon1) * Math.cos(radians(lat1)) * Math.cos(radians(lat2));
  return 2 * Math.asin(Math.sqrt(ofAngle)) * radius;
}

export const mathFunctions = [
  scalar(
    "ABS",
    "The absolute value.",
    absolute("INT", "INTEGER"),
    absolute("BIGINT", "BIGINT"),
    ofDecimal("value DECIMAL", (value) => value.abs()),
    strict("value DOUBLE", "DOUBLE", Math.abs),
  ),
  toWhole("CEIL", "The smallest whole number that is not less than the value.", Math.ceil, "ceiling"),
  toWhole("FLOOR", "The greatest whole number that is not greater than the value.", Math.floor, "floor"),
  scalar(
    "ROUND",
    "Rounds to a number of decimal places, by default 0. Halves round upward, or away from zero in a pull query.",
    ...roundVariants(),
  ),
  scalar(
    "TRUNC",
    "Rounds toward zero to a number of decimal places, by default 0.",
    ...toPlaces(Math.trunc, () => "down"),
  ),
  scalar(
    "SIGN",
    "-1, 0 or 1 for a negative number, zero or a positive number.",
    strict("value DOUBLE", "INT", (value: number) => Math.sign(value) | 0),
  ),
  ofDouble("SQRT", "The square root.", Math.sqrt),
  ofDouble("CBRT", "The cube root.", Math.cbrt),
  ofDouble("EXP", "Euler's number raised to the value.", Math.exp),
  ofDouble("LN", "The natural logarithm.", Math.log),
  scalar(
    "LOG",
    "The logarithm to a base, by default the natural logarithm.",
    strict("value DOUBLE", "DOUBLE", Math.log),
    strict("base DOUBLE, value DOUBLE", "DOUBLE", (base: number, value: number) =>
      base <= 0 || base === 1 ? NaN : Math.log(value) / Math.log(base),
    ),
  ),
  scalar("POWER", "The base raised to the exponent.", strict("base DOUBLE, exponent DOUBLE", "DOUBLE", Math.pow)),
  ofDouble("SIN", "The sine of an angle in radians.", Math.sin),
  ofDouble("COS", "The cosine of an angle in radians.", Math.cos),
  ofDouble("TAN", "The tangent of an angle in radians.", Math.tan),
  ofDouble("COT", "The cotangent of an angle in radians.", (value) => 1 / Math.tan(value)),
  ofDouble("ASIN", "The inverse sine, in radians.", Math.asin),
  ofDouble("ACOS", "The inverse cosine, in radians.", Math.acos),
  ofDouble("ATAN", "The inverse tangent, in radians.", Math.atan),
  scalar("ATAN2", "The angle of the point (x, y), in radians.", strict("y DOUBLE, x DOUBLE", "DOUBLE", Math.atan2)),
  ofDouble("SINH", "The hyperbolic sine.", Math.sinh),
  ofDouble("COSH", "The hyperbolic cosine.", Math.cosh),
  ofDouble("TANH", "The hyperbolic tangent.", Math.tanh),
  ofDouble("DEGREES", "Converts radians to degrees.", (value) => value * (180 / Math.PI)),
  ofDouble("RADIANS", "Converts degrees to radians.", (value) => value * (Math.PI / 180)),
  scalar(
    "PI",
    "The number π.",
    strict("", "DOUBLE", () => Math.PI),
  ),
  scalar(
    "RANDOM",
    "A random number that is at least 0 and less than 1.",
    bound(
      "",
      "DOUBLE",
      ({ environment }) =>
        () =>
          environment.random(),
    ),
  ),
  scalar(
    "GEO_DISTANCE",
    "The great-circle distance between two points in degrees, in KM (the default) or MILES.",
    nullable(
      "lat1 DOUBLE, lon1 DOUBLE, lat2 DOUBLE, lon2 DOUBLE, [unit STRING]",
      "DOUBLE",
      (...args: Parameters<typeof geoDistance>) => (args.slice(0, 4).includes(null) ? null : geoDistance(...args)),
    ),
  ),
];
