import { type Clock, type Timer, timerMs } from "@moldau/base";

class SystemTimer implements Timer {
  constructor(
    private readonly timeout: NodeJS.Timeout,
    /** The counterpart of the function that set the timer, even if a test has replaced the globals since. */
    private readonly clear: (timeout: NodeJS.Timeout) => void,
  ) {}

  cancel(): void {
    const { clear, timeout } = this;
    clear(timeout);
  }

  unref(): this {
    this.timeout.unref();
    return this;
  }
}

/** The process's clock. It looks up the globals at each call, so it follows the simulation and Jest's fake timers. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, work) => new SystemTimer(setTimeout(work, timerMs(delayMs)), clearTimeout),
  every: (periodMs, work) => new SystemTimer(setInterval(work, timerMs(periodMs)), clearInterval),
};
