/** Limits on the work for remote storage. Their keys may change at run time, so the limits are read at each use. */
import { type Clock } from "@moldau/base";
import { within } from "@moldau/host";
import { sleep } from "@moldau/timers";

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
      await sleep(Math.min(waitMs, QUOTA_CHECK_MS), { ref: false });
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
