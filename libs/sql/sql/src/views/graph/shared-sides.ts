// Which sides of a join keep no rows of their own, but look them up in a shared table. A side qualifies if:
//
//   - it only filters and projects the rows of one table, and its key consists of columns of that table
//   - its rows without a partner are no results, because those need a count of their partners
//   - the other side does not read that table, because it would meet a changed row before this side has passed the change on
import { idOf } from "../../analysis/inputs";
import type { Expression } from "../../syntax";
import { type NodeOf, nodesOf, type ViewNode } from "../logical/nodes";
import type { SharedTable } from "./shared-table";

export interface SharedSide {
  readonly table: SharedTable;
  /** The positions of the join's key in the table's rows. */
  readonly positions: readonly number[];
}

type TableOf = (read: NodeOf<"read">) => SharedTable;

export function sharedSidesOf(node: NodeOf<"join">, tableOf: TableOf): (SharedSide | undefined)[] {
  const sides = [node.left, node.right];
  const areOuter = [node.isLeft, node.isFull === true];
  return sides.map((side, index) => {
    if (node.threshold || node.equalities.length === 0 || areOuter[index]) return undefined;
    const key = node.equalities.map((pair) => pair[index]!);
    const shared = sharedSideOf(side, key, tableOf);
    const isReadTwice = nodesOf(sides[1 - index]!).some(
      (each) => each.kind === "read" && tableOf(each) === shared?.table,
    );
    return isReadTwice ? undefined : shared;
  });
}

function sharedSideOf(node: ViewNode, key: readonly Expression[], tableOf: TableOf): SharedSide | undefined {
  if (node.kind === "filter") return sharedSideOf(node.from, key, tableOf);
  if ((node.kind !== "project" && node.kind !== "read") || key.some(({ kind }) => kind !== "column")) return undefined;
  if (node.kind === "project") {
    const expressions = key.map((part) => node.columns.find(({ id }) => id === idOf(part))!.expression);
    return sharedSideOf(node.from, expressions, tableOf);
  }
  const columns = key.map((part) => node.columns.find(({ id }) => id === idOf(part))!);
  // A join treats 0 and -0 as equal, but an index would distinguish them.
  if (columns.some(({ type }) => type.kind === "DOUBLE")) return undefined;
  const table = tableOf(node);
  return { table, positions: columns.map(({ reference }) => table.positionOf(reference.name)) };
}
