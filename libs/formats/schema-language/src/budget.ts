import { SchemaError } from "./schema-error";

/** Steps of one task. A step is a pair of types or a field that is looked at. */
const STEPS_MAX = 1_000_000;

/** The maximum nesting depth of types, including references. It is well below the limit of the call stack. */
const NESTING_MAX = 400;

/** Characters in the full name of a type. */
export const NAME_LENGTH_MAX = 2000;

/** Steps of all tasks within `withOneBudget`, and the characters of text that count as one. */
const SHARED_STEPS_MAX = 2_000_000;
const CHARACTERS_PER_STEP = 10;
let shared: { steps: number; readonly refusal: string } | undefined;

/**
 * Gives all tasks within synchronous `work` one shared budget, because their number may be unlimited. `task` and `remedy` are for
 * the error.
 */
export function withOneBudget<T>({ task, remedy }: { task: string; remedy: string }, work: () => T): T {
  const outer = shared;
  shared ??= { steps: 0, refusal: `${task} takes more than ${SHARED_STEPS_MAX} steps; ${remedy}` };
  try {
    return work();
  } finally {
    shared = outer;
  }
}

function spendShared(steps: number): void {
  if (shared === undefined) return;
  shared.steps += steps;
  if (shared.steps > SHARED_STEPS_MAX) throw new SchemaError(shared.refusal);
}

/**
 * Bounds work that can grow faster than a schema's text. It counts steps instead of time, so that every node of a registry
 * gives the same answer.
 */
export class Budget {
  private steps = 0;
  private depth = 0;

  /** `task`: the subject of the error's sentence, such as "comparing the schemas". */
  constructor(private readonly task: string) {}

  spend(steps = 1): void {
    spendShared(steps);
    this.steps += steps;
    if (this.steps <= STEPS_MAX) return;
    throw new SchemaError(`${this.task} takes more than ${STEPS_MAX} steps; use smaller unions or fewer types`);
  }

  /** Spends one step, and runs `work` one nesting level deeper. */
  inside<T>(work: () => T): T {
    this.spend();
    if (++this.depth > NESTING_MAX) {
      throw new SchemaError(`${this.task} leads through more than ${NESTING_MAX} types inside each other`);
    }
    const result = work();
    this.depth--;
    return result;
  }
}

const CHARACTERS_MAX = 4_000_000;

/** Bounds the work that grows with the text. */
export function checkSize(what: string, characters: number): void {
  if (characters > CHARACTERS_MAX)
    throw new SchemaError(`${what} has more than ${CHARACTERS_MAX} characters; split it`);
  spendShared(characters / CHARACTERS_PER_STEP);
}
