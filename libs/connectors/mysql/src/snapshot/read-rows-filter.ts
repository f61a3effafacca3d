import type { TableId } from "@moldau/connectors-change-capture";
import { kindOf } from "../columns/definition";
import type { CapturedTable } from "../capture/captured-table";
import type { ChangeFilter } from "../capture/change-stream";
import type { SnapshotProgress } from "../capture/offset";
import type { RowChange } from "../capture/row-changes";
import { compareTables } from "../server/catalog";
import type { Connection } from "../server/connection";
import type { KeyOrder } from "./key-order";

export interface FilterOptions {
  readonly progress: SnapshotProgress;
  /** The order of the table that is partly read. Without it, all changes of that table pass. */
  readonly order: KeyOrder | undefined;
  readonly connection: Pick<Connection, "query">;
  /** Whether the snapshot includes the table. */
  includes(table: TableId): boolean;
}

const COMPARISONS_PER_QUERY = 200;

/** Passes the changes of the rows that an interrupted snapshot has read. It will read the other rows in their new state. */
export class ReadRowsFilter implements ChangeFilter {
  private last: { table: TableId; passes: "all" | "some" | "none" } | undefined;

  constructor(private readonly options: FilterOptions) {}

  passes(table: TableId): "all" | "some" | "none" {
    if (this.last?.table === table) return this.last.passes;
    const { progress, order } = this.options;
    // A table outside the snapshot counts as one that has been read.
    const comparison = this.options.includes(table) ? compareTables(table, progress.table) : -1;
    let passes: "all" | "some" | "none" = "all";
    if (comparison > 0) passes = "none";
    else if (comparison === 0 && order) passes = "some";
    this.last = { table, passes };
    return passes;
  }

  /** An update that moves a row into or out of the part that was read becomes an insert or a delete. */
  async apply({ definition }: CapturedTable, changes: readonly RowChange[]): Promise<RowChange[]> {
    const order = this.options.order?.within(definition);
    if (order === undefined) return [...changes];
    const rows = changes.flatMap(({ before, after }) => [before, after].filter((row) => row !== null));
    const areRead = await this.areRead(
      order,
      rows.map((row) => order.keyOf(row)),
    );
    const read = new Set(rows.filter((_, index) => areRead[index]));
    return changes.map(({ before, after }) => ({
      before: before && read.has(before) ? before : null,
      after: after && read.has(after) ? after : null,
    }));
  }

  /** Only the server knows how its collations compare. */
  private async areRead(order: KeyOrder, keys: readonly string[][]): Promise<boolean[]> {
    const last = this.options.progress.key!.values;
    if (order.columns.every((column) => kindOf(column) === "integer")) {
      return keys.map((key) => {
        const differing = key.findIndex((value, at) => value !== last[at]);
        return differing < 0 || BigInt(key[differing]!) < BigInt(last[differing]!);
      });
    }
    const results: boolean[] = [];
    for (let from = 0; from < keys.length; from += COMPARISONS_PER_QUERY) {
      const comparisons = keys
        .slice(from, from + COMPARISONS_PER_QUERY)
        .map((key, index) => `${order.row(key)} <= ${order.row(last)} AS c${index}`);
      const [row] = await this.options.connection.query<Record<string, number>>(`SELECT ${comparisons.join(", ")}`);
      results.push(...comparisons.map((_, index) => Number(row![`c${index}`]) === 1));
    }
    return results;
  }
}
