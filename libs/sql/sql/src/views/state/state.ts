// What the operators of a view remember. It is in memory, in a temporary store, or in a logged store, and they cannot tell which.
// A key is a row of values. Two rows are the same if their stored texts are.
import type { DataType, Row, Value } from "@moldau/rows";
import type { SortOrder } from "./sort-order";

/** The number of copies of a row that are added or, if negative, removed. Source: the Z-sets of DBSP (Budiu et al.). */
export interface Change {
  readonly row: Row;
  readonly weight: number;
  /** The row's stored text, if it is known. */
  readonly text?: string | undefined;
}

export type Types = readonly DataType[];

/** The key of a bag that has no keys. */
export const NO_KEY: Row = [];

/** One row for each key. */
export interface Cells {
  get(key: Row): Row | undefined;
  put(key: Row, value: Row | undefined): void;
}

export interface Entry {
  readonly row: Row;
  readonly count: number;
  /** The number of rows that match this one in an outer join. */
  readonly partners: number;
}

/** Visits an entry, and returns false to end the scan. It must not add to the scanned bag. */
export type Visit = (entry: Entry) => boolean | void;

/** A multiset of rows for each key. */
export interface Bag {
  /** Returns the earlier number of copies. */
  add(key: Row, change: Change, partners?: number): number;
  scan(key: Row, visit: Visit): void;
  /** Sets the number of partners of the entry that a scan is visiting. */
  setPartners(entry: Entry, partners: number): void;
  textOf(entry: Entry): string;
}

/** Scans follow the order. Rows of equal rank are ordered by their stored ids, so every kind of state selects the same ones. */
export interface SortedBag extends Pick<Bag, "add" | "scan"> {
  haveSameRow(a: Entry, b: Entry): boolean;
  /** The rows whose only sort key is between two values, both included. The bounds are not NULL, and either can be the lower one. */
  scanBetween(key: Row, bounds: readonly [Value, Value], visit: Visit): void;
}

export interface BagShape {
  /** The name is part of the keys in the store, so stored views depend on it. */
  readonly name: string;
  /** Absent if the only key is `NO_KEY`. */
  readonly key?: Types;
  readonly row: Types;
  /** Replaces the stored text of a row, in a bag that is never scanned. */
  readonly print?: (row: Row) => string;
}

export interface StoredTime {
  get(): number | undefined;
  set(timeMs: number): void;
}

/** The state of one operator. It can have several bags with different names, but only one set of cells. */
export interface OperatorState {
  cells(shape: { readonly key: Types; readonly value: Types }): Cells;
  bag(shape: BagShape): Bag;
  sortedBag(shape: BagShape, order: SortOrder): SortedBag;
  time(): StoredTime;
}

/** One pass over rows that can change meanwhile. It returns each row that it finds ahead of it, as that row is by then. */
export interface RowScan {
  /** Undefined at the end, from which on it has passed every key. */
  next(): Row | undefined;
  /** Whether `next` will not return the row of this key, which must be present. */
  hasPassed(key: Row): boolean;
}

/** Rows that begin with their key. */
export interface KeyedRows {
  /** `key` can be a whole row. */
  get(key: Row): Row | undefined;
  /** Returns the replaced row. */
  put(row: Row): Row | undefined;
  /** Returns the deleted row. */
  delete(key: Row): Row | undefined;
  /** Between two pages, only rows that were returned can be changed. */
  pages(): Iterable<readonly Row[]>;
  scan(): RowScan;
  /** Appends columns. Present rows have NULL or no element for them. */
  widen(types: Types): void;
  /** An empty index, which the caller fills and maintains. It belongs to `area`. */
  index(positions: readonly number[], area: StateArea): RowIndex;
}

/** A secondary index. It omits the rows that have NULL in an indexed column, because NULL equals nothing. */
export interface RowIndex {
  replace(before: Row | undefined, after: Row | undefined): void;
  scan(key: Row, visit: (row: Row) => void): void;
}

/** A part of a graph's state that is dropped as a whole. It belongs to one operator, one set of keyed rows, or one index. */
export interface StateArea extends OperatorState {
  /** An estimate of its heap. */
  readonly bytes: number;
  rows(types: Types, keyLength: number): KeyedRows;
  drop(): Iterable<void>;
}

export const PAGE_ROWS = 1024;
