// One view in a graph of views that share their decoded tables. `open` connects its operators to a tree of calls, through which
// changes (rows with a positive or negative weight) flow from the tables to the pending results. `commit` flushes that tree, and
// yields the net changes of the result. Generators yield between steps, so that the caller can let other work run.
//
//   new → built      `build` has passed the rows of its tables through the operators
//   any → failed     an operator has thrown, the budget is exceeded, a record was unreadable and must not be skipped, or `cancel`
import { assert } from "@moldau/base";
import type { Row } from "@moldau/rows";
import type { Source } from "../../catalog";
import { inputsOf, type NodeOf, nodesOf, type ViewNode } from "../logical/nodes";
import type { OperatorContext } from "../operators/account";
import { generatedKey } from "../operators/generated-key";
import { SIDE_NAMES } from "../operators/join";
import { type Emit, type Operator, picker } from "../operators/operator";
import { constantRowsOf, operatorOf, rowOperatorOf } from "../operators/operator-of";
import type { Bag, OperatorState, Visit } from "../state/state";
import type { ViewPlan } from "../view-plan";
import type { GraphView, GraphViewOptions, ResultChange, ViewFault } from "./contract";
import type { GraphState, Holdings } from "./graph-state";
import { PendingResults } from "./pending-results";
import { RunningOperator } from "./running-operator";
import { type SharedSide, sharedSidesOf } from "./shared-sides";
import type { Admits, Lookup, SharedTable, TableReader } from "./shared-table";
import type { TableUser } from "./table-reports";
import { ViewAccount } from "./view-account";

type Status = { readonly is: "new" | "built" } | { readonly is: "failed"; readonly error: unknown };

interface Input {
  readonly user: TableUser;
  readonly readers: TableReader[];
  /** The readers that `build` passes all rows to. A shared side of a join has its rows already. */
  readonly replayed: TableReader[];
}

export interface RunningViewOptions extends GraphViewOptions {
  readonly state: GraphState;
  readonly budgetScale: number | undefined;
  tableOf(this: void, source: Source): SharedTable;
}

export class RunningView implements GraphView {
  faults: readonly ViewFault[] = [];
  private status: Status = { is: "new" };
  private building: Iterator<void> | undefined;
  private readonly account: ViewAccount;
  /** The plan's context with the account. */
  private readonly context: OperatorContext;
  /** The number of changes that the tables have sent since the last commit. */
  private received = 0;
  private readonly holdings: Holdings;
  private readonly results: PendingResults;
  private readonly tablesBySource = new Map<Source, SharedTable>();
  private readonly inputs = new Map<SharedTable, Input>();
  /** Each operator precedes those of its inputs. */
  private readonly operators: RunningOperator[] = [];
  /** What `build` does before it replays the tables. */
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
    const sumOf = (of: (table: SharedTable) => number) => this.tables.reduce((sum, table) => sum + of(table), 0);
    const usage = () => ({
      inputRows: this.received + sumOf(({ size }) => size),
      inputBytes: sumOf(({ bytes }) => bytes),
      ownBytes: this.holdings.bytes,
    });
    this.account = new ViewAccount(options.state.work, usage, options.budgetScale);
    this.context = this.account.watch(plan.context);
  }

  get tables(): SharedTable[] {
    return [...this.inputs.keys()];
  }

  /** @throws SqlError */
  open(): void {
    const [{ root }, { context }] = [this.plan, this];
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

  build(nowMs: number): boolean {
    this.nowMs = nowMs;
    try {
      if (this.status.is === "new") (this.building ??= this.replay()).next();
    } catch (error) {
      this.fail(error);
    }
    this.throwIfFailed();
    return this.status.is === "built";
  }

  *commit(nowMs: number): Iterable<readonly ResultChange[]> {
    while (!this.build(nowMs)) yield [];
    for (const table of this.inputs.keys()) for (const _step of table.flush()) yield [];
    try {
      this.throwIfFailed();
      for (const operator of this.operators.toReversed()) {
        for (const _step of operator.flush()) {
          yield [];
          this.throwIfFailed();
        }
      }
      this.faults = [...[...this.inputs].flatMap(([table, { user }]) => table.faultsOf(user)), ...this.account.faults];
      this.received = 0;
      this.account.endStep();
      yield* this.results.take();
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  cancel(): void {
    if (this.status.is !== "failed") this.fail(new Error("The view has been cancelled."));
  }

  private *replay(): Generator<void> {
    assert(
      this.tables.every((table) => table.isComplete),
      "a view is built from complete tables",
    );
    for (const table of this.tables) table.isRead = true;
    for (const open of this.lookups) yield* open();
    const replays = [...this.inputs].map(([table, { readers, replayed }]) => table.subscribe(readers, replayed));
    for (const emit of this.constants) emit();
    for (const rows of replays) yield* rows;
    if (this.status.is === "new") this.status = { is: "built" };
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
    const running = new RunningOperator(
      operator,
      { state, emit, nowMs: () => this.nowMs },
      this.options.state,
      this.account,
    );
    this.operators.push(running);
    return running;
  }

  /**
   * Makes `node` send its changes to `emit`. `isReplayed` tells whether `build` passes the existing rows of its tables through it.
   */
  private connect(node: ViewNode, emit: Emit, isReplayed: boolean): void {
    const { context } = this;
    const rows = constantRowsOf(node, context);
    if (rows) return void this.constants.push(() => rows.forEach((row) => emit(row, 1)));
    assert(node.kind !== "unit", "a unit is constant");
    switch (node.kind) {
      case "read":
        return void this.connectTable(node, this.picking(node, emit), isReplayed);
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

  private picking(node: NodeOf<"read">, emit: Emit): Emit {
    const pick = picker(this.positionsOf(node));
    return (row, weight) => emit(pick(row), weight);
  }

  /** `emit` receives rows with all fields of the table. */
  private connectTable(node: NodeOf<"read">, emit: Emit, isReplayed: boolean): TableReader {
    const { user, readers, replayed } = this.inputs.get(this.tableOf(node))!;
    const reader = { user, positions: this.positionsOf(node), emit: this.guarded(emit) };
    readers.push(reader);
    if (isReplayed) replayed.push(reader);
    return reader;
  }

  /** Makes an error fail only this view, because a table calls into all of its views. */
  private guarded(emit: Emit): Emit {
    return (row, weight) => {
      if (this.status.is === "failed") return;
      this.received++;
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
    const readers: (TableReader | undefined)[] = [];
    const area = this.holdings.open();
    const bags = new Map<string, Bag | undefined>(
      SIDE_NAMES.map((name, index) => [
        name,
        shared[index] && this.bagOf(sides[index]!, shared[index], () => readers[index]!),
      ]),
    );
    const state: OperatorState = {
      bag: (shape) => bags.get(shape.name) ?? area.bag(shape),
      sortedBag: (shape, order) => area.sortedBag(shape, order),
      cells: (shape) => area.cells(shape),
      time: () => area.time(),
    };
    const running = this.start(operatorOf(node, this.context), emit, state);
    // A join of a whole side with an empty one has no result, so one shared side needs no replay. Lookups by a table's key are cheapest.
    const [left, right] = shared;
    const isByKey = (side: SharedSide | undefined) => side !== undefined && side.table.isKey(side.positions);
    const prefersLeft = !right || (isByKey(left) && !isByKey(right));
    const notReplayed = prefersLeft ? left : right;
    for (const [index, side] of sides.entries()) {
      if (!shared[index]) this.connect(side, running.input(index), true);
      else readers[index] = this.connectShared(side, running.input(index), shared[index] !== notReplayed);
    }
  }

  /** A shared side is evaluated at each lookup, and may not be replayed. Another reader therefore counts its errors, once for each row. */
  private connectShared(side: ViewNode, emit: Emit, isReplayed: boolean): TableReader {
    const nodes = nodesOf(side);
    const canFail = (node: ViewNode) =>
      node.kind === "project"
        ? node.columns.some(({ expression }) => expression.kind !== "column")
        : node.kind !== "read";
    if (nodes.some(canFail)) this.connect(side, () => {}, true);
    const read = nodes.find((node) => node.kind === "read")!;
    return this.connectTable(read, this.rowsOfTable(side, emit), isReplayed);
  }

  /**
   * Presents the rows of a shared table as the bag of a join side. The table has each change before the join does, so `add` does
   * nothing. While the side is replayed, the bag has only the rows that the join has received.
   */
  private bagOf(side: ViewNode, { table, positions }: SharedSide, reader: () => TableReader): Bag {
    let lookUp: Lookup;
    let visitor: Visit;
    const { user } = this.inputs.get(table)!;
    const admits = nodesOf(side).some(({ kind }) => kind === "filter") ? this.filterOf(side) : undefined;
    this.lookups.push(function* () {
      lookUp = yield* table.lookupOf(positions, user, admits);
    });
    const compute = this.rowsOfTable(side, (row, count) => void visitor({ row, count, partners: 0 }));
    const found = (row: Row): void => {
      if (reader().scan?.hasPassed(row) ?? true) compute(row, 1);
    };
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

  /** Computes a shared side from rows of its table, without counting or logging errors. */
  private rowsOfTable(node: ViewNode, emit: Emit): Emit {
    if (node.kind === "filter" || node.kind === "project")
      return this.rowsOfTable(node.from, rowOperatorOf(node, { ...this.plan.context, log: undefined })(emit));
    return this.picking(node as NodeOf<"read">, emit);
  }
}
