// Compiles `+`, `-`, `*`, `/`, `%` and the sign to functions of a row. Two settings of the environment change the rules.
// With `isStandard`, an integer overflow is an error, instead of wrapping around as in ksqlDB. `isStrict` adds PostgreSQL's
// rules for decimals and for the division of doubles by zero.

import { type DataType, type Decimal, type Int64, int64, isReal, Types, type Value, ValueError } from "@moldau/rows";
import { DEPARTURES } from "../functions/departures";
import {
  abbreviate,
  type ArithmeticOperator,
  DECIMAL_PRECISION_MAX,
  type Expression,
  type ExpressionOf,
  formatExpression,
  SqlError,
} from "../syntax";
import { asDecimal, commonType, type DecimalType, isNumeric, QUOTIENT_PLACES, typeName } from "../values/common-type";
import {
  hasVariableScale,
  moneyScaleOf,
  paddingOf,
  toReal,
  withMoneyScale,
  withVariableScale,
} from "../values/database-types";
import { type IntegerKind, integerOperations, overflowHandler } from "../values/integers";
import { checkLength } from "../values/limits";
import { postgresQuotient } from "../values/quotients";
import { compileMoneyScaling } from "./money";
import { atCompileTime, coerce, constant, type Context, mismatch, type Operand } from "./operand";
import type { Evaluate } from "./scope";
import { compileDayArithmetic, compileIntervalArithmetic } from "./times";

type Operation = (a: never, b: never) => Value;
type Operations<T> = Readonly<Record<ArithmeticOperator, (a: T, b: T) => Value>>;

/** The fewest decimal places of a quotient in ksqlDB. */
const KSQL_QUOTIENT_PLACES = 6;

const DOUBLE: Operations<number> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
};

function decimalOperations(scale: number, hasPostgresPlaces: boolean): Operations<Decimal> {
  return {
    "+": (a, b) => a.add(b),
    "-": (a, b) => a.subtract(b),
    "*": (a, b) => a.multiply(b),
    "/": (a, b) => (hasPostgresPlaces ? postgresQuotient(a, b, scale) : a.divide(b, scale, "half-up")),
    "%": (a, b) => a.remainder(b),
  };
}

/** ksqlDB's rules, under which a result always fits. */
function decimalResult(operator: ArithmeticOperator, a: DecimalType, b: DecimalType, placesMin: number): DecimalType {
  const scale = Math.max(a.scale, b.scale);
  const [wholeA, wholeB] = [a.precision - a.scale, b.precision - b.scale];
  switch (operator) {
    case "+":
    case "-":
      return Types.decimal(Math.max(wholeA, wholeB) + scale + 1, scale);
    case "*":
      return Types.decimal(a.precision + b.precision + 1, a.scale + b.scale);
    case "/": {
      const fraction = Math.max(placesMin, a.scale + b.precision + 1);
      return Types.decimal(wholeA + b.scale + fraction, fraction);
    }
    case "%":
      return Types.decimal(Math.min(wholeA, wholeB) + scale, scale);
  }
}

function divideDoubles(a: number, b: number): number {
  if (b === 0) throw new ValueError("division by zero");
  return a / b;
}

function concatenate(a: string, b: string): string {
  checkLength(a.length + b.length);
  return a + b;
}

/** Chooses the operation by the types of the operands: times, strings, integers, doubles or decimals. */
export function compileArithmetic(node: ExpressionOf<"arithmetic">, context: Context): Operand {
  const { operator, at } = node;
  const bare = [node.left, node.right].find((each) => each.kind === "literal" && each.value === null);
  if (bare) throw new SqlError(`Cannot apply ${operator} to a NULL without a type. Use CAST(NULL AS …).`, bare.at);
  if (node.left.kind === "interval" || node.right.kind === "interval") return compileIntervalArithmetic(node, context);
  const [left, right] = [context.compile(node.left, context), context.compile(node.right, context)];
  if (left.type?.kind === "DATE" || left.type?.kind.startsWith("TIMESTAMP"))
    return compileDayArithmetic(node, left, right);
  const { isStrict, hasLenientTypes } = context.scope.environment;
  const hasStrictTypes = isStrict === true && !hasLenientTypes;
  const scaled = hasStrictTypes && compileMoneyScaling(node, left, right);
  if (scaled) return scaled;
  const [a, b] = [left.type ?? right.type, right.type ?? left.type];
  const apply = (type: DataType, operation: Operation, leftType = type, rightType = type): Operand => ({
    type,
    evaluate: binary(operation, coerce(left, leftType), coerce(right, rightType), nullResult(context)),
    at,
  });
  if (operator === "+" && a?.kind === "STRING" && b?.kind === "STRING")
    return apply(paddingOf(a) ? Types.STRING : a, concatenate);
  if (!a || !b || !isNumeric(a) || !isNumeric(b)) {
    throw new SqlError(`Cannot apply ${operator} to ${typeName(left.type)} and ${typeName(right.type)}.`, at);
  }
  const common = commonType(a, b)!;
  if (common.kind === "INTEGER" || common.kind === "BIGINT") {
    const folded = fold(node, common.kind, [left.constant, right.constant], context);
    if (folded) return folded;
    const { environment } = context.scope;
    const canWrap = common.kind === "INTEGER" && operator !== "/" && operator !== "%";
    if (canWrap && !environment.isStandard) environment.warn?.(DEPARTURES.integerArithmetic);
    return apply(common, operationsOf(node, common.kind, context)[operator]);
  }
  if (common.kind !== "DECIMAL") {
    const compute = isStrict && operator === "/" ? divideDoubles : DOUBLE[operator];
    return apply(common, isReal(common) ? (x: number, y: number) => toReal(compute(x, y) as number) : compute);
  }
  const type = decimalResult(operator, asDecimal(a), asDecimal(b), isStrict ? QUOTIENT_PLACES : KSQL_QUOTIENT_PLACES);
  if (type.precision > DECIMAL_PRECISION_MAX) {
    throw new SqlError(`The result would have more than ${DECIMAL_PRECISION_MAX} digits. CAST an operand.`, at);
  }
  const isSumOfMoney = hasStrictTypes && "+-".includes(operator);
  const isVariable = isStrict === true && (operator === "/" || [a, b].some(hasVariableScale));
  return apply(
    withMoneyScale(withVariableScale(type, isVariable), isSumOfMoney ? moneyScaleOf(common) : undefined),
    decimalOperations(type.scale, hasStrictTypes && ![a, b].some(hasVariableScale))[operator],
    asDecimal(a),
    asDecimal(b),
  );
}

function operationsOf(node: Expression, kind: IntegerKind, { scope }: Context) {
  // The text is formatted only when it is needed, because every level of a chain would format all levels below it.
  return integerOperations(kind, (exact) => overflowHandler(scope.environment, textOf(node))(exact, kind));
}

function textOf(node: Expression): string {
  return abbreviate(formatExpression(node));
}

/**
 * Computes arithmetic on two integer constants, such as the milliseconds of 30 days. In standard SQL, a result that needs more than
 * 32 bits is a BIGINT, like a literal of that size.
 */
function fold(
  node: ExpressionOf<"arithmetic">,
  kind: IntegerKind,
  [a, b]: readonly (Value | undefined)[],
  { scope: { environment } }: Context,
): Operand | undefined {
  const { operator, at } = node;
  if (a === undefined || a === null || b === undefined || b === null) return undefined;
  // A division by zero may be in a branch that is never taken.
  if (b === 0 && "/%".includes(operator)) return undefined;
  // The callback receives the exact result only if it overflows.
  let exact: Int64 | undefined;
  const value = integerOperations(kind, (result) => (exact = result))[operator](a as Int64, b as Int64);
  if (exact === undefined) return constant(Types[kind], value, at);
  const problem = `${textOf(node)} is ${exact}, which overflows ${kind}.`;
  const remedy = `CAST an operand to ${kind === "INTEGER" ? "BIGINT" : "DECIMAL"}.`;
  if (environment.isStandard && kind === "BIGINT") throw new SqlError(`${problem} ${remedy}`, at);
  if (environment.isStandard) return constant(Types.BIGINT, int64(BigInt(exact)), at);
  environment.warn?.(`${problem} As in ksqlDB, it wraps around to ${value}. ${remedy}`);
  return constant(Types[kind], value, at);
}

/** Arithmetic on NULL is NULL. In a lambda it can fail, as in ksqlDB, so that the whole TRANSFORM or REDUCE is NULL. */
function nullResult({ lambda, scope }: Context): () => null {
  if (lambda === undefined || scope.environment.hasLenientTypes === false) return () => null;
  return () => {
    throw new ValueError("a lambda cannot do arithmetic on NULL; use IFNULL or CASE");
  };
}

function binary(operation: Operation, { evaluate: left }: Operand, second: Operand, onNull: () => null): Evaluate {
  const { evaluate: right, constant: known } = second;
  if (known !== undefined && known !== null) {
    return (row) => {
      const a = left(row);
      return a === null ? onNull() : operation(a as never, known as never);
    };
  }
  return (row) => {
    const a = left(row);
    const b = right(row);
    return a === null || b === null ? onNull() : operation(a as never, b as never);
  };
}

export function compileSign(node: ExpressionOf<"sign">, context: Context): Operand {
  const { operator, at } = node;
  const operand = context.compile(node.operand, context);
  const { type, evaluate } = operand;
  if (type === null || !isNumeric(type)) throw mismatch(operand, "a number");
  if (operator === "+") return operand;
  const negate = negation(node, type, context) as (value: Value) => Value;
  if (operand.constant) return atCompileTime(at, () => constant(type, negate(operand.constant!), at));
  const onNull = nullResult(context);
  return {
    type,
    evaluate(row) {
      const value = evaluate(row);
      return value === null ? onNull() : negate(value);
    },
    at,
  };
}

function negation(node: Expression, { kind }: DataType, context: Context): (value: never) => Value {
  if (kind === "INTEGER" || kind === "BIGINT") {
    const { "-": subtract } = operationsOf(node, kind, context);
    return (value: Int64) => subtract(0, value);
  }
  return kind === "DECIMAL" ? (value: Decimal) => value.negate() : (value: number) => -value;
}
