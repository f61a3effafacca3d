// ORDER BY. A sort runs in steps, between which the caller can let other work run.
import type { Row } from "@moldau/rows";
import type { SelectShape } from "../planner";
import { compareValues } from "../values/compare";
import { bytesOfValue, copyValue, type Memory } from "./memory";

/** The number of items that one step sorts or merges. */
const STEP_ITEMS = 1024;

/** A stable merge sort. It yields after each step, and returns a new array. */
export function* sortInSteps<T>(items: readonly T[], compare: (a: T, b: T) => number): Generator<void, T[]> {
  let from: T[] = [];
  for (let start = 0; start < items.length; start += STEP_ITEMS) {
    if (start > 0) yield;
    from.push(...items.slice(start, start + STEP_ITEMS).sort(compare));
  }
  for (let width = STEP_ITEMS; width < from.length; width *= 2) {
    const to: T[] = [];
    for (let start = 0; start < from.length; start += 2 * width) {
      const middle = Math.min(start + width, from.length);
      const end = Math.min(middle + width, from.length);
      for (let left = start, right = middle; left < middle || right < end;) {
        const takesLeft = right === end || (left < middle && compare(from[left]!, from[right]!) <= 0);
        to.push(from[takesLeft ? left++ : right++]!);
        if (to.length % STEP_ITEMS === 0) yield;
      }
    }
    from = to;
  }
  return from;
}

/** As in PostgreSQL, NULL is greater than every value unless the key has NULLS FIRST or NULLS LAST. */
export function rowOrder(keys: SelectShape["sortKeys"]): (a: Row, b: Row) => number {
  return (a, b) => {
    for (const { index, compare = compareValues, descending, nulls = descending ? "FIRST" : "LAST" } of keys) {
      const left = a[index]!;
      const right = b[index]!;
      if (left === right) continue;
      if (left === null || right === null) return (left === null) === (nulls === "FIRST") ? -1 : 1;
      const order = compare(left, right);
      if (order !== 0) return descending ? -order : order;
    }
    return 0;
  };
}

/** Collects the rows of a result. With a limit, it keeps about twice that many, so the size of the input does not matter. */
export class RowSorter {
  private rows: Row[] = [];
  /** The last row that can be in the result, once `limit` rows are known. */
  private last: Row | undefined;
  private readonly compare: (a: Row, b: Row) => number;

  constructor(
    keys: SelectShape["sortKeys"],
    private readonly limit: number,
    private readonly memory: Memory,
  ) {
    this.compare = rowOrder(keys);
  }

  /** Whether the caller should run `sort` to discard rows. */
  get hasExcess(): boolean {
    return this.rows.length >= 2 * this.limit + STEP_ITEMS;
  }

  add(row: Row): void {
    if (this.last !== undefined && this.compare(row, this.last) >= 0) return;
    this.memory.charge(bytesOfValue(row));
    this.rows.push(copyValue(row));
  }

  /** Returns the result of the rows so far. */
  *sort(): Generator<void, readonly Row[]> {
    this.rows = yield* sortInSteps(this.rows, this.compare);
    while (this.rows.length > this.limit) {
      this.memory.charge(-bytesOfValue(this.rows.pop()!));
      if (this.rows.length % STEP_ITEMS === 0) yield;
    }
    this.last = this.rows[this.limit - 1];
    return this.rows;
  }
}
