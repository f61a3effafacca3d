// The rows of a source, and their indexes, which the views of a graph share. A change of a row reaches all readers before
// the next one is applied, so a join can look up the present rows of a table instead of keeping its own copy.
//
// The table decodes only the columns that its users (views) need. When a new view needs more, the table becomes incomplete,
// and the driver reads the topic again: `fill` adds the new columns to the existing rows, and `complete` ends that. `apply`
// takes ordinary changes.
//
// The table keeps changing while a view or an index is built. Each of them scans the rows, and receives only the changes of those
// that its scan has passed. It finds the others later, with their changes.

import { type Field, type Row, Types } from "@moldau/rows";
import type { InputRecord } from "@moldau/topology";
import { columnsOf, rowFieldsOf, type Source } from "../../catalog";
import type { PlanContext } from "../../planner/context";
import { type Emit, joined, picker, typesOf } from "../operators/operator";
import { HashTable, NO_SLOT } from "../state/hash-table";
import { agreeAt, hashOfRow, haveSameStart, heapBytesOf } from "../state/identity";
import type { Cells, KeyedRows, RowIndex, RowScan, StateArea } from "../state/state";
import type { GraphOptions, GraphTable, TableEvent, ViewFault } from "./contract";
import type { GraphState, Holdings } from "./graph-state";
import { RowDefects } from "./row-defects";
import { tableDecoder, usedValuesOf } from "./table-decoder";
import { TableReports, type TableUser, usesAny } from "./table-reports";

/** A row that changes again before this many others have changed reaches the views only once. */
const WAITING_MAX = 512;
const WAITING_BYTES_MAX = 8 << 20;

/** One occurrence of the table in a view. */
export interface TableReader {
  readonly user: TableUser;
  /** The positions of the fields that it uses. */
  readonly positions: readonly number[];
  /** Receives rows with all fields of the table. It must not throw. */
  readonly emit: Emit;
  /** Set by the table while it passes its existing rows to the reader. */
  scan?: RowScan | undefined;
}

export type Lookup = (key: Row, visit: (row: Row) => void) => void;

type RowEvent = Extract<TableEvent, { kind: "put" | "delete" }>;

const keyedRowOf = (event: RowEvent) => (event.kind === "put" ? event.row : event.key);

/** Whether a row belongs into an index. It does not throw. */
export type Admits = (row: Row) => boolean;

interface SharedIndex {
  readonly admits: Admits | undefined;
  readonly rows: RowIndex;
  readonly area: StateArea;
  readonly users: Set<TableUser>;
  /** Undefined once the index is complete. */
  scan: RowScan | undefined;
}

export class SharedTable implements GraphTable {
  fields: readonly Field[];
  isComplete = false;
  isRead = false;
  /** The number of rows. */
  size = 0;
  /** Whether the table has omitted a row that a view with other columns could read. */
  hasOmittedRows = false;
  private readonly keyLength: number;
  private readonly holdings: Holdings;
  private readonly rows: KeyedRows;
  /** The names of the invalid columns of a row. Views that use one of them do not see the row. */
  private readonly invalid: Cells;
  private invalidCount = 0;
  private readonly defects: RowDefects;
  /** The scans of readers and indexes that have not ended. */
  private readonly scans = new Set<RowScan>();
  private readonly indexes = new Map<string | Admits, SharedIndex>();
  private readonly reports: TableReports;
  private readers: readonly TableReader[] = [];
  private waiting: HashTable<RowEvent>;
  private waitingBytes = 0;
  /** The number of fields that `fill` leaves as they are. */
  private knownLength = 0;
  private decoder: ReturnType<typeof tableDecoder> | undefined;

  constructor(
    readonly source: Source,
    private readonly state: GraphState,
    private readonly context: PlanContext,
    { keyErrorOf }: GraphOptions,
  ) {
    this.fields = columnsOf(source, "key");
    this.keyLength = this.fields.length;
    this.holdings = state.holdings(context.environment);
    const key = typesOf(this.fields);
    this.rows = this.holdings.open().rows(key, this.keyLength);
    this.invalid = this.holdings.open().cells({ key, value: [Types.array(Types.STRING)] });
    this.defects = new RowDefects(key, this.holdings, { keyErrorOf, environment: context.environment });
    this.reports = new TableReports(source);
    this.waiting = this.noEvents();
  }

  get isUsed(): boolean {
    return this.reports.users.length > 0;
  }

  get bytes(): number {
    return this.holdings.bytes;
  }

  faultsOf(user: TableUser): ViewFault[] {
    return [...this.defects.faultsOf(this.source.name, user.columns), ...this.reports.faultsOf(user)];
  }

  addUser(user: TableUser): void {
    this.reports.add(user);
    const added = rowFieldsOf(this.source).filter(({ name }) => user.columns.has(name) && this.positionOf(name) < 0);
    if (added.length === 0) return;
    if (this.isComplete) this.knownLength = this.fields.length;
    this.fields = [...this.fields, ...added];
    this.rows.widen(typesOf(added));
    this.isComplete = false;
    this.decoder = undefined;
    const watched = usedValuesOf(this.source, this.isRead ? added : this.fields).map(({ name }) => name);
    this.reports.watch(watched, this.context, this.isRead ? "fill" : "apply");
  }

  *removeUser(user: TableUser): Iterable<void> {
    this.reports.remove(user);
    for (const { user: owner, scan } of this.readers) if (scan && owner === user) this.scans.delete(scan);
    this.readers = this.readers.filter((reader) => reader.user !== user);
    for (const [id, { users, area, scan }] of this.indexes) {
      users.delete(user);
      if (users.size > 0) continue;
      this.indexes.delete(id);
      if (scan) this.scans.delete(scan);
      yield* this.holdings.drop(area);
    }
    yield* this.isUsed ? this.flush() : this.holdings.dropAll();
  }

  positionOf(name: string): number {
    return this.fields.findIndex((field) => field.name === name);
  }

  decode(record: InputRecord): TableEvent | Promise<TableEvent> {
    const { source, fields, context } = this;
    return (this.decoder ??= tableDecoder({ source, fields, context, log: this.reports.log }))(record);
  }

  apply(event: TableEvent): Iterable<void> | undefined {
    if (event.kind === "truncate") return this.truncate();
    const invalid = event.kind === "put" ? event.invalidColumns : undefined;
    // As long as no view can read the record, the views keep the earlier row.
    const isOmitted = invalid !== undefined && this.reports.users.every((user) => usesAny(user, invalid));
    this.hasOmittedRows ||= isOmitted;
    this.reports.note(event, "apply", isOmitted || event.kind === "skip");
    this.defects.note(event);
    if (isOmitted || event.kind === "skip") return undefined;
    if (this.readers.length > 0 || this.waiting.size > 0) return this.postpone(event);
    this.change(event);
    return undefined;
  }

  /** Copies the newly added columns from a record that is read again into the stored row. The readers see no change. */
  fill(event: TableEvent): Iterable<void> | undefined {
    if (event.kind === "put" && this.waiting.size > 0) return this.flushAndFill(event);
    this.copyColumns(event);
    return undefined;
  }

  private *flushAndFill(event: TableEvent): Iterable<void> {
    yield* this.flush();
    this.copyColumns(event);
  }

  private copyColumns(event: TableEvent): void {
    this.reports.note(event, "fill", event.kind === "skip");
    if (event.kind !== "put") return;
    const before = this.rows.get(event.row);
    if (!before) return;
    const after = joined(before.slice(0, this.knownLength), event.row.slice(this.knownLength));
    this.replaceInIndexes(this.rows.put(after), after, this.scansBefore(after));
    const isKnown = (name: string) => this.positionOf(name) < this.knownLength;
    this.defects.fill(after, event.invalidColumns, isKnown);
    const earlier = this.invalidIn(after);
    if (!earlier && !event.invalidColumns) return;
    const names = [
      ...(earlier ?? []).filter(isKnown),
      ...(event.invalidColumns ?? []).filter((name) => !isKnown(name)),
    ];
    this.setInvalid(after, earlier, names.length > 0 ? names : undefined);
  }

  complete(): void {
    this.isComplete = true;
    this.reports.complete();
  }

  /** Applies the changes that wait. */
  *flush(): Iterable<void> {
    const { waiting } = this;
    if (waiting.size === 0) return;
    for (const [slot, event] of waiting.items.entries()) {
      if (!event) continue;
      waiting.remove(slot);
      this.change(event);
      if (this.state.work.isDue()) yield;
    }
    this.waiting = this.noEvents();
  }

  /**
   * From now on, the readers of one view receive changes. Returns the work that passes the existing rows to those in `replayed`,
   * during which the table can change.
   */
  subscribe(readers: readonly TableReader[], replayed: readonly TableReader[]): Iterable<void> {
    this.readers = [...this.readers, ...readers];
    if (replayed.length === 0) return [];
    const scan = this.startScan();
    for (const reader of replayed) reader.scan = scan;
    return this.replay(scan, replayed);
  }

  private *replay(scan: RowScan, readers: readonly TableReader[]): Iterable<void> {
    for (let row = scan.next(); row; row = scan.next()) {
      const invalid = this.invalidIn(row);
      for (const { user, emit } of readers) if (!invalid || !usesAny(user, invalid)) emit(row, 1);
      if (this.state.work.isDue()) yield;
    }
    this.scans.delete(scan);
    for (const reader of readers) reader.scan = undefined;
  }

  private startScan(): RowScan {
    const scan = this.rows.scan();
    this.scans.add(scan);
    return scan;
  }

  /** The scans that have yet to reach the row of this key, which is present. */
  private scansBefore(key: Row): readonly (RowScan | undefined)[] | undefined {
    return this.scans.size === 0 ? undefined : [...this.scans].filter((scan) => !scan.hasPassed(key));
  }

  /** Whether the positions are exactly those of the key columns, in any order. */
  isKey(positions: readonly number[]): boolean {
    const { keyLength } = this;
    return positions.length === keyLength && new Set(positions.filter((each) => each < keyLength)).size === keyLength;
  }

  /**
   * Finds the rows that have a key's values at the positions. It builds an index unless there is one. With `admits`, that index has only
   * the rows that the view wants, because a key can have any number of others.
   */
  *lookupOf(positions: readonly number[], user: TableUser, admits: Admits | undefined): Generator<void, Lookup> {
    const find = this.isKey(positions)
      ? this.lookupByKey(positions)
      : yield* this.lookupByIndex(positions, user, admits);
    return (key, visit) => {
      if (this.invalidCount === 0) return find(key, visit);
      find(key, (row) => void (usesAny(user, this.invalidIn(row) ?? []) || visit(row)));
    };
  }

  private lookupByKey(positions: readonly number[]): Lookup {
    const sorted = picker(positions.map((_, position) => positions.indexOf(position)));
    return (key, visit) => {
      const row = this.rows.get(key.length === 1 ? key : sorted(key));
      if (row) visit(row);
    };
  }

  private *lookupByIndex(
    positions: readonly number[],
    user: TableUser,
    admits: Admits | undefined,
  ): Generator<void, Lookup> {
    const id = admits ?? positions.join();
    if (!this.indexes.has(id)) {
      const area = this.holdings.open();
      const rows = this.rows.index(positions, area);
      this.indexes.set(id, { admits, rows, area, users: new Set(), scan: this.startScan() });
    }
    const index = this.indexes.get(id)!;
    const { rows, users, scan } = index;
    users.add(user);
    // Views that need the same index take turns at its scan.
    for (let row = scan?.next(); row; row = scan!.next()) {
      if (admits?.(row) ?? true) rows.replace(undefined, row);
      if (this.state.work.isDue()) yield;
    }
    if (scan) this.scans.delete(scan);
    index.scan = undefined;
    return (key, visit) => rows.scan(key, visit);
  }

  private noEvents(): HashTable<RowEvent> {
    return new HashTable((event, key) => haveSameStart(keyedRowOf(event), key, this.keyLength));
  }

  private postpone(event: RowEvent): Iterable<void> | undefined {
    const { waiting } = this;
    const key = keyedRowOf(event);
    const hash = hashOfRow(this.state.seed, key, this.keyLength);
    const slot = waiting.find(hash, key);
    this.waitingBytes = (waiting.size === 0 ? 0 : this.waitingBytes) + heapBytesOf(key);
    if (slot === NO_SLOT) waiting.insert(hash, event);
    else waiting.items[slot] = event;
    return waiting.size >= WAITING_MAX || this.waitingBytes >= WAITING_BYTES_MAX ? this.flush() : undefined;
  }

  private *truncate(): Iterable<void> {
    this.waiting = this.noEvents();
    yield* this.defects.clear();
    for (const page of this.rows.pages()) {
      for (const row of page) {
        this.change({ kind: "delete", key: row });
        if (this.state.work.isDue()) yield;
      }
    }
  }

  /**
   * Stores the change, and sends each reader the new row with weight 1 and the old one with -1, unless the reader's columns
   * are unchanged.
   */
  private change(event: RowEvent): void {
    const key = keyedRowOf(event);
    const [after, invalid] = event.kind === "put" ? [event.row, event.invalidColumns] : [];
    let before = after && this.rows.put(after);
    const unaware = this.scansBefore(key);
    if (!after) before = this.rows.delete(key);
    this.size += Number(after !== undefined) - Number(before !== undefined);
    const wasInvalid = before && this.invalidIn(key);
    if (invalid || wasInvalid) this.setInvalid(key, wasInvalid, invalid);
    this.replaceInIndexes(before, after, unaware);
    for (const { user, positions, emit, scan } of this.readers) {
      if (unaware?.includes(scan)) continue;
      const removed = wasInvalid && usesAny(user, wasInvalid) ? undefined : before;
      const added = invalid && usesAny(user, invalid) ? undefined : after;
      if (removed && added && agreeAt(removed, added, positions)) continue;
      if (added) emit(added, 1);
      if (removed) emit(removed, -1);
    }
  }

  private replaceInIndexes(
    before: Row | undefined,
    after: Row | undefined,
    unaware: readonly (RowScan | undefined)[] | undefined,
  ): void {
    if (this.indexes.size === 0) return;
    for (const { rows, admits, scan } of this.indexes.values()) {
      if (unaware?.includes(scan)) continue;
      if (admits)
        rows.replace(before && admits(before) ? before : undefined, after && admits(after) ? after : undefined);
      else rows.replace(before, after);
    }
  }

  private invalidIn(row: Row): readonly string[] | undefined {
    if (this.invalidCount === 0) return undefined;
    return this.invalid.get(row.slice(0, this.keyLength))?.[0] as readonly string[] | undefined;
  }

  private setInvalid(row: Row, before: readonly string[] | undefined, after: readonly string[] | undefined): void {
    this.invalidCount += Number(after !== undefined) - Number(before !== undefined);
    this.invalid.put(row.slice(0, this.keyLength), after && [after]);
  }
}
