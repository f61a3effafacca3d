import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { HttpResponse } from "./http-client";

const FIRST_PAUSE_MS = 150;
const PAUSE_FACTOR = 3;
const PAUSE_MS_MAX = 20_000;

/** 501 is the one server error that is permanent. */
export function isTransientStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

/**
 * Waits after the attempt with this number, counted from 1. The pause grows, has jitter so that clients do not return together,
 * and respects a Retry-After header in seconds. Rejects with the signal's reason.
 */
export async function backOff(attempt: number, signal?: AbortSignal, response?: HttpResponse): Promise<void> {
  const ownMs = Math.min(PAUSE_MS_MAX, FIRST_PAUSE_MS * PAUSE_FACTOR ** (attempt - 1)) * (0.5 + Math.random() / 2);
  const requestedMs = Math.min(PAUSE_MS_MAX, Number(response?.headers["retry-after"]) * 1000 || 0);
  await delay(timerMs(Math.max(ownMs, requestedMs)), undefined, { signal }).catch(() => signal?.throwIfAborted());
}
