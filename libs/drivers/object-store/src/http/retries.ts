import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import { type HttpResponse, retryAfterMs } from "@moldau/http-client";

const BACKOFF = { firstMs: 125, maxMs: 20_000, factor: 3 };

/** 501 is the one server error that is permanent. */
export function isTransientStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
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
