import { timerMs } from "@moldau/base";

/** A leader slows down after this number of ticks without other members: about a second. */
const ALONE_TICKS = 20;
const SLOW_TICK_MS = 1_000;

/** The source of Raft's ticks. A leader without other members ticks only once a second, so that an idle process sleeps. */
export class Ticker {
  readonly #tickMs: number;
  readonly #onTick: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isSlow = false;
  /** The number of ticks since there was another member. */
  #ticksAlone = 0;

  constructor(tickMs: number, onTick: () => void) {
    this.#tickMs = tickMs;
    this.#onTick = onTick;
  }

  start(): void {
    clearInterval(this.#timer);
    const intervalMs = this.#isSlow ? Math.max(this.#tickMs, SLOW_TICK_MS) : this.#tickMs;
    this.#timer = setInterval(() => {
      this.#ticksAlone++;
      this.#onTick();
    }, timerMs(intervalMs));
    this.#timer.unref();
  }

  /** Chooses the interval of a running ticker. Call it after each of Raft's events, since any event can add a member. */
  adjust({ isAlone }: { isAlone: boolean }): void {
    if (!isAlone) this.#ticksAlone = 0;
    const isSlow = this.#ticksAlone >= ALONE_TICKS;
    if (isSlow === this.#isSlow || this.#timer === undefined) return;
    this.#isSlow = isSlow;
    this.start();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
