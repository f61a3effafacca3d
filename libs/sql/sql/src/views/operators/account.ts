// What operators tell the graph about their work: how many rows they have handled, and for which rows they evaluate expressions.
// A row is taken back by evaluating it again, so the errors of the present rows are the sum of all errors, each with its weight.
import type { Row } from "@moldau/rows";
import type { QueryContext } from "../../planner/context";

export interface Account {
  /** The weight of the row that is being evaluated. It is 0 otherwise, so that repeated evaluations, as in sorting, do not count. */
  weight: number;
  /** Counts rows that one change has caused. @throws if the view has exceeded its budget */
  spend(rows: number): void;
  /** Computes a value that is stored instead of evaluated again. Its errors replace the earlier ones of the owner's key. */
  forKey<T>(owner: object, key: Row, compute: () => T): T;
}

export interface OperatorContext extends QueryContext {
  /** Absent in a query that runs once. */
  readonly account?: Account | undefined;
}

/** A view has exceeded its budget, and would again if it were restarted. The message is a clause. */
export class ViewOverBudget extends Error {}

const NO_ACCOUNT: Account = { weight: 0, spend() {}, forKey: (_owner, _key, compute) => compute() };

export const accountOf = ({ account = NO_ACCOUNT }: OperatorContext): Account => account;

/** Makes the errors of `evaluate` count with the weight of its row. */
export function weighed<T>(account: Account, evaluate: (row: Row) => T): (row: Row, weight: number) => T {
  return (row, weight) => {
    account.weight = weight;
    const result = evaluate(row);
    account.weight = 0;
    return result;
  };
}
