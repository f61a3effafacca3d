/** Wall-clock time and monotonic time, for code that sets no timers. */
export interface TimeSource {
  /** Milliseconds since the Unix epoch; may jump. */
  nowMs(): number;
  /** Milliseconds since an arbitrary moment; never goes back. For durations and timeouts. */
  monotonicMs(): number;
}

export interface Timer {
  /** Does nothing if the timer has fired or was cancelled. */
  cancel(): void;
  /** Lets the process exit while the timer is pending. */
  unref(): this;
}

/** Timers on monotonic time. A delay may exceed the limit of Node's timers; it then ends after `TIMER_MS_MAX`. */
export interface Timers {
  after(delayMs: number, work: () => void): Timer;
  every(periodMs: number, work: () => void): Timer;
}

/** Time and timers, which a test or a simulation replaces together. Drivers have a clock; cores get numbers as arguments. */
export interface Clock extends TimeSource, Timers {}

/** Source of randomness. */
export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
}
