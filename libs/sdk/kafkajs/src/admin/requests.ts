// What the admin calls for several resources have in common.
import { type ClientParts, KafkaError } from "@moldau/client";
import { withinOrThrow } from "@moldau/timers";
import { KafkaJSProtocolError } from "../api";
import { ensure, ensureArray, isString } from "../arguments";
import type { Session } from "../session";
import { protocolError } from "../translate-error";

/** The fields of a successful result. kafkajs declares the message as a string, but returns null. */
export const SUCCESS = { errorCode: 0, errorMessage: null as unknown as string };

export function ensureTopicList(list: readonly { topic: string }[], what = "topics array"): void {
  ensureArray(list, what);
  const names = list.map(({ topic }) => topic);
  ensure(names.every(isString), `Invalid ${what}, the topic names have to be a valid string`);
  ensure(new Set(names).size === names.length, `Invalid ${what}, it cannot have multiple entries for the same topic`);
}

export function useWithin<T>(
  session: Session,
  timeoutMs: number | undefined,
  work: (parts: ClientParts) => Promise<T>,
): Promise<T> {
  if (!(Number(timeoutMs) > 0)) return session.use(work);
  const message = `The request did not complete within its timeout of ${timeoutMs} ms, and may still take effect`;
  return withinOrThrow(Number(timeoutMs), session.use(work), () =>
    protocolError({ message, code: KafkaError.REQUEST_TIMED_OUT }),
  );
}

/** Sends a request for each item, and returns those that the cluster has rejected. Other failures are thrown. */
export async function rejectedOf<Item>(
  session: Session,
  items: readonly Item[],
  request: (item: Item) => Promise<void>,
): Promise<{ item: Item; error: KafkaJSProtocolError }[]> {
  const outcomes = await Promise.allSettled(items.map(request));
  return outcomes.flatMap((outcome, index) => {
    if (outcome.status === "fulfilled") return [];
    const error = session.translate(outcome.reason);
    if (!(error instanceof KafkaJSProtocolError)) throw error;
    return { item: items[index]!, error };
  });
}

export function throwFirstError(results: readonly { error: Error | null }[]): void {
  for (const { error } of results) if (error) throw error;
}
