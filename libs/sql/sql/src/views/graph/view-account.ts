// The budget of one view in the shared graph, and the expressions that fail for its present rows.
import type { Row } from "@moldau/rows";
import type { PlanContext } from "../../planner/context";
import { identityOf } from "../../values/compare";
import { type Account, type OperatorContext, ViewOverBudget } from "../operators/account";
import type { ViewFault } from "./contract";
import type { Work } from "./graph-state";

/** The intermediate rows of one step, which is the first result or the changes between two commits. */
const ROWS = { base: 20_000_000, perInputRow: 100 };
/** The view's own state on the heap. */
const BYTES = { base: 256 << 20, perInputByte: 20 };
const CHECKED_EVERY_ROWS = 16_384;

export interface Usage {
  /** The rows of the view's tables, and their changes in this step. */
  readonly inputRows: number;
  readonly inputBytes: number;
  readonly ownBytes: number;
}

export class ViewAccount implements Account {
  weight = 0;
  private spent = 0;
  private nextCheck = 0;
  /** The number of present rows or keys for which an expression fails, by its description. */
  private readonly failures = new Map<string, number>();
  private readonly failuresByKey = new Map<object, Map<unknown, readonly string[]>>();
  private isForKey = false;
  private ofKey: string[] | undefined;

  /** `scale` multiplies the budget. */
  constructor(
    private readonly work: Work,
    private readonly usage: () => Usage,
    private readonly scale = 1,
  ) {}

  get faults(): ViewFault[] {
    return [...this.failures].flatMap(([problem, count]) => (count > 0 ? { kind: "inexact_value", problem } : []));
  }

  /** The context in which operators use this account. */
  watch(context: PlanContext): OperatorContext {
    const { environment, log } = context;
    const report: typeof environment.report = (message, details) => {
      if (details?.isInexact || details?.kind) this.onError(message);
      environment.report?.(message, details);
    };
    return {
      ...context,
      account: this,
      environment: { ...environment, report },
      log: (entry) => {
        if (entry.isInexact || !entry.isKept) this.onError(entry.message);
        log?.(entry);
      },
    };
  }

  spend(rows: number): void {
    this.work.add(rows);
    if ((this.spent += rows) > this.nextCheck) this.check();
  }

  endStep(): void {
    this.spent = this.nextCheck = 0;
  }

  forKey<T>(owner: object, key: Row, compute: () => T): T {
    this.isForKey = true;
    const result = compute();
    const found = this.ofKey;
    [this.isForKey, this.ofKey] = [false, undefined];
    if (found || this.failuresByKey.size > 0) this.replace(owner, identityOf(key), found);
    return result;
  }

  private replace(owner: object, id: unknown, found: readonly string[] | undefined): void {
    const byKey = this.failuresByKey.get(owner) ?? new Map<unknown, readonly string[]>();
    for (const problem of byKey.get(id) ?? []) this.count(problem, -1);
    for (const problem of found ?? []) this.count(problem, 1);
    if (found) byKey.set(id, found);
    else byKey.delete(id);
    if (byKey.size > 0) this.failuresByKey.set(owner, byKey);
    else this.failuresByKey.delete(owner);
  }

  /** A message names the expression before its colon. The rest can quote values, which a reader of the view may not see. */
  private onError(message: string): void {
    const end = message.indexOf(": ");
    const problem = end < 0 ? "A value has overflowed or was cut" : message.slice(0, end);
    if (!this.isForKey) this.count(problem, this.weight);
    else if (!(this.ofKey ??= []).includes(problem)) this.ofKey.push(problem);
  }

  private count(problem: string, weight: number): void {
    const count = (this.failures.get(problem) ?? 0) + weight;
    if (count === 0) this.failures.delete(problem);
    else this.failures.set(problem, count);
  }

  private check(): void {
    const { inputRows, inputBytes, ownBytes } = this.usage();
    const rowsMax = Math.floor(this.scale * (ROWS.base + ROWS.perInputRow * inputRows));
    const bytesMax = this.scale * (BYTES.base + BYTES.perInputByte * inputBytes);
    if (this.spent > rowsMax)
      throw new ViewOverBudget(`one step has exceeded its budget of ${rowsMax} intermediate rows`);
    if (ownBytes > bytesMax)
      throw new ViewOverBudget(`its state has exceeded its budget of ${Math.round(bytesMax / 2 ** 20)} MiB`);
    this.nextCheck = Math.min(rowsMax, this.spent + CHECKED_EVERY_ROWS);
  }
}
