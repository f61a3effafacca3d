// The values of `f(DISTINCT value)`. Each has an entry of its own in a second store, so the cost of a record does not grow with its
// group. The function itself sees only the first row of a value, and the removal of the last one.
import type { Row, Value } from "@moldau/rows";
import { addSideStore, type KeyValueStore, Serdes, Stores, type WindowStore } from "@moldau/topology";
import type { ValueCounter } from "../expressions";
import { canonicalText } from "../values/compare";
import type { Table } from "./flow";

export const DISTINCT_STORE = "aggregate-distinct";

type Counts = KeyValueStore<string, number> | WindowStore<string, number>;

/** All tasks of a query share one instance, which is safe because they process each record synchronously. */
export class DistinctValues {
  isUsed = false;
  private counts!: Counts;
  private group!: Row;
  private startMs = 0;

  /** Only the rows of a table can leave, so those of a stream need not be counted. */
  constructor(private readonly countsRows: boolean) {}

  readonly onWindow = (startMs: number): void => void (this.startMs = startMs);

  counterOf(callIndex: number): ValueCounter {
    this.isUsed = true;
    return (value: Value, change: number) => {
      const { counts, startMs } = this;
      const id = canonicalText([this.group, callIndex, value]);
      const before = (counts.kind === "window" ? counts.get(id, startMs) : counts.get(id)) ?? 0;
      if (before > 0 && !this.countsRows) return false;
      const after = before + change > 0 ? before + change : null;
      if (counts.kind === "window") counts.put(id, after, startMs);
      else counts.put(id, after);
      return (before === 0) !== (after === null);
    };
  }

  /** `table` is the aggregation. The values of a window are needed until it closes. */
  connect(table: Table, windows: { readonly sizeMs: number; readonly graceMs: number } | undefined): void {
    const options = { name: DISTINCT_STORE, key: Serdes.string, value: Serdes.long };
    const store = windows
      ? Stores.window({ ...options, windowSizeMs: windows.sizeMs, retentionMs: windows.sizeMs + windows.graceMs })
      : Stores.keyValue(options);
    addSideStore<Counts>(table, store, (counts, key) => {
      this.counts = counts;
      this.group = key as Row;
    });
  }
}
