import type { HistoryEvent, SendEvent } from "@moldau/history";

/** No consumer reaches it, so a record that was never read counts as a violation. */
const NEVER_READ = Number.MAX_SAFE_INTEGER;

/**
 * librdkafka reports a record as delivered, without an offset, if a later batch of its partition is acknowledged before
 * the record is sent again. Such a send gets the offset at which a consumer has read it.
 */
export function settleOffsets(events: readonly HistoryEvent[]): HistoryEvent[] {
  const readAt = ({ partition, value }: SendEvent) =>
    events
      .flatMap((event) => (event.type === "poll" && event.partition === partition ? event.records : []))
      .find((record) => record[1] === value)?.[0];
  return events.map((event) => {
    if (event.type !== "send" || event.outcome.kind !== "acked" || Number.isInteger(event.outcome.offset)) return event;
    return { ...event, outcome: { ...event.outcome, offset: readAt(event) ?? NEVER_READ } };
  });
}
