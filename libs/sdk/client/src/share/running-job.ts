import type { JobContext } from "../api";
import type { TakenRecord } from "./share-member";

/** One call of the handler. Most handlers use no signal, so it is created on first use. */
export class RunningJob {
  timer: NodeJS.Timeout | undefined;
  #controller: AbortController | undefined;
  #abortedBy: Error | undefined;

  constructor(
    readonly taken: TakenRecord,
    readonly startedMs: number,
  ) {}

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#abortedBy !== undefined) this.#controller.abort(this.#abortedBy);
    return this.#controller.signal;
  }

  /** The handler may have returned without finishing its work. */
  get hasSeenAbort(): boolean {
    return this.#controller?.signal.aborted === true;
  }

  abort(reason: Error): void {
    this.#abortedBy ??= reason;
    this.#controller?.abort(reason);
  }
}

/** What the handler sees of its `RunningJob`. */
export class HandlerContext implements JobContext {
  readonly #job: RunningJob;

  constructor(
    job: RunningJob,
    readonly stopping: AbortSignal,
  ) {
    this.#job = job;
  }

  static jobOf(context: JobContext): RunningJob {
    return (context as HandlerContext).#job;
  }

  get signal(): AbortSignal {
    return this.#job.signal;
  }
}
