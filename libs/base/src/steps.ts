/**
 * Work that its driver can interrupt after each step to let other work run. Its input must not change meanwhile. A step takes a
 * few microseconds: a record, a partition, a resource.
 */
export type Steps<T> = Generator<undefined, T, undefined>;

/** Runs all steps without a pause. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** A few milliseconds of work. It is a count and not a duration, so that a simulation is deterministic. */
const STEPS_PER_TURN = 1_000;

/** Runs as many steps as fit into one turn of the event loop. Returns undefined if steps remain. */
export function stepsOfATurn<T>(steps: Steps<T>): { readonly value: T } | undefined {
  for (let taken = 0; taken < STEPS_PER_TURN; taken++) {
    const step = steps.next();
    if (step.done === true) return { value: step.value };
  }
  return undefined;
}
