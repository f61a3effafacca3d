// The budget of a view that runs as a topology. Its task applies a batch of changes without a pause, during which the server does
// nothing else, so the limit is lower than in the shared graph. Errors of expressions are not counted, because the state outlives
// this account.
import type { Row } from "@moldau/rows";
import { type Account, ViewOverBudget } from "../operators/account";

/** The intermediate rows of one batch. */
const ROWS = { base: 5_000_000, perChange: 100 };

/** All tasks of a view share one instance, which is safe because each applies its batch synchronously. */
export class BatchBudget implements Account {
  weight = 0;
  private spent = 0;
  private rowsMax = Infinity;

  constructor(private readonly scale = 1) {}

  /** Runs a batch of this many changes. The batches that it fills in later steps count as a part of it. */
  during(changes: number, apply: () => void): void {
    if (this.rowsMax < Infinity) return apply();
    [this.spent, this.rowsMax] = [0, Math.floor(this.scale * (ROWS.base + ROWS.perChange * changes))];
    try {
      apply();
    } finally {
      this.rowsMax = Infinity;
    }
  }

  spend(rows: number): void {
    if ((this.spent += rows) > this.rowsMax)
      throw new ViewOverBudget(`one step has exceeded its budget of ${this.rowsMax} intermediate rows`);
  }

  forKey<T>(_owner: object, _key: Row, compute: () => T): T {
    return compute();
  }
}
