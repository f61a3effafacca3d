// Splits long work into turns. A turn is the share of one event-loop iteration that a request may use.
import type { Clock } from "@moldau/base";

/** How long a request may occupy the event loop at a time: many times what a small one takes, and little for those that wait. */
const TURN_MS = 10;
/**
 * The most parts in a turn. The clock does not see what each part causes, a write for example, because that runs at the end of
 * the turn.
 */
export const TURN_PARTS = 256;

/**
 * Lets other work use the event loop while a request with many parts is processed:
 *
 *     const turn = new LoopTurn(clock);
 *     for (const part of parts) {
 *       work(part);
 *       if (turn.isOver()) await turn.next();
 *     }
 *
 * The turn begins with its construction: create a new one after waiting for something else.
 */
export class LoopTurn {
  readonly #clock: Pick<Clock, "monotonicMs">;
  #endMs: number;
  #parts = 0;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
    this.#endMs = clock.monotonicMs() + TURN_MS;
  }

  /** Call once per part. */
  isOver(): boolean {
    return ++this.#parts > TURN_PARTS || this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Resolves after other work has had its turn. */
  async next(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    this.#endMs = this.#clock.monotonicMs() + TURN_MS;
    this.#parts = 0;
  }
}

/**
 * `items.map(work)` in several turns of the event loop. `work` may be asynchronous; all of it runs at the same time, and the results are
 * in the order of the items. Rejects if one of them does.
 */
export async function mapInTurns<T, R>(
  clock: Pick<Clock, "monotonicMs">,
  items: Iterable<T>,
  work: (item: T, index: number) => R | Promise<R>,
): Promise<R[]> {
  const results: (R | Promise<R>)[] = [];
  const turn = new LoopTurn(clock);
  for (const item of items) {
    const result = work(item, results.length);
    // It may reject before the last one has begun. The caller learns of it at the end.
    if (result instanceof Promise) result.catch(() => undefined);
    results.push(result);
    if (turn.isOver()) await turn.next();
  }
  return Promise.all(results);
}
