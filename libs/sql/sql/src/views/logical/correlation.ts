// A subquery that uses columns of an outer query is computed once for all outer rows, with further columns that identify the
// outer row to which each of its rows belongs.
//
//   - If it only compares them with `=` in WHERE, the inner sides of those equalities are these columns.
//   - Otherwise the distinct outer values, its domain, become a table in its FROM. Source: Neumann and Kemper, "Unnesting Arbitrary Queries".
import { Types } from "@moldau/rows";
import { columnsIn } from "../../analysis/inputs";
import { checkKeyType } from "../../catalog";
import type { Expression } from "../../syntax";
import { hasLooseEquality } from "../../values/meanings";
import { literal } from "./build";
import type { Lift } from "./clock";
import type { Columns } from "./columns";
import { converted, equalityOf, within } from "./joins";
import { type NodeOf, nodesOf, outputOf, replaced, unchanged, type ViewColumn, type ViewNode } from "./nodes";
import type { Resolver } from "./resolver";

/** Which rows of a subquery belong to an outer row. Without keys, all do. */
export interface Correlation {
  readonly keys: readonly { readonly outer: Expression; readonly inner: Expression }[];
  /** Whether the keys are the columns of the domain, in which NULL matches NULL. */
  readonly isByDomain: boolean;
  /** The columns of outer queries that the subquery uses. */
  readonly free: readonly ViewColumn[];
  /** The distinct values of `free`, with the same column ids. Its input is missing until `withOuterRows` supplies it. */
  readonly domain: NodeOf<"aggregate">;
}

export function correlationOf(free: readonly ViewColumn[]): Correlation {
  for (const column of free) checkKeyType(column, column.reference.at);
  return {
    keys: free.map(({ reference, type }) => {
      // Equal values of another spelling can give the subquery another result.
      const exact = hasLooseEquality(type) ? converted(reference, undefined, Types.STRING) : reference;
      return { outer: exact, inner: exact };
    }),
    isByDomain: true,
    free,
    domain: { kind: "aggregate", from: { kind: "unit" }, keys: unchanged(free), calls: [] },
  };
}

/**
 * Chooses between the two methods above, and returns the conditions of WHERE that remain. `others` are the subquery's other
 * expressions.
 */
export function correlate(
  conditions: readonly Expression[],
  others: readonly Expression[],
  resolver: Resolver,
  columns: Columns,
) {
  const general = correlationOf([...resolver.free.values()]);
  if (resolver.free.size === 0) return { correlation: general, conditions };
  const keys: Correlation["keys"][number][] = [];
  const isOuter = (side: Expression) => resolver.usesOnlyOuter(side);
  const remaining = conditions.filter((node) => {
    if (node.kind !== "comparison" || node.operator !== "=") return true;
    const [outer, inner] = isOuter(node.left) ? [node.left, node.right] : [node.right, node.left];
    if (
      !isOuter(outer) ||
      columnsIn([inner]).length === 0 ||
      resolver.usesOuter([inner]) ||
      resolver.usesDerived(inner)
    )
      return true;
    const { pair, isExact } = equalityOf(outer, inner, columns);
    keys.push({ outer: pair[0], inner: pair[1] });
    return !isExact;
  });
  if (resolver.usesOuter([...remaining, ...others])) return { correlation: general, conditions };
  return { correlation: { ...general, keys, isByDomain: false }, conditions: remaining };
}

export function withInnerKeys(
  correlation: Correlation,
  map: (inner: Expression, index: number) => Expression,
): Correlation {
  return {
    ...correlation,
    keys: correlation.keys.map(({ outer, inner }, index) => ({ outer, inner: map(inner, index) })),
  };
}

/** Joins each left row with the right row of its keys. There is at most one. */
export function lookup(
  left: ViewNode,
  right: ViewNode,
  { keys, isByDomain }: Correlation,
  columns: Columns,
  lift?: Lift,
): NodeOf<"join"> {
  // An array is not NULL even if its element is. The addition removes the sign of a zero, as the domain has.
  const whole = (value: Expression): Expression => {
    const { at } = value;
    const isDouble = columns.typeOf(value).kind === "DOUBLE";
    const element: Expression = isDouble
      ? { kind: "arithmetic", operator: "+", left: value, right: literal(Types.DOUBLE, 0, at), at }
      : value;
    return { kind: "array", elements: [element], at };
  };
  const equalities = keys.map(({ outer, inner }) => {
    const own = lift?.(outer) ?? outer;
    return isByDomain ? ([whole(own), whole(inner)] as const) : ([own, inner] as const);
  });
  return { kind: "join", left, right, isLeft: true, isLookup: true, equalities, condition: undefined };
}

/** Makes a node that the plan has twice return the same rows in both places, also if its order has ties. */
export function repeatable(node: ViewNode): ViewNode {
  const hasTies = nodesOf(node).some(({ kind }) => kind === "top" || kind === "window");
  return hasTies ? { kind: "project", from: node, columns: unchanged(outputOf(node)), isPinned: true } : node;
}

/** Completes the domain of a subquery. The outer rows must then be read from the returned node. */
export function withOuterRows(outer: ViewNode, inner: ViewNode, { domain, free }: Correlation, lift: Lift) {
  if (!nodesOf(inner).includes(domain.from)) return { outer, inner };
  const columns = free.map((column) => ({ ...column, expression: lift(column.reference) }));
  const source = sourceOf(
    outer,
    columns.map(({ expression }) => expression),
  );
  const from = repeatable(source);
  return {
    outer: from === source ? outer : replaced(outer, source, from),
    inner: replaced(inner, domain.from, { kind: "project", from, columns }),
  };
}

/** A smaller part of the plan that has at least the same values, because a domain may have more than it needs. */
function sourceOf(node: ViewNode, values: readonly Expression[]): ViewNode {
  const join = node.kind === "filter" ? node.from : node;
  if (join.kind !== "join" || join.isFull) return node;
  const side = (join.isLeft ? [join.left] : [join.left, join.right]).find((each) => values.every(within(each)));
  return side ? sourceOf(side, values) : node;
}
