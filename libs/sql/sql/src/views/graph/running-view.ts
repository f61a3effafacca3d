// One view in a graph of views that share their decoded tables. `open` connects its operators to a tree of calls, through which
// changes (rows with a positive or negative weight) flow from the tables to the pending results. `commit` flushes that tree, and
// yields the net changes of the result. Generators yield between steps, so that the caller can let other work run.
//
//   new → built      its first commit has passed the rows of its tables through the operators
//   any → failed     an operator has thrown, or a record was unreadable and must not be skipped
import { assert } from "@moldau/base";
import type { Row } from "@moldau/rows";
import type { Source } from "../../catalog";
import { inputsOf, type NodeOf, nodesOf, type ViewNode } from "../logical/nodes";
import { generatedKey } from "../operators/generated-key";
import { SIDE_NAMES } from "../operators/join";
import { type Emit, type Operator, picker } from "../operators/operator";
import { constantRowsOf, operatorOf, rowOperatorOf } from "../operators/operator-of";
import type { Bag, OperatorState, Visit } from "../state/state";
import type { ViewPlan } from "../view-plan";
import type { GraphView, GraphViewOptions, ResultChange } from "./contract";
import type { GraphState, Holdings } from "./graph-state";
import { PendingResults } from "./pending-results";
import { RunningOperator } from "./running-operator";
import { type SharedSide, sharedSidesOf } from "./shared-sides";
import type { Admits, Lookup, SharedTable, TableReader } from "./shared-table";
import type { TableUser } from "./table-reports";

type Status = { readonly is: "new" | "built" } | { readonly is: "failed"; readonly error: unknown };

interface Input {
  readonly user: TableUser;
  readonly readers: TableReader[];
  /** The readers that the first commit passes all rows to. A shared side of a join has its rows already. */
  readonly replayed: TableReader[];
}

export interface RunningViewOptions extends GraphViewOptions {
  readonly state: GraphState;
  tableOf(this: void, source: Source): SharedTable;
}

export class RunningView implements GraphView {
  private status: Status = { is: "new" };
  private readonly holdings: Holdings;
  private readonly results: PendingResults;
  private readonly tablesBySource = new Map<Source, SharedTable>();
  private readonly inputs = new Map<SharedTable, Input>();
  /** Each operator precedes those of its inputs. */
  private readonly operators: RunningOperator[] = [];
  /** What the first commit does before it replays the tables. */
  private readonly lookups: (() => Iterable<void>)[] = [];
  private readonly constants: (() => void)[] = [];
  private nowMs = 0;

  constructor(
    private readonly plan: ViewPlan,
    readonly sink: Source,
    private readonly options: RunningViewOptions,
  ) {
    this.holdings = options.state.holdings(plan.context.environment);
    this.results = new PendingResults(sink, this.holdings);
  }

  get tables(): SharedTable[] {
    return [...this.inputs.keys()];
  }

  /** @throws SqlError */
  open(): void {
    const { root, context } = this.plan;
    const reads = nodesOf(root).filter((node) => node.kind === "read");
    for (const source of new Set(reads.map((read) => read.source))) {
      const columns = reads.flatMap((read) => (read.source === source ? read.columns : []));
      this.addInput(source, new Set(columns.map(({ reference }) => reference.name)));
    }
    const isGenerated = this.sink.columns.length > root.columns.length;
    const { add } = this.results;
    this.connect(root, isGenerated ? this.start(generatedKey(root.columns, context), add).input(0) : add, true);
  }

  *close(): Iterable<void> {
    for (const [table, { user }] of this.inputs) yield* table.removeUser(user);
    yield* this.holdings.dropAll();
  }

  *commit(nowMs: number): Iterable<readonly ResultChange[]> {
    this.nowMs = nowMs;
    for (const table of this.inputs.keys()) for (const _step of table.flush()) yield [];
    try {
      this.throwIfFailed();
      for (const _step of this.settle()) {
        this.throwIfFailed();
        yield [];
      }
      this.throwIfFailed();
      yield* this.results.take();
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  private *settle(): Iterable<void> {
    if (this.status.is === "new") yield* this.build();
    for (const operator of this.operators.toReversed()) yield* operator.flush();
  }

  private *build(): Iterable<void> {
    assert(
      this.tables.every((table) => table.isComplete),
      "a view is built from complete tables",
    );
    for (const open of this.lookups) yield* open();
    for (const emit of this.constants) emit();
    for (const [table, { replayed }] of this.inputs) yield* table.replay(replayed);
    this.throwIfFailed();
    for (const [table, { readers }] of this.inputs) table.subscribe(readers);
    this.status = { is: "built" };
  }

  private fail(error: unknown): void {
    if (this.status.is !== "failed") this.status = { is: "failed", error };
  }

  private throwIfFailed(): void {
    if (this.status.is === "failed") throw this.status.error;
  }

  private addInput(source: Source, columns: ReadonlySet<string>): void {
    const { tableOf, onFailure, onSkipped } = this.options;
    const step = `read-${source.name}`;
    const user: TableUser = {
      columns,
      context: this.plan.context,
      onUnreadable: (record, error) => {
        if (!error) onSkipped?.({ step, record, missing: "key" });
        else if (onFailure?.({ stage: "deserialization", step, record, error }) === "fail") this.fail(error);
      },
    };
    const table = tableOf(source);
    this.tablesBySource.set(source, table);
    this.inputs.set(table, { user, readers: [], replayed: [] });
    table.addUser(user);
  }

  private readonly tableOf = ({ source }: NodeOf<"read">): SharedTable => this.tablesBySource.get(source)!;

  private start(operator: Operator, emit: Emit, state: OperatorState = this.holdings.open()): RunningOperator {
    const running = new RunningOperator(operator, { state, emit, nowMs: () => this.nowMs }, this.options.state.seed);
    this.operators.push(running);
    return running;
  }

  /**
   * Makes `node` send its changes to `emit`. `isReplayed` tells whether the first commit passes the existing rows of its
   * tables through it.
   */
  private connect(node: ViewNode, emit: Emit, isReplayed: boolean): void {
    const { context } = this.plan;
    const rows = constantRowsOf(node, context);
    if (rows) return void this.constants.push(() => rows.forEach((row) => emit(row, 1)));
    assert(node.kind !== "unit", "a unit is constant");
    switch (node.kind) {
      case "read":
        return this.connectTable(node, emit, isReplayed);
      case "filter":
      case "project":
      case "expand":
        return this.connect(node.from, rowOperatorOf(node, context)(emit), isReplayed);
      case "union":
        return node.inputs.forEach((input) => this.connect(input, emit, isReplayed));
      case "join":
        return this.connectJoin(node, emit);
      default:
        return this.connect(node.from, this.start(operatorOf(node, context), emit).input(0), isReplayed);
    }
  }

  private positionsOf(node: NodeOf<"read">): number[] {
    return node.columns.map(({ reference }) => this.tableOf(node).positionOf(reference.name));
  }

  private connectTable(node: NodeOf<"read">, emit: Emit, isReplayed: boolean): void {
    const { user, readers, replayed } = this.inputs.get(this.tableOf(node))!;
    const positions = this.positionsOf(node);
    const pick = picker(positions);
    const reader = { user, positions, emit: this.guarded((row, weight) => emit(pick(row), weight)) };
    readers.push(reader);
    if (isReplayed) replayed.push(reader);
  }

  /** Makes an error fail only this view, because a table calls into all of its views. */
  private guarded(emit: Emit): Emit {
    return (row, weight) => {
      if (this.status.is === "failed") return;
      try {
        emit(row, weight);
      } catch (error) {
        this.fail(error);
      }
    };
  }

  /**
   * A side that only filters and projects one table is "shared": the join looks its rows up in that table, instead of
   * storing them.
   */
  private connectJoin(node: NodeOf<"join">, emit: Emit): void {
    const sides = inputsOf(node);
    const shared = sharedSidesOf(node, this.tableOf);
    const area = this.holdings.open();
    const bags = new Map<string, Bag | undefined>(
      SIDE_NAMES.map((name, index) => [name, shared[index] && this.bagOf(sides[index]!, shared[index])]),
    );
    const state: OperatorState = {
      bag: (shape) => bags.get(shape.name) ?? area.bag(shape),
      sortedBag: (shape, order) => area.sortedBag(shape, order),
      cells: (shape) => area.cells(shape),
      time: () => area.time(),
    };
    const running = this.start(operatorOf(node, this.plan.context), emit, state);
    // A join of a whole side with an empty one has no result, so one shared side needs no replay. Lookups by a table's key are cheapest.
    const [left, right] = shared;
    const isByKey = (side: SharedSide | undefined) => side !== undefined && side.table.isKey(side.positions);
    const prefersLeft = !right || (isByKey(left) && !isByKey(right));
    const notReplayed = prefersLeft ? left : right;
    for (const [index, side] of sides.entries())
      this.connect(side, running.input(index), notReplayed === undefined || shared[index] !== notReplayed);
  }

  /**
   * Presents the rows of a shared table as the bag of a join side. The table has each change before the join does, so `add` does
   * nothing.
   */
  private bagOf(side: ViewNode, { table, positions }: SharedSide): Bag {
    let lookUp: Lookup;
    let visitor: Visit;
    const { user } = this.inputs.get(table)!;
    const admits = nodesOf(side).some(({ kind }) => kind === "filter") ? this.filterOf(side) : undefined;
    this.lookups.push(function* () {
      lookUp = yield* table.lookupOf(positions, user, admits);
    });
    const compute = this.rowsOfTable(side, (row, count) => void visitor({ row, count, partners: 0 }));
    const found = (row: Row) => compute(row, 1);
    return {
      add: () => 0,
      scan(key, visit) {
        visitor = visit;
        lookUp(key, found);
      },
      setPartners: () => assert(false, "a shared side is not an outer one"),
      textOf: () => assert(false, "a join needs no texts") as never,
    };
  }

  private filterOf(side: ViewNode): Admits {
    let hasPassed = false;
    const compute = this.guarded(this.rowsOfTable(side, () => void (hasPassed = true)));
    return (row) => {
      hasPassed = false;
      compute(row, 1);
      return hasPassed;
    };
  }

  /** Computes a shared side from rows of its table. */
  private rowsOfTable(node: ViewNode, emit: Emit): Emit {
    if (node.kind === "filter" || node.kind === "project")
      return this.rowsOfTable(node.from, rowOperatorOf(node, this.plan.context)(emit));
    const pick = picker(this.positionsOf(node as NodeOf<"read">));
    return (row, weight) => emit(pick(row), weight);
  }
}
