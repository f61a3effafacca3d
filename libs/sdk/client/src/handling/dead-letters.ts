import { fieldsOf } from "@moldau/base";
import type { EachOptions, Header, IncomingRecord, RecordSink } from "../api";
import { checkOptions } from "../check-options";

/** The headers that are added to a dead letter. They identify the record's original location, not a retry topic. */
export const DeadLetterHeader = {
  TOPIC: "dead-letter.topic",
  PARTITION: "dead-letter.partition",
  OFFSET: "dead-letter.offset",
  ERROR: "dead-letter.error",
} as const;

export interface DeadLetterOptions {
  /** The producer is not closed. A record counts as handled only when its dead letter has been acknowledged. */
  producer: RecordSink;
  /** Default: the record's topic with the suffix `.dead-letters`. */
  topic?: string | ((record: IncomingRecord) => string);
}

/**
 * Returns an `onFailure` callback for `each`. It copies a record whose handler failed to a dead-letter topic, with
 * headers that give its origin and the error. The loop then continues with the next record.
 */
export function deadLetters(options: DeadLetterOptions): NonNullable<EachOptions["onFailure"]> {
  const names = ["producer", "topic"];
  checkOptions("deadLetters", options, { names });
  const { producer, topic } = fieldsOf(options, names);
  return async (record, error) => {
    const target = typeof topic === "function" ? topic(record) : (topic ?? `${record.topic}.dead-letters`);
    const { key, value, timestampMs } = record;
    await producer.send({ topic: target, key, value, timestampMs, headers: headersFor(record, error) });
  };
}

/** The headers in which a record in a retry topic keeps the place where it failed first. */
export const OriginHeader = {
  TOPIC: "retry.original-topic",
  PARTITION: "retry.original-partition",
  OFFSET: "retry.original-offset",
  /** The retry topic for which these headers were written. In any other topic they were merely copied, and are ignored. */
  VALID_IN: "retry.topic",
} as const;

/** Where a record was before it went through retry topics; its own place if it did not. */
export function originOf(record: IncomingRecord): { topic: string; partition: string; offset: string } {
  const [topic, partition, offset, validIn] = Object.values(OriginHeader).map((name) => textIn(record, name));
  if (validIn === record.topic && topic && partition && offset) return { topic, partition, offset };
  return { topic: record.topic, partition: String(record.partition), offset: String(record.offset) };
}

export function textIn({ headers }: IncomingRecord, wanted: string): string | undefined {
  const value = headers.find(({ name }) => name === wanted)?.value;
  return value === undefined || value === null ? undefined : Buffer.from(value).toString();
}

/** The record's headers with these ones added or replaced. */
export function withHeaders({ headers }: IncomingRecord, set: Readonly<Record<string, string>>): Header[] {
  return [
    ...headers.filter(({ name }) => !Object.hasOwn(set, name)),
    ...Object.entries(set).map(([name, value]) => ({ name, value: Buffer.from(value) })),
  ];
}

function headersFor(record: IncomingRecord, error: unknown): Header[] {
  const { topic, partition, offset } = originOf(record);
  return withHeaders(record, {
    [DeadLetterHeader.TOPIC]: topic,
    [DeadLetterHeader.PARTITION]: partition,
    [DeadLetterHeader.OFFSET]: offset,
    [DeadLetterHeader.ERROR]: error instanceof Error ? error.message : String(error),
  });
}
