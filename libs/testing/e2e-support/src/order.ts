// What a spec uses instead of the order of its tests, which Jest may shuffle.

// Tools import this package too, and have no types of Jest.
declare function test(title: string, body: () => Promise<void>, timeoutMs: number): void;
declare function afterAll(hook: () => unknown): void;

/** Adds a step to a story. It has the form of Jest's `it`. */
export interface Step {
  (title: string, work: () => unknown): void;
  each<Row extends unknown[] | [unknown]>(
    rows: readonly Row[],
  ): (title: string, work: (...row: Row) => unknown) => void;
}

const STORY_MS_MAX = 300_000;

/** Declares one test whose steps build on each other, and returns the function that adds a step. A failure names its step. */
export function story(title: string): Step {
  const steps: { step: string; work: () => unknown }[] = [];
  const run = async (): Promise<void> => {
    for (const { step, work } of steps) {
      try {
        await work();
      } catch (cause) {
        throw new Error(`the step "${step}" has failed`, { cause });
      }
    }
  };
  test(title, run, STORY_MS_MAX);
  const add = (step: string, work: () => unknown): void => void steps.push({ step, work });
  const each: Step["each"] = (rows) => (step, work) => {
    for (const row of rows) add(`${step} with ${JSON.stringify(row)}`, () => work(...row));
  };
  return Object.assign(add, { each });
}

/** Checks what the tests of a file have covered together. It is omitted if only some of them were selected. */
export function afterAllTests(check: () => unknown): void {
  // Set by the repository's Jest environment.
  afterAll(() => ((globalThis as { runsAllTests?: boolean }).runsAllTests ? check() : undefined));
}
