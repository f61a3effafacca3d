// An immutable list of packed rows in the order of their keys, as pages of their numbers. A change appends its row, and makes a
// new version that shares the unchanged pages, so a running scan can keep an old version. `of` and `with` are generators that
// yield between steps, so that the caller can let other work run.

import { type DataType, type Row, Types, type Value } from "@moldau/rows";
import { canonicalText, compareValues, isContainer } from "../values/compare";
import { hasLooseEquality } from "../values/meanings";
import { orderOf } from "../values/order";
import { holdsTimes } from "../values/time-text";
import type { Range } from "./access";
import type { PackedRows } from "./packed-rows";
import { sortInSteps } from "./sorting";

const PAGE_ROWS = 256;
const CHANGES_IN_STEP = 64;
const NUMBER_BYTES = 8;

/** The position and the type of a key column in the rows. */
export interface KeyColumn {
  readonly index: number;
  readonly type: DataType;
}

/** Whether the rows are in the order that ORDER BY has for the type in the standard dialect. */
export function hasSqlOrder(type: DataType): boolean {
  return !isContainer(type) && !hasLooseEquality(type) && !holdsTimes(type);
}

/** Only identical values are equal. NULL is the greatest value. */
function totalOrderOf(type: DataType): (a: Value, b: Value) => number {
  const compare = isContainer(type)
    ? (a: Value, b: Value) => compareValues(canonicalText(a), canonicalText(b))
    : orderOf(hasSqlOrder(type) ? type : Types.STRING, { isStrict: true });
  return (a, b) => (a === null || b === null ? Number(a === null) - Number(b === null) : compare(a, b));
}

/** The first index whose item is not before the wanted place. */
function lowerBound<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class SortedRows {
  private constructor(
    /** All versions share it. It also has the rows that changes have replaced. */
    readonly packed: PackedRows,
    private readonly columns: readonly (KeyColumn & { compare(a: Value, b: Value): number })[],
    /** No page is empty. */
    private readonly pages: readonly (readonly number[])[],
    readonly count: number,
  ) {}

  /** An estimate of the memory that these rows need once they are sorted. */
  static bytesOf(packed: PackedRows): number {
    return packed.bytes + NUMBER_BYTES * packed.count;
  }

  /** The keys of the rows are distinct. */
  static *of(keyColumns: readonly KeyColumn[], packed: PackedRows): Generator<void, SortedRows> {
    const columns = keyColumns.map((column) => ({ ...column, compare: totalOrderOf(column.type) }));
    const numbers = new Array<number>(packed.count);
    for (let number = 0; number < numbers.length; number++) numbers[number] = number;
    const sorted = yield* sortInSteps(numbers, (a, b) => {
      for (const { index, compare } of columns) {
        const order = compare(packed.valueAt(a, index), packed.valueAt(b, index));
        if (order !== 0) return order;
      }
      return 0;
    });
    const pages = [];
    for (let start = 0; start < sorted.length; start += PAGE_ROWS) pages.push(sorted.slice(start, start + PAGE_ROWS));
    return new SortedRows(packed, columns, pages, sorted.length);
  }

  /** The version in which each of the keys has the row of `rowOf`, or none. */
  *with(keys: Iterable<Row>, rowOf: (key: Row) => Row | undefined): Generator<void, SortedRows> {
    const pages = [...this.pages];
    let [count, changes] = [this.count, 0];
    for (const key of keys) {
      if (++changes % CHANGES_IN_STEP === 0) yield;
      const row = rowOf(key);
      const isBefore = (each: number) => this.compareToKey(each, key) < 0;
      // A key beyond the last row goes into the last page.
      const firstCandidate = lowerBound(pages, (page) => isBefore(page.at(-1)!));
      const number = Math.max(0, Math.min(firstCandidate, pages.length - 1));
      const old = pages[number] ?? [];
      const place = lowerBound(old, isBefore);
      const isPresent = place < old.length && this.compareToKey(old[place]!, key) === 0;
      const page = old.toSpliced(place, isPresent ? 1 : 0, ...(row ? [this.packed.add(row)] : []));
      count += page.length - old.length;
      const parts = page.length > 2 * PAGE_ROWS ? [page.slice(0, PAGE_ROWS), page.slice(PAGE_ROWS)] : [page];
      pages.splice(number, 1, ...parts.filter((part) => part.length > 0));
    }
    return new SortedRows(this.packed, this.columns, pages, count);
  }

  /** The numbers of the rows whose first key column is in the range, a page at a time. */
  *within({ from, to }: Range<Value>, isDescending = false): Iterable<readonly number[]> {
    const { index, compare } = this.columns[0]!;
    const isBelow = (row: number) => from !== undefined && compare(this.packed.valueAt(row, index), from) < 0;
    const isNotAbove = (row: number) => to === undefined || compare(this.packed.valueAt(row, index), to) <= 0;
    const first = lowerBound(this.pages, (page) => isBelow(page.at(-1)!));
    const last = lowerBound(this.pages, (page) => isNotAbove(page[0]!)) - 1;
    for (let step = 0; step <= last - first; step++) {
      const number = isDescending ? last - step : first + step;
      const page = this.pages[number]!;
      const isInner = number > first && number < last;
      const rows = isInner ? page : page.slice(lowerBound(page, isBelow), lowerBound(page, isNotAbove));
      yield isDescending ? rows.toReversed() : rows;
    }
  }

  private compareToKey(row: number, key: Row): number {
    for (const [position, { index, compare }] of this.columns.entries()) {
      const order = compare(this.packed.valueAt(row, index), key[position]!);
      if (order !== 0) return order;
    }
    return 0;
  }
}
