// The plan of a query that runs once. Its caller sorts and limits the rows.
import { columnsIn, idOf } from "../../analysis/inputs";
import type { Source } from "../../catalog";
import type { QueryContext } from "../../planner/context";
import type { SortKey, ViewQuery } from "../../syntax";
import { Binder } from "./bind";
import type { Named } from "./names";
import type { ViewNode } from "./nodes";
import { pruned } from "./prune";

export interface RelationalPlan extends Pick<ViewQuery, "limit" | "offset"> {
  readonly node: ViewNode;
  /** The columns, in the order of SELECT. The node can have more. */
  readonly columns: readonly Pick<Named, "name" | "spelling" | "column">[];
  readonly orderBy: readonly SortKey[];
}

/** `context` has the standard dialect and a `startMs`. @throws SqlError */
export function planRelations(query: ViewQuery, sources: readonly Source[], context: QueryContext): RelationalPlan {
  const { node, scope, sortKeys } = new Binder(sources, context).unlimited(query);
  const used = [
    ...scope.map(({ column }) => column.reference),
    ...columnsIn(sortKeys.map(({ expression }) => expression)),
  ];
  return {
    node: pruned(node, new Set(used.map(idOf))),
    columns: scope,
    orderBy: sortKeys,
    limit: query.limit,
    offset: query.offset,
  };
}
