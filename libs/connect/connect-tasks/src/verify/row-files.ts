// Matches the rows of a table and of its copy (a topic, or a sink's table) by key, and counts their differences. The rows may
// not fit in memory, so they are written to temporary files, which are then read back one group of keys at a time. A cell is
// the text of one column, and a locator is the text by which a sink finds its row.
import type { ComparableRow } from "@moldau/connect";
import type { RowDifference, Verification } from "../api";
import { digestOf } from "./hashes";
import { KeyedFiles } from "./keyed-files";

/** Where a record is in its topic. */
export type Place = readonly [partition: number, offset: number, timestampMs: number];

export interface Entry {
  /** `event` marks a key that has changed during the comparison. */
  readonly side: "table" | "copy" | "event";
  readonly key: string;
  /** Absent for a deletion. */
  readonly cells?: ComparableRow["cells"] | undefined;
  readonly place?: Place;
  readonly locator?: string;
}

export interface Difference extends Pick<RowDifference, "kind" | "key"> {
  readonly locator: string | undefined;
}

/** A `deleted` row is a missing one whose key the copy has had. */
export type KeyDifference = RowDifference["kind"] | "deleted";

/** Replaces a short cell of the copy that stood for a value that was not known yet. */
export type Settle = (cell: string | null, index: number) => string | null;

export interface CompareOptions {
  readonly settle?: Settle | undefined;
  /** Whether the copy can hold only one of the table's rows that share a key. A topic holds them all. */
  readonly hasOneRowPerKey?: boolean;
  /** Called for every key that differs, also beyond the listed ones, or that only a truncate event has removed. */
  readonly onDifference?: ((key: string, kind: KeyDifference) => void) | undefined;
  /** Gets all rows that differ, some at a time. */
  readonly onDifferences?: ((differences: readonly Difference[]) => Promise<void>) | undefined;
}

/** A value, or the digest of a long one. */
type Cell = string | null | readonly [number, number];
/** An entry as the files store it, without the names of its fields. */
type Item = readonly [key: string, side: number, cells: readonly Cell[] | null, place: Place | null, locator?: string];

interface Row {
  /** A deletion has no cells. */
  readonly cells: readonly Cell[] | null;
  readonly place: Place | null;
  readonly locator: string | undefined;
}

interface Sides {
  table: Row | undefined;
  copy: Row | undefined;
  hasEvent: boolean;
  tableRows: number;
}

const SIDES = { table: 0, copy: 1, event: 2 } as const;
const DIFFERENCES_MAX = 100;
const DIFFERENCES_AT_ONCE = 500;
/** A longer value would take more space than its digest. */
const CELL_LENGTH_MAX = 24;

const shorten = (cell: string | null): Cell => (cell && cell.length > CELL_LENGTH_MAX ? digestOf(cell) : cell);

function isSameCell(a: Cell, b: Cell): boolean {
  if (a === null || b === null || typeof a === "string" || typeof b === "string") return a === b;
  return a[0] === b[0] && a[1] === b[1];
}

/** Orders the records of one partition by offset, and records of different partitions by timestamp. False if a place is unknown. */
function isBefore(a: Place | null | undefined, b: Place | null | undefined): boolean {
  if (!a || !b) return false;
  const [partitionOfA, offsetOfA, timestampMsOfA] = a;
  const [partitionOfB, offsetOfB, timestampMsOfB] = b;
  return partitionOfA === partitionOfB ? offsetOfA < offsetOfB : timestampMsOfA < timestampMsOfB;
}

/** Keeps the last item of each side. */
function withItem(known: Sides | undefined, { 1: side, 2: cells, 3: place, 4: locator }: Item): Sides {
  const sides = known ?? { table: undefined, copy: undefined, hasEvent: false, tableRows: 0 };
  if (side === SIDES.event) sides.hasEvent = true;
  else if (side === SIDES.table) {
    sides.table = { cells, place, locator };
    sides.tableRows++;
  } else if (!isBefore(place, sides.copy?.place)) sides.copy = { cells, place, locator };
  return sides;
}

export class RowFiles {
  private readonly files: KeyedFiles<Item>;
  private truncation: Place | undefined;

  /** `lengthMax` is the number of characters that may be in memory. */
  constructor(directory: string, lengthMax?: number) {
    this.files = new KeyedFiles(directory, lengthMax);
  }

  /** The characters in the files. */
  get length(): number {
    return this.files.length;
  }

  add(entries: readonly Entry[]): Promise<void> {
    return this.files.add(
      entries.map(({ key, side, cells, place = null, locator }): Item => {
        const item = [key, SIDES[side], cells?.map(shorten) ?? null, place] as const;
        return locator === undefined ? item : [...item, locator];
      }),
    );
  }

  /** Notes a truncation. The copy's records before this place do not count. */
  truncate(place: Place): void {
    if (!isBefore(place, this.truncation)) this.truncation = place;
  }

  /**
   * Classifies each key as equal, missing, extra or different. A key that differs but has had an event counts only as changing.
   */
  async compare(
    columns: readonly string[],
    onProgress: (keys: number) => void,
    { settle = (cell) => cell, hasOneRowPerKey = false, onDifference, onDifferences }: CompareOptions = {},
  ): Promise<Pick<Verification, "rows" | "differences">> {
    const rows = { equal: 0, changing: 0, missing: 0, extra: 0, different: 0 };
    const isSame = (wanted: Cell, found: Cell, index: number): boolean =>
      isSameCell(wanted, found) || (typeof found === "string" && isSameCell(wanted, shorten(settle(found, index))));
    const differences: RowDifference[] = [];
    const unreported: Difference[] = [];
    for await (const part of this.files.fold(withItem)) {
      for (const [key, { table, copy, hasEvent, tableRows }] of part) {
        const wanted = table?.cells;
        const found = isBefore(copy?.place, this.truncation) ? undefined : copy?.cells;
        // Only a truncate event hides this record. Compaction removes that event, and the row would return, so its key is
        // reported.
        if (!wanted && !found && copy?.cells && !hasEvent) onDifference?.(key, "extra");
        if (!wanted && !found) continue;
        const differing =
          wanted && found ? columns.filter((_, index) => !isSame(wanted[index]!, found[index]!, index)) : [];
        const kind = kindOfRow({ isWanted: Boolean(wanted), isFound: Boolean(found), differs: differing.length > 0 });
        rows[hasEvent && kind !== "equal" ? "changing" : kind]++;
        if (!hasEvent && kind !== "equal") {
          onDifference?.(key, kind === "missing" && copy ? "deleted" : kind);
          if (onDifferences) unreported.push({ kind, key, locator: copy?.locator });
          if (differences.length < DIFFERENCES_MAX) differences.push({ kind, key, columns: differing });
        }
        // Several rows of the table share this key, and the copy can hold only one of them. The others are missing.
        if (!hasOneRowPerKey || tableRows < 2) continue;
        rows[hasEvent ? "changing" : "missing"] += tableRows - 1;
        if (!hasEvent && kind !== "missing" && differences.length < DIFFERENCES_MAX)
          differences.push({ kind: "missing", key, columns: [] });
      }
      if (unreported.length >= DIFFERENCES_AT_ONCE) await onDifferences!(unreported.splice(0));
      onProgress(part.size);
    }
    if (unreported.length > 0) await onDifferences!(unreported);
    return { rows, differences: differences.sort((a, b) => a.key.localeCompare(b.key, "en", { numeric: true })) };
  }
}

function kindOfRow({ isWanted, isFound, differs }: Record<"isWanted" | "isFound" | "differs", boolean>) {
  if (!isFound) return "missing";
  if (!isWanted) return "extra";
  return differs ? "different" : "equal";
}
