import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, KafkaError, timerMs } from "@moldau/base";
import { isClientError, KafkaClientError } from "./client-error";

const BACKOFF = { firstMs: 50, maxMs: 1000 };

/** Delay before attempt `attempt + 1`. */
export function retryPauseMs(attempt: number): number {
  return backoffMs(BACKOFF, attempt, Math.random());
}

/** Errors of a leader, a coordinator or an address that has moved. */
const moveErrors: readonly number[] = [
  KafkaError.NOT_LEADER_OR_FOLLOWER,
  KafkaError.FENCED_LEADER_EPOCH,
  KafkaError.UNKNOWN_LEADER_EPOCH,
  KafkaError.NOT_COORDINATOR,
  KafkaError.NETWORK_EXCEPTION,
];

/** The delay after this error. A move is known within milliseconds, so its backoff begins at a quarter of the usual delay. */
export function backoffAfter(errorCode: number, attempt: number): number {
  return retryPauseMs(moveErrors.includes(errorCode) ? attempt - 2 : attempt);
}

/** Attempts for a topic that a node does not know: it may just have been created. */
const UNKNOWN_TOPIC_ATTEMPTS = 6;

/** Whether to look up a topic again after this error. */
export function mayTopicAppear(error: KafkaClientError, attempt: number): boolean {
  return error.retriable && (error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION || attempt < UNKNOWN_TOPIC_ATTEMPTS);
}

export interface RetryOptions {
  /** Deadline on the clock of `performance.now()`. A running attempt may end a little later. */
  deadlineMs: number;
  /** Ends the wait; the last error is thrown. */
  signal?: AbortSignal;
  /** Whether to retry after this error; by default the error's own `retriable`. */
  again?(error: KafkaClientError, attempt: number): boolean;
  /** Called before each wait. */
  onRetry?(error: KafkaClientError, attempt: number, pauseMs: number): void;
  /** Delay before the next attempt, ms; `backoffMs` by default. */
  pauseMs?(error: KafkaClientError, attempt: number): number | undefined;
}

/** Repeats `attempt` until it succeeds, fails with a non-retriable error, or time is up; then throws the last error. */
export async function withRetries<T>(options: RetryOptions, attempt: (number: number) => Promise<T>): Promise<T> {
  const again = options.again ?? ((error): boolean => error.retriable);
  for (let number = 0; ; number++) {
    try {
      return await attempt(number);
    } catch (error) {
      if (!isClientError(error) || options.signal?.aborted || !again(error, number)) throw error;
      const pauseMs = options.pauseMs?.(error, number) ?? retryPauseMs(number);
      if (performance.now() + pauseMs >= options.deadlineMs) throw error;
      options.onRetry?.(error, number, pauseMs);
      await pause(pauseMs, options.signal);
      if (options.signal?.aborted) throw error;
    }
  }
}

/** Waits; returns early when `signal` fires. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await delay(timerMs(ms), undefined, { signal }).catch(() => undefined);
}

export function timedOut(what: string): KafkaClientError {
  return new KafkaClientError(what, KafkaError.REQUEST_TIMED_OUT);
}
