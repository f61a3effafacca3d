/** Limits on the work for remote storage. Their keys may change at run time, so they read them at each use. */
import { type Clock, timerMs } from "@moldau/base";
import { within } from "@moldau/host";

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, timerMs(ms)).unref());
}

/** Limits how many calls run at a time. The others wait in their order. */
export class Slots {
  readonly #limit: () => number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(limit: () => number) {
    this.#limit = limit;
  }

  get hasFree(): boolean {
    return this.#running < this.#limit();
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.hasFree && this.#waiting.length === 0) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      for (this.#running--; this.hasFree && this.#waiting.length > 0; this.#running++) this.#waiting.shift()!();
    }
  }
}

const QUOTA_CHECK_MS = 1_000;

/** A quota in bytes per second. A transfer begins when the earlier ones are paid for. Source: KIP-956. */
export class ByteQuota {
  readonly #clock: Clock;
  readonly #bytesPerSecond: () => number;
  #owedBytes = 0;
  #paidAtMs = 0;

  constructor(clock: Clock, bytesPerSecond: () => number) {
    this.#clock = clock;
    this.#bytesPerSecond = bytesPerSecond;
  }

  async spend(bytes: number, signal: AbortSignal): Promise<void> {
    for (let waitMs = this.#waitMs(); waitMs > 0; waitMs = this.#waitMs()) {
      await sleep(Math.min(waitMs, QUOTA_CHECK_MS));
      signal.throwIfAborted();
    }
    this.#owedBytes += bytes;
  }

  #waitMs(): number {
    const bytesPerMs = this.#bytesPerSecond() / 1_000;
    const nowMs = this.#clock.monotonicMs();
    const paidBytes = bytesPerMs > Number.MAX_SAFE_INTEGER ? Infinity : (nowMs - this.#paidAtMs) * bytesPerMs;
    this.#owedBytes = Math.max(0, this.#owedBytes - paidBytes);
    this.#paidAtMs = nowMs;
    return Math.ceil(this.#owedBytes / bytesPerMs);
  }
}

/** Waits for `work` for `timeoutMs`, and then for as long as `extensionMs` returns more time. */
export async function withinExtended(
  timeoutMs: number,
  work: Promise<unknown>,
  extensionMs: () => number,
): Promise<void> {
  const done = work.then(() => true);
  for (let waitMs = timeoutMs; waitMs > 0 && !(await within(waitMs, done, false));) waitMs = extensionMs();
}
