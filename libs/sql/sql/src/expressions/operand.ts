// What the parts of the compiler pass to each other.
import { type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { type Expression, type Span, SqlError } from "../syntax";
import { typeName } from "../values/common-type";
import { isContainer } from "../values/compare";
import { converterOf, unchanged } from "../values/convert";
import { paddingOf, withoutPadding } from "../values/database-types";
import type { StepCounter } from "../values/limits";
import { budgetOf } from "../values/row-budget";
import type { CompiledExpression, Evaluate, Scope } from "./scope";

/** A compiled subexpression. */
export interface Operand {
  /** Null for the literal NULL, which takes its type from its surroundings. */
  readonly type: DataType | null;
  readonly evaluate: Evaluate;
  /** The value, if it is known at compile time. */
  readonly constant?: Value;
  /** The operands of an ARRAY, MAP (keys and values alternate) or STRUCT constructor, whose literals can still change their type. */
  readonly parts?: readonly Operand[];
  readonly at: Span;
}

export interface Context {
  readonly scope: Scope;
  /** Set inside a lambda. */
  readonly lambda?: { readonly parameters: ReadonlyMap<string, CompiledExpression>; readonly steps: StepCounter };
  compile(node: Expression, context: Context): Operand;
}

export function constant(type: DataType | null, value: Value, at: Span): Operand {
  return { type, evaluate: () => value, constant: value, at };
}

/** Runs a computation on constants, and turns its failure into an error of the statement. */
export function atCompileTime<T>(at: Span, compute: () => T): T {
  try {
    return compute();
  } catch (error) {
    if (error instanceof ValueError) throw new SqlError(`Invalid value: ${error.message}.`, at);
    throw error;
  }
}

/** An implicit cast. The caller has decided that the types allow it. */
export function coerce(operand: Operand, type: DataType): Operand {
  const { at, evaluate } = operand;
  const convert = operand.type === null ? unchanged : converterOf(operand.type, type, true);
  if (convert === undefined) throw mismatch(operand, typeName(type));
  if (convert === unchanged) return { ...operand, type };
  if (operand.constant === undefined) return { type, evaluate: (row) => convert(evaluate(row)), at };
  return atCompileTime(at, () => constant(type, convert(operand.constant!), at));
}

/** Prepares operands that are compared. Beside a `char(n)`, the trailing spaces of a literal do not count either. */
export function unpadded(operands: readonly Operand[]): readonly Operand[] {
  if (!operands.some(({ type }) => paddingOf(type))) return operands;
  return operands.map((operand) => {
    if (typeof operand.constant === "string")
      return constant(Types.STRING, withoutPadding(operand.constant), operand.at);
    return paddingOf(operand.type) ? coerce(operand, Types.STRING) : operand;
  });
}

export function mismatch(operand: Operand, expected: string): SqlError {
  return new SqlError(`Expected ${expected}, but the expression is of type ${typeName(operand.type)}.`, operand.at);
}

/** Compiles an expression that must be of one kind, or NULL. */
export function compileKind(node: Expression, kind: DataType["kind"], context: Context): Evaluate {
  const operand = context.compile(node, context);
  if (operand.type !== null && operand.type.kind !== kind) throw mismatch(operand, kind);
  return operand.evaluate;
}

/** Compiles an argument or an element. If it fails for a row, the failure is reported and its value is NULL. */
export function compileGuarded(node: Expression, context: Context): Operand {
  const operand = context.compile(node, context);
  if (operand.constant !== undefined || node.kind === "column" || node.kind === "parameter") return operand;
  const { evaluate } = operand;
  const { scope } = context;
  return {
    ...operand,
    evaluate(row) {
      try {
        return evaluate(row);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        scope.onError?.(error, row);
        return null;
      }
    },
  };
}

/** Whether the values of the type have no fixed size. */
export function hasSize(type: DataType | null): boolean {
  if (type === null) return false;
  return type.kind === "STRING" || type.kind === "BYTES" || isContainer(type);
}

/** Charges the size of each value to the budget that limits the work for one row. Use it for an operand that is read in full. */
export function metered(operand: Operand, { scope }: Context): Operand {
  if (operand.constant !== undefined || !hasSize(operand.type)) return operand;
  const { evaluate } = operand;
  const budget = budgetOf(scope.environment);
  return { ...operand, evaluate: (row) => budget.read(evaluate(row)) };
}

/**
 * Estimates the work of evaluating an expression, apart from the sizes of its values: one step for every four characters of
 * its text.
 */
export function fixedStepsOf({ at }: Expression): number {
  return 1 + ((at.end - at.start) >> 2);
}
