// Between two steps, a row is an array with only the values that later steps need. Its layout names the expression at each index.
import { type DataType, type Row, type Value, ValueError } from "@moldau/rows";
import { idOf } from "../analysis/inputs";
import {
  columnAt,
  type CompiledExpression,
  compileExpression,
  compilePredicate,
  failIfRequired,
  type Scope,
} from "../expressions";
import { abbreviate, type Expression, SqlError } from "../syntax";
import { rejectAsText } from "../values/meanings";
import { budgetOf, type RowBudget } from "../values/row-budget";
import { languageOf, type QueryContext } from "./context";

export interface Slot {
  readonly id: string;
  readonly type: DataType;
  /** Whether the slot holds the result of an expression other than a column. */
  readonly isComputed?: boolean;
}

export type Layout = readonly Slot[];

/** Compiles expressions over the rows of one layout. One that fails for a row ends the query, or is logged and counts as NULL. */
export class Compiler {
  readonly budget: RowBudget;
  private readonly indexes: ReadonlyMap<string, number>;
  private readonly hasComputed: boolean;

  constructor(
    readonly layout: Layout,
    readonly context: QueryContext,
  ) {
    this.budget = budgetOf(context.environment);
    this.indexes = new Map(layout.map(({ id }, index) => [id, index]));
    this.hasComputed = layout.some(({ isComputed }) => isComputed);
  }

  /** The scope in which to compile one expression. */
  scope(expression: Expression): Scope {
    return {
      ...languageOf(this.context),
      column: (reference) => {
        const found = this.slot(reference);
        if (found) return found;
        // Only aggregation removes columns that a later clause names.
        throw new SqlError(`Column ${reference.name} must be in GROUP BY or in an aggregate function.`, reference.at);
      },
      substitute: (node) =>
        this.hasComputed && node.kind !== "literal" && node.kind !== "parameter" ? this.slot(node) : undefined,
      onError: (error) => this.report(expression, error),
    };
  }

  value(expression: Expression): CompiledExpression {
    const { type, evaluate } = compileExpression(expression, this.scope(expression));
    return { type, evaluate: expression.kind === "column" ? evaluate : this.guarded(expression, evaluate, null) };
  }

  /** An expression of GROUP BY, whose values are compared as they are stored. */
  groupKey(expression: Expression): CompiledExpression {
    const key = this.value(expression);
    if (this.context.environment.isStrict) rejectAsText(key.type, expression.at);
    return key;
  }

  predicate(expression: Expression): (row: Row) => boolean {
    return this.guarded(expression, compilePredicate(expression, this.scope(expression)), false);
  }

  /** Evaluates a select list or a key. Its expressions share one budget, and so does the size of the new row. */
  row(expressions: readonly Pick<CompiledExpression, "evaluate">[]): (row: Row) => Value[] {
    const { budget } = this;
    const build = rowBuilder(expressions);
    return budget.perCall((row) => budget.produce(build(row)));
  }

  guarded<T>(expression: Expression, evaluate: (row: Row) => T, fallback: T): (row: Row) => T {
    return (row) => {
      try {
        return evaluate(row);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        this.report(expression, error);
        return fallback;
      }
    };
  }

  private report(expression: Expression, error: ValueError): void {
    const subject = abbreviate(idOf(expression));
    failIfRequired(error, subject, this.context.environment);
    this.context.log?.({
      stage: "processing",
      message: `Cannot compute ${subject}: ${error.message}`,
      isInexact: this.context.environment.isStrict,
    });
  }

  private slot(node: Expression): CompiledExpression | undefined {
    const index = this.indexes.get(idOf(node));
    return index === undefined ? undefined : columnAt(index, this.layout[index]!.type);
  }
}

/** Evaluates several expressions into a new row. */
function rowBuilder(expressions: readonly Pick<CompiledExpression, "evaluate">[]): (row: Row) => Value[] {
  const evaluators = expressions.map(({ evaluate }) => evaluate);
  return (row) => {
    const result = new Array<Value>(evaluators.length);
    for (let index = 0; index < evaluators.length; index++) result[index] = evaluators[index]!(row);
    return result;
  };
}

/** Keeps the slots with these ids, sorted, so that stored rows do not depend on the order of a statement's columns. */
export function narrowing(
  layout: Layout,
  ids: ReadonlySet<string>,
): { layout: Layout; narrow: ((row: Row) => Row) | undefined } {
  const kept = [...layout.entries()].filter(([, { id }]) => ids.has(id)).sort(([, a], [, b]) => compareIds(a, b));
  const isUnchanged = kept.length === layout.length && kept.every(([from], to) => from === to);
  return {
    layout: kept.map(([, slot]) => slot),
    narrow: isUnchanged ? undefined : rowBuilder(kept.map(([index, { type }]) => columnAt(index, type))),
  };
}

export function compareIds(a: Pick<Slot, "id">, b: Pick<Slot, "id">): number {
  return a.id < b.id ? -1 : Number(a.id > b.id);
}
