// The entry points of the compiler. Each throws a SqlError for an invalid expression.
import type { DataType, Row, Value } from "@moldau/rows";
import { type Call, checkTypeSize, DECIMAL_PRECISION_MAX, type Expression, SqlError, type TypeNode } from "../syntax";
import { isNumeric, isTemporal, numericRank, typeName } from "../values/common-type";
import { budgetOf } from "../values/row-budget";
import { bindCall, functionOf, invocation } from "./calls";
import { compileNode } from "./compile-node";
import { coerce, compileKind, type Context, fixedStepsOf, mismatch } from "./operand";
import type { CompiledExpression, Evaluate, Scope } from "./scope";

function contextOf(scope: Scope): Context {
  return { scope, compile: compileNode };
}

function perRow<Result>(node: Expression, evaluate: (row: Row) => Result, scope: Scope): (row: Row) => Result {
  return node.kind === "column" ? evaluate : budgetOf(scope.environment).perCall(evaluate, fixedStepsOf(node));
}

export function compileExpression(node: Expression, scope: Scope): CompiledExpression {
  const { type, evaluate } = compileNode(node, contextOf(scope));
  if (type === null) throw new SqlError("Cannot infer the type of NULL. Write CAST(NULL AS type).", node.at);
  checkTypeSize(type, node.at);
  return { type, evaluate: perRow(node, evaluate, scope) };
}

/** For WHERE and HAVING: NULL counts as false. */
export function compilePredicate(node: Expression, scope: Scope): (row: Row) => boolean {
  const evaluate = perRow(node, compileKind(node, "BOOLEAN", contextOf(scope)), scope);
  return (row) => evaluate(row) === true;
}

/** For a value that is stored in a column, as in INSERT VALUES. Numbers widen, and strings become dates and times. */
export function compileAssignment(node: Expression, type: DataType, scope: Scope): Evaluate {
  const operand = compileNode(node, contextOf(scope));
  if (operand.type && !isAssignable(operand.type, type)) throw mismatch(operand, typeName(type));
  return perRow(node, coerce(operand, type).evaluate, scope);
}

function isAssignable(from: DataType, to: DataType): boolean {
  if (isNumeric(from)) return numericRank(from.kind) <= numericRank(to.kind);
  if (from.kind === "ARRAY" && to.kind === "ARRAY") return isAssignable(from.element, to.element);
  if (from.kind === "MAP" && to.kind === "MAP")
    return isAssignable(from.key, to.key) && isAssignable(from.value, to.value);
  if (from.kind === "STRUCT" && to.kind === "STRUCT") {
    const targets = new Map(to.fields.map(({ name, type }) => [name, type]));
    return from.fields.every(({ name, type }) => targets.has(name) && isAssignable(type, targets.get(name)!));
  }
  return from.kind === to.kind || (from.kind === "STRING" && isTemporal(to));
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

/** States are values of `stateType`, and are never modified. The functions may throw a ValueError. */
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
 * sum of INTEGER values is a BIGINT, and that of DECIMAL values has room for as many rows as a topic can have.
 */
export function withWideSum(node: Call, scope: Scope): Call {
  const [operand, other] = node.args;
  if (node.name.text !== "SUM" || operand === undefined || other !== undefined) return node;
  const { at } = operand;
  const as = (type: TypeNode): Call => ({ ...node, args: [{ kind: "cast", operand, type, at }] });
  const { type } = compileNode(operand, contextOf(scope));
  if (type?.kind === "INTEGER") return as({ kind: "BIGINT", at });
  if (type?.kind !== "DECIMAL") return node;
  return as({ ...type, precision: Math.min(type.precision + 19, DECIMAL_PRECISION_MAX), at });
}

export function compileAggregate(node: Call, scope: Scope): CompiledAggregate {
  const context = contextOf(scope);
  const { name, variants } = functionOf(node, "AGGREGATE", context);
  const { type, bound, args: parts } = bindCall(node, variants, context);
  const args = parts.map((part, index) => perRow(node.args[index]!, part, scope));
  const overRows = (step: (state: Value, ...args: never[]) => Value) => {
    const [first] = args;
    if (first === undefined) return (state: Value) => step(state);
    if (args.length === 1) return (state: Value, row: Row) => step(state, first(row) as never);
    return (state: Value, row: Row) => step(state, ...args.map((arg) => arg(row) as never));
  };
  const { stateType, initial, add, undo, merge, result } = bound;
  return { name, type, stateType, initial, add: overRows(add), undo: undo && overRows(undo), merge, result };
}
