import { timerMs } from "@moldau/base";

/** After this time the loop yields, so that heartbeats, responses and the host application get their turn. */
export const SLICE_MS = 10;

/** Runs asynchronous functions one at a time, in the order of the calls. */
export class Mutex {
  private last: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.last.then(work);
    this.last = result.catch(() => undefined);
    return result;
  }
}

/** Lets functions sleep until there is news. */
export class Alarm {
  /** Counts the calls of `wake`, so that a caller can tell whether one came while it was busy. */
  wakes = 0;
  private readonly sleepers = new Set<() => void>();

  wake(): void {
    this.wakes++;
    for (const sleeper of this.sleepers) sleeper();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.sleepers.delete(done);
        resolve();
      };
      const timer = setTimeout(done, timerMs(Math.max(1, ms)));
      this.sleepers.add(done);
    });
  }
}

/** Permits a few actions in quick succession, and one in each interval in the long run. */
export class Pace {
  /** Each action advances this time by one interval. It may run ahead of the clock by up to `burst` intervals. */
  private paidUntilMs = -Infinity;
  private lastMs = -Infinity;

  constructor(
    private readonly limits: { readonly gapMs: number; readonly intervalMs: number; readonly burst: number },
  ) {}

  /** The earliest time of the next action. */
  get nextMs(): number {
    const { gapMs, intervalMs, burst } = this.limits;
    return Math.max(this.lastMs + gapMs, this.paidUntilMs - (burst - 1) * intervalMs);
  }

  /** Records an action. */
  count(nowMs: number): void {
    const { intervalMs, burst } = this.limits;
    this.lastMs = nowMs;
    this.paidUntilMs = Math.min(Math.max(this.paidUntilMs, nowMs) + intervalMs, nowMs + burst * intervalMs);
  }
}
