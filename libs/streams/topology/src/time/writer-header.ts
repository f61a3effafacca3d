// The header that tells the reader of a topic which upstream task has written a record. Java's Kafka Streams ignores it.
//
//   in a repartition topic   the writer's partition (int16), and a code for its watermark (int8)
//   in an output topic       also the number of tasks of the writer's subtopology (int8), and a hash of that subtopology (int16)
//
// The code is 1 if the timestamp comes from a wrong clock. Otherwise it says how far the watermark is behind the timestamp at most, on a
// logarithmic scale. That lets time advance within a backlog; the exact value follows with the writer's commit.
//
// The id of a writer is its partition. In an output topic, which several topologies may write, it also contains the hash.
import { partitionOfKey } from "@moldau/base";
import { encodeUtf8 } from "../bytes/text";
import type { Header } from "../ports";

const NAME = "__writer";
const SHORT_BYTES = 3;
const LONG_BYTES = 6;
/** The positions of the fields in the header's value. */
const AT = { partitionHigh: 0, partitionLow: 1, code: 2, tasks: 3, hashHigh: 4, hashLow: 5 } as const;
export const AHEAD_CODE = 1;
const CODE_MAX = 255;
const CODES_PER_DOUBLING = 7;
const DISTANCES_MS = Array.from({ length: CODE_MAX + 1 }, (_, code) => {
  if (code === AHEAD_CODE || code === CODE_MAX) return Infinity;
  return code === 0 ? 0 : Math.ceil(2 ** ((code - 2) / CODES_PER_DOUBLING));
});

export function codeOfDistance(distanceMs: number): number {
  return distanceMs <= 0 ? 0 : Math.min(CODE_MAX, 2 + Math.ceil(Math.log2(distanceMs) * CODES_PER_DOUBLING));
}

export function distanceMsOf(code: number): number {
  return DISTANCES_MS[code]!;
}

/** A reader commits an offset for each writer, and more would not fit Kafka's default `offset.metadata.max.bytes`. */
export const WRITERS_MAX = 256;
/** The limit for an output topic is lower, because the ids of its writers are committed as well as their offsets. */
export const OUTPUT_WRITERS_MAX = 128;

/** The tasks of a subtopology, as the writers of an output topic. */
export interface OutputWriters {
  readonly firstId: number;
  readonly tasks: number;
}

export function firstWriterIdOf(applicationId: string, subtopology: number): number {
  return (1 + partitionOfKey(encodeUtf8(`${applicationId} ${subtopology}`), 0xffff)) * WRITERS_MAX;
}

export function writerHeader(partition: number, code: number, output?: OutputWriters): Header {
  const hash = (output?.firstId ?? 0) / WRITERS_MAX;
  const rest = output ? [output.tasks, hash >> 8, hash & 0xff] : [];
  return { name: NAME, value: Uint8Array.of(partition >> 8, partition & 0xff, code, ...rest) };
}

function valueIn(headers: readonly Header[], isInternal: boolean): Uint8Array | undefined {
  if (headers.length === 0) return undefined;
  const { name, value } = headers[headers.length - 1]!;
  return name === NAME && value?.length === (isInternal ? SHORT_BYTES : LONG_BYTES) ? value : undefined;
}

/** The writer's id, or -1 if it is unknown. */
export function writerOf(headers: readonly Header[], isInternal: boolean): number {
  const value = valueIn(headers, isInternal);
  if (value === undefined || value[AT.partitionHigh] !== 0) return -1;
  const hash = isInternal ? 0 : (value[AT.hashHigh]! << 8) | value[AT.hashLow]!;
  return hash * WRITERS_MAX + value[AT.partitionLow]!;
}

/** The ids of all tasks of the subtopology that has written a record to an output topic. */
export function siblingsOf(headers: readonly Header[]): number[] {
  const value = valueIn(headers, false)!;
  const firstId = writerOf(headers, false) - value[AT.partitionLow]!;
  return Array.from({ length: value[AT.tasks]! }, (_, partition) => firstId + partition);
}

/** Removes the header. Returns its code, or undefined if the record had no such header. */
export function takeWriterHeader(headers: Header[], isInternal: boolean): number | undefined {
  const value = valueIn(headers, isInternal);
  if (value === undefined) return undefined;
  headers.pop();
  return value[AT.code];
}

function shortName(applicationId: string, topic: string): string {
  return topic.startsWith(`${applicationId}-`) ? topic.slice(applicationId.length + 1) : `/${topic}`;
}

/** The mark under which a task commits its watermark for a topic. */
export function watermarkMark(applicationId: string, topic: string): string {
  return `moldau.sent ${shortName(applicationId, topic)}`;
}

/** This mark exists while the task holds results for the topic. */
export function holdsResultsMark(applicationId: string, topic: string): string {
  return `moldau.holds ${shortName(applicationId, topic)}`;
}
