// Distributes the problems of a shared table's records to the views that use it: unreadable records, warnings of the serdes,
// and missing columns. Each view learns only what concerns its own columns. The first problems are remembered for views that
// are added later. "apply" is the ordinary reading of the topic, and "fill" is a second reading that adds columns for a new
// view.

import type { InputRecord } from "@moldau/topology";
import type { Source } from "../../catalog";
import type { ColumnState, LogEntry, QueryContext } from "../../planner/context";
import { quoteName } from "../../syntax";
import { watchColumns } from "../absent-columns";
import type { TableEvent, ViewFault } from "./contract";

/** How many errors are kept for later views. The limit applies to each class, so that harmless errors do not displace others. */
const REMEMBERED_MAX = 20;
const REMEMBERED_BYTES_MAX = 64 * 1024;

/** A view of the table. */
export interface TableUser {
  readonly columns: ReadonlySet<string>;
  readonly context: QueryContext;
  /** Without an error, the record has no key. */
  onUnreadable(record: InputRecord, error: Error | undefined): void;
}

interface Unreadable {
  readonly record: InputRecord;
  readonly error: Error | undefined;
  /** Undefined if all views lose the record. */
  readonly columns: readonly string[] | undefined;
}

export function usesAny({ columns }: Pick<TableUser, "columns">, names: readonly string[]): boolean {
  return names.some((name) => columns.has(name));
}

type Watch = ReturnType<typeof watchColumns>;

export class TableReports {
  /** For each user, the offset of the last record that was reported in each partition. The driver can read a record twice. */
  private readonly reported = new Map<TableUser, Map<number, number>>();
  private readonly unreadable = new Map<unknown, Unreadable[]>();
  private readonly warnings = new Map<string, LogEntry>();
  private readonly missingColumns = new Set<string>();
  /** The watches of the columns that `apply` sets, and of those that `fill` sets. */
  private applied: Watch[] = [];
  private filled: Watch[] = [];

  constructor(private readonly source: Source) {}

  get users(): TableUser[] {
    return [...this.reported.keys()];
  }

  add(user: TableUser): void {
    this.reported.set(user, new Map());
    const earlier = [...this.unreadable.values()].flat().sort((a, b) => a.record.offset - b.record.offset);
    for (const each of earlier) this.report(user, each);
    for (const entry of this.warnings.values()) warn(user, entry);
  }

  /** A column is missing if the newest row lacks it. A serde's warning does not name its row, so it lasts. */
  faultsOf(user: TableUser): ViewFault[] {
    const table = this.source.name;
    const missing = [...this.missingColumns].filter((column) => user.columns.has(column));
    const isCut = [...this.warnings.values()].some((entry) => entry.isInexact && concerns(user, entry));
    const faults = missing.map((column): ViewFault => ({ kind: "missing_column", table, column }));
    return isCut
      ? [...faults, { kind: "inexact_value", problem: `A type of ${quoteName(table)} cuts values` }]
      : faults;
  }

  remove(user: TableUser): void {
    this.reported.delete(user);
  }

  /** Starts to watch further columns, or all columns anew if the whole table is read again with `apply`. */
  watch(columns: readonly string[], { environment }: QueryContext, by: "apply" | "fill"): void {
    const watch = watchColumns({ environment, onColumn: this.onColumn }, this.source, columns);
    if (by === "fill") this.filled.push(watch);
    else [this.applied, this.filled] = [[watch], []];
  }

  complete(): void {
    this.applied.push(...this.filled.splice(0));
  }

  readonly log = (entry: LogEntry): void => {
    if (this.warnings.has(entry.message)) return;
    if (this.warnings.size < REMEMBERED_MAX) this.warnings.set(entry.message, entry);
    for (const user of this.reported.keys()) warn(user, entry);
  };

  /** `isLost` is set if no view gets the row. */
  note(event: TableEvent, by: "apply" | "fill", isLost: boolean): void {
    const { record, error } = event;
    if (!record) return;
    if (event.kind === "put" && !isLost)
      for (const watch of by === "fill" ? this.filled : this.applied) watch?.(event.absentColumns, record.timestampMs);
    if (!error && !isLost) return;
    const columns = event.kind === "put" ? event.invalidColumns : undefined;
    for (const user of this.reported.keys()) this.report(user, { record, error, columns });
    const remembered = this.unreadable.get(error?.constructor) ?? [];
    this.unreadable.set(error?.constructor, remembered);
    if (remembered.length < REMEMBERED_MAX) remembered.push({ record: copyRecord(record), error, columns });
  }

  private readonly onColumn = ({ column, state }: ColumnState): void => {
    if (state === "present") this.missingColumns.delete(column);
    else this.missingColumns.add(column);
  };

  private report(user: TableUser, { record, error, columns }: Unreadable): void {
    const offsets = this.reported.get(user)!;
    if (record.offset <= (offsets.get(record.partition) ?? -1) || (columns && !usesAny(user, columns))) return;
    offsets.set(record.partition, record.offset);
    user.onUnreadable(record, error);
  }
}

const concerns = ({ columns }: TableUser, { column }: LogEntry) => column === undefined || columns.has(column);

function warn(user: TableUser, entry: LogEntry): void {
  if (concerns(user, entry)) user.context.log?.(entry);
}

function copyRecord({ topic, partition, offset, timestampMs, key, value, headers }: InputRecord): InputRecord {
  const copy = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes.subarray(0, REMEMBERED_BYTES_MAX));
  const copiedHeaders = headers.map((header) => ({ name: header.name, value: copy(header.value) }));
  return { topic, partition, offset, timestampMs, key: copy(key), value: copy(value), headers: copiedHeaders };
}
