// A cache that speeds up scans of views that follow database commits. The store of a view has its rows as text, and not in the
// order of their keys. The first scan of a whole view therefore leaves a decoded copy, sorted by key. Each later query reads
// only the keys that have changed since then from the store, and updates the copy. A snapshot tracks those keys:
// `retainedBytes` is positive once a key has changed after it was taken.
import type { Row } from "@moldau/rows";
import { bytesOfValue, type KeyColumn, type Materialization, SortedRows, type Source } from "@moldau/sql";
import type { StoreSnapshot } from "@moldau/streams";
import type { StoreView } from "@moldau/topology";
import type { RunningTable } from "../host";
import type { QueryRun } from "../running/query-run";
import type { RowScan, RowVisitor } from "./row-scan";
import { whileReadable } from "./view-snapshots";

const IDLE_MS = 5 * 60_000;
const CHECK_MS = 2_000;
/** Reading more changes than this costs about as much as a scan of a large view. */
const CHANGED_BYTES_MAX = 16 << 20;

interface Copy {
  readonly rows: SortedRows;
  /** A snapshot that stays open only to track which keys change after the copy was made. */
  readonly since: StoreSnapshot;
  /** The keys that had already changed when `since` was taken. */
  readonly outdated: readonly Iterable<unknown>[];
  usedMs: number;
}

type Store = Extract<StoreView<Row>, { kind: "keyValue" }>;

const sizeOf = ({ rows, since }: Copy) => rows.bytes + since.retainedBytes;

export class ViewCopies {
  /** Each start of a query has another materialization. The least recently used copy comes first. */
  private readonly copies = new Map<Materialization, Copy>();
  /** The bytes so far of each copy that a scan is collecting. */
  private readonly growing = new Map<Materialization, number>();
  /** When a view was found to be too large. */
  private readonly oversized = new WeakMap<Materialization, number>();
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
    snapshot: StoreSnapshot,
    scan: RowScan,
    run: QueryRun,
    visit: RowVisitor,
  ): Promise<void> {
    const { access, matches, firstRows } = scan;
    const rows = await this.rowsAt(table, snapshot, run);
    const visitMatch: RowVisitor = (row) => (matches(row) ? visit(row) : undefined);
    if (!rows) return this.scanAndCopy(table, snapshot, scan.source, run, visitMatch);
    for (const page of rows.within(access.leadingRange, firstRows?.isDescending)) {
      await run.forEachInArray(page, visitMatch);
      if (run.isSatisfied || firstRows?.areComplete()) return;
    }
  }

  close(): void {
    for (const materialization of this.copies.keys()) this.drop(materialization);
  }

  /**
   * Returns the copy, updated to the state of the snapshot, which may be older or newer than the copy. Undefined if there is no
   * copy.
   */
  private async rowsAt(table: RunningTable, snapshot: StoreSnapshot, run: QueryRun): Promise<SortedRows | undefined> {
    const { materialization } = table;
    const copy = this.copies.get(materialization);
    if (copy === undefined || copy.since.problem !== undefined) return undefined;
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

  /** Scans the store, and collects a copy on the way, unless the view is too large or another scan is collecting one. */
  private async scanAndCopy(
    table: RunningTable,
    snapshot: StoreSnapshot,
    source: Source,
    run: QueryRun,
    visit: RowVisitor,
  ): Promise<void> {
    const { materialization } = table;
    const isTooLarge = performance.now() - (this.oversized.get(materialization) ?? -Infinity) < IDLE_MS;
    let collected: Row[] | undefined = isTooLarge || this.growing.has(materialization) ? undefined : [];
    let [bytes, reservedBytes] = [0, 0];
    const stopCollecting = (): void => {
      if (collected) this.growing.delete(materialization);
      collected = undefined;
    };
    if (collected) this.growing.set(materialization, 0);
    try {
      const entries = whileReadable(snapshot, () => (snapshot.store as Store).all());
      await run.forEach(entries, (entry) => {
        const row = materialization.rowOf(entry.key, entry.value, entry.timestampMs)!;
        collected?.push(row);
        if (collected && (bytes += bytesOfValue(row)) > reservedBytes) {
          // Memory is reserved in steps, because each reservation examines all copies.
          reservedBytes = bytes + this.bytesMax() / 256;
          if (!this.reserve(materialization, reservedBytes)) stopCollecting();
        }
        return visit(row);
      });
      if (collected && !run.isSatisfied)
        this.keep(table, snapshot, await run.complete(SortedRows.of(keyColumnsOf(source), collected, bytes)));
    } finally {
      stopCollecting();
    }
  }

  /** Returns whether a growing copy may have this size. */
  private reserve(materialization: Materialization, bytes: number): boolean {
    if (bytes > this.bytesMax()) {
      this.oversized.set(materialization, performance.now());
      return false;
    }
    this.growing.set(materialization, bytes);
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
    for (const [materialization, { since, usedMs }] of this.copies) {
      const isUseless = since.problem !== undefined || since.retainedBytes > CHANGED_BYTES_MAX;
      if (isUseless || performance.now() - usedMs > IDLE_MS) this.drop(materialization);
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

function keyColumnsOf({ columns }: Source): KeyColumn[] {
  return columns.flatMap(({ role, type }, index) => (role === "key" ? { index, type } : []));
}
