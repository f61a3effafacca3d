import type { Clock } from "@moldau/base";
import type { CleaningPace, IoThrottle } from "@moldau/segment-store";
import { sleep } from "@moldau/timers";

/** How long compaction may keep the event loop. */
const SLICE_MS = 0.5;
/** Milliseconds of rest for each millisecond of work: compaction takes a third of a core at most. */
const REST_FACTOR = 2;
/** The longest rest: a slice that took longer than expected has waited for the disk or the processor, and did not use more of it. */
const REST_MAX_MS = 5;

/** Long rests are taken in pieces, since truncating, closing or deleting the log waits for the end of the round. */
const REST_PIECE_MS = 50;

/**
 * Compaction runs in the process that serves clients. It works in short slices and rests longer than it worked, so that requests are
 * served in between. Without rests their p99 latency was four times as high. A worker thread would take a core from a machine
 * with two cores just as well, and could not run in the simulation's virtual time.
 */
export class CleanerPace implements CleaningPace {
  readonly #clock: Clock;
  readonly #throttle: IoThrottle;
  readonly #isAborted: () => boolean;
  #sliceStartMs: number;

  constructor(clock: Clock, throttle: IoThrottle, isAborted: () => boolean) {
    this.#clock = clock;
    this.#throttle = throttle;
    this.#isAborted = isAborted;
    this.#sliceStartMs = clock.monotonicMs();
  }

  onBytes(bytes: number): Promise<void> | undefined {
    const waitMs = this.#throttle.spend(bytes, this.#clock.monotonicMs());
    return waitMs > 0 ? this.#rest(waitMs) : this.onBatch();
  }

  onBatch(): Promise<void> | undefined {
    const workedMs = this.#clock.monotonicMs() - this.#sliceStartMs;
    return workedMs < SLICE_MS ? undefined : this.#rest(Math.min(workedMs * REST_FACTOR, REST_MAX_MS));
  }

  async #rest(ms: number): Promise<void> {
    for (let left = ms; left > 0 && !this.#isAborted(); left -= REST_PIECE_MS) {
      await sleep(Math.min(left, REST_PIECE_MS));
    }
    this.#sliceStartMs = this.#clock.monotonicMs();
  }
}
