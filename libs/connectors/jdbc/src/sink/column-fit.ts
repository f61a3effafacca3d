// Whether a column holds a value exactly. Both databases round, cut or reinterpret many values without an error.
import { DataError, Decimal } from "@moldau/connect";
import { shortestFloat } from "@moldau/rows";
import type { ColumnType } from "../database/database";
import { SCALE_MAX } from "../database/mysql-types";

/**
 * How a column would change a value:
 * - `rounds`: only the last digits of a float or of a second, or digits that no type of the database holds.
 * - `cuts`: the fraction of an exact number. No setting accepts that.
 * - `converts`: in any other way. The database may also reject the value.
 */
export type Effect = "rounds" | "cuts" | "converts";

/** The error for a value that its column would change. */
export class Misfit extends DataError {
  constructor(
    message: string,
    /** A type that holds both the value and all values of the column. */
    readonly wider?: ColumnType,
    readonly effect: Effect = "converts",
  ) {
    super(message);
  }
}

/** The end of an error's message: the settings with which the value would be written. */
export function acceptanceOf({ effect }: Misfit): string {
  if (effect === "cuts") return "";
  return effect === "converts"
    ? " To leave the value to the database, set coercion.enabled=true."
    : " To accept the rounding, set rounding.enabled=true.";
}

export interface Origin {
  /** The type of the field, if it has a schema. */
  readonly type: ColumnType | undefined;
  /** The value is text, so its spelling matters. */
  readonly isText: boolean;
  readonly isDecimal: boolean;
}

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
const NOT_FINITE = /^(NaN|-?Infinity)$/i;
const UUID = /^\{?([\da-f]{4}-?){8}\}?$/i;
const TEXT: ColumnType = { kind: "string" };

/** Returns the error if the column would change the cell. `scaleMax` is the database's largest scale of a decimal. */
export function misfitOf(cell: string, origin: Origin, column: ColumnType, scaleMax?: number): Misfit | undefined {
  const { kind, length = Infinity } = column;
  if (column.scale !== undefined || kind === "decimal" || kind === "float32" || kind === "float64")
    return numberMisfit(cell, origin, column, scaleMax);
  if (kind === "date" || kind === "time" || kind === "timestamp" || kind === "instant" || kind === "zonedTime")
    return timeMisfit(cell, origin, column);
  if (kind === "boolean" && !/^(true|false|[tf01])$/i.test(cell)) return otherType("a boolean", origin);
  if (kind === "uuid" && !UUID.test(cell)) return otherType("a UUID", origin);
  if (cell.length > length && Array.from(cell).length > length)
    return new Misfit(`The text has more than the column's ${length} characters.`, TEXT);
  return undefined;
}

/**
 * The misfit of a value of another type. Only a field with a string schema proposes a text column, so that one stray record
 * without a schema cannot change the column.
 */
function otherType(expected: string, { type }: Origin): Misfit {
  return new Misfit(
    `The column holds ${expected}, which would not keep the value.`,
    type?.kind === "string" ? TEXT : undefined,
  );
}

/** Checks the notation, the digits after the point, and then the magnitude. Only an integer column has a `range`. */
function numberMisfit(cell: string, origin: Origin, column: ColumnType, scaleMax?: number): Misfit | undefined {
  const { kind, scale, precision, range } = column;
  if (!NUMBER.test(cell)) return NOT_FINITE.test(cell) && !range ? undefined : otherType("a number", origin);
  if (kind === "float32" || kind === "float64") return floatMisfit(cell, origin, column);
  const isInteger = !/[.eE]/.test(cell);
  if (range && origin.isText && /[eE]/.test(cell)) return otherType("an integer", origin);
  if (scale === undefined) return undefined;
  if (range && isInteger && isWithin(BigInt(cell), range)) return undefined;
  const number = Decimal.parse(cell);
  const truncated = number.withScale(scale, "down");
  const decimal: ColumnType = { kind: "decimal", scale: origin.type?.scale && Math.max(scale, origin.type.scale) };
  if (truncated.compare(number) !== 0) {
    const becomesFloat = origin.type?.kind.startsWith("float") && range && range[1] < 2n ** 53n;
    const problem = `The number has more than the column's ${scale} digits after the point.`;
    // Rounding is unavoidable only if the column already has the scale of a new column, and the largest scale would not hold
    // the number either.
    const isTooFine =
      scaleMax !== undefined && scale >= SCALE_MAX && number.withScale(scaleMax, "down").compare(number) !== 0;
    if (isTooFine && (origin.isDecimal || origin.isText)) return new Misfit(problem, undefined, "rounds");
    const otherLoss = origin.isText ? "converts" : "cuts";
    return new Misfit(
      problem,
      becomesFloat ? { kind: "float64" } : decimal,
      scale > 0 && !origin.isDecimal ? "rounds" : otherLoss,
    );
  }
  if (range ? isWithin(truncated.unscaled, range) : truncated.precision <= (precision ?? Infinity)) return undefined;
  const fitsBigint = range && range[1] < 2n ** 63n && BigInt.asIntN(64, truncated.unscaled) === truncated.unscaled;
  return new Misfit(
    "The number is outside the column's range.",
    fitsBigint ? { kind: "int64" } : { kind: "decimal", scale },
  );
}

function isWithin(value: bigint, [min, max]: readonly [bigint, bigint]): boolean {
  return value >= min && value <= max;
}

function floatMisfit(cell: string, { type }: Origin, { kind, digits }: ColumnType): Misfit | undefined {
  const double = Number(cell);
  if (digits !== undefined) {
    const rounded = roundings(double, digits);
    // Capture reads FLOAT(M,D) as the double that equals the float, which has many more digits.
    if (kind === "float32" && rounded.map(Math.fround).includes(double)) return undefined;
    const round = type?.kind === "float32" ? Math.fround : Number;
    if (!rounded.some((each) => round(each) === round(double)))
      return new Misfit(
        `The number has more than the column's ${digits} digits after the point.`,
        { kind: "float64" },
        "rounds",
      );
  }
  if (type?.kind === "float32" || type?.kind === kind) return undefined;
  const problem = "The number has more digits than the column's floating-point type.";
  if (!Number.isFinite(double) || Decimal.parse(String(double)).compare(Decimal.parse(cell)) !== 0)
    return new Misfit(problem, { kind: "decimal" }, "rounds");
  const fits = kind === "float64" || shortestFloat(Math.fround(double)) === double;
  return fits ? undefined : new Misfit(problem, { kind: "float64" }, "rounds");
}

/** The nearest double, and the one that MySQL stores. MySQL adds the rounded fraction, so 1.14 becomes 1.1400000000000001. */
function roundings(double: number, digits: number): number[] {
  const whole = Math.floor(double);
  return [Number(double.toFixed(digits)), whole + Math.round((double - whole) * 10 ** digits) / 10 ** digits];
}

function timeMisfit(cell: string, { type }: Origin, { kind, digits = 6 }: ColumnType): Misfit | undefined {
  const [, date, clock, fraction = "", zone = ""] =
    /^(.*\d[ T])?-?(\d+:[\d:]+)(?:\.(\d*?)0*)?([+-][\d:]+)?(?:Z| BC)?$/.exec(cell) ?? [];
  if (clock === undefined) return undefined;
  if ((date === undefined) !== (kind === "time" || kind === "zonedTime"))
    return new Misfit("Only one of the value and the column has a date.");
  if (/[1-9]/.test(zone) && kind !== "instant" && kind !== "zonedTime")
    return new Misfit("The value has a time zone, and the column has none.");
  if (kind === "date" && /[1-9]/.test(clock + fraction))
    return new Misfit("The value has a time of day, and the column has none.", {
      kind: type?.kind === "instant" ? "instant" : "timestamp",
    });
  if (fraction.length <= digits) return undefined;
  return new Misfit(
    `The time has more than the column's ${digits} digits after the second.`,
    fraction.length <= 6 ? { kind } : undefined,
    "rounds",
  );
}
