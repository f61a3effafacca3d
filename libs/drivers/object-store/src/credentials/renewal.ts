import { unlessAborted } from "../bodies";
import { ObjectStoreError } from "../object-store-error";
import type { Credentials } from "./credentials";

/** EC2 publishes new credentials at least five minutes before the old ones expire. */
const RENEW_AHEAD_MS = 5 * 60_000;
/** From this long before the expiration, requests wait for the renewal. */
const WAIT_AHEAD_MS = 30_000;
/** The pause before another renewal, after one that failed or returned credentials that expire soon. */
const PAUSE_MS = 10_000;
/** Credentials without an expiration are looked up this often, because files are rotated too. */
const REREAD_MS = 5 * 60_000;
const LOOKUP_MS_MAX = 60_000;

/**
 * Caches credentials and renews them before they expire. Requests start the renewal, so an idle store has no timer. They share
 * one lookup, and do not wait for it while the current credentials are still good.
 */
export class RenewedCredentials {
  private current?: Credentials;
  private renewAtMs = 0;
  private lookup?: { result: Promise<Credentials>; cancel: AbortController };

  constructor(
    private readonly find: (signal: AbortSignal) => Promise<Credentials>,
    private readonly nowMs: () => number = Date.now,
  ) {}

  async get(signal?: AbortSignal): Promise<Credentials> {
    const { current } = this;
    if (current && this.nowMs() < this.renewAtMs) return current;
    const renewal = this.renew();
    if (current && this.remainingMs(current) > WAIT_AHEAD_MS) return current;
    try {
      return await unlessAborted(renewal, signal);
    } catch (error) {
      if (current && this.remainingMs(current) > 0 && !signal?.aborted) return current;
      throw error;
    }
  }

  /** Drops credentials that the store has rejected. Returns whether the source has others. */
  async replace(rejected: Credentials, signal?: AbortSignal): Promise<boolean> {
    if (this.current === rejected) this.current = undefined;
    const { accessKeyId, secretAccessKey, sessionToken } = await this.get(signal);
    return (
      accessKeyId !== rejected.accessKeyId ||
      secretAccessKey !== rejected.secretAccessKey ||
      sessionToken !== rejected.sessionToken
    );
  }

  close(): void {
    this.lookup?.cancel.abort(new ObjectStoreError("credentials", "the store was closed"));
  }

  private remainingMs({ expiresMs = Infinity }: Credentials): number {
    return expiresMs - this.nowMs();
  }

  private renew(): Promise<Credentials> {
    if (this.lookup) return this.lookup.result;
    const cancel = new AbortController();
    const tooSlow = () => new ObjectStoreError("credentials", `no credentials were found within ${LOOKUP_MS_MAX} ms`);
    const deadline = setTimeout(() => cancel.abort(tooSlow()), LOOKUP_MS_MAX).unref();
    const result = unlessAborted(this.find(cancel.signal), cancel.signal)
      .then(
        (found) => {
          const delayMs = renewalDelayMs(this.remainingMs(found));
          this.renewAtMs = this.nowMs() + delayMs;
          return (this.current = found);
        },
        (error: unknown) => {
          this.renewAtMs = Math.min(this.nowMs() + PAUSE_MS, this.current?.expiresMs ?? Infinity);
          throw error;
        },
      )
      .finally(() => {
        clearTimeout(deadline);
        this.lookup = undefined;
      });
    // Nothing waits for a renewal in the background. If its cause persists, a later request reports it.
    result.catch(() => undefined);
    this.lookup = { result, cancel };
    return result;
  }
}

/** Returns how long to use credentials that expire in `remainingMs`, before they are looked up again. */
function renewalDelayMs(remainingMs: number): number {
  if (remainingMs === Infinity) return REREAD_MS;
  // Credentials with a short life are renewed after half of it.
  if (remainingMs > 0) return Math.max(remainingMs - RENEW_AHEAD_MS, remainingMs / 2);
  // The store decides about credentials that look expired: this machine's clock may be wrong.
  return PAUSE_MS;
}
