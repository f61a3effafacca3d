import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import { type HttpResponse, retryAfterMs } from "@moldau/http-client";

const BACKOFF = { firstMs: 125, maxMs: 20_000, factor: 3 };

/** Whether a retry may succeed: after a timeout (408), throttling (429), or any server error except Not Implemented (501). */
export function isTransientStatus(status: number): boolean {
  return status >= 500 ? status !== 501 : status === 408 || status === 429;
}

/**
 * Waits after the attempt with this number, counted from 1. The pause grows, has jitter so that clients do not return together,
 * and respects a Retry-After header. Rejects with the signal's reason.
 */
export async function backOff(attempt: number, signal?: AbortSignal, response?: HttpResponse): Promise<void> {
  const ownMs = backoffMs(BACKOFF, attempt - 1, Math.random());
  const requestedMs = Math.min(BACKOFF.maxMs, (response && retryAfterMs(response)) ?? 0);
  await delay(timerMs(Math.max(ownMs, requestedMs)), undefined, { signal }).catch(() => signal?.throwIfAborted());
}
