import type { Clock, Timer } from "@moldau/base";

// The wheel is a ring of slots, one for each tick of SLOT_MS. A timer is kept in the slot of its due tick, modulo SLOTS.
const SLOT_MS = 10;
const SLOTS = 512;

/** A timer that has not fired yet. */
export interface WheelTimer {
  cancel(): void;
}

class Entry implements WheelTimer {
  constructor(
    /** The tick at which the timer is due. A tick is the monotonic time in units of SLOT_MS. */
    readonly dueTick: number,
    /** The callback; undefined once the timer is cancelled, because the closure may hold a request's bytes. */
    public run: (() => void) | undefined,
    private readonly cancelled: (dueTick: number) => void,
  ) {}
  cancel(): void {
    this.run = undefined;
    this.cancelled(this.dueTick);
  }
}

/**
 * Tracks the deadlines of waiting requests. There are thousands, and nearly all are cancelled, so setting and cancelling a timer
 * must be cheap. One Node timer fires at the next slot that has entries, so that an idle broker is not woken a hundred times a
 * second. Timers fire up to 10 ms late, and never early: clients measure how long a fetch waits.
 */
export class TimerWheel {
  readonly #clock: Clock;
  readonly #slots: Entry[][] = Array.from({ length: SLOTS }, () => []);
  #tick: number;
  #entries = 0;
  #sleep: Timer | undefined;
  /** The tick at which `#sleep` fires; Infinity if no Node timer is set. */
  #wakeTick = Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#tick = this.#now();
  }

  /** Runs `run` once, no sooner than `delayMs` from now, unless cancelled. */
  after(delayMs: number, run: () => void): WheelTimer {
    const now = this.#now();
    if (this.#entries === 0) this.#tick = now;
    const dueTick = Math.max(now + 1, Math.ceil((this.#clock.monotonicMs() + delayMs) / SLOT_MS));
    const entry = new Entry(dueTick, run, this.#dropCancelled);
    this.#slots[dueTick % SLOTS]!.push(entry);
    this.#entries++;
    if (dueTick < this.#wakeTick) this.#sleepUntil(dueTick);
    return entry;
  }

  /** Cancels all timers. */
  stop(): void {
    this.#sleepUntil(Infinity);
    this.#entries = 0;
    for (const slot of this.#slots) slot.length = 0;
  }

  /** Most timers are cancelled at once. Left in their slots, they would be copied by every garbage collection. */
  readonly #dropCancelled = (dueTick: number): void => {
    const slot = this.#slots[dueTick % SLOTS]!;
    for (; slot.length > 0 && slot[slot.length - 1]!.run === undefined; this.#entries--) slot.pop();
  };

  #now(): number {
    return Math.floor(this.#clock.monotonicMs() / SLOT_MS);
  }

  #sleepUntil(tick: number): void {
    this.#sleep?.cancel();
    this.#wakeTick = tick;
    this.#sleep = undefined;
    if (tick === Infinity) return;
    const inMs = tick * SLOT_MS - this.#clock.monotonicMs();
    this.#sleep = this.#clock.after(Math.max(1, Math.ceil(inMs)), () => this.#advance()).unref();
  }

  /** The tick of the next slot with entries; these may be due a revolution later. */
  #nextTick(tick: number): number {
    if (this.#entries === 0) return Infinity;
    for (let next = tick + 1; next <= tick + SLOTS; next++) if (this.#slots[next % SLOTS]!.length > 0) return next;
    return Infinity;
  }

  #advance(): void {
    const now = this.#now();
    const due: Entry[] = [];
    // After a long pause one revolution covers every slot.
    for (let tick = Math.max(this.#tick + 1, now - SLOTS + 1); tick <= now; tick++) {
      const slot = this.#slots[tick % SLOTS]!;
      if (slot.length === 0) continue;
      let kept = 0;
      for (const entry of slot) {
        if (!entry.run) this.#entries--;
        else if (entry.dueTick <= now) due.push(entry);
        else slot[kept++] = entry;
      }
      slot.length = kept;
    }
    this.#tick = now;
    this.#entries -= due.length;
    this.#sleepUntil(this.#nextTick(now));
    for (const entry of due) entry.run?.();
  }
}
