// Translates one table read of a standard-SQL query into a ksqlDB pull query, so that it can use key lookups and read
// partitions on other servers. Only conditions on key columns are passed on, so the caller must still filter the rows. For
// example, a read of orders with `id = 7 AND total > 10` becomes `SELECT ID AS C0, TOTAL AS C1 FROM ORDERS WHERE ID = 7`.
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

/**
 * The kinds of expression that mean the same in both dialects. Another server parses the forwarded condition with ksqlDB's
 * grammar.
 */
const PORTABLE = /^(?:column|literal|cast|comparison|in|between)$/;

/** ksqlDB rejects the comparison of a key with NULL. */
const isPortable = (node: Expression) => PORTABLE.test(node.kind) && !(node.kind === "literal" && node.value === null);

/** For each column that the read needs, its position in a whole row of the source. */
export function positionsOf({ source, columns }: ViewNodeOf<"read">): number[] {
  const names = rowFieldsOf(source).map(({ name }) => name);
  return columns.map(({ reference }) => names.indexOf(reference.name));
}

/**
 * Returns the scan for a read. `catalogSource` is the source as the catalog has it. `node.source` has the same columns in the
 * same order, but with the names that the query uses, so columns are matched by position. The scan can return rows that fail
 * `condition`.
 */
export function storedScanOf(
  node: ViewNodeOf<"read">,
  catalogSource: Source,
  condition: Expression | undefined,
  context: QueryContext,
): RowScan {
  const at = NO_SPAN;
  const fields = rowFieldsOf(catalogSource);
  const columnAt = (position: number): Expression => ({ kind: "column", name: fields[position]!.name, at });
  const keyPosition = (name: string) =>
    node.source.columns.findIndex((each) => each.name === name && each.role === "key");
  const usesOnlyKeys = (each: Expression) => each.kind !== "column" || keyPosition(each.name) >= 0;
  const keyConditions = conjunctsOf(condition)
    .filter((part) => descendantsOf(part).every((each) => isPortable(each) && usesOnlyKeys(each)))
    .map((part) => rewrite(part, (each) => (each.kind === "column" ? columnAt(keyPosition(each.name)) : undefined)));
  const positions = positionsOf(node);
  // A query must select something, so a read without columns, as for COUNT(*), selects the first field after the columns.
  const firstSystemPosition = catalogSource.columns.length;
  const selected = positions.length > 0 ? positions : [firstSystemPosition];
  const query: Query = {
    kind: "query",
    select: selected.map((position) => ({
      kind: "expression",
      expression: columnAt(position),
      alias: { text: `C${position}`, at },
      at,
    })),
    from: { name: { text: catalogSource.name, at }, at },
    where:
      keyConditions.length > 1 ? { kind: "logical", operator: "AND", operands: keyConditions, at } : keyConditions[0],
    joins: [],
    groupBy: [],
    partitionBy: [],
    orderBy: [],
    at,
  };
  return scanOf(query, catalogSource, context, planScan(query, catalogSource, context));
}
