// PostgreSQL keeps the order of a subquery in FROM until a join or a grouping. Plans have no order here, so the keys of that order
// are added to whatever depends on it: the result, LIMIT, DISTINCT ON, window functions, and aggregates that collect values.
import { idOf } from "../../analysis/inputs";
import type { Source } from "../../catalog";
import type { FunctionRegistry } from "../../functions";
import {
  descendantsOf,
  type Expression,
  type ExpressionOf,
  isDistance,
  mapChildren,
  parseStatement,
  type SortKey,
  SqlError,
  type ViewQuery,
} from "../../syntax";
import { needsAllRows } from "../functions/over-rows";
import { defaultNameOf, type Named } from "./names";
import { nodesOf, type ViewNode } from "./nodes";

const COUNTS_ROWS = /^(?:ROW_NUMBER|NTILE|LAG|LEAD)$/;
const PICKS_ROW = /^(?:FIRST|LAST|NTH)_VALUE$/;

/**
 * Appends the remaining inherited keys to `own`, if all of `own` are inherited keys. PostgreSQL does not sort again by a
 * part of the order that the rows already have, so the other keys still decide the ties.
 */
export function completed(own: readonly SortKey[], order: readonly SortKey[]): readonly SortKey[] {
  const idsOf = (keys: readonly SortKey[]) => new Set(keys.map(({ expression }) => idOf(expression)));
  const [ownIds, inheritedIds] = [idsOf(own), idsOf(order)];
  if (!ownIds.isSubsetOf(inheritedIds)) return own;
  const others = order.filter(({ expression }) => !ownIds.has(idOf(expression)));
  return [...own, ...others.map((key) => ({ ...key, isInherited: true as const }))];
}

/** Gives the inherited order to the aggregates of a SELECT that aggregates. */
export function withOrderedAggregates(
  root: Expression,
  order: readonly SortKey[],
  functions: FunctionRegistry,
): Expression {
  const node = mapChildren(root, (child) => withOrderedAggregates(child, order, functions));
  if (node.kind !== "call" || node.distinct || node.isWithinGroup || !needsAllRows(node, functions)) return node;
  return { ...node, orderBy: completed(node.orderBy ?? [], order) };
}

/** Gives the inherited order to the window functions of any other SELECT. */
export function withOrderedWindows(
  root: Expression,
  order: readonly SortKey[],
  functions: FunctionRegistry,
): Expression {
  const node = mapChildren(root, (child) => withOrderedWindows(child, order, functions));
  return node.kind === "window" ? orderedWindow(node, order, functions) : node;
}

function orderedWindow(
  node: ExpressionOf<"window">,
  order: readonly SortKey[],
  functions: FunctionRegistry,
): Expression {
  const { call, frame, orderBy } = node;
  if (COUNTS_ROWS.test(call.name.text) || (frame?.unit === "ROWS" && !/RANK$|^CUME_DIST$/.test(call.name.text)))
    return { ...node, orderBy: completed(orderBy, order) };
  const readsInOrder = PICKS_ROW.test(call.name.text) || needsAllRows(call, functions);
  const hasDistance = frame !== undefined && [frame.start, frame.end].some(isDistance);
  if (!readsInOrder || orderBy.length > 0 || hasDistance) return node;
  // Without ORDER BY, all rows are peers, so the frame is the whole partition.
  return { ...node, orderBy: completed([], order), frame: { unit: "ROWS", start: -Infinity, end: Infinity } };
}

/** Whether a pruned plan depends on the order of a subquery. */
export function usesInheritedOrder(root: ViewNode): boolean {
  return nodesOf(root).some((node) => sortKeysOf(node).some(({ isInherited }) => isInherited));
}

function sortKeysOf(node: ViewNode): readonly SortKey[] {
  if (node.kind === "top" || node.kind === "window") return node.orderBy;
  if (node.kind !== "aggregate") return [];
  return node.calls
    .flatMap(({ expression }) => descendantsOf(expression))
    .flatMap((each) => (each.kind === "call" ? (each.orderBy ?? []) : []));
}

/** The order of a view with ORDER BY and LIMIT, as far as its keys are columns of the view. `scope` has these columns. */
export function orderOfView({ view, statement, columns }: Source, scope: readonly Named[]): SortKey[] {
  const definition = view && /\b(?:LIMIT|FETCH)\b/i.test(statement) ? definitionIn(statement) : undefined;
  if (definition?.query.limit === undefined) return [];
  const names = definition.columns.length > 0 ? [] : columns.map(({ name }) => name.toUpperCase());
  const keys: SortKey[] = [];
  for (const key of definition.query.orderBy) {
    const column = scope[positionOf(key.expression, definition.query, names)]?.column;
    if (!column) break;
    keys.push({ ...key, expression: column.reference });
  }
  return keys;
}

function definitionIn(statement: string) {
  try {
    const parsed = parseStatement(statement);
    return parsed.kind === "createView" ? parsed : undefined;
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

/** -1 if the key is not selected. `names` are those of the view's columns, unless it has renamed them. */
function positionOf(key: Expression, { terms: [first] }: ViewQuery, names: readonly string[]): number {
  if (key.kind === "literal") return Number(key.value) - 1;
  const name = key.kind === "column" && key.source === undefined ? key.name.toUpperCase() : undefined;
  const items = first?.kind === "select" ? first.items.filter((item) => item.kind === "expression") : [];
  if (first?.kind !== "select" || items.length < first.items.length) return names.findIndex((each) => each === name);
  const byName = items.findIndex(
    ({ alias, expression }, index) => (alias?.text ?? defaultNameOf(expression, index)).toUpperCase() === name,
  );
  return byName >= 0 ? byName : items.findIndex(({ expression }) => idOf(expression) === idOf(key));
}
