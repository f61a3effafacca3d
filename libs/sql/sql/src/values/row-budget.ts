// Limits the time and memory that the expressions of a query spend on one record. A record is processed without a pause, and
// brokers may run in the same process. The limits of single functions do not bound that time, because a statement can have
// thousands of calls, and a table function repeats them for each element. So all expressions count their steps together, and
// many steps start a timer.

import type { Value } from "@moldau/rows";
import { SqlError } from "../syntax";

/** Below this, the clock is not read, so a pause of the process never rejects an ordinary record. */
const UNTIMED_STEPS = 1_000_000;
const STEPS_BETWEEN_CHECKS = 10_000;
const TIMED_MS_MAX = 1000;
/** The limit for results, in steps. Repeated and concatenated strings take their time and memory only when they are written. */
const RESULTS_MAX = 10_000_000;

interface Clock {
  now(): number;
}

const budgets = new WeakMap<Clock, RowBudget>();

/** All expressions of a query have one environment, and share its budget. */
export function budgetOf(environment: Clock): RowBudget {
  if (!budgets.has(environment)) budgets.set(environment, new RowBudget(environment));
  return budgets.get(environment)!;
}

/**
 * Counts the work for one row in steps: an element, or 16 characters. Its error is not a `ValueError`, which would only
 * make one expression NULL.
 */
export class RowBudget {
  /** Whether the current count has exceeded a limit. */
  isExhausted = false;
  private isOpen = false;
  private steps = 0;
  private results = 0;
  private nextCheck = UNTIMED_STEPS;
  private deadlineMs = Infinity;

  constructor(private readonly clock: Clock) {}

  /** Each call starts a new count, unless it is made within another such call. `steps` is its fixed cost. */
  perCall<A, Result, B = void>(work: (a: A, b: B) => Result, steps = 0): (a: A, b: B) => Result {
    return (a, b) => {
      if (this.isOpen) {
        this.charge(steps);
        return work(a, b);
      }
      this.isOpen = true;
      this.isExhausted = false;
      this.steps = this.results = 0;
      this.nextCheck = UNTIMED_STEPS;
      try {
        return work(a, b);
      } finally {
        this.isOpen = false;
      }
    };
  }

  /** Runs `work` with one count. */
  once<Result>(work: () => Result): Result {
    return this.perCall<void, Result>(work)();
  }

  /** @throws SqlError */
  charge(steps: number): void {
    if (this.isOpen && (this.steps += steps) > this.nextCheck) this.checkTime();
  }

  /** Charges the budget for a value that an operation reads. @throws SqlError */
  read<T extends Value>(value: T): T {
    this.charge(stepsOf(value));
    return value;
  }

  /** Charges the budget for a value that a function or a select list returns. @throws SqlError */
  produce<T extends Value>(value: T): T {
    this.allocate(stepsOf(value));
    return value;
  }

  /** @throws SqlError */
  allocate(steps: number): void {
    if ((this.results += steps) > RESULTS_MAX) {
      throw this.exhaust(
        `The results for one record have more than ${RESULTS_MAX} elements, or 16 times as many characters.`,
      );
    }
    this.charge(steps);
  }

  private exhaust(reason: string): SqlError {
    this.isExhausted = true;
    return new SqlError(reason);
  }

  private checkTime(): void {
    const nowMs = this.clock.now();
    if (this.nextCheck === UNTIMED_STEPS) this.deadlineMs = nowMs + TIMED_MS_MAX;
    if (nowMs > this.deadlineMs)
      throw this.exhaust(`The expressions need more than ${TIMED_MS_MAX} ms for one record.`);
    this.nextCheck = this.steps + STEPS_BETWEEN_CHECKS;
  }
}

/** One step stands for 16 characters or bytes. */
function stepsOfLength(length: number): number {
  return 1 + (length >> 4);
}

/** The size of a value in steps. Shared elements can make it exponential, so counting stops at the limit. */
function stepsOf(value: Value): number {
  if (typeof value === "string") return stepsOfLength(value.length);
  if (typeof value !== "object" || value === null) return 1;
  if (Array.isArray(value) || value instanceof Map) {
    let steps = 1;
    for (const element of value as Iterable<Value>) if ((steps += stepsOf(element)) > RESULTS_MAX) break;
    return steps;
  }
  return value instanceof Uint8Array ? stepsOfLength(value.length) : 1;
}
