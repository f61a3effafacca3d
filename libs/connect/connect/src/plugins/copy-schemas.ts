// What the worker needs from a sink to give a copied table the schema of its source table. In these methods, `example` is the
// `example` record of a `TableReader` as the sink would receive it, and `source` is the name of the source table.
import type { SinkRecord } from "../data/record";

export interface CopySchemas {
  /**
   * Returns `new` if the sink has had no event with this table definition, so events with an earlier one may remain to be
   * written.
   */
  inspect(example: SinkRecord): Promise<"followed" | "unfinished" | "new">;
  /** Creates or alters the table. `obstacle` tells why it has kept types that can change the source's values. */
  follow(example: SinkRecord): Promise<{
    readonly needs: "nothing" | "comparison" | "rebuild";
    readonly obstacle?: string;
  }>;
  /** The sink may leave out the table's writes until the swap. @throws ConfigError if the table cannot be rebuilt */
  rebuild(example: SinkRecord, options: { readonly isRequested: boolean }): Promise<TableRebuild>;
  /**
   * Calls `report` for the rows of applications that migrations have saved, also after a crash, until it has succeeded.
   * False if it must be called again, because another session is swapping the table.
   */
  reportSaved(example: SinkRecord, report: (saved: SavedRows) => Promise<void>): Promise<boolean>;
  /** After a rebuild that cannot succeed, lets the sink write to the table as it is. */
  resume(source: string): Promise<void>;
  /** `version` changes with each step of a migration that can change the table's rows. */
  progressOf(source: string): Promise<{ readonly isUnderway: boolean; readonly version: string }>;
  /** Returns a function to call when the table has been compared and repaired. */
  beginComparison(source: string): Promise<() => Promise<void>>;
}

/** `place` is that of a `RowArchive`, and `table` is one that a swap has left. */
export type SavedRows = { readonly place: string } | { readonly rows: number; readonly table: string };

/** A new table beside the copy's table. It starts empty, is filled with `write`, and replaces that table with `swap`. */
export interface TableRebuild {
  /** Writes both rows and events. It rejects if one has another definition than the example. */
  write(records: readonly SinkRecord[]): Promise<void>;
  /**
   * Writes the `latest` events, and replaces the copy's table. Rows that only the copy has stay. If the new types cannot hold them,
   * they are saved for `reportSaved`. With `mayMissDeletes`, a delete that follows those events may not reach the new table.
   */
  swap(latest: () => AsyncIterable<readonly SinkRecord[]>): Promise<{
    readonly mayMissDeletes: boolean;
  }>;
  close(): Promise<void>;
}
