import type { DataType, Field, Row } from "@moldau/rows";
import type { Serde } from "@moldau/topology";
import type { Language } from "../analysis/analyze";
import type { UsedColumns } from "../analysis/used-fields";
import type { Source } from "../catalog";
import type { Environment, FunctionRegistry } from "../functions";

/** An entry of the processing log. An expression that fails does not know the position of its record. */
export interface LogEntry {
  readonly stage: "deserialization" | "processing" | "serialization";
  /** The kind of an entry in the stage "processing" that is not the failure of an expression. */
  readonly kind?: "late" | "null_group" | "null_key" | "null_value" | "cut" | undefined;
  readonly message: string;
  readonly topic?: string | undefined;
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  /** The only column that a warning concerns. */
  readonly column?: string | undefined;
  /** Set if the entry is a warning about a record that was not skipped. */
  readonly isKept?: boolean | undefined;
  /** Set if the query's state may be wrong from now on, because a key is not in the partition where it belongs. */
  readonly isMisplaced?: boolean | undefined;
  /** Set if a result has overflowed, or a value was cut, although the user has not asked for that. */
  readonly isInexact?: boolean | undefined;
  /** The record is in a capture's topic, and its table has had another primary key since it was declared. */
  readonly hasNewKey?: boolean | undefined;
  /** A step has given up on the record, so rows of the result are missing. */
  readonly isLost?: boolean | undefined;
  /** The record was not skipped either, because the query has failed at it. */
  readonly stopsQuery?: boolean | undefined;
  /** The value of a record that cannot be read. It is valid only during the call. */
  readonly recordValue?: Uint8Array | null | undefined;
}

/** What a row of a captured table shows about a column that a view uses. */
export interface ColumnState {
  readonly table: string;
  readonly column: string;
  /** `unseen` means that an old record and all records before it lack the column. The database may have added it later. */
  readonly state: "present" | "removed" | "unseen";
}

export interface QueryContext {
  readonly functions: FunctionRegistry;
  readonly environment: Environment;
  readonly types?: ReadonlyMap<string, DataType> | undefined;
  readonly log?: ((entry: LogEntry) => void) | undefined;
  readonly onColumn?: ((state: ColumnState) => void) | undefined;
}

export interface PlanContext extends QueryContext {
  /** Multiplies the budget of a view that runs as a topology. */
  readonly budgetScale?: number | undefined;
  /** A view's task pauses after this many intermediate rows, until it is polled again. By default, it never pauses. */
  readonly rowsInSlice?: number | undefined;
  /**
   * The serde of a source's keys, without their window, or of its values. Its rows have the given columns of the source. A column
   * or field that is not in `used` is null if its value is invalid. `log` replaces that of the context for its warnings.
   */
  serdeOf(
    source: Source,
    role: "key" | "value",
    columns: readonly Field[],
    used?: UsedColumns,
    log?: QueryContext["log"],
  ): Serde<Row | null>;
}

export function languageOf({ functions, environment, types }: QueryContext): Language {
  return { functions, environment, customTypes: types };
}
