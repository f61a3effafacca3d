// What a driver needs to maintain views in one graph. All calls are synchronous. Work of unbounded size is an iterable that does a few
// milliseconds of it for each element, so the driver can pause between elements. It must exhaust one before it changes the graph again,
// except where a method allows more.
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

export interface GraphOptions {
  /** Without a store, the state is in memory. */
  readonly store?: OrderedStore | undefined;
  /** Multiplies the budget of each view. Default: 1. */
  readonly budgetScale?: number | undefined;
  /** About how many intermediate rows an element of an iterable handles. Default: 8,192. */
  readonly rowsInStep?: number | undefined;
  /** Whether a key cannot be read because it is one that the table has had before it was declared, or one that it has got since. */
  readonly keyErrorOf?: ((error: Error, record: InputRecord) => "replaced" | "changed" | undefined) | undefined;
}

/** Why a view is wrong for the present rows of its tables. */
export type ViewFault =
  /** Without a column, the whole record cannot be read. */
  | { readonly kind: "invalid_row"; readonly table: string; readonly column?: string }
  | { readonly kind: "missing_column"; readonly table: string; readonly column: string }
  | { readonly kind: "changed_key"; readonly table: string }
  /** `problem` is a sentence without a full stop, which quotes no value. */
  | { readonly kind: "inexact_value"; readonly problem: string };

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
    | { readonly kind: "skip"; readonly key?: Row | undefined }
  );

/** The rows of one source, which all views of the graph share. The driver also feeds the table of a view that other views read. */
export interface GraphTable {
  readonly source: Source;
  /** The key columns, and then the columns that views use. A later view can append some. */
  readonly fields: readonly Field[];
  /**
   * False for a new table, and after a view has appended fields. The driver then reads the topic from its start, and calls `complete`.
   * If the table `isRead`, it passes those records to `fill`, until it has reached the position of `apply`.
   */
  readonly isComplete: boolean;
  /** Whether a view has begun to read the rows. */
  readonly isRead: boolean;
  /**
   * A promise only if the record names a new schema. `apply` and `fill` report invalid records and missing columns to the views.
   * @throws if the registry fails. The record can then be decoded again.
   */
  decode(record: InputRecord): TableEvent | Promise<TableEvent>;
  /** Returns the work of a truncation, or of a batch of changes that the event has filled. */
  apply(event: TableEvent): Iterable<void> | undefined;
  /** Sets the appended fields of a present row, which changes no view. Returns the work of earlier changes that must precede it. */
  fill(event: TableEvent): Iterable<void> | undefined;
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
  /** The faults as of the last `commit`, from its first list that is not empty, or else from its end. */
  readonly faults: readonly ViewFault[];
  /**
   * Passes a few more of the tables' rows through the operators, and returns whether all have passed. The tables must be complete at
   * the first call. Between two calls, the driver can change the graph in any way. `nowMs` is the time of NOW().
   * @throws as `commit`
   */
  build(nowMs: number): boolean;
  /**
   * The rows that have changed since the last call, each key once. The first call finishes `build`, and returns all rows. A list can be
   * empty. The view's tables must not change before the first list that is not, and can from then on.
   * @throws the error that has stopped this view, possibly during an earlier `apply`. The driver then removes the view.
   */
  commit(nowMs: number): Iterable<readonly ResultChange[]>;
  /** Stops all work for the view at once, also within an iterable. The driver then removes the view. */
  cancel(): void;
}

export interface GraphViewOptions {
  /** Receives the records that this view cannot read, also those that preceded it. By default, they are skipped. */
  readonly onFailure?: ((failure: RecordFailure) => "fail" | "continue") | undefined;
  /** Receives the records without a key. */
  readonly onSkipped?: ((skipped: SkippedRecord) => void) | undefined;
}
