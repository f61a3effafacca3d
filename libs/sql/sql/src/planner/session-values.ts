// The values of `f(DISTINCT value)` in session windows. The bounds of a session change, so its state names a numbered set of store
// entries. When a record joins two sessions, the values of the smaller set move to the larger one. Stored queries depend on these keys:
//
//   next                the number of the next set
//   v SET CALL VALUE    a value, in the format of internal rows
//   x PERIOD SET        the set expires when stream time reaches this period
import { type Row, Types, type Value } from "@moldau/rows";
import { addSideStore, type KeyValueStore, Serdes, Stores } from "@moldau/topology";
import type { DistinctCall, ValueCounter } from "../expressions";
import type { Environment } from "../functions";
import { canonicalText } from "../values/compare";
import { DISTINCT_STORE } from "./distinct-values";
import type { Table } from "./flow";
import { type RowText, rowText } from "./internal-serde";
import type { Slot } from "./layout";

type Store = KeyValueStore<string, string>;
type ValueSet = readonly [id: number, size: number, period: number];
type Step = (key: unknown, row: Row | null, state: Row | null) => Row;

/** The last slot of a state. A stored state has one set; `merging` lists several, of which the functions have seen the first. */
export const VALUE_SETS: Slot = { id: "DISTINCT", type: Types.array(Types.array(Types.BIGINT)) };

const setsOf = (state: Row) => state.at(-1) as readonly ValueSet[];
const sizeOf = (state: Row) => setsOf(state)[0]?.[1] ?? -1;
const expiryKey = (period: number, id: number) => `x ${String(period).padStart(16, "0")} ${id}`;

/**
 * Wraps the `add` and `merge` steps of a session aggregation. All tasks of a query share one instance, which is safe because
 * each record is processed synchronously. Time is divided into periods of `periodMs`, and sets are deleted a whole period at
 * a time.
 */
export class SessionValues {
  /** The calls, by their positions in the state. */
  private readonly calls = new Map<number, RowText & { addValue: NonNullable<DistinctCall["addValue"]> }>();
  private readonly expiredPeriods = new WeakMap<Store, number>();
  /**
   * These four fields belong to the record that is being processed: its task's store, its time, and the id and size of its
   * set.
   */
  private store!: Store;
  private recordMs = 0;
  private id = 0;
  private size = 0;

  /** A set outlives the end of its session by more than one period. */
  constructor(
    private readonly periodMs: number,
    private readonly environment: Environment,
  ) {}

  get isUsed(): boolean {
    return this.calls.size > 0;
  }

  counterOf(callIndex: number, { valueType, addValue }: DistinctCall): ValueCounter | undefined {
    if (!addValue) return undefined;
    this.calls.set(callIndex, { addValue, ...rowText([valueType], this.environment) });
    return (value) => this.insert(callIndex, value);
  }

  /**
   * Wraps the merge of two sessions. The merge writes nothing, because the record that joins the sessions may turn out to be
   * late.
   */
  merging(merge: Step): Step {
    return (key, a, b) => {
      const [larger, smaller] = sizeOf(a!) >= sizeOf(b!) ? [a!, b!] : [b!, a!];
      const states = merge(key, a, b).map((state, index) => (this.calls.has(index) ? larger[index]! : state));
      return [...states, [...setsOf(larger), ...setsOf(smaller)]];
    };
  }

  /**
   * Wraps the step that adds a row. It completes a preceding merge by moving all values into the first set, and postpones
   * that set's expiry.
   */
  adding(add: Step): Step {
    return (key, row, merged) => {
      const { store } = this;
      const [state, sets] = [merged!.slice(), setsOf(merged!)];
      const period = Math.max(
        Math.floor(this.recordMs / this.periodMs) + 2,
        ...sets.map(([, , expiryPeriod]) => expiryPeriod),
      );
      [this.id, this.size] = sets[0] ?? [this.nextId(), 0];
      for (const [id] of sets.slice(1)) this.absorb(id, state);
      const next = add(key, row, state);
      if (sets.length > 1 || sets[0]?.[2] !== period) {
        for (const [id, , old] of sets) {
          if (store.get(expiryKey(old, id)) === null)
            this.environment.report?.(
              "A record has extended a session whose distinct values had expired. Raise RETENTION.",
              { isInexact: true },
            );
          store.put(expiryKey(old, id), null);
          if (id !== this.id) this.clear(id);
        }
        store.put(expiryKey(period, this.id), String(this.id));
      }
      return [...next, [[this.id, this.size, period]]];
    };
  }

  /** `table` is the aggregation. */
  connect(table: Table): void {
    const definition = Stores.keyValue({ name: DISTINCT_STORE, key: Serdes.string, value: Serdes.string });
    addSideStore<Store>(table, definition, (store, _key, { recordMs, streamMs }) => {
      [this.store, this.recordMs] = [store, recordMs];
      this.expire(Math.floor(streamMs / this.periodMs));
    });
  }

  private nextId(): number {
    const id = Number(this.store.get("next") ?? 0);
    this.store.put("next", String(id + 1));
    return id;
  }

  /** Returns whether the value is new in the current set. */
  private insert(callIndex: number, value: Value): boolean {
    const key = `v ${this.id} ${callIndex} ${canonicalText(value)}`;
    if (this.store.get(key) !== null) return false;
    this.store.put(key, this.calls.get(callIndex)!.print([value]));
    this.size++;
    return true;
  }

  /** Moves the values of set `id` to the current set, and adds those that are new there to the states of their calls. */
  private absorb(id: number, state: Value[]): void {
    for (const [index, { parse, addValue }] of this.calls) {
      for (const entry of this.store.prefixScan(`v ${id} ${index} `)) {
        const value = parse(entry.value)[0]!;
        if (this.insert(index, value)) state[index] = addValue(state[index]!, value);
      }
    }
  }

  private clear(id: number): void {
    for (const { key } of this.store.prefixScan(`v ${id} `)) this.store.put(key, null);
  }

  private expire(period: number): void {
    const { store } = this;
    if (period <= (this.expiredPeriods.get(store) ?? 0)) return;
    this.expiredPeriods.set(store, period);
    for (const { key, value } of store.prefixScan("x ")) {
      if (key >= expiryKey(period + 1, 0)) return;
      this.clear(Number(value));
      store.put(key, null);
    }
  }
}
