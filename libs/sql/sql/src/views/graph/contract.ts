// What a driver needs to maintain views in one graph. All calls are synchronous. Work of unbounded size is an iterable that does a few
// milliseconds of it for each element, so the driver can pause between elements. It must exhaust one before it changes the graph again.
import type { Field, Row } from "@moldau/rows";
import type { InputRecord, RecordFailure, SkippedRecord } from "@moldau/topology";
import type { Source } from "../../catalog";

/** A temporary store for a graph whose state exceeds the memory. It starts empty, and a read sees all earlier writes. */
export interface OrderedStore {
  get(key: string): string | null;
  /** Null deletes. A key has no limit of length, but is nearly always short. */
  put(key: string, value: string | null): void;
  /** The first `limit` entries from `from` to before `to`, in the order of their keys' UTF-8 bytes. */
  range(from: string, to: string, limit: number): readonly { readonly key: string; readonly value: string }[];
}

/** What `decode` adds to an event, so that the table can report it. */
interface Origin {
  readonly record?: InputRecord | undefined;
  /** Why the record, or some of its columns, cannot be read. */
  readonly error?: Error | undefined;
}

export type TableEvent = Origin &
  (
    | {
        readonly kind: "put";
        /** The row has the table's `fields`. */
        readonly row: Row;
        readonly invalidColumns?: readonly string[] | undefined;
        /** The columns for which the record has no field. */
        readonly absentColumns?: readonly string[] | undefined;
      }
    | { readonly kind: "delete"; readonly key: Row }
    | { readonly kind: "truncate" }
    /** The record cannot be read, or has no key. */
    | { readonly kind: "skip" }
  );

/** The rows of one source, which all views of the graph share. The driver also feeds the table of a view that other views read. */
export interface GraphTable {
  readonly source: Source;
  /** The key columns, and then the columns that views use. A later view can append some. */
  readonly fields: readonly Field[];
  /**
   * False for a new table, and after a view has appended fields. The driver then reads the topic from its start, and calls `complete`.
   * If the table has rows already, it passes those records to `fill`, until it has reached the position of `apply`.
   */
  readonly isComplete: boolean;
  /**
   * A promise only if the record names a new schema. `apply` and `fill` report invalid records and missing columns to the views.
   * @throws if the registry fails. The record can then be decoded again.
   */
  decode(record: InputRecord): TableEvent | Promise<TableEvent>;
  /** Returns the work of a truncation. Other events are applied at once. */
  apply(event: TableEvent): Iterable<void> | undefined;
  /** Sets the appended fields of a present row, and changes no view. */
  fill(event: TableEvent): void;
  complete(): void;
}

/** The columns with the roles "key" and "value" of the view's sink. A null value deletes the row. */
export interface ResultChange {
  readonly key: Row;
  readonly value: Row | null;
}

export interface GraphView {
  readonly sink: Source;
  readonly tables: readonly GraphTable[];
  /**
   * The rows that have changed since the last call, each key once. The first call computes the view from its tables, which must be
   * complete, and returns all rows. A list can be empty. Between two lists, the driver can change only tables that this view does not
   * read. `nowMs` is the time of NOW().
   * @throws the error that has stopped this view, possibly during an earlier `apply`. The driver then removes the view.
   */
  commit(nowMs: number): Iterable<readonly ResultChange[]>;
}

export interface GraphViewOptions {
  /** Receives the records that this view cannot read, also those that preceded it. By default, they are skipped. */
  readonly onFailure?: ((failure: RecordFailure) => "fail" | "continue") | undefined;
  /** Receives the records without a key. */
  readonly onSkipped?: ((skipped: SkippedRecord) => void) | undefined;
}
