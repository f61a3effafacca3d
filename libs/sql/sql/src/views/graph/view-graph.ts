// Views that share the decoded rows and the indexes of their tables. Its state is not logged: a driver rebuilds it from the tables' topics.
import { assert } from "@moldau/base";
import type { Source } from "../../catalog";
import type { PlanContext } from "../../planner/context";
import type { ViewPlan } from "../view-plan";
import type { GraphOptions, GraphTable, GraphView, GraphViewOptions } from "./contract";
import { GraphState, Work } from "./graph-state";
import { RunningView } from "./running-view";
import { SharedTable } from "./shared-table";

export class ViewGraph {
  private state: GraphState | undefined;
  /** Each table with the text of its definition. */
  private readonly definitions = new Map<SharedTable, string>();

  constructor(private readonly options: GraphOptions = {}) {}

  /** The shared tables. A topic can have several, for example after its table was declared again with other columns. */
  get tables(): GraphTable[] {
    return [...this.definitions.keys()];
  }

  /** An estimate of the heap that the state occupies. */
  get bytes(): number {
    return this.state?.bytes ?? 0;
  }

  /** The view's sources are tables without windows. @throws SqlError */
  add(plan: ViewPlan, sink: Source, options: GraphViewOptions = {}): GraphView {
    const { context } = plan;
    const { store, rowsInStep } = this.options;
    const seed = (context.environment.random() * 2 ** 32) | 0;
    const state = (this.state ??= new GraphState(store, seed, new Work(rowsInStep)));
    const view = new RunningView(plan, sink, {
      ...options,
      state,
      budgetScale: this.options.budgetScale,
      tableOf: (source) => this.tableOf(source, state, context),
    });
    try {
      view.open();
    } catch (error) {
      Array.from(this.remove(view));
      throw error;
    }
    return view;
  }

  /** Also drops the tables and indexes that no other view uses. */
  *remove(view: GraphView): Iterable<void> {
    yield* (view as RunningView).close();
    for (const table of this.definitions.keys()) if (!table.isUsed) this.definitions.delete(table);
  }

  private tableOf(source: Source, state: GraphState, context: PlanContext): SharedTable {
    assert(source.kind === "TABLE" && !source.window, "a graph reads only tables without windows");
    const { name, topic, partitions, columns, keyFormat, valueFormat, timestamp, changeFormat } = source;
    const definition = JSON.stringify([
      name,
      topic,
      partitions,
      columns,
      keyFormat,
      valueFormat,
      timestamp,
      changeFormat,
    ]);
    for (const [table, other] of this.definitions) if (other === definition && !table.hasOmittedRows) return table;
    const table = new SharedTable(source, state, context, this.options);
    this.definitions.set(table, definition);
    return table;
  }
}
