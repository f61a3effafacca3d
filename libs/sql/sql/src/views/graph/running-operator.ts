// Runs one stateful operator of a view, such as a join or an aggregation. A change is a row with a weight, which is negative
// for a removal. Most changes are processed at once. For an operator that prefers batches, they are grouped by key, and wait
// until there are enough or until the next commit. Generators yield between steps, so that the caller can let other work
// run.

import type { Row } from "@moldau/rows";
import { type Account, weighed } from "../operators/account";
import type { Emit, Operator, OperatorTask, Process } from "../operators/operator";
import { HashTable } from "../state/hash-table";
import { hashOfRow, heapBytesOf, isSameRow } from "../state/identity";
import { type Change, NO_KEY } from "../state/state";
import type { GraphState } from "./graph-state";

const WAITING_MAX = 4096;
const WAITING_BYTES_MAX = 8 << 20;
/** Measuring each row would take as long as aggregating it. */
const MEASURED_EVERY = 8;
const NO_CHANGES: readonly Change[] = [];

interface KeyChanges {
  readonly key: Row;
  readonly inputs: Change[][];
}

const noKeys = () => new HashTable<KeyChanges>((changes, key) => isSameRow(changes.key, key));

export class RunningOperator {
  private readonly process: Process;
  private waiting = noKeys();
  private count = 0;
  private bytes = 0;
  private hasStarted = false;

  constructor(
    private readonly operator: Operator,
    task: OperatorTask,
    private readonly graph: Pick<GraphState, "seed" | "work">,
    private readonly account: Account,
  ) {
    this.process = operator.open(task);
  }

  /** Returns the function that receives the changes of one input. Only a join has a side 1. */
  input(side: number): Emit {
    const { process } = this;
    const keyOf = weighed(this.account, this.operator.inputs[side]!.keyOf);
    if (!this.operator.prefersBatches) {
      return side === 0
        ? (row, weight) => process(keyOf(row, weight), [[{ row, weight }], NO_CHANGES])
        : (row, weight) => process(keyOf(row, weight), [NO_CHANGES, [{ row, weight }]]);
    }
    return (row, weight) => {
      this.changesOf(keyOf(row, weight)).inputs[side]!.push({ row, weight });
      if (++this.count % MEASURED_EVERY !== 0) return;
      this.bytes += MEASURED_EVERY * heapBytesOf(row);
      if (this.count >= WAITING_MAX || this.bytes >= WAITING_BYTES_MAX) Array.from(this.processWaiting());
    };
  }

  /** Processes the waiting changes. The operators that feed this one must be flushed first. */
  flush(): Iterable<void> {
    // Some operators must run without input: a total has a result for no rows, and a comparison with NOW() changes with
    // time.
    const { wakes } = this.operator;
    if (wakes === "withTime" || (wakes === "atStart" && !this.hasStarted)) this.changesOf(NO_KEY);
    this.hasStarted = true;
    return this.waiting.size > 0 ? this.processWaiting() : [];
  }

  private changesOf(key: Row): KeyChanges {
    const hash = hashOfRow(this.graph.seed, key);
    let changes = this.waiting.get(hash, key);
    if (!changes) this.waiting.insert(hash, (changes = { key, inputs: this.operator.inputs.map(() => []) }));
    return changes;
  }

  private *processWaiting(): Iterable<void> {
    const { items } = this.waiting;
    [this.waiting, this.count, this.bytes] = [noKeys(), 0, 0];
    for (let index = 0; index < items.length; index++) {
      this.process(items[index]!.key, items[index]!.inputs);
      if (this.graph.work.isDue()) yield;
    }
  }
}
