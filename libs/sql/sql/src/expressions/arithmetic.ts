import {
  addInt64,
  type DataType,
  type Decimal,
  divideInt64,
  type Int64,
  multiplyInt64,
  remainderInt64,
  subtractInt64,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import { type ArithmeticOperator, DECIMAL_PRECISION_MAX, type ExpressionOf, SqlError } from "../syntax";
import { asDecimal, commonType, type DecimalType, isNumeric, typeName } from "../values/common-type";
import { checkLength } from "../values/limits";
import { coerce, constant, type Context, mismatch, type Operand } from "./operand";
import type { Evaluate } from "./scope";

type Operation = (a: never, b: never) => Value;
type Operations<T> = Readonly<Record<ArithmeticOperator, (a: T, b: T) => Value>>;

const INTEGER: Operations<number> = {
  "+": (a, b) => (a + b) | 0,
  "-": (a, b) => (a - b) | 0,
  "*": Math.imul,
  "/": (a, b) => (divideInt64(a, b) as number) | 0,
  "%": remainderInt64,
};

const BIGINT: Operations<Int64> = {
  "+": addInt64,
  "-": subtractInt64,
  "*": multiplyInt64,
  "/": divideInt64,
  "%": remainderInt64,
};

const DOUBLE: Operations<number> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
};

function decimalOperations(scale: number): Operations<Decimal> {
  return {
    "+": (a, b) => a.add(b),
    "-": (a, b) => a.subtract(b),
    "*": (a, b) => a.multiply(b),
    "/": (a, b) => a.divide(b, scale, "half-up"),
    "%": (a, b) => a.remainder(b),
  };
}

/** ksqlDB's rules, under which a result always fits. */
function decimalResult(operator: ArithmeticOperator, a: DecimalType, b: DecimalType): DecimalType {
  const scale = Math.max(a.scale, b.scale);
  const [wholeA, wholeB] = [a.precision - a.scale, b.precision - b.scale];
  switch (operator) {
    case "+":
    case "-":
      return Types.decimal(Math.max(wholeA, wholeB) + scale + 1, scale);
    case "*":
      return Types.decimal(a.precision + b.precision + 1, a.scale + b.scale);
    case "/": {
      const fraction = Math.max(6, a.scale + b.precision + 1);
      return Types.decimal(wholeA + b.scale + fraction, fraction);
    }
    case "%":
      return Types.decimal(Math.min(wholeA, wholeB) + scale, scale);
  }
}

function concatenate(a: string, b: string): string {
  checkLength(a.length + b.length);
  return a + b;
}

export function compileArithmetic(node: ExpressionOf<"arithmetic">, context: Context): Operand {
  const { operator, at } = node;
  const bare = [node.left, node.right].find((each) => each.kind === "literal" && each.value === null);
  if (bare) throw new SqlError(`Cannot apply ${operator} to a NULL without a type. Use CAST(NULL AS …).`, bare.at);
  const [left, right] = [context.compile(node.left, context), context.compile(node.right, context)];
  const [a, b] = [left.type ?? right.type, right.type ?? left.type];
  const apply = (type: DataType, operation: Operation, leftType = type, rightType = type): Operand => ({
    type,
    evaluate: binary(operation, coerce(left, leftType), coerce(right, rightType), nullResult(context)),
    at,
  });
  if (operator === "+" && a?.kind === "STRING" && b?.kind === "STRING") return apply(a, concatenate);
  if (!a || !b || !isNumeric(a) || !isNumeric(b)) {
    throw new SqlError(`Cannot apply ${operator} to ${typeName(left.type)} and ${typeName(right.type)}.`, at);
  }
  const common = commonType(a, b)!;
  if (common.kind !== "DECIMAL") {
    return apply(common, (common.kind === "INTEGER" ? INTEGER : common.kind === "BIGINT" ? BIGINT : DOUBLE)[operator]);
  }
  const type = decimalResult(operator, asDecimal(a), asDecimal(b));
  if (type.precision > DECIMAL_PRECISION_MAX) {
    throw new SqlError(`The result would have more than ${DECIMAL_PRECISION_MAX} digits. CAST an operand.`, at);
  }
  return apply(type, decimalOperations(type.scale)[operator], asDecimal(a), asDecimal(b));
}

/** Arithmetic on NULL is NULL. In a lambda it fails, as in ksqlDB, so that the whole TRANSFORM or REDUCE is NULL. */
function nullResult({ lambda }: Context): () => null {
  if (lambda === undefined) return () => null;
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

export function compileSign({ operator, operand: node, at }: ExpressionOf<"sign">, context: Context): Operand {
  const operand = context.compile(node, context);
  const { type, evaluate } = operand;
  if (type === null || !isNumeric(type)) throw mismatch(operand, "a number");
  if (operator === "+") return operand;
  const negate = negation(type) as (value: Value) => Value;
  if (operand.constant) return constant(type, negate(operand.constant), at);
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

function negation({ kind }: DataType): (value: never) => Value {
  if (kind === "INTEGER") return (value: number) => -value | 0;
  if (kind === "BIGINT") return (value: Int64) => subtractInt64(0, value);
  return kind === "DECIMAL" ? (value: Decimal) => value.negate() : (value: number) => -value;
}
