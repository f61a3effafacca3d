// Functions that return sets, in FROM and in a select list. Both become `expand` nodes.
import { Types } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { descendantsOf, type Expression, mapChildren, rewrite, type SortKey, SqlError } from "../../syntax";
import { compileSet, isSetCall } from "../functions/sets";
import { compileWindowCall } from "../functions/window";
import type { Derived } from "./clock";
import type { Columns } from "./columns";
import { aggregateCall, aggregatesIn } from "./grouping";
import type { Computed, ViewColumn } from "./nodes";

export interface Expansion extends Derived {
  readonly values: readonly Computed[];
  readonly ordinal: ViewColumn;
  /** The order of the values of one row. A query that runs once produces them in order, and needs no key. */
  readonly order: readonly SortKey[];
}

/** `calls` are resolved. @throws SqlError */
export function expansionOf(calls: readonly Expression[], columns: Columns, isOuter = false): Expansion {
  const { environment } = columns.context;
  const { at } = calls[0]!;
  const values = calls.map((call) => columns.computed("VALUE", call, typeOfSet(call, columns)));
  const ordinal = columns.declare(undefined, "ORDINALITY", Types.BIGINT, at);
  return {
    values,
    ordinal,
    order: environment.startMs === undefined ? [{ expression: ordinal.reference, descending: false, at }] : [],
    columns: [...values, ordinal],
    needs: calls,
    attach: (from, lift) => ({
      kind: "expand",
      from,
      calls: values.map((value) => ({ ...value, expression: lift(value.expression) })),
      ordinal,
      isOuter,
    }),
  };
}

/** An aggregate or a window function among the arguments stands for its result. */
function typeOfSet(call: Expression, columns: Columns) {
  const typed = mapChildren(call, (argument) => withResultsAsColumns(argument, columns));
  return compileSet(typed, columns.compilerOf(typed)).type;
}

function withResultsAsColumns(root: Expression, columns: Columns): Expression {
  const aggregates = new Set(aggregatesIn([root], columns.context.functions).map(idOf));
  return rewrite(root, (node) => {
    if (node.kind === "window")
      return columns.computed("RESULT", node, compileWindowCall(node, columns.compilerOf(node)).type).reference;
    return node.kind === "call" && aggregates.has(idOf(node)) ? aggregateCall(node, columns).reference : undefined;
  });
}

/** The distinct calls in selected expressions. Where only an array fits, GENERATE_SERIES remains ksqlDB's function. */
export function setCallsIn(expressions: readonly Expression[], columns: Columns): Expression[] {
  const { functions } = columns.context;
  const found = new Map<string, Expression>();
  for (const root of expressions) {
    if (!descendantsOf(root).some((node) => isSetCall(node, functions))) continue;
    const calls: Expression[] = [];
    rewrite(root, (node) => {
      if (isSetCall(node, functions)) calls.push(node);
      const isOpaque = node.kind === "window" || node.kind === "lambda" || aggregatesIn([node], functions)[0] === node;
      return isOpaque || calls.includes(node) ? node : undefined;
    });
    if (calls.length > 0 && !needsArrays(root, calls, columns)) for (const call of calls) found.set(idOf(call), call);
  }
  return [...found.values()];
}

/** Whether the expression is valid only if the calls return arrays, as in `ARRAY_LENGTH(GENERATE_SERIES(1, 3))`. */
function needsArrays(root: Expression, calls: readonly Expression[], columns: Columns): boolean {
  const isValid = (build: () => Expression): boolean => {
    try {
      columns.typeOf(withResultsAsColumns(build(), columns));
      return true;
    } catch (error) {
      if (error instanceof SqlError) return false;
      throw error;
    }
  };
  const asValue = (node: Expression) =>
    calls.includes(node) ? columns.computed("VALUE", node, typeOfSet(node, columns)).reference : undefined;
  return !calls.includes(root) && isValid(() => root) && !isValid(() => rewrite(root, asValue));
}

/** Replaces the calls with the columns of their values. */
export function withValuesOf(expansions: readonly Expansion[], root: Expression): Expression {
  const values = new Map(expansions.flatMap((each) => each.values).map((each) => [idOf(each.expression), each]));
  return rewrite(root, (node) => (node.kind === "call" ? values.get(idOf(node))?.reference : undefined));
}
