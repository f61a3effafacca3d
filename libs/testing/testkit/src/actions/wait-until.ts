import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { KafkaClientError, KafkaError } from "@moldau/client";
import type { WaitOptions } from "../api";

const TIMEOUT_MS = 20_000;
const POLL_MS = 10;

/** Repeats a check until it returns undefined. Its text says what is missing, and becomes the error at the time limit. */
export async function waitUntil(
  check: () => Promise<string | undefined>,
  { timeoutMs = TIMEOUT_MS }: WaitOptions = {},
): Promise<void> {
  const finished = new AbortController();
  let missing: string | undefined = "the cluster did not respond";
  const poll = async (): Promise<void> => {
    while (!finished.signal.aborted && (missing = await check().catch(explain)) !== undefined) await delay(POLL_MS);
  };
  // A single check retries for a long time while a node is down.
  const limit = delay(timerMs(timeoutMs), undefined, { signal: finished.signal }).catch(() => undefined);
  try {
    await Promise.race([poll(), limit]);
  } finally {
    finished.abort();
  }
  if (missing !== undefined) throw new Error(`after ${timeoutMs} ms, ${missing}`);
}

function explain(error: unknown): string {
  const isTemporary =
    error instanceof KafkaClientError && (error.retriable || error.code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
  if (!isTemporary) throw error;
  return error.message;
}
