import { workAtEndOfTurn } from "./end-of-turn";

/**
 * The sizes of requests that are worth gathering. Shorter ones share a read, and so run together anyway. Longer ones would leave
 * the processor's cache while they wait.
 */
const FRAME_BYTES_MIN = 16 * 1024;
const FRAME_BYTES_MAX = 128 * 1024;
/** Bounds the work that `SharedTurn` has not timed yet. */
const REQUESTS_MAX = 16;

/**
 * Lets the requests that a turn of the event loop reads start together, in their order. Each step of the handler then runs for all of
 * them while its code is in the processor's cache, and their responses share a write.
 */
export class GatheredRequests {
  private readonly starts: (() => void)[] = [];

  /** Whether such a request has to go through `add`. Otherwise it may start at once. */
  takes(frameBytes: number): boolean {
    return this.starts.length > 0 || isWorthGathering(frameBytes);
  }

  /** Calls `start` at the end of this turn at the latest. */
  add(frameBytes: number, start: () => void): void {
    const count = this.starts.push(start);
    if (count >= REQUESTS_MAX || !isWorthGathering(frameBytes)) this.startAll();
    else if (count === 1) workAtEndOfTurn(() => this.startAll());
  }

  startAll(): void {
    while (this.starts.length > 0) this.starts.shift()!();
  }
}

function isWorthGathering(frameBytes: number): boolean {
  return frameBytes >= FRAME_BYTES_MIN && frameBytes <= FRAME_BYTES_MAX;
}
