import { backoffMs } from "@moldau/base";
import type { KafkaClientError } from "./client-error";
import { retryPauseMs, pause } from "./retry";
import { isAuthenticationError } from "./security/authentication-error";

/** The backoff after an authentication failure, which doubles from the first value up to the second. */
const AUTHENTICATION_BACKOFF = { firstMs: 1_000, maxMs: 300_000 };

/**
 * Limits how often a client reconnects to an address that fails. After a failure, one connection attempt runs at a
 * time, after a backoff that grows to one second (KIP-144), and all other callers wait for its outcome. An outage
 * therefore costs about one attempt per second and address, however many partitions and requests are waiting.
 *
 * An authentication failure has a much longer backoff, during which callers receive the error immediately: a program
 * that keeps running with a wrong password must not overload its cluster or get its account locked.
 */
export class ReconnectBackoff {
  private readonly failing = new Map<string, FailedAddress>();

  constructor(private readonly signal: AbortSignal) {}

  /** Whether the last attempt failed. */
  isBackingOff(address: string): boolean {
    return this.failing.has(address);
  }

  /** Runs `open`, after the backoff if there is one, or rejects with the failure of a concurrent attempt. */
  async connect<T>(address: string, open: () => Promise<T>): Promise<T> {
    for (let state = this.failing.get(address); state !== undefined; state = this.failing.get(address)) {
      if (state.authenticationError !== undefined && performance.now() < state.notBeforeMs)
        throw state.authenticationError;
      if (state.attempt === undefined) return this.tryAgain(address, state, open);
      await state.attempt;
    }
    try {
      return await open();
    } catch (error) {
      this.failed(address, this.failing.get(address), error);
      throw error;
    }
  }

  private async tryAgain<T>(address: string, state: FailedAddress, open: () => Promise<T>): Promise<T> {
    const trying = (async () => {
      await pause(Math.max(0, state.notBeforeMs - performance.now()), this.signal);
      return open();
    })();
    const attempt = trying.then(() => undefined);
    attempt.catch(() => undefined); // there may be no other caller waiting
    state.attempt = attempt;
    try {
      const opened = await trying;
      this.failing.delete(address);
      return opened;
    } catch (error) {
      this.failed(address, state, error);
      throw error;
    }
  }

  private failed(address: string, state: FailedAddress | undefined, error: unknown): void {
    const authenticationError = isAuthenticationError(error) ? error : undefined;
    // The count restarts at the first authentication failure.
    const isFirstAuthenticationFailure = authenticationError !== undefined && state?.authenticationError === undefined;
    const failures = isFirstAuthenticationFailure ? 1 : (state?.failures ?? 0) + 1;
    const pauseMs =
      authenticationError === undefined
        ? retryPauseMs(failures - 1)
        : backoffMs(AUTHENTICATION_BACKOFF, failures - 1, Math.random());
    this.failing.set(address, {
      failures,
      notBeforeMs: performance.now() + pauseMs,
      authenticationError,
      attempt: undefined,
    });
  }
}

interface FailedAddress {
  readonly failures: number;
  readonly notBeforeMs: number;
  /** The last failure, if it was an authentication failure. */
  readonly authenticationError: KafkaClientError | undefined;
  /** The connection attempt in progress. */
  attempt: Promise<void> | undefined;
}
