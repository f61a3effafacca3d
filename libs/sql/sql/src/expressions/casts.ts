// Compiles CAST. The standard dialect (`isStrict`) converts as PostgreSQL does. ksqlDB's dialect follows Java, and warns
// where the result differs from standard SQL (`DEPARTURES`).

import {
  checkedInt64,
  type DataType,
  DAY_MS,
  Decimal,
  hasMicros,
  Overflow,
  Types,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import { DEPARTURES } from "../functions/departures";
import {
  type Expression,
  type ExpressionOf,
  resolveDatabaseType,
  resolveType,
  roundedTimeOf,
  SqlError,
  type TypeNode,
} from "../syntax";
import { asDecimal, isNumeric, isTemporal, numericRank, typeName, withZoneOf } from "../values/common-type";
import { type Converter, converterOf, unchanged } from "../values/convert";
import { withMoneyScale } from "../values/database-types";
import { nearestInteger, standardConverterOf } from "../values/standard-casts";
import { atCompileTime, constant, type Context, metered, type Operand } from "./operand";
import { asTimeText, isTimeColumn } from "./times";

export function compileCast(node: ExpressionOf<"cast">, context: Context): Operand {
  const { at } = node;
  const rounded = roundedTimeOf(node.type);
  if (rounded) return withDigits(compileCast({ ...node, type: rounded.exact }, context), rounded.digits);
  if (isSmallint(node.type, context))
    return asSmallint(compileCast({ ...node, type: { kind: "INTEGER", at } }, context));
  const given = metered(context.compile(node.operand, context), context);
  const type = targetOf(node.type, given, context);
  // Only a pull query, which has `startMs`, accepts the extra forms of `asTimeText`. In a stored query they have always been NULL.
  const { isStrict, startMs } = context.scope.environment;
  const operand = isStrict && startMs !== undefined && type.kind.startsWith("TIMESTAMP") ? asTimeText(given) : given;
  const isTime = isTimeColumn(node.operand) && operand.type?.kind === "BIGINT" && isTemporal(type);
  const from = isTime ? Types.TIMESTAMP : operand.type;
  const convert =
    from === null ? unchanged : atCompileTime(at, () => castOf(from, type, !isRounded(node.operand), context));
  if (convert === undefined) {
    throw new SqlError(`Cast of ${typeName(operand.type)} to ${typeName(type)} is not supported.`, at);
  }
  const { evaluate } = operand;
  try {
    if (operand.constant !== undefined) return constant(type, convert(operand.constant), at);
  } catch {
    // The cast may be in a branch that is never taken, so it fails only when a row reaches it.
  }
  return { type, evaluate: convert === unchanged ? evaluate : (row) => convert(evaluate(row)), at };
}

function isSmallint(type: TypeNode, { scope: { environment, customTypes } }: Context): boolean {
  if (!environment.isStrict || environment.hasLenientTypes || type.kind !== "CUSTOM") return false;
  return /^(?:SMALLINT|INT2)$/.test(type.name) && !customTypes?.has(type.name);
}

function asSmallint(integer: Operand): Operand {
  const fits = (value: Value) => value === null || ((value as number) >= -(2 ** 15) && (value as number) < 2 ** 15);
  if (integer.constant !== undefined && fits(integer.constant)) return integer;
  const evaluate: Operand["evaluate"] = (row) => {
    const value = integer.evaluate(row);
    if (!fits(value)) throw new Overflow(`${value as number} overflows SMALLINT`);
    return value;
  };
  return { type: integer.type, evaluate, at: integer.at };
}

/** Rounds a time. PostgreSQL counts timestamps from the year 2000, and rounds a half away from that. */
function withDigits(time: Operand, digits: number): Operand {
  const type = time.type!;
  const unitsPerMs = hasMicros(type) ? 1000n : 1n;
  const step = (1000n * unitsPerMs) / 10n ** BigInt(digits);
  if (step <= 1n) return time;
  const origin = type.kind.startsWith("TIMESTAMP") ? BigInt(Date.UTC(2000, 0)) * unitsPerMs : 0n;
  const round = (value: Value): Value => {
    if (value === null) return null;
    const distance = BigInt(value as number) - origin;
    const result = origin + ((distance + (distance < 0n ? -step : step) / 2n) / step) * step;
    if (origin === 0n && result >= BigInt(DAY_MS) * unitsPerMs) throw new ValueError("a TIME cannot be 24:00:00");
    return checkedInt64(result);
  };
  return { type, evaluate: (row) => round(time.evaluate(row)), at: time.at };
}

/** Resolves the target type. In the standard dialect, NUMERIC, TIME and TIMESTAMP are widened so that they keep all digits. */
function targetOf(written: TypeNode, { type: from, constant: known }: Operand, { scope }: Context): DataType {
  const type = (scope.environment.isStrict ? resolveDatabaseType : resolveType)(written, scope.customTypes);
  const textHasMicros = typeof known === "string" && /\.\d{3}0*[1-9]/.test(known);
  if (textHasMicros && !scope.environment.isStrict && withMicros(type) !== type)
    scope.environment.warn?.(
      `A ${type.kind} drops the digits after the milliseconds. To keep them, cast to ${type.kind}(6).`,
    );
  if (!scope.environment.isStrict || from === null) return type;
  if (written.kind === "CUSTOM" && written.name === "NUMERIC" && !scope.customTypes?.has(written.name))
    return isNumeric(from) && from.kind !== "DOUBLE" ? withMoneyScale(asDecimal(from), undefined) : type;
  const needsMicros = typeof known === "string" ? textHasMicros : from.kind === "STRING" || hasMicros(from);
  const target = needsMicros ? withZoneOf(type, withMicros(type)) : type;
  return written.kind.startsWith("TIMESTAMP") ? ({ ...target, isLocal: true } as DataType) : target;
}

function isRounded(node: Expression): boolean {
  return node.kind === "call" && node.args.length === 1 && /^(?:ROUND|FLOOR|CEIL|CEILING|TRUNC)$/.test(node.name.text);
}

/**
 * The converter for a cast, or undefined if there is none. A cast to a narrower integer type also checks for overflow, which
 * is an error in standard SQL and is reported in ksqlDB's dialect.
 */
function castOf(
  from: DataType,
  to: DataType,
  hasFraction: boolean,
  { scope: { environment } }: Context,
): Converter | undefined {
  const convert = environment.isStrict ? standardConverterOf(from, to, environment) : converterOf(from, to);
  if (from.kind === "STRING" && to.kind === "BOOLEAN" && !environment.isStrict)
    environment.warn?.(DEPARTURES.textToBoolean);
  const isInteger = to.kind === "INTEGER" || to.kind === "BIGINT";
  if (!convert || !isInteger || !isNumeric(from) || numericRank(from.kind) <= numericRank(to.kind)) return convert;
  if (!environment.isStandard) environment.warn?.(DEPARTURES.narrowing);
  const isFractionalType = from.kind === "DOUBLE" || (from.kind === "DECIMAL" && from.scale > 0);
  if (hasFraction && isFractionalType && !environment.isStrict) environment.warn?.(DEPARTURES.truncation);
  const limit = to.kind === "INTEGER" ? 2 ** 31 : 2 ** 63;
  const fits = (value: Value) => {
    let whole = value;
    if (value instanceof Decimal) whole = value.toBigInt();
    else if (typeof value === "number") whole = Math.trunc(value);
    return (whole as number) >= -limit && (whole as number) < limit;
  };
  return (given) => {
    const value = environment.isStrict ? nearestInteger(given) : given;
    if (value !== null && !fits(value)) {
      const problem = `${String(value)} overflows ${to.kind}`;
      if (environment.isStandard) throw new Overflow(problem);
      environment.report?.(`A CAST has returned another number, because ${problem}.`, { isInexact: true });
    }
    return convert(value);
  };
}
