// A comparison with a scalar subquery, such as `total > (SELECT AVG(total) FROM orders)`. As a join, each new average would change every
// row. With the rows in the order of `total`, it changes only those between the old and the new average.
import type { DataType } from "@moldau/rows";
import { columnsIn } from "../../analysis/inputs";
import type { Expression } from "../../syntax";
import { isNumeric, isTemporal } from "../../values/common-type";
import type { Lift } from "./clock";
import type { Columns } from "./columns";
import { equalityOf, filtered, within } from "./joins";
import { outputOf, unchanged, type ViewNode } from "./nodes";
import type { Resolver } from "./resolver";

const isOrdered = (type: DataType) => isNumeric(type) || isTemporal(type);

/** Applies a condition that may use derived columns. `lift` has been applied to it. */
export function withCondition(
  from: ViewNode,
  condition: Expression,
  { resolver, columns, lift }: { resolver: Resolver; columns: Columns; lift?: Lift },
): ViewNode {
  const node = resolver.provide(from, [condition], lift);
  return asThreshold(from, node, condition, columns) ?? filtered(node, [condition]);
}

/**
 * Rewrites `join`, the lookup of an uncorrelated subquery, to a threshold join. Undefined if the condition is not such a
 * comparison.
 */
function asThreshold(from: ViewNode, join: ViewNode, condition: Expression, columns: Columns): ViewNode | undefined {
  const { isView, joinsScalarSubqueries } = columns.context.environment;
  if (!isView || joinsScalarSubqueries) return undefined;
  if (join.kind !== "join" || join.left !== from || !join.isLookup || join.equalities.length > 0) return undefined;
  if (condition.kind !== "comparison" || !/^[<>]=?$/.test(condition.operator)) return undefined;
  const sides = [condition.left, condition.right];
  const bound = sides.find((side) => columnsIn([side]).length > 0 && within(join.right)(side));
  const by = sides.find((side) => side !== bound && within(from)(side));
  // A subquery with several rows is an error only if an outer row meets them, which the join decides.
  if (!by || !bound || new Set(columnsIn([bound]).map(({ name }) => name)).size > 1) return undefined;
  if (!sides.map(columns.typeOf).every(isOrdered)) return undefined;
  const { pair } = equalityOf(by, bound, columns);
  const threshold = { by: pair[0], bound: pair[1] };
  return {
    kind: "project",
    from: { ...join, isLeft: false, isLookup: false, condition, threshold },
    columns: unchanged(outputOf(from)),
  };
}
