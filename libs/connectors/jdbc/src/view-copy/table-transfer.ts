// Brings the PostgreSQL table that copies one SQL view up to date, within a transaction. It follows the view's compacted topic from
// the stored offset to a commit, which is an offset at which the view is consistent with the others. It either applies changes, or replaces all rows:
//
//   updating → loading   compaction has overtaken the table, and may have removed a tombstone
//   loading  → loading   the load has lasted longer than tombstones are kept, and begins again
import { DataError, errorKindOf, type Log } from "@moldau/connect";
import type { CommittedView, ViewCells, ViewChanges, ViewColumn, ViewRange } from "@moldau/extensions";
import type { Change, FieldValue } from "../sink/changes";
import { statementsOf } from "../sink/statements";
import type { TargetTable } from "../sink/target-table";
import { define, keepsRows } from "./definition";
import type { StoredView } from "./offsets-table";

type Phase = { readonly kind: "updating" } | { readonly kind: "loading"; readonly sinceMs: number };

export class TableTransfer {
  /** Call it in a transaction. */
  static async begin(table: TargetTable, stored: StoredView, view: CommittedView, log: Log): Promise<TableTransfer> {
    const { position } = stored;
    const transfer = new TableTransfer(table, view, log);
    await define(table, stored, view.columns);
    if (!table.exists) await table.describe();
    const continues = position?.log === view.end.log && position.offset <= view.end.offset;
    if (continues && keepsRows(stored, view.columns)) transfer.offset = position.offset;
    else await transfer.startOver(position ? "its view has another topic" : "it has no offset");
    return transfer;
  }

  /** The rows that were written or deleted. */
  rowCount = 0;
  private offset = 0;
  private phase: Phase = { kind: "updating" };

  private constructor(
    private readonly table: TargetTable,
    private readonly view: CommittedView,
    private readonly log: Log,
  ) {}

  get isLoading(): boolean {
    return this.phase.kind === "loading";
  }

  /** Returns the offsets that remain to be read, or undefined if the table has reached `end`. */
  rangeUpTo({ end }: CommittedView): ViewRange | undefined {
    const { name, columns } = this.view;
    return this.offset < end.offset ? { name, columnCount: columns.length, from: this.offset, to: end } : undefined;
  }

  async apply(changes: ViewChanges): Promise<void> {
    const { phase, table } = this;
    const { compacted } = changes;
    if (compacted && phase.kind === "updating") return this.startOver("compaction has overtaken it");
    if (compacted && phase.kind === "loading" && this.rowCount > 0)
      if (performance.now() - phase.sinceMs > compacted.deleteRetentionMs)
        return this.startOver("its load has taken longer than delete.retention.ms");
    try {
      const statements = statementsOf(this.changesOf(changes), { table, mode: "upsert", isCopy: false });
      for (const { sql } of statements) await table.database.execute(sql);
    } catch (cause) {
      if (errorKindOf(cause) !== "data") throw cause;
      const remedy = "Drop the index or constraint that rejects it, or change the view.";
      throw new DataError(`The table ${this.view.name} rejects a row. ${(cause as Error).message} ${remedy}`, {
        cause,
      });
    }
    this.offset = changes.next;
    this.rowCount += changes.rows.length + changes.deletes.length;
  }

  /** Unlike TRUNCATE, DELETE leaves the rows to the readers until the commit. */
  private async startOver(reason: string): Promise<void> {
    this.log.info(`The table ${this.view.name} is loaded from the beginning, because ${reason}.`);
    await this.table.database.execute(`DELETE FROM ${this.table.quoted}`);
    this.phase = { kind: "loading", sinceMs: performance.now() };
    this.offset = this.rowCount = 0;
  }

  private changesOf({ rows, deletes }: ViewChanges): Change[] {
    const { name, columns } = this.view;
    const position = { topic: name, partition: 0, offset: this.offset };
    const changeOf = (
      kind: Change["kind"],
      keys: readonly FieldValue[],
      others: readonly FieldValue[] = [],
    ): Change => ({
      table: name,
      kind,
      keys,
      others,
      position,
      event: undefined,
      valueSchema: undefined,
      cascades: undefined,
    });
    const writes = rows.map((cells) => {
      const fields = fieldsOf(columns, cells);
      const keys = fields.filter((_, index) => columns[index]!.isKey);
      const others = fields.filter((_, index) => !columns[index]!.isKey);
      return changeOf("write", keys, others);
    });
    const keyColumns = columns.filter(({ isKey }) => isKey);
    return [
      ...deletes.map((cells) => changeOf("delete", fieldsOf(keyColumns, cells))),
      // A unique index does not find the row whose key has a NULL.
      ...writes.flatMap(({ keys }) => (keys.some(({ value }) => value === null) ? changeOf("delete", keys) : [])),
      ...writes,
    ];
  }
}

function fieldsOf(columns: readonly ViewColumn[], cells: ViewCells): FieldValue[] {
  return columns.map(({ name }, index) => ({ name, schema: undefined, value: cells[index]! }));
}
