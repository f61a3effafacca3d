// GROUP BY, DISTINCT and the calls of aggregate functions.
import { Types } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { checkKeyType } from "../../catalog";
import type { FunctionRegistry } from "../../functions";
import { type Call, callOf, childrenOf, descendantsOf, type Expression, rewrite, SqlError } from "../../syntax";
import { hasLooseEquality, meaningOf } from "../../values/meanings";
import { compileOverRows, needsAllRows } from "../functions/over-rows";
import type { Columns } from "./columns";
import { converted } from "./joins";
import { defaultNameOf } from "./names";
import { type Computed, coversKey, type NodeOf, nodesOf, outputOf, uniqueKeysOf, type ViewNode } from "./nodes";

function isAggregate(call: Call, functions: FunctionRegistry): boolean {
  if (call.orderBy || functions.find(call.name.text)?.kind === "AGGREGATE") return true;
  return call.name.text.startsWith("JSON") && needsAllRows(call, functions);
}

export function aggregatesIn(expressions: readonly Expression[], functions: FunctionRegistry): Call[] {
  const calls = new Map<string, Call>();
  const visit = (node: Expression): void => {
    if (node.kind === "call" && isAggregate(node, functions)) calls.set(idOf(node), node);
    else childrenOf(node).forEach(visit);
  };
  expressions.forEach(visit);
  return [...calls.values()];
}

export function aggregateCall(call: Call, columns: Columns): Computed<Call> {
  if (call.orderBy && !needsAllRows(call, columns.context.functions))
    throw new SqlError(`${call.name.text} has no ORDER BY and no WITHIN GROUP.`, call.at);
  return columns.computed(call.name.text, call, compileOverRows(call, columns.compilerOf(call)).type);
}

/** The cast of an address would append its prefix length. */
function shownText({ expression, type }: Computed): Expression {
  if (meaningOf(type) === "inet") return callOf("SHOWN_TEXT", [expression], expression.at);
  return converted(expression, undefined, Types.STRING);
}

/** Its output has the columns of `keys` and `calls`. Where equal keys can differ in their text, the least text stands for them. */
export function grouped(
  from: ViewNode,
  keys: readonly Computed[],
  calls: readonly Computed<Call>[],
  columns: Columns,
): NodeOf<"aggregate"> {
  for (const key of keys) checkKeyType(key, key.expression.at);
  const texts = keys
    .filter(({ type }) => hasLooseEquality(type))
    .map((key) => ({
      ...key,
      expression: callOf("MIN", [shownText(key)], key.expression.at),
    }));
  const exact = keys.map((key) =>
    hasLooseEquality(key.type) ? columns.computed("KEY", columns.comparable(key.expression)) : key,
  );
  return { kind: "aggregate", from, keys: exact, calls: [...calls, ...texts] };
}

export interface Grouping {
  readonly groupBy: readonly Expression[];
  readonly calls: readonly Call[];
  /** The expressions that `lift` will receive, as far as they are known. */
  readonly later: readonly Expression[];
  /** Whether a column can be computed again for the groups. */
  readonly isDerived: (id: string) => boolean;
}

/** `lift` turns an expression over the rows into one over the groups. */
export function aggregation(from: ViewNode, { groupBy, calls, later, isDerived }: Grouping, columns: Columns) {
  const results = new Map<string, Computed>();
  const computedCalls = calls.map((call) => aggregateCall(call, columns));
  for (const call of computedCalls) results.set(idOf(call.expression), call);
  const keys: Computed[] = [];
  const keyOf = (expression: Expression): Computed => {
    const key = columns.computed(defaultNameOf(expression, keys.length), expression);
    results.set(idOf(expression), key);
    keys.push(key);
    return key;
  };
  for (const key of groupBy) if (!keys.some(({ expression }) => idOf(expression) === idOf(key))) keyOf(key);
  const idsOf = (nodes: readonly ViewNode[]) => new Set(nodes.flatMap(outputOf).map(({ id }) => id));
  const ungrouped = idsOf([from]);
  // As in PostgreSQL, a table's primary key in GROUP BY stands for all of its columns.
  const dependent = idsOf(
    nodesOf(from).filter((node) => node.kind === "read" && coversKey(groupBy, uniqueKeysOf(node))),
  );
  const addDependent = (node: Expression): Expression | undefined => {
    if (results.has(idOf(node))) return node;
    return dependent.has(idOf(node)) ? keyOf(node).reference : undefined;
  };
  for (const expression of later) rewrite(expression, addDependent);
  const lift = (expression: Expression) =>
    rewrite(expression, (node) => {
      const id = idOf(node);
      const result = node.kind === "literal" ? undefined : results.get(id);
      if (!result && node.kind === "column" && ungrouped.has(id) && !isDerived(id))
        throw (
          unknownFunctionIn(expression, columns) ??
          new SqlError(`Column ${node.name} must be in GROUP BY or in an aggregate function.`, node.at)
        );
      return result && { ...result.reference, at: node.at };
    });
  const keyFor = (expression: Expression): Expression => results.get(idOf(expression))!.reference;
  return { node: grouped(from, keys, computedCalls, columns), lift, keyFor };
}

/** An aggregate function that is not supported counts as a scalar one, so the error would otherwise blame GROUP BY. */
function unknownFunctionIn(expression: Expression, columns: Columns): SqlError | undefined {
  for (const node of descendantsOf(expression)) {
    try {
      if (node.kind === "call" && !isAggregate(node, columns.context.functions) && node.name.text !== "GROUPING")
        columns.typeOf(node);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      if (error.reason.startsWith("Unknown function")) return error;
    }
  }
  return undefined;
}
