// A read of a standard query as the pull query that selects its rows, so that a condition on the key becomes a lookup.
import {
  conjunctsOf,
  descendantsOf,
  type Expression,
  NO_SPAN,
  planScan,
  type Query,
  type QueryContext,
  rewrite,
  rowFieldsOf,
  type Source,
  type ViewNodeOf,
} from "@moldau/sql";
import { type RowScan, scanOf } from "../pull/row-scan";

/** Another server parses the condition in ksqlDB's grammar, in which these have the same meaning. */
const PORTABLE = /^(?:column|literal|cast|comparison|in|between)$/;

/** ksqlDB rejects the comparison of a key with NULL. */
const isPortable = (node: Expression) => PORTABLE.test(node.kind) && !(node.kind === "literal" && node.value === null);

/** The position of each column of the node in a row of its source. */
export function positionsOf({ source, columns }: ViewNodeOf<"read">): number[] {
  const names = rowFieldsOf(source).map(({ name }) => name);
  return columns.map(({ reference }) => names.indexOf(reference.name));
}

/** `stored` has the columns of the node's source, perhaps with other names. The scan can return rows beyond `condition`. */
export function storedScanOf(
  node: ViewNodeOf<"read">,
  stored: Source,
  condition: Expression | undefined,
  context: QueryContext,
): RowScan {
  const at = NO_SPAN;
  const fields = rowFieldsOf(stored);
  const columnAt = (position: number): Expression => ({ kind: "column", name: fields[position]!.name, at });
  const keyPosition = (name: string) =>
    node.source.columns.findIndex((each) => each.name === name && each.role === "key");
  const isOfKey = (each: Expression) => each.kind !== "column" || keyPosition(each.name) >= 0;
  const operands = conjunctsOf(condition)
    .filter((part) => descendantsOf(part).every((each) => isPortable(each) && isOfKey(each)))
    .map((part) => rewrite(part, (each) => (each.kind === "column" ? columnAt(keyPosition(each.name)) : undefined)));
  const positions = positionsOf(node);
  const selected = positions.length > 0 ? positions : [stored.columns.length];
  const query: Query = {
    kind: "query",
    select: selected.map((position) => ({
      kind: "expression",
      expression: columnAt(position),
      alias: { text: `C${position}`, at },
      at,
    })),
    from: { name: { text: stored.name, at }, at },
    where: operands.length > 1 ? { kind: "logical", operator: "AND", operands, at } : operands[0],
    joins: [],
    groupBy: [],
    partitionBy: [],
    orderBy: [],
    at,
  };
  return scanOf(query, stored, context, planScan(query, stored, context));
}
