/**
 * Runs a task for many callers: at most one run is in progress, and all callers in the meantime share the next one. So the run that a
 * caller waits for always includes the changes before its call.
 */
export class Coalesced {
  readonly #task: () => Promise<void>;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(task: () => Promise<void>) {
    this.#task = task;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Resolves when a run that began after this call is over; rejects with its error. */
  run(): Promise<void> {
    // The next run begins a few microtasks after the end of the last one.
    if (this.#next) return this.#next;
    if (!this.#running) return this.#start();
    this.#next = this.#running
      .catch(() => undefined)
      .then(() => {
        this.#next = undefined;
        return this.#start();
      });
    return this.#next;
  }

  /** Resolves when nothing runs or waits, even if a run failed. */
  async idle(): Promise<void> {
    while (this.#next ?? this.#running) await (this.#next ?? this.#running)!.catch(() => undefined);
  }

  #start(): Promise<void> {
    const run = this.#task().finally(() => {
      if (this.#running === run) this.#running = undefined;
    });
    this.#running = run;
    return run;
  }
}

/** Works like Promise.all, but if one promise rejects, it waits for the others before it throws. */
export async function allDone(work: readonly Promise<unknown>[]): Promise<void> {
  const outcomes = await Promise.allSettled(work);
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}

/** Resolves when both have settled. The result is undefined, so that a chain of these keeps no results in memory. */
export async function bothSettled(before: Promise<void>, next: void | Promise<void>): Promise<void> {
  await Promise.allSettled([before, next]);
}
