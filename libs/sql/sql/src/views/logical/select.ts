// Plans the clauses of one SELECT after FROM, in the order in which SQL applies them: WHERE, GROUP BY, HAVING, window
// functions, the select list and DISTINCT. After the aggregation, a `lift` function rewrites an expression over the rows to
// one over the groups. In a correlated subquery, each step also carries the keys that identify the outer row. Stored views
// depend on the order of the aggregate calls, so it must not change.

import { Types } from "@moldau/rows";
import { callsIn } from "../../analysis/analyze";
import { idOf } from "../../analysis/inputs";
import { unknownName } from "../../catalog";
import {
  type Call,
  callOf,
  childrenOf,
  type Expression,
  notInViews,
  rewrite,
  type SortKey,
  SqlError,
  type ViewSelect,
} from "../../syntax";
import { integer, literal } from "./build";
import type { Lift } from "./clock";
import type { Columns } from "./columns";
import { correlate, type Correlation, correlationOf, lookup, withInnerKeys } from "./correlation";
import { aggregatesIn, aggregation, grouped } from "./grouping";
import { aggregationBySets } from "./grouping-sets";
import { completed, withOrderedAggregates, withOrderedWindows } from "./inherited-order";
import { conjunctsOf, converted, innerJoins } from "./joins";
import { type Bound, defaultNameOf, matchOf, type Named, ofRelation, withName } from "./names";
import type { ViewNode } from "./nodes";
import { asWritten, type Resolver } from "./resolver";
import { expansionOf, setCallsIn, withValuesOf } from "./set-functions";
import { withCondition } from "./thresholds";
import { firstRows, partitionOf, windowsIn, withWindows } from "./windows";

/** Inner joins whose order is still open. */
export interface Product {
  readonly inputs: readonly ViewNode[];
  readonly conditions: readonly Expression[];
  readonly scope: readonly Named[];
  /** The order of the rows, if it is known. */
  readonly order: readonly SortKey[];
}

export interface Selected extends Bound {
  readonly sortKeys: readonly SortKey[];
  readonly correlation: Correlation;
  /** The value of a scalar subquery for an outer row that has no row here, unless that is NULL. */
  readonly fallback?: Expression | undefined;
}

export interface Item extends Pick<Named, "name" | "spelling"> {
  readonly expression: Expression;
}

export interface SelectContext {
  readonly resolver: Resolver;
  readonly columns: Columns;
  readonly orderBy: readonly SortKey[];
  /** Whether it is a scalar subquery without LIMIT and OFFSET. */
  readonly isScalar: boolean;
}

interface Stage {
  readonly node: ViewNode;
  readonly lift: Lift;
  readonly correlation: Correlation;
  readonly fallback?: Expression | undefined;
}

const isNull = (expression: Expression) => expression.kind === "literal" && expression.type === null;

export function conditionsOf(
  written: Expression | undefined,
  scope: readonly Named[],
  resolver: Resolver,
  columns: Columns,
): Expression[] {
  const condition = written && resolver.resolve(written, scope, true);
  if (condition) columns.compilerOf(condition).predicate(condition);
  return conjunctsOf(condition);
}

/** The conditions with subqueries or the time come last, so that they store only the rows that the others have passed. */
export function joinedOf(
  { inputs, conditions }: Pick<Product, "inputs" | "conditions">,
  resolver: Resolver,
  columns: Columns,
): ViewNode {
  const plain = conditions.filter((each) => !resolver.usesDerived(each));
  return conditions
    .filter((each) => !plain.includes(each))
    .reduce(
      (node, each) => withCondition(node, each, { resolver, columns }),
      innerJoins(inputs.length > 0 ? inputs : [{ kind: "unit" }], plain, columns),
    );
}

/** The resolved expressions of a SELECT after WHERE. */
interface Clauses {
  readonly items: readonly Item[];
  readonly orderBy: readonly SortKey[];
  readonly distinctOn: readonly Expression[];
  readonly groupBy: readonly Expression[];
  readonly having: readonly Expression[];
}

function clausesOf(select: ViewSelect, scope: readonly Named[], context: SelectContext): Clauses {
  const { resolver, columns } = context;
  const items = itemsOf(select, scope, context);
  const keyOf = (key: Expression) => selectedBy(key, items, columns) ?? resolver.resolve(key, scope);
  return {
    items,
    orderBy: context.orderBy.map((key) => ({ ...key, expression: keyOf(key.expression) })),
    distinctOn: select.distinctOn.map(keyOf),
    having: select.having ? [resolver.resolve(select.having, scope, true)] : [],
    // A column of a table takes precedence over an alias.
    groupBy: select.groupBy.map((key) =>
      key.kind === "column" && matchOf(key, scope) ? resolver.resolve(key, scope) : keyOf(key),
    ),
  };
}

function mapClauses({ items, orderBy, distinctOn, groupBy, having }: Clauses, map: Lift): Clauses {
  return {
    items: items.map((item) => ({ ...item, expression: map(item.expression) })),
    orderBy: orderBy.map((key) => ({ ...key, expression: map(key.expression) })),
    distinctOn: distinctOn.map(map),
    groupBy: groupBy.map(map),
    having: having.map(map),
  };
}

/** Applies the order of the rows in FROM, and plans the functions that return sets. */
function withOrderAndSets(
  given: Clauses,
  order: readonly SortKey[],
  isDistinct: boolean,
  context: SelectContext,
): Clauses {
  const { resolver, columns } = context;
  const { functions } = columns.context;
  const outputsOf = ({ items, orderBy }: Clauses) => [...items, ...orderBy].map(({ expression }) => expression);
  const aggregates = aggregatesIn(resolver.expanded(outputsOf(given)), functions);
  const hasGroups = given.groupBy.length + given.having.length + aggregates.length > 0;
  const withOrder = hasGroups ? withOrderedAggregates : withOrderedWindows;
  const ordered = order.length > 0 ? mapClauses(given, (each) => withOrder(each, order, functions)) : given;

  // The sets in GROUP BY are expanded before the aggregation, and the others after it.
  const before = setCallsIn(ordered.groupBy, columns);
  const after = setCallsIn(outputsOf(ordered), columns).filter(
    (call) => !before.some((each) => idOf(each) === idOf(call)),
  );
  const expansions = [before, after].flatMap((calls) => (calls.length > 0 ? expansionOf(calls, columns) : []));
  for (const expansion of expansions) resolver.derive(expansion);
  const clauses = expansions.length > 0 ? mapClauses(ordered, (each) => withValuesOf(expansions, each)) : ordered;
  if (isDistinct) return clauses;
  const ofRows = hasGroups ? clauses.orderBy : completed(clauses.orderBy, order);
  return { ...clauses, orderBy: [...ofRows, ...(after.length > 0 ? expansions.at(-1)!.order : [])] };
}

export function planSelect(select: ViewSelect, product: Product, context: SelectContext): Selected {
  const { resolver, columns } = context;
  const { scope } = product;
  const where = [...product.conditions, ...conditionsOf(select.where, scope, resolver, columns)];
  const written = clausesOf(select, scope, context);
  const { items, orderBy, distinctOn, groupBy, having } = columns.context.environment.ignoresOrderAndSets
    ? written
    : withOrderAndSets(written, product.order, select.distinct, context);
  // Keys of ORDER BY and DISTINCT ON that are not selected become hidden columns.
  const unselected = [...orderBy.map(({ expression }) => expression), ...distinctOn].filter(
    (key) => !items.some(({ expression }) => idOf(expression) === idOf(key)),
  );
  if (select.distinct && unselected[0])
    throw new SqlError("With SELECT DISTINCT, ORDER BY can only use selected columns.", unselected[0].at);
  const all = [...items, ...unselected.map((expression) => ({ name: "SORT_KEY", expression }))];
  const outputs = all.map(({ expression }) => expression);

  const windows = windowsIn(resolver.expanded(outputs));
  // These expressions are evaluated after the aggregation. A window function stands for its arguments and keys, because it
  // is no aggregate of the query.
  const later = resolver.expanded([
    ...outputs.map((each) =>
      rewrite(each, (node) => (node.kind === "window" ? literal(null, null, node.at) : undefined)),
    ),
    ...windows.flatMap(({ call, orderBy: keys, partitionBy }) => [
      ...childrenOf(call),
      ...keys.map(({ expression }) => expression),
      ...partitionBy,
    ]),
    ...having,
  ]);
  const [tableFunction] = callsIn(later, "TABLE", columns.context.functions);
  if (tableFunction)
    throw notInViews(
      `the table function ${tableFunction.name.text}`,
      tableFunction.at,
      "Use it in a stream that the view reads.",
    );

  const { correlation, conditions } = correlate(where, [...later, ...groupBy], resolver, columns);
  const domain = correlation.isByDomain && correlation.keys.length > 0 ? [correlation.domain] : [];
  const rows = joinedOf({ inputs: [...domain, ...product.inputs], conditions }, resolver, columns);
  const calls = aggregatesIn(later, columns.context.functions);
  const empty = context.isScalar && having.length === 0 ? resultWithoutRows(outputs[0]!, calls) : undefined;
  const sets = select.groupingSets;
  if (sets && correlation.keys.length > 0)
    throw notInViews("grouping sets in a subquery that uses an outer query", select.at, "Join with the subquery.");
  // GROUP BY and HAVING.
  const stage: Stage =
    sets || groupBy.length + having.length + calls.length > 0
      ? withGroups(rows, { groupBy, sets, calls, later, correlation, empty }, context)
      : { node: rows, lift: asWritten, correlation };
  const inner = stage.correlation.keys.map((key) => key.inner);
  let node = having.reduce(
    (from, each) => withCondition(from, stage.lift(each), { resolver, columns, lift: stage.lift }),
    stage.node,
  );

  // Window functions, which see only the rows of one outer row.
  const lifted = windows
    .map((each) => stage.lift(each) as typeof each)
    .map((each) => ({ ...each, partitionBy: [...inner, ...each.partitionBy] }));
  const windowed = withWindows(resolver.provide(node, lifted, stage.lift), lifted, columns);
  const results = new Map(windows.map((each, index) => [idOf(each), windowed.results[index]!.reference]));
  const lift: Lift = (expression) =>
    stage.lift(rewrite(expression, (each) => (each.kind === "window" ? results.get(idOf(each)) : undefined)));

  // The select list. The type of a NULL or a string literal can still change in a set operation.
  const computed = all.map(({ name, expression }) => {
    const column = columns.computed(
      name,
      isNull(expression) ? converted(expression, undefined, Types.STRING) : lift(expression),
    );
    if (isNull(expression)) columns.untyped.add(column);
    else if (expression.kind === "literal" && typeof expression.value === "string") columns.literals.add(column);
    return column;
  });
  const keys = inner.map((each) => columns.computed("KEY", each));
  node = resolver.provide(
    windowed.node,
    computed.map(({ expression }) => expression),
    lift,
  );
  node = select.distinct
    ? grouped(node, [...computed, ...keys], [], columns)
    : { kind: "project", from: node, columns: [...computed, ...keys] };

  const referenceOf = (key: Expression) => computed[outputs.findIndex((each) => idOf(each) === idOf(key))]!.reference;
  const sortKeys = orderBy.map((key) => ({ ...key, expression: referenceOf(key.expression) }));
  const references = keys.map(({ reference }) => reference);
  if (distinctOn.length > 0)
    node = firstRows(node, [...references, ...partitionOf(distinctOn.map(referenceOf), columns)], sortKeys, select.at);
  return {
    node,
    scope: items.map(({ name, spelling }, index) => ({ name, spelling, column: computed[index]! })),
    sortKeys,
    correlation: withInnerKeys(stage.correlation, (_, index) => references[index]!),
    fallback: stage.fallback,
  };
}

interface Groups {
  readonly groupBy: readonly Expression[];
  readonly sets: ViewSelect["groupingSets"];
  readonly calls: readonly Call[];
  readonly later: readonly Expression[];
  readonly correlation: Correlation;
  readonly empty: ReturnType<typeof resultWithoutRows>;
}

function withGroups(
  rows: ViewNode,
  { groupBy, sets, calls, later, correlation, empty }: Groups,
  { resolver, columns }: SelectContext,
): Stage {
  const outerCall = calls.find((call) => resolver.usesOnlyOuter(call));
  if (outerCall)
    throw notInViews("an aggregate of only the outer query's columns", outerCall.at, "Move it out of the subquery.");
  const grouping = {
    groupBy: [...correlation.keys.map(({ inner }) => inner), ...groupBy],
    calls,
    later,
    isDerived: resolver.isDerived,
  };
  const from = resolver.provide(rows, [...groupBy, ...calls]);
  if (sets) return { ...aggregationBySets(from, grouping, sets, columns), correlation };
  const { node, lift, keyFor } = aggregation(from, grouping, columns);
  const byGroups = withInnerKeys(correlation, keyFor);
  if (groupBy.length > 0 || correlation.keys.length === 0) return { node, lift, correlation: byGroups };
  if (empty !== undefined)
    return { node, lift, correlation: byGroups, fallback: empty === 0 ? integer(0, calls[0]!.at) : undefined };

  // Without GROUP BY, each outer row has a result, even if it has no rows here.
  const counts = new Set(calls.filter(({ name }) => name.text === "COUNT").map(idOf));
  const results = new Set(calls.map(idOf));
  return {
    node: lookup(correlation.domain, node, byGroups, columns),
    lift: (expression) =>
      rewrite(expression, (each) => {
        if (counts.has(idOf(each))) return callOf("COALESCE", [lift(each), integer(0, each.at)], each.at);
        return results.has(idOf(each)) || (each.kind === "column" && !resolver.free.has(idOf(each)))
          ? lift(each)
          : undefined;
      }),
    correlation: { ...correlationOf(correlation.free), domain: correlation.domain },
  };
}

/** The value of a selected expression if its aggregates have no rows. Undefined if that is not obvious. */
function resultWithoutRows(expression: Expression, calls: readonly Call[]): 0 | null | undefined {
  const call = calls.find((each) => idOf(each) === idOf(expression));
  if (call) return call.name.text === "COUNT" ? 0 : null;
  const isStrict = expression.kind === "arithmetic" || expression.kind === "cast";
  return isStrict && childrenOf(expression).some((each) => resultWithoutRows(each, calls) === null) ? null : undefined;
}

function itemsOf(select: ViewSelect, scope: readonly Named[], { resolver }: SelectContext): Item[] {
  return select.items.flatMap((item, index): Item[] => {
    const { at } = item;
    if (item.kind === "expression")
      return [
        {
          name: item.alias?.text ?? defaultNameOf(item.expression, index),
          expression: resolver.resolve(item.expression, scope),
        },
      ];
    if (item.kind === "allFields") throw notInViews("->*", at, "Name the fields.");
    const { source } = item;
    const chosen = (source ? ofRelation(source.text, scope) : scope.filter(({ isMerged }) => !isMerged)).filter(
      ({ isHidden }) => !isHidden,
    );
    if (source && chosen.length === 0)
      throw unknownName(
        "Table or alias",
        source,
        scope.flatMap(({ relation }) => relation ?? []),
      );
    if (chosen.length === 0) throw new SqlError("SELECT * needs a table in FROM.", at);
    return chosen.map(({ name, spelling, column }) => ({ name, spelling, expression: { ...column.reference, at } }));
  });
}

/** The selected expression that a position or a name in GROUP BY or ORDER BY stands for. */
export function selectedBy(key: Expression, items: readonly Item[], { context }: Columns): Expression | undefined {
  if (key.kind === "column") {
    if (key.source !== undefined) return undefined;
    const named = withName(key.name, items, ({ name }) => name)[0];
    if (named === undefined || named.name === key.name) return named?.expression;
    return context.environment.hasExactAliases ? undefined : named.expression;
  }
  if (key.kind !== "literal" || key.type?.kind !== "INTEGER") return undefined;
  const item = items[(key.value as number) - 1];
  if (!item) throw new SqlError(`A position is from 1 to ${items.length}.`, key.at);
  return item.expression;
}
