import type { CallId } from "@moldau/shards";

/**
 * Calls of one member that wait for the same response, oldest first. There are several if the client repeats a request before it is answered:
 * kafkajs joins once for each fetch that finds a new partition, and any client may retry on a new connection. All calls get the response. If
 * older ones were told to join again, such a client would never finish, because each call would end the previous one.
 */
export type WaitingCalls = readonly CallId[];

export const NO_CALLS: WaitingCalls = [];

/** Above this limit the oldest call is answered with an error. */
const CALLS_WAITING_MAX = 10;

/** Adds a call. `tooMany` answers the oldest one if the limit is exceeded. */
export function addWaitingCall(waiting: WaitingCalls, call: CallId, tooMany: (oldest: CallId) => void): WaitingCalls {
  if (waiting.length < CALLS_WAITING_MAX) return [...waiting, call];
  const [oldest, ...others] = waiting as readonly [CallId, ...CallId[]];
  tooMany(oldest);
  return [...others, call];
}
