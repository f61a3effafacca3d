import type { Clock } from "@moldau/base";
import { writeAtEndOfTurn } from "./end-of-turn";

/** A connection whose last write was this long ago is unlikely to get more to send in the same event-loop iteration. */
const QUIET_MS = 2;

/**
 * Decides when the messages that wait for one connection are written. A busy connection writes once, at the end of the event-loop
 * iteration. A quiet one writes before the current callback returns to the event loop: waiting would gather nothing, and would cost a
 * further call from the event loop and a further poll.
 */
export class CoalescedWrite {
  #isDue = false;
  #writtenMs = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, "monotonicMs">,
    private readonly write: () => void,
  ) {}

  /** Whether `write` will be called soon. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** There is something to send. `write` is never called from within this method. */
  request(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    // A tick that is requested from a promise's callback runs after all other such callbacks.
    if (this.#isQuiet()) process.nextTick(this.#run);
    else writeAtEndOfTurn(this.#run);
  }

  /** Like `request`, for a caller that has finished its work. It may call `write`. */
  requestLast(): void {
    if (this.#isDue) return;
    if (this.#isQuiet()) return this.write();
    this.#isDue = true;
    writeAtEndOfTurn(this.#run);
  }

  #isQuiet(): boolean {
    const earlierMs = this.#writtenMs;
    this.#writtenMs = this.clock.monotonicMs();
    return this.#writtenMs - earlierMs >= QUIET_MS;
  }

  readonly #run = (): void => {
    this.#isDue = false;
    this.write();
  };
}
