import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import { type StopTimes, stopTimes } from "@moldau/host";
import type { Store } from "./store";

/**
 * The time that a stopping broker waits for the store. Each step has a fixed share of the timeout. A store that is slow
 * but responds also gets the time that the handover has not used.
 */
export class StopDeadline {
  readonly times: StopTimes;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #store: Pick<Store, "responses">;
  readonly #beganMs: number;
  #responses: number;

  constructor(
    { config, clock }: { config: Pick<Config, "number">; clock: Pick<Clock, "monotonicMs"> },
    store: Pick<Store, "responses">,
  ) {
    this.times = stopTimes(config);
    this.#clock = clock;
    this.#store = store;
    this.#beganMs = clock.monotonicMs();
    this.#responses = store.responses;
  }

  /** How much longer to wait before the next call; 0 if the store has been silent since the last one, or `limitMs` of the stop are over. */
  extensionMs(limitMs: number): number {
    const hasResponded = this.#store.responses > this.#responses;
    this.#responses = this.#store.responses;
    const leftMs = this.#beganMs + limitMs - this.#clock.monotonicMs();
    return hasResponded ? Math.max(0, Math.min(leftMs, this.times.uploadMs / 2)) : 0;
  }
}
