import type { Row } from "@moldau/rows";
import {
  type Access,
  planAccess,
  planScan,
  type Query,
  type QueryContext,
  type ScanPlan,
  type SelectShape,
  type Source,
  type UsedColumns,
} from "@moldau/sql";
import type { QueryRun } from "../running/query-run";

/** A promise makes the scan wait. */
export type RowVisitor = (row: Row) => Promise<unknown> | undefined | void;

/** The part of a pull query that selects source rows. */
export interface RowScan {
  readonly query: Query;
  readonly source: Source;
  readonly access: Access;
  /** The columns that the query reads. By default, it reads all. */
  readonly used?: UsedColumns | undefined;
  matches(this: void, row: Row): boolean;
  readonly firstRows?: FirstRows | undefined;
}

/** The query needs only the first rows in the order of the key. A source that has this order may end its scan early. */
export interface FirstRows {
  readonly isDescending: boolean;
  areComplete(): boolean;
}

/** Produces the rows of a result in any order, with the hidden values of ORDER BY. */
export interface Producer extends SelectShape {
  produce(run: QueryRun, visit: RowVisitor): Promise<void>;
}

/** `SELECT ROWTIME FROM … WHERE …`, without the query's other clauses. */
export function filterOf({ from, where, at }: Query): Query {
  const none = { joins: [], groupBy: [], partitionBy: [], orderBy: [] };
  return {
    kind: "query",
    select: [{ kind: "expression", expression: { kind: "column", name: "ROWTIME", at }, at }],
    from,
    where,
    at,
    ...none,
  };
}

/** Without a plan, the scan only applies the condition, and returns whole rows. */
export function scanOf(query: Query, source: Source, context: QueryContext, plan?: ScanPlan): RowScan {
  const { matches } = plan ?? planScan(filterOf(query), source, context);
  return { query, source, matches, used: plan?.used, access: planAccess(query, source, context) };
}
