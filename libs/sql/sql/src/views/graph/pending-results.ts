// Collects the changes of a view's result between two commits, and then returns one change for each key. A change is a row
// with a weight: +1 adds it, and -1 removes it. Before the commit, a key can have several candidate values, because its new
// row can arrive before the old one is removed. Weights of the same value are summed, so at the commit at most one candidate
// is positive.

import { assert } from "@moldau/base";
import { type Row, Types } from "@moldau/rows";
import type { Source } from "../../catalog";
import { joined, picker } from "../operators/operator";
import { isSameRow } from "../state/identity";
import type { KeyedRows, StateArea } from "../state/state";
import type { ResultChange } from "./contract";
import type { Holdings } from "./graph-state";

type Candidate = readonly [weight: number, value: Row];

/** A stored row is a key, the two parts of its first candidate, and a list of further ones or NULL. */
export class PendingResults {
  private readonly keyLength: number;
  private readonly keyOf: (row: Row) => Row;
  private readonly valueOf: (row: Row) => Row;
  private readonly openRows: (area: StateArea) => KeyedRows;
  private current: { readonly area: StateArea; readonly rows: KeyedRows } | undefined;

  constructor(
    { columns }: Source,
    private readonly holdings: Holdings,
  ) {
    const positionsOf = (isKey: boolean) =>
      columns.flatMap(({ role }, index) => ((role === "key") === isKey ? index : []));
    const [keys, values] = [positionsOf(true), positionsOf(false)];
    const value = Types.struct(values.map((index) => columns[index]!));
    const candidate = Types.struct([
      { name: "WEIGHT", type: Types.BIGINT },
      { name: "VALUE", type: value },
    ]);
    const types = [...keys.map((index) => columns[index]!.type), Types.BIGINT, value, Types.array(candidate)];
    this.keyLength = keys.length;
    [this.keyOf, this.valueOf] = [picker(keys), picker(values)];
    this.openRows = (area) => area.rows(types, keys.length);
  }

  /** `row` has the columns of the sink. */
  readonly add = (row: Row, weight: number): void => {
    if (!this.current) {
      const area = this.holdings.open();
      this.current = { area, rows: this.openRows(area) };
    }
    const { rows } = this.current;
    const [key, value] = [this.keyOf(row), this.valueOf(row)];
    const earlier = rows.put(joined(key, [weight, value, null]));
    if (!earlier) return;
    const candidates = this.candidatesIn(earlier);
    const same = candidates.findIndex((each) => isSameRow(each[1], value));
    const total = weight + (same < 0 ? 0 : candidates.splice(same, 1)[0]![0]);
    if (total !== 0) candidates.push([total, value]);
    const [first, ...others] = candidates;
    if (first) rows.put(joined(key, [...first, others.length > 0 ? others : null]));
    else rows.delete(key);
  };

  /** Yields the changes a page at a time, and then frees their state. The empty pages let the caller pause. */
  *take(): Iterable<readonly ResultChange[]> {
    const { current } = this;
    if (!current) return;
    this.current = undefined;
    for (const page of current.rows.pages()) yield page.map((row) => this.changeOf(row));
    for (const _step of this.holdings.drop(current.area)) yield [];
  }

  private candidatesIn(stored: Row): Candidate[] {
    const { keyLength } = this;
    const others = stored[keyLength + 2] as readonly Candidate[] | null;
    return [[stored[keyLength] as number, stored[keyLength + 1] as Row], ...(others ?? [])];
  }

  private changeOf(stored: Row): ResultChange {
    const added = this.candidatesIn(stored).filter(([weight]) => weight > 0);
    assert(added.length <= 1 && (added[0]?.[0] ?? 1) === 1, "a key of a view has at most one row");
    return { key: stored.slice(0, this.keyLength), value: added[0]?.[1] ?? null };
  }
}
