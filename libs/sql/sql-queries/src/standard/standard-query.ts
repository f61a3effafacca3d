// Runs a SELECT of the standard dialect once, over the current rows of its sources. Unlike a pull query of ksqlDB, it can have
// joins, subqueries and everything else that a view can have.
import type { Row, Value } from "@moldau/rows";
import {
  type Column,
  type Expression,
  markOnly,
  outputOf,
  planRelations,
  type QueryContext,
  type Source,
  SqlError,
  type ViewNode,
  type ViewQuery,
} from "@moldau/sql";
import type { QueryRequest, Services } from "../prepared-query";
import { atOneCommit } from "../pull/one-commit";
import { readRows } from "../pull/pull-query";
import type { QueryRun } from "../running/query-run";
import { type ExpectedType, expectedTypes } from "./expected-types";
import { type Execution, type Operator, operatorOf, sort } from "./operators";
import { positionsOf, storedScanOf } from "./stored-scan";

/**
 * What a table name in the query refers to: a source of the catalog (`stored`), or fixed `rows`, such as those of a system
 * table. `source` describes its columns with the names that the query uses.
 */
export type Input =
  | { readonly source: Source; readonly stored: Source }
  | { readonly source: Source; readonly rows: readonly Row[] };

export class StandardQuery {
  readonly columns: readonly Pick<Column, "name" | "spelling" | "type">[];
  readonly limit: number;
  /** The views, tables and streams that the query reads. */
  readonly sources: readonly Source[];
  /** The same, with `isOnly` and `hasOnly` where the query has FROM ONLY. */
  readonly named: readonly Source[];
  private readonly root: ViewNode;
  private readonly offset: number;
  private readonly operator: Operator;
  /** The position of each result column in a row of the plan's root. */
  private readonly positions: readonly number[];

  /** `context` has the standard dialect and a start time. @throws SqlError */
  constructor(
    query: ViewQuery,
    private readonly inputs: readonly Input[],
    private readonly context: QueryContext,
  ) {
    const sources = inputs.map(({ source }) => source);
    const { node, columns, orderBy, limit = Infinity, offset = 0 } = planRelations(query, sources, context);
    [this.root, this.limit, this.offset] = [node, limit, offset];
    this.columns = columns.map(({ name, spelling, column }) => ({ name, spelling, type: column.type }));
    this.sources = [...new Set(inputs.flatMap((input) => ("stored" in input ? input.stored : [])))];
    this.named = markOnly(query, this.sources);
    const ids = outputOf(node).map(({ id }) => id);
    this.positions = columns.map(({ column }) => ids.indexOf(column.id));
    this.operator =
      orderBy.length === 0
        ? operatorOf(node, context)
        : sort({ from: node, partitionBy: [], orderBy, limit: offset + limit, rank: undefined }, context);
  }

  expectedTypes(isOpen: (node: Expression) => boolean): ExpectedType[] {
    return expectedTypes(this.root, this.context, isOpen);
  }

  execute(request: QueryRequest, services: Services, run: QueryRun): Promise<void> {
    return atOneCommit(this.sources, request, services, run, (pinned) => this.emitRows(request, pinned, run));
  }

  private async emitRows(request: QueryRequest, services: Services, run: QueryRun): Promise<void> {
    const scan: Execution["scan"] = (node, { condition, firstRows }, visit) => {
      const input = this.inputs.find(({ source }) => source.name === node.source.name)!;
      const positions = positionsOf(node);
      const narrowed = (row: Row) => {
        const values = new Array<Value>(positions.length);
        for (let index = 0; index < positions.length; index++) values[index] = row[positions[index]!] ?? null;
        return visit(values);
      };
      if ("rows" in input) return run.forEach(input.rows, narrowed);
      const stored = storedScanOf(node, input.stored, condition, this.context);
      const isStream = input.stored.kind === "STREAM";
      const isDisabled = isStream
        ? !request.settings.allowsStreams
        : !stored.access.keys && !request.settings.allowsTableScan;
      if (isDisabled) {
        const feature = isStream ? "stream" : "table.scan";
        throw new SqlError(`A scan of ${input.stored.name} is disabled by ksql.query.pull.${feature}.enabled=false.`);
      }
      return readRows({ ...stored, firstRows }, request, services, run, narrowed);
    };
    let skipped = 0;
    await this.operator({ run, scan }, (row) => {
      if (skipped++ >= this.offset) run.emit(this.positions.map((position) => row[position]!));
    });
  }
}
