// The window functions of a SELECT, and LIMIT, which numbers rows too.
import { Types } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { checkKeyType } from "../../catalog";
import { childrenOf, type Expression, type ExpressionOf, type SortKey, type Span, type ViewQuery } from "../../syntax";
import { compileWindowCall } from "../functions/window";
import { comparison, integer } from "./build";
import type { Columns } from "./columns";
import type { Computed, NodeOf, ViewNode } from "./nodes";

type WindowCall = ExpressionOf<"window">;

export function windowsIn(expressions: readonly Expression[]): WindowCall[] {
  const found = new Map<string, WindowCall>();
  const visit = (node: Expression): void => {
    if (node.kind === "window") found.set(idOf(node), node);
    else childrenOf(node).forEach(visit);
  };
  expressions.forEach(visit);
  return [...found.values()];
}

export function partitionOf(expressions: readonly Expression[], columns: Columns): Expression[] {
  for (const key of expressions) checkKeyType({ type: columns.typeOf(key) }, key.at);
  return expressions.map(columns.comparable);
}

/** Returns a column for each call. ROW_NUMBER comes last, where a condition of the outer query can limit it. */
export function withWindows(
  from: ViewNode,
  calls: readonly WindowCall[],
  columns: Columns,
): { node: ViewNode; results: Computed[] } {
  const results = calls.map((call) =>
    columns.computed(call.call.name.text, call, compileWindowCall(call, columns.compilerOf(call)).type),
  );
  const isNumbering = ({ expression }: Computed<WindowCall>) => expression.call.name.text === "ROW_NUMBER";
  const byWindow = new Map<string, Computed<WindowCall>[]>();
  for (const result of results.filter((each) => !isNumbering(each))) {
    const key = idOf({ ...result.expression, call: calls[0]!.call, frame: undefined });
    byWindow.set(key, [...(byWindow.get(key) ?? []), result]);
  }
  const windowOf = ({ partitionBy, orderBy }: WindowCall) => ({
    partitionBy: partitionOf(partitionBy, columns),
    orderBy,
  });
  let node = from;
  for (const shared of byWindow.values())
    node = { kind: "window", from: node, ...windowOf(shared[0]!.expression), calls: shared };
  for (const rank of results.filter(isNumbering))
    node = { kind: "top", from: node, ...windowOf(rank.expression), limit: Infinity, rank, at: rank.expression.at };
  return { node, results };
}

export function firstRows(
  from: ViewNode,
  partitionBy: readonly Expression[],
  orderBy: readonly SortKey[],
  at: Span,
): NodeOf<"top"> {
  return { kind: "top", from, partitionBy, orderBy, limit: 1, rank: undefined, at };
}

/** Applies LIMIT and OFFSET to each partition of `first`. */
export function limited(first: NodeOf<"top">, { limit, offset = 0, at }: ViewQuery, columns: Columns): ViewNode {
  if (offset === 0) return limit === undefined ? first.from : { ...first, limit };
  const rank = columns.declare(undefined, "ROW_NUMBER", Types.BIGINT, at);
  const end = offset + (limit ?? Infinity);
  const { reference } = rank;
  const condition: Expression = Number.isSafeInteger(end)
    ? { kind: "between", negated: false, operand: reference, low: integer(offset + 1, at), high: integer(end, at), at }
    : comparison(reference, ">", integer(offset, at));
  return { kind: "filter", from: { ...first, limit: end, rank }, condition };
}
