// The work and the budget of a view that runs as a topology. A batch of changes can have any number of results, so a task applies
// it in slices, between which the server does other work. Until the end of the batch, the task takes no input and does not
// commit. All such queries share their commits, so the budget is lower than in the shared graph.
import type { Row } from "@moldau/rows";
import { type Account, ViewOverBudget } from "../operators/account";

/** The intermediate rows of one batch. */
const ROWS = { base: 5_000_000, perChange: 100 };

/**
 * The account of a view's operators, which all its tasks share. Errors of expressions are not counted, because the state outlives
 * the account.
 */
export class TaskAccount implements Account {
  weight = 0;
  /** That of the task which is applying a slice. */
  backlog: Backlog | undefined;

  spend(rows: number): void {
    this.backlog?.spend(rows);
  }

  forKey<T>(_owner: object, _key: Row, compute: () => T): T {
    return compute();
  }
}

/** The batches of one step, oldest first. Each iteration applies some changes. */
type Batches = Iterator<void>[];

interface Limits {
  readonly budgetScale?: number | undefined;
  readonly rowsInSlice?: number | undefined;
}

/** The unfinished batches of one task. The batches that they fill in later steps count toward their budget. */
export class Backlog {
  /** The intermediate rows since the task was last idle. */
  spent = 0;
  /** The last step comes first, so that results are passed on before more of them arise. */
  private readonly steps: Batches[] = [];
  private unfinished = 0;
  private rowsMax = 0;
  private spentInSlice = 0;

  constructor(
    private readonly account: TaskAccount,
    private readonly limits: Limits,
  ) {}

  get rowsInSlice(): number {
    return this.limits.rowsInSlice ?? Infinity;
  }

  get isIdle(): boolean {
    return this.unfinished === 0;
  }

  get isFull(): boolean {
    return !this.isIdle;
  }

  get deadlineMs(): number {
    return this.isIdle ? Infinity : 0;
  }

  /** Steps are created from the last to the first. */
  addStep(): Batches {
    this.steps.push([]);
    return this.steps.at(-1)!;
  }

  /** Applies a batch of this many changes, as far as the current slice allows. */
  add(step: Batches, changes: number, batch: Iterator<void>): void {
    const { budgetScale = 1 } = this.limits;
    if (this.isIdle) [this.spent, this.rowsMax] = [0, Math.floor(budgetScale * (ROWS.base + ROWS.perChange * changes))];
    this.unfinished++;
    step.push(batch);
    this.apply(step);
  }

  /** Begins a slice. */
  poll(): void {
    this.spentInSlice = 0;
    if (!this.isIdle) for (const step of this.steps) this.apply(step);
  }

  close(): void {}

  /** @throws ViewOverBudget */
  spend(rows: number): void {
    this.spentInSlice += rows;
    if ((this.spent += rows) > this.rowsMax)
      throw new ViewOverBudget(`one step has exceeded its budget of ${this.rowsMax} intermediate rows`);
  }

  private apply(step: Batches): void {
    const { account } = this;
    const outer = account.backlog;
    account.backlog = this;
    try {
      while (step.length > 0 && this.spentInSlice++ < this.rowsInSlice) {
        if (!step[0]!.next().done) continue;
        step.shift();
        this.unfinished--;
      }
    } finally {
      account.backlog = outer;
    }
  }
}
