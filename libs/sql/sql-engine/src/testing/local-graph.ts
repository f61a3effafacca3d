// Drives a graph of views from records in memory, for specs and the model test.
import { isDeepStrictEqual } from "node:util";
import { assert } from "@moldau/base";
import type { Row } from "@moldau/rows";
import {
  type GraphOptions,
  type GraphTable,
  type GraphView,
  identityOf,
  type OrderedStore,
  type QueryDefinition,
  type ViewFault,
  ViewGraph,
} from "@moldau/sql";
import { MemoryStore } from "@moldau/state-store";
import type { InputRecord } from "@moldau/topology";
import { failurePolicyOf } from "../failure-policy";
import { keyErrorOf } from "../replaced-keys";
import { failureHandler, type TopologyOptions, viewPlanOf } from "../topologies";

/** The records of each partition of a topic. */
type RecordsOf = (topic: string) => readonly (readonly InputRecord[])[];

function orderedStore(): OrderedStore & { readonly size: number } {
  const store = new MemoryStore();
  const bytesOf = (key: string) => Buffer.from(key).toString("latin1");
  const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString();
  return {
    get size() {
      return store.approximateCount();
    },
    get(key) {
      const value = store.get(bytesOf(key));
      return value ? textOf(value) : null;
    },
    put: (key, value) => (value === null ? store.delete(bytesOf(key)) : store.put(bytesOf(key), Buffer.from(value))),
    range(from, to, limit) {
      const entries = [];
      for (const [key, value] of store.range({ from: bytesOf(from), to: bytesOf(to) }))
        if (entries.push({ key: textOf(Buffer.from(key, "latin1")), value: textOf(value) }) === limit) break;
      return entries;
    },
  };
}

export class LocalGraph {
  readonly store: ReturnType<typeof orderedStore> | undefined;
  readonly graph: ViewGraph;
  private readonly views = new Map<string, { readonly view: GraphView; readonly rows: Map<unknown, Row> }>();
  /** The number of records that a table has read from each partition. */
  private readonly positions = new WeakMap<GraphTable, number[]>();

  constructor(
    state: "memory" | "store",
    private readonly recordsOf: RecordsOf,
    options: Pick<GraphOptions, "budgetScale" | "rowsInStep"> = {},
  ) {
    this.store = state === "store" ? orderedStore() : undefined;
    this.graph = new ViewGraph({ ...options, store: this.store, keyErrorOf });
  }

  add(query: QueryDefinition, options: TopologyOptions): void {
    const onFailure = failureHandler(options.log ?? (() => {}), failurePolicyOf(query));
    const view = this.graph.add(viewPlanOf(query, options), query.sink, { onFailure });
    this.remove(query.sink.name);
    this.views.set(query.sink.name, { view, rows: new Map() });
  }

  remove(name: string): void {
    const present = this.views.get(name);
    this.views.delete(name);
    if (present) Array.from(this.graph.remove(present.view));
  }

  /** Reads all records. */
  async read(): Promise<void> {
    for (const table of this.graph.tables) {
      const positions = this.positions.get(table) ?? [];
      this.positions.set(table, positions);
      for (const [partition, records] of this.recordsOf(table.source.topic).entries()) {
        const position = positions[partition] ?? 0;
        for (const record of table.isComplete ? [] : records.slice(0, position)) {
          const event = await table.decode(record);
          Array.from((table.isRead ? table.fill(event) : table.apply(event)) ?? []);
        }
        for (const record of records.slice(position)) Array.from(table.apply(await table.decode(record)) ?? []);
        positions[partition] = records.length;
      }
      table.complete();
    }
  }

  /** Returns the names of the views that have committed. A view that needs more than `buildStepsMax` continues at the next call. */
  async commit(nowMs = Date.now(), buildStepsMax = Infinity): Promise<string[]> {
    await this.read();
    const committed: string[] = [];
    for (const [name, { view, rows }] of this.views) {
      let isBuilt = view.build(nowMs);
      for (let steps = 0; !isBuilt && steps < buildStepsMax; steps++) isBuilt = view.build(nowMs);
      if (!isBuilt) continue;
      committed.push(name);
      const changed = new Set<unknown>();
      for (const { key, value } of [...view.commit(nowMs)].flat()) {
        const id = identityOf(key);
        assert(changed.size < changed.add(id).size, "a commit changes a key once");
        const [keys, values] = [key.values(), value?.values()];
        const row = values && view.sink.columns.map(({ role }) => (role === "key" ? keys : values).next().value!);
        assert(!isDeepStrictEqual(row, rows.get(id)), "a commit has only changes");
        if (row) rows.set(id, row);
        else rows.delete(id);
      }
    }
    return committed;
  }

  faultsOf(name: string): readonly ViewFault[] {
    return this.views.get(name)!.view.faults;
  }

  /** The rows of the last commit. They have the columns of the view's sink. */
  rowsOf(name: string): Row[] {
    return [...this.views.get(name)!.rows.values()];
  }
}
