import fsPromises from "node:fs/promises";
import timersPromises from "node:timers/promises";
import type { Timer } from "@moldau/base";
import { StallFreeClock } from "./stall-free-clock";

// Tools import this package too, and have no types of Jest.
declare function afterAll(hook: () => void): void;

type Work = (...args: unknown[]) => void;

/** Takes the place of Node's `Timeout`. It never keeps the process alive, which the running test does. */
class Timeout {
  #timer: Timer | undefined;

  constructor(private readonly start: () => Timer) {
    this.#timer = start();
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  refresh(): this {
    this.#timer?.cancel();
    this.#timer &&= this.start();
    return this;
  }

  readonly ref = (): this => this;
  readonly unref = (): this => this;
  readonly hasRef = (): boolean => false;
}

/**
 * Puts the timers and clocks of a spec's file on a `StallFreeClock`, for tests in which clients and servers of one process meet a
 * short limit. Call it at the top of the file. Child processes and threads keep real time.
 *
 * Later calls return the same clock. A file that loads other specs inside `describe` must therefore call it first, so that the clock
 * lasts until the end of the file.
 */
export function useStallFreeTime(): Pick<StallFreeClock, "skip" | "shiftWallTime"> {
  return (clockOfFile ??= installClock());
}

/** Jest loads this module again for each spec file. */
let clockOfFile: StallFreeClock | undefined;

function installClock(): StallFreeClock {
  const clock = new StallFreeClock();
  const setting =
    (start: StallFreeClock["after"]) =>
    (work: Work, delayMs = 1, ...args: unknown[]) =>
      new Timeout(() => start(delayMs, () => work(...args)));
  // Jest discards these globals with the file.
  const { timeOrigin, eventLoopUtilization } = performance;
  const clearRealTimeout = clearTimeout;
  const clear = (timeout: Timeout | NodeJS.Timeout) =>
    timeout instanceof Timeout ? timeout.close() : clearRealTimeout(timeout);
  Object.assign(globalThis, {
    setTimeout: setting(clock.after),
    setInterval: setting(clock.every),
    clearTimeout: clear,
    clearInterval: clear,
    // Jest deletes the properties of new globals after the file, while a last timer may still read the time.
    performance: Object.seal({ now: clock.monotonicMs, timeOrigin, eventLoopUtilization }),
    Date: new Proxy(Date, {
      get: (target, name) => (name === "now" ? clock.nowMs : (Reflect.get(target, name) as unknown)),
      construct: (target, args, kind) =>
        Reflect.construct(target, args.length > 0 ? args : [clock.nowMs()], kind) as Date,
    }),
  });
  // Node's modules outlive the file.
  const realDelay = timersPromises.setTimeout;
  timersPromises.setTimeout = delayOn(clock);
  // Node 26 runs each of these as one job of its thread pool, and does not list it.
  const { readFile, writeFile, appendFile } = fsPromises;
  const wholeFileCalls = { readFile, writeFile, appendFile };
  for (const [name, call] of Object.entries(wholeFileCalls)) {
    const omitted = (...args: unknown[]) => clock.omit(Reflect.apply(call, fsPromises, args) as Promise<unknown>);
    Object.assign(fsPromises, { [name]: omitted });
  }
  afterAll(() => {
    timersPromises.setTimeout = realDelay;
    Object.assign(fsPromises, wholeFileCalls);
    clock.release();
  });
  return clock;
}

function delayOn(clock: StallFreeClock): typeof timersPromises.setTimeout {
  return (delayMs = 1, value, { signal } = {}) =>
    new Promise((resolve, reject) => {
      const abort = (): void => {
        timer.cancel();
        reject(Object.assign(new Error("The operation was aborted"), { name: "AbortError", code: "ABORT_ERR" }));
      };
      const timer = clock.after(delayMs, () => {
        signal?.removeEventListener("abort", abort);
        resolve(value!);
      });
      if (signal?.aborted) abort();
      else signal?.addEventListener("abort", abort, { once: true });
    });
}
