// The header that tells the reader of a topic which upstream task has written a record. Java's Kafka Streams ignores it.
//
//   in a repartition topic   the writer's partition (int16), and 1 if the timestamp must not advance stream time (int8)
//   in an output topic       also the number of tasks of the writer's subtopology (int8), and a hash of that subtopology (int16)
//
// The id of a writer is its partition. In an output topic, which several topologies may write, it also contains the hash.
import { partitionOfKey } from "@moldau/base";
import { encodeUtf8 } from "../bytes/text";
import type { Header } from "../ports";

const NAME = "__writer";
const SHORT_BYTES = 3;
const LONG_BYTES = 6;

/** A reader commits an offset for each writer, and more would not fit Kafka's default `offset.metadata.max.bytes`. */
export const WRITERS_MAX = 256;
/** The ids of these writers are committed too. */
export const OUTPUT_WRITERS_MAX = 128;

/** The tasks of a subtopology, as the writers of an output topic. */
export interface OutputWriters {
  readonly firstId: number;
  readonly tasks: number;
}

export function firstWriterIdOf(applicationId: string, subtopology: number): number {
  return (1 + partitionOfKey(encodeUtf8(`${applicationId} ${subtopology}`), 0xffff)) * WRITERS_MAX;
}

export function writerHeader(partition: number, isAhead: boolean, output?: OutputWriters): Header {
  const hash = (output?.firstId ?? 0) / WRITERS_MAX;
  const rest = output ? [output.tasks, hash >> 8, hash & 0xff] : [];
  return { name: NAME, value: Uint8Array.of(partition >> 8, partition & 0xff, Number(isAhead), ...rest) };
}

function valueIn(headers: readonly Header[], isInternal: boolean): Uint8Array | undefined {
  if (headers.length === 0) return undefined;
  const { name, value } = headers[headers.length - 1]!;
  return name === NAME && value?.length === (isInternal ? SHORT_BYTES : LONG_BYTES) ? value : undefined;
}

/** The writer's id, or -1 if it is unknown. */
export function writerOf(headers: readonly Header[], isInternal: boolean): number {
  const value = valueIn(headers, isInternal);
  if (value === undefined || value[0] !== 0) return -1;
  return value[1]! + (isInternal ? 0 : ((value[4]! << 8) | value[5]!) * WRITERS_MAX);
}

/** The ids of all tasks of the subtopology that has written a record to an output topic. */
export function siblingsOf(headers: readonly Header[]): number[] {
  const value = valueIn(headers, false)!;
  const firstId = writerOf(headers, false) - value[1]!;
  return Array.from({ length: value[3]! }, (_, partition) => firstId + partition);
}

/** Removes the header. Returns whether the record is ahead of time, or undefined if it had no such header. */
export function takeWriterHeader(headers: Header[], isInternal: boolean): boolean | undefined {
  const value = valueIn(headers, isInternal);
  if (value === undefined) return undefined;
  headers.pop();
  return value[2] === 1;
}

/** The mark under which a task commits the highest timestamp that it has written to a topic. */
export function sentTimeMark(applicationId: string, topic: string): string {
  return `moldau.sent ${topic.startsWith(`${applicationId}-`) ? topic.slice(applicationId.length + 1) : `/${topic}`}`;
}
