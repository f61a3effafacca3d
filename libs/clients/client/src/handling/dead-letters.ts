import type { EachOptions, Header, IncomingRecord, RecordSink } from "../api";

/** The headers of a record in a dead-letter topic, beside its own. */
export const DeadLetterHeader = {
  TOPIC: "dead-letter.topic",
  PARTITION: "dead-letter.partition",
  OFFSET: "dead-letter.offset",
  ERROR: "dead-letter.error",
} as const;

export interface DeadLetterOptions {
  /** Stays open; its `send` has to be acknowledged before the record counts as handled. */
  producer: RecordSink;
  /** Default: the record's topic with `.dead-letters` behind it. */
  topic?: string | ((record: IncomingRecord) => string);
}

/**
 * For `each`: puts records whose handler has failed into another topic, as they are, with headers that say where they come from and why. The
 * loop goes on behind them.
 */
export function deadLetters({ producer, topic }: DeadLetterOptions): NonNullable<EachOptions["onFailure"]> {
  return async (record, error) => {
    const target = typeof topic === "function" ? topic(record) : (topic ?? `${record.topic}.dead-letters`);
    const { key, value, timestampMs } = record;
    await producer.send({ topic: target, key, value, timestampMs, headers: headersFor(record, error) });
  };
}

function headersFor(record: IncomingRecord, error: unknown): Header[] {
  const names: ReadonlySet<string> = new Set(Object.values(DeadLetterHeader));
  const header = (name: string, value: string | number): Header => ({ name, value: Buffer.from(String(value)) });
  return [
    ...record.headers.filter(({ name }) => !names.has(name)),
    header(DeadLetterHeader.TOPIC, record.topic),
    header(DeadLetterHeader.PARTITION, record.partition),
    header(DeadLetterHeader.OFFSET, record.offset),
    header(DeadLetterHeader.ERROR, error instanceof Error ? error.message : String(error)),
  ];
}
