// Compiles comparisons, BETWEEN, IN, LIKE, AND and OR. The operands of a comparison are first converted to one type. A
// comparison with a NULL value is NULL in standard SQL, and false in ksqlDB. `isStrict` selects the standard dialect, which
// follows PostgreSQL.

import { type DataType, isoPartsOf, isReal, parseTimestamp, Types, type Value } from "@moldau/rows";
import { rememberLast } from "../functions/definition";
import { type ComparisonOperator, type Expression, type ExpressionOf, type Span, SqlError } from "../syntax";
import { comparableType, typeName } from "../values/common-type";
import { compareValues, identityOf, isContainer, isPrimitive, valuesEqual } from "../values/compare";
import { simpleLowerCase } from "../values/letter-case";
import { labelRanks, orderOf } from "../values/order";
import { budgetOf } from "../values/row-budget";
import { holdsTimes, timeIdentityOf } from "../values/time-text";
import { likeMatcher } from "./like";
import { atCompileTime, coerce, compileKind, constant, type Context, metered, type Operand, unpadded } from "./operand";
import type { Evaluate } from "./scope";
import { isTimeColumn } from "./times";
import { unify, unifyWithLiterals } from "./unify";

type Test = (a: Value, b: Value) => boolean;

/** JavaScript's operators compare numbers, bigints and strings as Java does. */
const PRIMITIVE_TESTS = {
  "=": (a, b) => a === b,
  "<>": (a, b) => a !== b,
  "<": (a, b) => a! < b!,
  "<=": (a, b) => a! <= b!,
  ">": (a, b) => a! > b!,
  ">=": (a, b) => a! >= b!,
} satisfies Record<string, Test>;

type Operator = keyof typeof PRIMITIVE_TESTS;

function testOf(operator: Operator, type: DataType, { scope: { environment } }: Context): Test {
  const test: Test = PRIMITIVE_TESTS[operator];
  if (isContainer(type)) return (a, b) => test(valuesEqual(a, b), true);
  const compare = orderOf(type, environment);
  // In PostgreSQL, NaN equals itself, and is greater than other numbers.
  const isNative = isPrimitive(type) && compare === compareValues && !(environment.isStrict && type.kind === "DOUBLE");
  return isNative ? test : (a, b) => test(compare(a, b), 0);
}

/** The result of a comparison with NULL. */
function unknownOf({ scope }: Context): null | false {
  return scope.environment.isStandard ? null : false;
}

/** Compiles what `other` is compared with. The BIGINT time columns can be compared with times and with ISO 8601 strings. */
function compileBeside(node: Expression, other: Expression, context: Context): Operand {
  const operand = metered(context.compile(node, context), context);
  if (!isTimeColumn(other)) return operand;
  const { type, constant: text } = operand;
  if (type?.kind.startsWith("TIMESTAMP") || type?.kind === "DATE")
    return { ...coerce(operand, Types.TIMESTAMP), type: Types.BIGINT };
  if (typeof text !== "string") return operand;
  return atCompileTime(node.at, () => constant(Types.BIGINT, parseTimestamp(text), node.at));
}

/** A date with a time, a zone or both. */
const LONG_DATE = /^(\d{4}-\d\d-\d\d)(?:[T ]\d\d:[\d:.]+)?(?:Z| ?[+-][\d:]+)?$/;

/** As in PostgreSQL, a literal beside a date is a date, whatever follows it. Grafana and the JDBC driver write such literals. */
function comparable(operands: readonly Operand[], { scope }: Context): readonly Operand[] {
  const areDates = operands.every(({ type, constant: known }) => type?.kind === "DATE" || typeof known === "string");
  if (!scope.environment.isStrict || !areDates || !operands.some(({ type }) => type?.kind === "DATE"))
    return unpadded(operands);
  return operands.map((each) =>
    typeof each.constant === "string" ? constant(Types.STRING, each.constant.replace(LONG_DATE, "$1"), each.at) : each,
  );
}

/**
 * The type to which all operands are converted. A STRING type can mark its values as times or as enum labels, which have
 * their own order.
 */
function comparisonType(
  operator: ComparisonOperator,
  operands: readonly Operand[],
  at: Span,
  { scope }: Context,
): DataType {
  const types = operands.map(({ type }) => type).filter((type) => type !== null);
  const { isStrict, startMs } = scope.environment;
  // Drivers write NULL for a parameter of a query that ends.
  const allowsNull = operator.startsWith("IS") || (isStrict === true && startMs !== undefined);
  if (types.length === 0 || (types.length < operands.length && !allowsNull)) {
    throw new SqlError("Comparison with NULL is not supported. Use IS NULL or IS NOT NULL.", at);
  }
  const type =
    types.slice(1).reduce<DataType | undefined>((a, b) => a && comparableType(a, b), types[0]) ??
    (isStrict ? unifyWithLiterals(operands) : undefined);
  const needsOrder = /^[<>]=?$/.test(operator);
  if (type?.kind === "STRING") {
    const literals = operands.map(({ constant }) => (typeof constant === "string" ? isoPartsOf(constant) : undefined));
    const areTimes = operands.every((operand, index) => holdsTimes(operand.type) || literals[index]);
    if (!areTimes && needsOrder && literals.some((parts) => parts?.hasTime))
      scope.environment.warn?.(
        "A STRING is compared with a time as text. To compare times, write TIMESTAMP before the literal.",
      );
    const timeTextType = areTimes ? types.find(holdsTimes) : undefined;
    const enumType = types.find(labelRanks);
    return timeTextType ?? enumType ?? Types.STRING;
  }
  if (type) {
    const isUnordered = isContainer(type) || (type.kind === "BOOLEAN" && !isStrict);
    if (!needsOrder || !isUnordered) return type;
  }
  throw new SqlError(`Cannot compare ${types.map(typeName).join(" to ")} with ${operator}.`, at);
}

export function compileComparison(node: ExpressionOf<"comparison">, context: Context): Evaluate {
  const { operator } = node;
  const operands = comparable(
    [compileBeside(node.left, node.right, context), compileBeside(node.right, node.left, context)],
    context,
  );
  const type = comparisonType(operator, operands, node.at, context);
  const { evaluate: left } = coerce(operands[0]!, type);
  const { evaluate: right, constant: known } = coerce(operands[1]!, type);
  const areSame = holdsTimes(type) ? (a: Value, b: Value) => timeIdentityOf(a) === timeIdentityOf(b) : valuesEqual;
  if (operator === "IS DISTINCT FROM") return (row) => !areSame(left(row), right(row));
  if (operator === "IS NOT DISTINCT FROM") return (row) => areSame(left(row), right(row));
  const test = testOf(operator, type, context);
  const unknown = unknownOf(context);
  if (known !== undefined && known !== null) {
    if (operator === "=" && isPrimitive(type) && !holdsTimes(type) && unknown === false)
      return (row) => left(row) === known;
    return (row) => {
      const a = left(row);
      return a === null ? unknown : test(a, known);
    };
  }
  return (row) => {
    const a = left(row);
    const b = right(row);
    return a === null || b === null ? unknown : test(a, b);
  };
}

export function compileBetween(node: ExpressionOf<"between">, context: Context): Evaluate {
  const bounds = [node.low, node.high].map((bound) => compileBeside(bound, node.operand, context));
  const operands = comparable([metered(context.compile(node.operand, context), context), ...bounds], context);
  const type = comparisonType("<=", operands, node.at, context);
  const [operand, low, high] = operands.map((each) => coerce(each, type).evaluate) as [Evaluate, Evaluate, Evaluate];
  const test = testOf("<=", type, context);
  const unknown = unknownOf(context);
  const isOrdered = (a: Value, b: Value) => (a === null || b === null ? unknown : test(a, b));
  const { negated } = node;
  return (row) => {
    const value = operand(row);
    const isAbove = isOrdered(low(row), value);
    const isBelow = isAbove !== false && isOrdered(value, high(row));
    if (isBelow === false) return negated;
    return isAbove === null || isBelow === null ? null : !negated;
  };
}

export function compileIn(node: ExpressionOf<"in">, context: Context): Evaluate {
  const items = node.list.map((item) => compileBeside(item, node.operand, context));
  const operands = comparable([metered(context.compile(node.operand, context), context), ...items], context);
  const [subject, list] = [operands[0]!, operands.slice(1)];
  // PostgreSQL makes an array of several constants, which gives them the type of a `real` operand.
  const isArray = isReal(subject.type) && list.length > 1 && list.every((each) => each.constant !== undefined);
  const type = (isArray ? unifyWithLiterals(operands) : unify(operands)) ?? Types.STRING;
  const { evaluate } = coerce(subject, type);
  const identify = holdsTimes(subject.type) ? timeIdentityOf : identityOf;
  const constants = new Set<Value>();
  const others: Evaluate[] = [];
  for (const item of list.map((each) => coerce(each, type))) {
    if (item.constant === undefined) others.push(item.evaluate);
    else constants.add(identify(item.constant));
  }
  const { negated } = node;
  const ifUnknown = unknownOf(context) === null ? null : negated;
  return (row) => {
    const value = evaluate(row);
    if (value === null) return ifUnknown;
    if (constants.has(identify(value))) return !negated;
    let hasNull = constants.has(null);
    for (const other of others) {
      const candidate = other(row);
      if (valuesEqual(value, candidate)) return !negated;
      hasNull ||= candidate === null;
    }
    return hasNull ? ifUnknown : negated;
  };
}

export function compileLike(node: ExpressionOf<"like">, context: Context): Evaluate {
  const operand = compileKind(node.operand, "STRING", context);
  const pattern = compileKind(node.pattern, "STRING", context);
  const budget = budgetOf(context.scope.environment);
  const lower = context.scope.environment.isStrict ? simpleLowerCase : (text: string) => text.toLowerCase();
  const fold = node.ignoresCase ? lower : (text: string) => text;
  const matcherOf = rememberLast((text) => likeMatcher(fold(text), node.escape && fold(node.escape)));
  const { negated } = node;
  return (row) => {
    const text = operand(row) as string | null;
    const like = pattern(row) as string | null;
    if (text === null || like === null) return null;
    budget.charge(((1 + text.length) * like.length) / 16);
    return matcherOf(like)(fold(text)) !== negated;
  };
}

/** Three-valued logic, from left to right. */
export function compileLogical(node: ExpressionOf<"logical">, context: Context): Evaluate {
  const operands = node.operands.map((operand) => compileKind(operand, "BOOLEAN", context));
  const decisive = node.operator === "OR";
  return (row) => {
    let result: boolean | null = !decisive;
    for (const operand of operands) {
      const value = operand(row);
      if (value === decisive) return decisive;
      if (value === null) result = null;
    }
    return result;
  };
}
