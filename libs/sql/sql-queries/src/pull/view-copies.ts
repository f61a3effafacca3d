// A cache that speeds up scans of views that follow database commits. The store of a view has its rows as text, and not in the
// order of their keys. The first scan of a whole view therefore leaves a decoded copy, sorted by key. Each later query reads
// only the keys that have changed since then from the store, and updates the copy. A snapshot tracks those keys:
// `retainedBytes` is positive once a key has changed after it was taken. A copy has only the columns that scans have
// read, and a scan that needs another one makes a new copy.
import type { Row } from "@moldau/rows";
import { type KeyColumn, type Materialization, PackedRows, rowFieldsOf, SortedRows, type Source } from "@moldau/sql";
import type { StoreSnapshot } from "@moldau/streams";
import type { StoreView } from "@moldau/topology";
import type { RunningTable, ViewSnapshot } from "../host";
import type { QueryRun } from "../running/query-run";
import type { RowScan, RowVisitor } from "./row-scan";
import { whileReadable } from "./view-snapshots";

const IDLE_MS = 5 * 60_000;
const CHECK_MS = 2_000;
/** Reading more changes than this costs about as much as a scan of a large view. */
const CHANGED_BYTES_MAX = 16 << 20;
/** Memory is reserved in steps, because each reservation examines all copies. */
const ROWS_IN_STEP = 512;
/** A copy keeps the rows that changes have replaced, until they outnumber its present rows by this many. */
const REPLACED_ROWS_MIN = 4096;

interface Copy {
  readonly rows: SortedRows;
  /** A snapshot that stays open only to track which keys change after the copy was made. */
  readonly since: StoreSnapshot;
  /** The keys that had already changed when `since` was taken. */
  readonly outdated: readonly Iterable<unknown>[];
  usedMs: number;
}

type Store = Extract<StoreView<Row>, { kind: "keyValue" }>;

const sizeOf = ({ rows, since }: Copy) => SortedRows.bytesOf(rows.packed) + since.retainedBytes;
const includesAll = (all: readonly number[], some: readonly number[]) => some.every((each) => all.includes(each));

export class ViewCopies {
  /** Each start of a query has another materialization. The least recently used copy comes first. */
  private readonly copies = new Map<Materialization, Copy>();
  /** The bytes so far of each copy that a scan is collecting. */
  private readonly growing = new Map<Materialization, number>();
  /** The columns of a view that were last found to be too large together. */
  private readonly oversized = new WeakMap<Materialization, { positions: readonly number[]; foundMs: number }>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly bytesMax: () => number) {}

  get bytes(): number {
    let bytes = 0;
    for (const copy of this.copies.values()) bytes += sizeOf(copy);
    for (const collected of this.growing.values()) bytes += collected;
    return bytes;
  }

  /** Visits the rows of the snapshot that match the scan. */
  async read(
    table: RunningTable,
    snapshot: ViewSnapshot,
    scan: RowScan,
    run: QueryRun,
    visit: RowVisitor,
  ): Promise<void> {
    const { access, matches, firstRows } = scan;
    const positions = positionsOf(scan);
    const rows = await this.rowsAt(table, snapshot, positions, run);
    const visitMatch: RowVisitor = (row) => (matches(row) ? visit(row) : undefined);
    if (!rows) return this.scanAndCopy(table, snapshot, { source: scan.source, positions }, run, visitMatch);
    const visitNumber = (number: number) => visitMatch(rows.packed.rowAt(number, positions));
    for (const page of rows.within(access.leadingRange, firstRows?.isDescending)) {
      await run.forEachInArray(page, visitNumber);
      if (run.isSatisfied || firstRows?.areComplete()) return;
    }
  }

  close(): void {
    for (const materialization of this.copies.keys()) this.drop(materialization);
  }

  /**
   * Returns the copy, updated to the state of the snapshot, which may be older or newer than the copy. Undefined if there is no
   * copy with these columns.
   */
  private async rowsAt(
    table: RunningTable,
    snapshot: StoreSnapshot,
    positions: readonly number[],
    run: QueryRun,
  ): Promise<SortedRows | undefined> {
    const { materialization } = table;
    const copy = this.copies.get(materialization);
    if (copy === undefined || copy.since.problem !== undefined) return undefined;
    if (!includesAll(copy.rows.packed.positions, positions)) return undefined;
    const changes = [...copy.outdated, ...(copy.since.retainedBytes > 0 ? [copy.since.changedKeys()] : [])];
    if (snapshot.retainedBytes > 0) changes.push(snapshot.changedKeys());
    this.copies.delete(materialization);
    this.copies.set(materialization, copy);
    copy.usedMs = performance.now();
    if (changes.length === 0) return copy.rows;
    const rowOf = (key: Row): Row | undefined => {
      const found = (snapshot.store as Store).getTimestamped(key);
      return (found && materialization.rowOf(key, found.value, found.timestampMs)) ?? undefined;
    };
    const keys = whileReadable(snapshot, function* () {
      for (const each of changes) yield* each as Iterable<Row>;
    });
    const rows = await run.complete(copy.rows.with(keys, rowOf));
    this.keep(table, snapshot, rows);
    return rows;
  }

  /** Scans the store, and collects a copy on the way, unless the columns are too large or another scan is collecting one. */
  private async scanAndCopy(
    table: RunningTable,
    snapshot: ViewSnapshot,
    { source, positions }: { source: Source; positions: readonly number[] },
    run: QueryRun,
    visit: RowVisitor,
  ): Promise<void> {
    const { materialization } = table;
    const keyColumns = keyColumnsOf(source);
    const needed = [...keyColumns.map(({ index }) => index), ...positions];
    const wanted = [...needed, ...(this.copies.get(materialization)?.rows.packed.positions ?? [])];
    const oversized = this.oversized.get(materialization);
    const isTooLarge =
      oversized && performance.now() - oversized.foundMs < IDLE_MS && includesAll(needed, oversized.positions);
    let packed =
      isTooLarge || this.growing.has(materialization) ? undefined : new PackedRows(rowFieldsOf(source).length, wanted);
    const stopCollecting = (): void => {
      if (packed) this.growing.delete(materialization);
      packed = undefined;
    };
    const reserve = (): void => {
      if (packed && !this.reserve(materialization, packed, needed)) stopCollecting();
    };
    try {
      reserve();
      const rows = await snapshot.rows(packed ? wanted : positions);
      await run.forEach(
        whileReadable(snapshot, () => rows),
        (row) => {
          if (packed && packed.add(row) % ROWS_IN_STEP === 0) reserve();
          return visit(row);
        },
      );
      reserve();
      if (packed && !run.isSatisfied) this.keep(table, snapshot, await run.complete(SortedRows.of(keyColumns, packed)));
    } finally {
      stopCollecting();
    }
  }

  /** Returns whether a growing copy fits. If necessary, it gives up the columns that only earlier scans have read. */
  private reserve(materialization: Materialization, packed: PackedRows, needed: readonly number[]): boolean {
    const isTooLarge = () => SortedRows.bytesOf(packed) > this.bytesMax();
    if (isTooLarge()) packed.keepOnly(needed);
    if (isTooLarge()) {
      this.oversized.set(materialization, { positions: needed, foundMs: performance.now() });
      return false;
    }
    this.growing.set(materialization, SortedRows.bytesOf(packed));
    this.expire();
    return this.bytes <= this.bytesMax();
  }

  /** Stores `rows`, which must be the rows of `snapshot`, as the view's copy. */
  private keep({ materialization, topology }: RunningTable, snapshot: StoreSnapshot, rows: SortedRows): void {
    if (snapshot.problem !== undefined) return;
    const since = topology.snapshot(materialization.store);
    const outdated = snapshot.retainedBytes > 0 ? [snapshot.changedKeys()] : [];
    this.drop(materialization);
    this.copies.set(materialization, { rows, since, outdated, usedMs: performance.now() });
    this.timer ??= setInterval(() => this.expire(), CHECK_MS).unref();
  }

  private expire(): void {
    for (const [materialization, { rows, since, usedMs }] of this.copies) {
      const isUseless = since.problem !== undefined || since.retainedBytes > CHANGED_BYTES_MAX;
      const isWasteful = rows.packed.count > 2 * rows.count + REPLACED_ROWS_MIN;
      if (isUseless || isWasteful || performance.now() - usedMs > IDLE_MS) this.drop(materialization);
    }
    for (const materialization of this.copies.keys()) if (this.bytes > this.bytesMax()) this.drop(materialization);
  }

  private drop(materialization: Materialization): void {
    this.copies.get(materialization)?.since.close();
    this.copies.delete(materialization);
    if (this.copies.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }
}

/** The positions of the values that the scan reads. A window needs ROWTIME without naming it. */
function positionsOf({ query, source, used }: RowScan): number[] {
  const isRead = (name: string) => (used?.has(name) ?? true) || (query.window && name === "ROWTIME");
  return rowFieldsOf(source).flatMap(({ name }, position) => (isRead(name) ? position : []));
}

function keyColumnsOf({ columns }: Source): KeyColumn[] {
  return columns.flatMap(({ role, type }, index) => (role === "key" ? { index, type } : []));
}
