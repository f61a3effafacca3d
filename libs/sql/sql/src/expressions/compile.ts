// The entry points of the expression compiler, for values, conditions, assignments, table functions and aggregates. Each
// checks the types, throws a SqlError for an invalid expression, and returns functions of a row. In the environment,
// `isStandard` selects standard SQL's rules for NULL and overflow, and `isStrict` the rest of PostgreSQL's behavior.

import {
  checkedInt64,
  type DataType,
  type Decimal,
  type Row,
  Types,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import { overDistinct } from "../functions/aggregate/collecting";
import { exactAverage } from "../functions/aggregate/sum";
import type { Aggregator } from "../functions/definition";
import {
  abbreviate,
  type Call,
  callOf,
  checkTypeSize,
  DECIMAL_PRECISION_MAX,
  type Expression,
  formatExpression,
  SqlError,
  type TypeNode,
} from "../syntax";
import { asDecimal, isNumeric, isTemporal, numericRank, typeName } from "../values/common-type";
import {
  checkPadding,
  hasVariableScale,
  moneyScaleOf,
  withMoneyScale,
  withVariableScale,
} from "../values/database-types";
import {
  hasLooseEquality,
  isInterval,
  rejectLooseElements,
  rejectStoredInterval,
  rejectUnordered,
} from "../values/meanings";
import { budgetOf } from "../values/row-budget";
import { bindCall, type BoundCall, functionOf, invocation } from "./calls";
import { compileNode } from "./compile-node";
import { failIfRequired } from "./failures";
import { INTERVAL } from "./intervals";
import { warnOfNullComparisons } from "./null-comparisons";
import { coerce, compileGuarded, compileKind, type Context, fixedStepsOf, mismatch } from "./operand";
import type { CompiledExpression, Evaluate, Scope } from "./scope";

function contextOf(scope: Scope): Context {
  return { scope, compile: compileNode };
}

/** Charges each evaluation to the budget that limits the work for one row. Reading a column is free. */
function perRow<Result>(node: Expression, evaluate: (row: Row) => Result, scope: Scope): (row: Row) => Result {
  return node.kind === "column" ? evaluate : budgetOf(scope.environment).perCall(evaluate, fixedStepsOf(node));
}

export function compileExpression(node: Expression, scope: Scope): CompiledExpression {
  warnOfNullComparisons(node, "value", scope.environment);
  const { type, evaluate } = compileNode(node, contextOf(scope));
  if (type === null) throw new SqlError("Cannot infer the type of NULL. Write CAST(NULL AS type).", node.at);
  checkTypeSize(type, node.at);
  return { type, evaluate: perRow(node, evaluate, scope) };
}

/** Compiles a condition of WHERE or HAVING, in which NULL counts as false. */
export function compilePredicate(node: Expression, scope: Scope): (row: Row) => boolean {
  warnOfNullComparisons(node, "condition", scope.environment);
  const evaluate = perRow(node, compileKind(node, "BOOLEAN", contextOf(scope)), scope);
  return (row) => evaluate(row) === true;
}

/**
 * For a value that is stored in a column, as in INSERT VALUES. Numbers widen, and strings become dates and times. A struct field that
 * the column lacks is an error, unless `warn` can report that it is omitted.
 */
export function compileAssignment(
  node: Expression,
  type: DataType,
  scope: Scope,
  warn?: (message: string) => void,
): Evaluate {
  const operand = compileNode(node, contextOf(scope));
  if (operand.type && !isAssignable(operand.type, type)) throw mismatch(operand, typeName(type));
  for (const path of operand.type ? unknownFieldsOf(operand.type, type) : []) {
    if (!warn) throw new SqlError(`The column has no field ${path}. Expected ${typeName(type)}.`, operand.at);
    warn(`The column has no field ${path}, so that value is not written.`);
  }
  return perRow(node, coerce(operand, type).evaluate, scope);
}

/** The paths of the fields that the target lacks. */
function unknownFieldsOf(from: DataType, to: DataType): string[] {
  if (from.kind === "ARRAY" && to.kind === "ARRAY") return unknownFieldsOf(from.element, to.element);
  if (from.kind === "MAP" && to.kind === "MAP")
    return [...unknownFieldsOf(from.key, to.key), ...unknownFieldsOf(from.value, to.value)];
  if (from.kind !== "STRUCT" || to.kind !== "STRUCT") return [];
  const targets = new Map(to.fields.map(({ name, type }) => [name, type]));
  return from.fields.flatMap(({ name, type }) =>
    targets.has(name) ? unknownFieldsOf(type, targets.get(name)!).map((inner) => `${name}->${inner}`) : name,
  );
}

function isAssignable(from: DataType, to: DataType): boolean {
  if (isNumeric(from)) return numericRank(from.kind) <= numericRank(to.kind);
  if (from.kind === "ARRAY" && to.kind === "ARRAY") return isAssignable(from.element, to.element);
  if (from.kind === "MAP" && to.kind === "MAP")
    return isAssignable(from.key, to.key) && isAssignable(from.value, to.value);
  if (from.kind === "STRUCT" && to.kind === "STRUCT") {
    const targets = new Map(to.fields.map(({ name, type }) => [name, type]));
    return from.fields.every(({ name, type }) => !targets.has(name) || isAssignable(type, targets.get(name)!));
  }
  if (from.kind === "STRING" && isTemporal(to)) return true;
  return withMicros(from).kind === to.kind || from.kind === to.kind;
}

export interface CompiledTableFunction {
  /** The type of one output value. */
  readonly type: DataType;
  /** @throws ValueError */
  readonly evaluate: (row: Row) => readonly Value[];
}

export function compileTableFunction(node: Call, scope: Scope): CompiledTableFunction {
  const context = contextOf(scope);
  const { name, variants } = functionOf(node, "TABLE", context);
  const call = bindCall(node, variants, context);
  const invoke = perRow(node, invocation(name, call), scope);
  return { type: call.type, evaluate: (row) => invoke(row) ?? [] };
}

/** States are values of `stateType`, and are never modified. A function that fails is reported, and does not affect the others. */
export interface CompiledAggregate {
  readonly name: string;
  readonly type: DataType;
  readonly stateType: DataType;
  readonly initial: Value;
  readonly add: (state: Value, row: Row) => Value;
  /** Undefined if the function cannot aggregate a table. */
  readonly undo: ((state: Value, row: Row) => Value) | undefined;
  readonly merge: (first: Value, second: Value) => Value;
  readonly result: (state: Value) => Value;
}

/**
 * In ksqlDB, a SUM has the type of its values, and overflows with it. A pull query has no stored schema to match, so its
 * sum of INTEGER values is a BIGINT, and that of DECIMAL values has room for as many rows as a topic can have. In the standard
 * dialect, a sum of BIGINT values and an average of exact numbers are decimals too.
 */
function withWideSum(node: Call, scope: Scope): Call {
  const [operand, other] = node.args;
  const { isStrict } = scope.environment;
  const isAverage = isStrict && node.name.text === "AVG";
  if (node.name.text !== "SUM" && !isAverage) return node;
  if (operand === undefined || other !== undefined) return node;
  const { at } = operand;
  const as = (type: TypeNode): Call => ({ ...node, args: [{ kind: "cast", operand, type, at }] });
  const { type } = compileNode(operand, contextOf(scope));
  if (isAverage) return type && isNumeric(type) && type.kind !== "DOUBLE" ? as({ ...asDecimal(type), at }) : node;
  if (isStrict && type?.kind === "BIGINT") return as({ kind: "DECIMAL", precision: 38, scale: 0, at });
  if (type?.kind === "INTEGER") return as({ kind: "BIGINT", at });
  if (type?.kind !== "DECIMAL") return node;
  return as({ ...type, precision: Math.min(type.precision + 19, DECIMAL_PRECISION_MAX), at });
}

/** A call of an aggregate function, before DISTINCT and FILTER are applied to it. */
export interface AggregateCall extends BoundCall<Aggregator> {
  readonly name: string;
  /** The condition of FILTER. A row for which it fails is reported, and left out. */
  readonly filter: ((row: Row) => boolean) | undefined;
}

/**
 * Binds an aggregate call, with the special cases of database types: COUNT(DISTINCT) compares citext and JSON by a
 * normalized text, and SUM and AVG of intervals are computed on microseconds and then rounded.
 */
export function bindAggregate(call: Call, scope: Scope): AggregateCall {
  const [first] = call.args;
  const operand =
    scope.environment.isStrict && first && first.kind !== "lambda" ? compileNode(first, contextOf(scope)) : undefined;
  const { text: name } = call.name;
  const type = operand?.type ?? null;
  if (call.distinct && !scope.environment.hasLenientTypes) rejectLooseElements(type, call.at);
  if (hasLooseEquality(type) && call.distinct && name === "COUNT")
    return bindPlainAggregate({ ...call, args: [callOf("COMPARABLE_TEXT", [first!], call.at)] }, scope);
  if (/^(?:MIN|MAX)$/.test(name)) rejectUnordered(type, call.at);
  else if (/^(?:SUM|AVG|STDDEV\w*|VAR\w+)$/.test(name)) rejectStoredInterval(type, call.at);
  if (!isInterval(type) || /^(?:COUNT|MIN|MAX)$/.test(name)) return bindPlainAggregate(call, scope);
  if (name !== "SUM" && name !== "AVG")
    throw new SqlError(`${name} does not accept an interval. Use EXTRACT(EPOCH FROM …).`, call.at);
  const micros = { type: Types.BIGINT, evaluate: operand!.evaluate };
  const exact = bindPlainAggregate(call, {
    ...scope,
    substitute: (node) => (node === first ? micros : scope.substitute?.(node)),
  });
  const rounded = (inner: Aggregator): Aggregator => ({
    ...inner,
    reversible: inner.reversible && rounded(inner.reversible),
    result(state) {
      const total = inner.result(state) as Decimal | null;
      return total && checkedInt64(total.withScale(0, "half-even").unscaled);
    },
  });
  return { ...exact, type: INTERVAL, bound: rounded(exact.bound) };
}

function bindPlainAggregate(written: Call, scope: Scope): AggregateCall {
  const context = contextOf(scope);
  const node = scope.environment.isStandard ? withWideSum(written, scope) : written;
  const { name, variants } = functionOf(node, "AGGREGATE", context);
  const widened = bindCall(node, name === "AVG" && node !== written ? [exactAverage] : variants, context);
  // The cast that widens the values has dropped the attributes of their type.
  const given = scope.environment.isStrict && node !== written ? compileNode(written.args[0]!, context).type : null;
  const type = withVariableScale(widened.type, hasVariableScale(given));
  const call = { ...widened, type: name === "SUM" && given ? withMoneyScale(type, moneyScaleOf(given)) : type };
  if (node.distinct && call.types[0]) checkPadding(call.types[0], node.at);
  warnOfNullComparisons(node, "value", scope.environment);
  const varying = node.args.findLast((_, index) => call.constants[index] === undefined);
  if (node.distinct && varying && varying !== node.args[0]) {
    throw new SqlError("With DISTINCT, only the first argument can depend on the row.", varying.at);
  }
  const args = call.args.map((part, index) => perRow(node.args[index]!, part, scope));
  if (node.filter === undefined) return { ...call, name, args, filter: undefined };
  const condition = compileGuarded(node.filter, context);
  if (condition.type !== null && condition.type.kind !== "BOOLEAN") throw mismatch(condition, "BOOLEAN");
  return { ...call, name, args, filter: perRow(node.filter, (row) => condition.evaluate(row) === true, scope) };
}

/** Changes the number of rows that have a value in the current group. Returns whether the value has appeared or disappeared. */
export type ValueCounter = (value: Value, change: number) => boolean;

/** A call with DISTINCT. */
export interface DistinctCall {
  readonly valueType: DataType;
  /** Adds a value that the state has not seen. Undefined if the result can depend on the order of the values. */
  readonly addValue: ((state: Value, value: Value) => Value) | undefined;
}

export interface AggregateOptions {
  /** Rows are subtracted again, and must leave no trace in the state. */
  readonly isReversible?: boolean;
  /** Without a counter, the state of a call with DISTINCT holds all values. */
  readonly openCounter?: ((call: DistinctCall) => ValueCounter | undefined) | undefined;
}

const COMMUTATIVE = /^(?:COUNT|SUM|AVG|MIN|MAX|STDDEV(?:_POP|_SAMP|_SAMPLE)?|VAR(?:IANCE|_POP|_SAMP))$/;

/**
 * Applies DISTINCT. With a counter, only the first and last row of each value reach the function. Without one, the state
 * holds all values.
 */
function aggregatorOf(
  node: Call,
  { name, bound, types, constants }: AggregateCall,
  { isReversible, openCounter }: AggregateOptions,
): Aggregator {
  const inner = (isReversible && bound.reversible) || bound;
  if (!node.distinct) return inner;
  const addValue = COMMUTATIVE.test(name) && types.length === 1 ? (inner.add as DistinctCall["addValue"]) : undefined;
  const count = isReversible && !inner.undo ? undefined : openCounter?.({ valueType: types[0]!, addValue });
  if (!count) return overDistinct(bound, types[0]!, constants.slice(1) as Value[]);
  const once =
    (change: number, step: Aggregator["add"]): Aggregator["add"] =>
    (state, ...args) =>
      count(args[0]!, change) ? step(state, ...args) : state;
  return { ...inner, add: once(1, inner.add), undo: inner.undo && once(-1, inner.undo) };
}

export function compileAggregate(node: Call, scope: Scope, options: AggregateOptions = {}): CompiledAggregate {
  const call = bindAggregate(node, scope);
  const { name, type, args, filter } = call;
  const report = (error: unknown, effect: string): void => {
    if (!(error instanceof ValueError) || !scope.environment.report) throw error;
    const subject = abbreviate(formatExpression(node));
    failIfRequired(error, subject, scope.environment);
    scope.environment.report(`${subject} ${effect}: ${error.message}.`, { isInexact: true });
  };
  type Step = (state: Value, ...args: never[]) => Value;
  const withArguments = (step: Step): CompiledAggregate["add"] => {
    const [first] = args;
    if (first === undefined) return (state) => step(state);
    if (args.length === 1) return (state, row) => step(state, first(row) as never);
    return (state, row) => step(state, ...args.map((arg) => arg(row) as never));
  };
  const overRows = (step: Step): CompiledAggregate["add"] => {
    const apply = withArguments(step);
    return (state, row) => {
      try {
        return filter && !filter(row) ? state : apply(state, row);
      } catch (error) {
        report(error, "has left out a row");
        return state;
      }
    };
  };
  const { stateType, initial, add, undo, merge, result: finish } = aggregatorOf(node, call, options);
  const result = (state: Value): Value => {
    try {
      return finish(state);
    } catch (error) {
      report(error, "is NULL");
      return null;
    }
  };
  return { name, type, stateType, initial, add: overRows(add), undo: undo && overRows(undo), merge, result };
}
