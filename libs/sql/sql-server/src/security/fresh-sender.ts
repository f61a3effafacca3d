import { BoundedMap } from "@moldau/base";
import type { OutgoingRecord, Producer, ProducerQueue } from "@moldau/client";

const FRESH_MS = 1000;
const TOPICS_MAX = 1000;

/** `sequence` is the number of the last command. Records are produced in the order of the calls. */
export type Send = (record: OutgoingRecord, sequence: number) => Promise<unknown>;

/**
 * A producer keeps the partition count of a topic that it has not used for a while. If the topic was recreated or extended
 * since, a row would go to the wrong partition, or to one that does not exist.
 */
export function freshSender(producer: Producer & ProducerQueue): Send {
  const lookups = new BoundedMap<string, { atMs: number; sequence: number; done: Promise<unknown> }>(TOPICS_MAX);
  return async (record, sequence) => {
    const { topic } = record;
    const atMs = performance.now();
    let lookup = lookups.get(topic);
    if (lookup?.sequence !== sequence || atMs - lookup.atMs > FRESH_MS) {
      // If the lookup fails, the send reports the cause.
      const done = Promise.allSettled([lookup?.done, producer.partitionCount(topic)]).then(() => undefined);
      lookups.set(topic, (lookup = { atMs, sequence, done }));
    }
    await lookup.done;
    return producer.send(record);
  };
}
