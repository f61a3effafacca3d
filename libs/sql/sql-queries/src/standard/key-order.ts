// Recognizes ORDER BY on the key of a view, with which a query that has a LIMIT needs only the first or the last rows of a scan.
import { columnsOf, formatExpression, hasSqlOrder, type SortKey, type ViewNode } from "@moldau/sql";

/** Whether the rows of the node come from one scan, and the keys are the key columns of its source, all in one direction. */
export function isKeyOrder(node: ViewNode, keys: readonly SortKey[]): boolean {
  if (keys.some(({ descending, nulls }) => descending !== keys[0]!.descending || nulls !== undefined)) return false;
  return selectsKey(
    node,
    keys.map(({ expression }) => formatExpression(expression)),
  );
}

/**
 * Whether `ids` begin with the key columns of a view, in order. The ids are traced through filters and projections down to the
 * scan.
 */
function selectsKey(node: ViewNode, ids: readonly (string | undefined)[]): boolean {
  if (node.kind === "filter") return selectsKey(node.from, ids);
  if (node.kind === "project") {
    const definitions = new Map(node.columns.map(({ id, expression }) => [id, formatExpression(expression)]));
    return selectsKey(
      node.from,
      ids.map((id) => id && definitions.get(id)),
    );
  }
  if (node.kind !== "read" || !node.source.view) return false;
  return columnsOf(node.source, "key").every(
    ({ name, type }, index) =>
      hasSqlOrder(type) && node.columns.some(({ id, reference }) => id === ids[index] && reference.name === name),
  );
}
