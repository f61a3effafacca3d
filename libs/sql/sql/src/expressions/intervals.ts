// Intervals as values of the standard dialect. An interval is a BIGINT of microseconds, whose type has a `meaning`:
// "interval", "difference" for the result of subtracting two times, or "storedInterval" for a database column whose months
// were lost. A month has no fixed length, so an interval with months is never a value, and can only be added to a time.

import {
  checkedInt64,
  type DataType,
  Decimal,
  type Int64,
  int64,
  shiftMicros,
  Types,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import { unitName } from "../functions/postgresql/dates";
import {
  type Call,
  type Expression,
  type ExpressionOf,
  intervalOf,
  NO_SPAN,
  type Span,
  SqlError,
  standardIntervalOf,
} from "../syntax";
import { addInterval } from "../values/calendar";
import { isLocalTime, isNumeric, isZonedTime, LOCAL_TIMESTAMP, typeName, withZoneOf } from "../values/common-type";
import { roundToEven } from "../values/convert";
import { DAY, HOUR, MINUTE } from "../values/interval-text";
import { isInterval, LOST_MONTHS, meaningOf, rejectStoredInterval, withMeaning } from "../values/meanings";
import { coerce, constant, mismatch, type Operand } from "./operand";
import { asTimeText } from "./times";

export const INTERVAL: DataType = withMeaning(Types.BIGINT, "interval");

type OperandOf = (node: Expression) => Operand;
type Length = Pick<ExpressionOf<"interval">, "months" | "ms">;

export function intervalConstant({ months, ms, at }: ExpressionOf<"interval">): Operand {
  if (months !== 0)
    throw new SqlError(
      "An interval of months or years can only be added to or subtracted from a date or a timestamp.",
      at,
    );
  return constant(INTERVAL, int64(BigInt(ms) * 1000n), at);
}

/** An operand that is computed from other operands. It is NULL if one of them is NULL. */
export function derived(
  type: DataType,
  operands: readonly Operand[],
  compute: (...values: never[]) => Value,
  at: Span,
): Operand {
  const evaluate: Operand["evaluate"] = (row) => {
    const values = operands.map((operand) => operand.evaluate(row));
    return values.includes(null) ? null : compute(...(values as never[]));
  };
  return { type, evaluate, at };
}

const isPointInTime = ({ type }: Operand) =>
  type !== null && (type.kind === "DATE" || withMicros(type).kind === "TIMESTAMP(6)");

function asMicros(time: Operand): Operand {
  return coerce(time, withZoneOf(time.type!.kind === "DATE" ? LOCAL_TIMESTAMP : time.type, Types.MICRO_TIMESTAMP));
}

/** `INTERVAL '1 month' * n` and `(n || ' months')::INTERVAL`, as the operand that varies and the length for its value. */
function calendarLength(node: Expression, operandOf: OperandOf): [Operand, (value: never) => Length] | undefined {
  if (
    node.kind === "cast" &&
    node.type.kind === "CUSTOM" &&
    node.type.name === "INTERVAL" &&
    node.operand.kind !== "interval"
  ) {
    const text = operandOf(node.operand);
    return text.type?.kind === "STRING" ? [text, lengthOf] : undefined;
  }
  if (node.kind !== "arithmetic" || node.operator !== "*") return undefined;
  const [unit, factor] = node.left.kind === "interval" ? [node.left, node.right] : [node.right, node.left];
  if (unit.kind !== "interval" || unit.months === 0) return undefined;
  const count = operandOf(factor);
  if (count.type?.kind !== "INTEGER" && count.type?.kind !== "BIGINT")
    throw mismatch(count, "a whole number of months");
  return [count, (value: Int64) => ({ months: unit.months * Number(value), ms: unit.ms * Number(value) })];
}

function lengthOf(text: string): Length {
  try {
    return intervalOf(text, NO_SPAN);
  } catch (error) {
    throw error instanceof SqlError ? new ValueError(error.reason.split(". ")[0]!) : error;
  }
}

/**
 * Compiles time ± months, time − time, interval ± interval, time ± interval, and an interval multiplied or divided by a
 * number. Returns undefined for other arithmetic, including a time plus an interval literal.
 */
export function compileIntervalValues(node: ExpressionOf<"arithmetic">, operandOf: OperandOf): Operand | undefined {
  const { operator, at } = node;
  let sign: -1 | 0 | 1 = 0;
  if (operator === "+") sign = 1;
  else if (operator === "-") sign = -1;
  const calendar = sign !== 0 && calendarLength(node.right, operandOf);
  if (calendar) {
    const [amount, lengthFor] = calendar;
    const base = operandOf(node.left);
    if (!isPointInTime(base)) throw mismatch(base, "a date or a timestamp");
    const time = asMicros(base);
    const shift = (micros: Int64, value: never) => {
      const { months, ms } = lengthFor(value);
      return shiftMicros(micros, (start) => addInterval(start, { months: sign * months, ms: sign * ms }));
    };
    return derived(time.type!, [time, amount], shift, at);
  }
  for (const side of [node.left, node.right])
    if (side.kind !== "interval") rejectStoredInterval(operandOf(side).type, side.at);
  const others = [node.left, node.right].filter(({ kind }) => kind !== "interval");
  if (sign !== 0 && others.length === 1 && !isInterval(operandOf(others[0]!).type)) return undefined;

  const [left, right] = [operandOf(node.left), operandOf(node.right)];
  const sum = (type: DataType, ...operands: Operand[]) =>
    derived(type, operands, (a: Int64, b: Int64) => checkedInt64(BigInt(a) + BigInt(sign) * BigInt(b)), at);
  if (sign < 0 && [left, right].every(isPointInTime) && [left, right].some(({ type }) => type!.kind !== "DATE"))
    return sum(withMeaning(INTERVAL, "difference"), asMicros(left), asMicros(right));
  const [length, other] = isInterval(right.type) ? [right, left] : [left, right];
  if (!isInterval(length.type)) return undefined;
  if (sign !== 0 && isInterval(other.type)) return sum(INTERVAL, left, right);
  const isShift = sign > 0 || (sign < 0 && other === left);
  if (isPointInTime(other) && isShift) return sum(asMicros(other).type!, asMicros(other), length);
  const isScaling = operator === "*" || (operator === "/" && other === right);
  if (isScaling && other.type && isNumeric(other.type) && !meaningOf(other.type))
    return derived(
      INTERVAL,
      [length, coerce(other, Types.DOUBLE)],
      (micros: Int64, factor: number) => scaled(micros, factor, operator),
      at,
    );
  const names = [left, right].map(({ type }) => (isInterval(type) ? "INTERVAL" : typeName(type)));
  throw new SqlError(`Cannot apply ${operator} to ${names.join(" and ")}.`, at);
}

function scaled(micros: Int64, factor: number, operator: "*" | "/"): Int64 {
  const result = roundToEven(operator === "*" ? Number(micros) * factor : Number(micros) / factor);
  if (!Number.isFinite(result))
    throw new ValueError(factor === 0 ? "division by zero" : "the interval is out of range");
  return checkedInt64(BigInt(result));
}

/** `DATE_BIN(stride, time, origin)` */
export function compileDateBin({ args, at }: Call, operandOf: OperandOf): Operand {
  if (args.length !== 3) throw new SqlError("DATE_BIN takes an interval, a time and an origin.", at);
  const [written, time, origin] = args.map(operandOf).map(asTimeText) as [Operand, Operand, Operand];
  const stride =
    typeof written.constant === "string" ? intervalConstant(standardIntervalOf(written.constant, at)) : written;
  if (!isInterval(stride.type)) throw mismatch(stride, "an interval");
  for (const each of [time, origin])
    if (!isPointInTime(each) && typeof each.constant !== "string") throw mismatch(each, "a timestamp");
  const type = { kind: "TIMESTAMP(6)", isLocal: isLocalTime(time.type) && !isZonedTime(origin.type) } as const;
  const bin = (step: Int64, micros: Int64, start: Int64): Int64 => {
    if (step <= 0) throw new ValueError("the stride of DATE_BIN must be greater than zero");
    const rest = (BigInt(micros) - BigInt(start)) % BigInt(step);
    return checkedInt64(BigInt(micros) - (rest < 0n ? rest + BigInt(step) : rest));
  };
  return derived(type, [stride, coerce(time, type), coerce(origin, type)], bin, at);
}

/** The value of each part, and its decimal places. */
const PARTS: Readonly<Record<string, readonly [(micros: bigint) => bigint, number]>> = {
  epoch: [(micros) => micros, 6],
  day: [(micros) => micros / DAY, 0],
  hour: [(micros) => (micros % DAY) / HOUR, 0],
  minute: [(micros) => (micros % HOUR) / MINUTE, 0],
  second: [(micros) => micros % MINUTE, 6],
};

/** PostgreSQL keeps the days and the hours of an interval apart, and only in a difference of times do they follow from its length. */
export function compileIntervalPart({ name, at }: Call, unit: Operand, length: Operand): Operand {
  const [part, meaning] = [unitName(unit.constant), meaningOf(length.type)];
  // A plain BIGINT would be taken for a time in milliseconds, which gives a wrong result.
  if (meaning === "storedInterval") throw new SqlError(LOST_MONTHS, at);
  if (!Object.hasOwn(PARTS, part) || (part !== "epoch" && meaning !== "difference"))
    throw new SqlError(
      "An interval has only the part EPOCH. A difference of two times also has DAY, HOUR, MINUTE and SECOND.",
      at,
    );
  const [compute, places] = PARTS[part]!;
  const exact = derived(
    Types.decimal(19, places),
    [length],
    (micros: Int64) => new Decimal(compute(BigInt(micros)), places),
    at,
  );
  return name.text === "EXTRACT" ? exact : coerce(exact, Types.DOUBLE);
}
