import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import { type RoleContext, type StopTimes, stopTimes } from "@moldau/host";
import type { Store } from "./store";

interface StopContext extends Pick<RoleContext, "onStopProgress"> {
  config: Pick<Config, "number" | "isSet">;
  clock: Pick<Clock, "monotonicMs">;
}

/**
 * The time that a stopping broker waits for the store. Each step has a fixed share of the timeout. A store that is slow
 * but responds gets as long as it needs. A configured timeout stands for a supervisor's grace period, however, so the
 * uploads then leave a part of it for flushing the logs.
 */
export class StopDeadline {
  readonly times: StopTimes;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #store: Pick<Store, "responses">;
  readonly #beganMs: number;
  readonly #isLimited: boolean;
  readonly #onProgress: StopContext["onStopProgress"];
  #responses: number;

  constructor({ config, clock, onStopProgress }: StopContext, store: Pick<Store, "responses">) {
    this.times = stopTimes(config);
    this.#isLimited = config.isSet("moldau.shutdown.timeout.ms");
    this.#onProgress = onStopProgress;
    this.#clock = clock;
    this.#store = store;
    this.#beganMs = clock.monotonicMs();
    this.#responses = store.responses;
  }

  /**
   * Returns how much longer to wait for the store. That is 0 if it has not responded since the previous call of this method, or
   * if a timeout is configured and `limitMs` have passed since the stop began.
   */
  extensionMs(limitMs: number): number {
    const hasResponded = this.#store.responses > this.#responses;
    this.#responses = this.#store.responses;
    if (hasResponded) this.#onProgress?.();
    const leftMs = this.#isLimited ? this.#beganMs + limitMs - this.#clock.monotonicMs() : Infinity;
    return hasResponded ? Math.max(0, Math.min(leftMs, this.times.uploadMs / 2)) : 0;
  }
}
