// The header that tells the reader of a repartition topic which upstream task has written a record. Its value is the writer's partition
// as an int16, and a byte that is 1 if the timestamp must not advance stream time. Java's Kafka Streams ignores it.
import type { Header } from "../ports";

const NAME = "__writer";

/** A reader commits an offset for each writer, and more would not fit Kafka's default `offset.metadata.max.bytes`. */
export const WRITERS_MAX = 256;

export function writerHeader(partition: number, isAhead: boolean): Header {
  return { name: NAME, value: Uint8Array.of(partition >> 8, partition & 0xff, Number(isAhead)) };
}

function valueIn(headers: readonly Header[]): Uint8Array | undefined {
  const last = headers.at(-1);
  return last?.name === NAME && last.value?.length === 3 ? last.value : undefined;
}

/** The writer's partition, or -1 if it is unknown. */
export function writerOf(headers: readonly Header[]): number {
  const value = valueIn(headers);
  const writer = value ? (value[0]! << 8) | value[1]! : -1;
  return writer < WRITERS_MAX ? writer : -1;
}

/** Removes the header. Returns whether the record is ahead of time, or undefined if it had no such header. */
export function takeWriterHeader(headers: Header[]): boolean | undefined {
  const value = valueIn(headers);
  if (value === undefined) return undefined;
  headers.pop();
  return value[2] === 1;
}

/** The mark under which a task commits the highest timestamp that it has written to a topic. */
export function sentTimeMark(applicationId: string, topic: string): string {
  return `moldau.sent ${topic.slice(applicationId.length + 1)}`;
}
