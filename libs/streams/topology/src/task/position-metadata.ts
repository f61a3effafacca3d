// The metadata of a committed offset: the partition's time, and named numbers of the task's operators.
// Source: TopicPartitionMetadata, ProcessorMetadata.
import { ByteReader, ByteWriter } from "../bytes/binary";
import { bytesOfKey, decodeUtf8, encodeUtf8, toStoreKey } from "../bytes/text";

declare function btoa(binary: string): string;
declare function atob(base64: string): string;

export interface PositionMetadata {
  readonly partitionTimeMs: number;
  readonly marks: ReadonlyMap<string, number>;
}

const VERSION = 2;
/** In base64, this fits Kafka's default `offset.metadata.max.bytes`. */
const BYTES_MAX = 3072;

/** Marks that contain a `#` only refine the behavior after a restart, and are left out if space is short. */
export function encodePositionMetadata({ partitionTimeMs, marks }: PositionMetadata): string {
  const encode = (entries: (readonly [string, number])[]) => {
    const writer = new ByteWriter().int8(VERSION).int64(partitionTimeMs);
    if (entries.length > 0) writer.int32(entries.length);
    for (const [name, value] of entries) writer.sized(encodeUtf8(name)).int64(value);
    return writer.finish();
  };
  const all = encode([...marks]);
  return btoa(toStoreKey(all.length <= BYTES_MAX ? all : encode([...marks].filter(([name]) => !name.includes("#")))));
}

/** Offsets that another program committed, such as a reset tool, have no time. */
export function decodePositionMetadata(metadata: string): PositionMetadata {
  const marks = new Map<string, number>();
  try {
    const reader = new ByteReader(bytesOfKey(atob(metadata)));
    const version = reader.int8();
    if (version !== 1 && version !== VERSION) return { partitionTimeMs: -1, marks };
    const partitionTimeMs = reader.int64();
    for (let count = reader.remaining > 0 ? reader.int32() : 0; count > 0; count--) {
      marks.set(decodeUtf8(reader.sized()!), reader.int64());
    }
    return { partitionTimeMs, marks };
  } catch {
    return { partitionTimeMs: -1, marks: new Map() };
  }
}

const QUEUE_OFFSETS = "moldau.read ";

/**
 * The mark for a partition whose queues are at different offsets. Its value is the committed offset, which is the lowest, and its name
 * lists their distances from it. The mark is therefore ignored once another program has moved the offset.
 */
export function queueOffsetsMark(offsets: readonly number[]): [name: string, value: number] | undefined {
  const lowest = Math.min(...offsets);
  if (offsets.every((offset) => offset === lowest)) return undefined;
  return [QUEUE_OFFSETS + offsets.map((offset) => (offset - lowest).toString(36)).join(), lowest];
}

export function isQueueOffsetsMark(name: string): boolean {
  return name.startsWith(QUEUE_OFFSETS);
}

export function queueOffsetsOf({ marks }: PositionMetadata, committedOffset: number): number[] {
  const [name] = [...marks].find(([each, value]) => isQueueOffsetsMark(each) && value === committedOffset) ?? [];
  const distances = name?.slice(QUEUE_OFFSETS.length).split(",") ?? ["0"];
  return distances.map((distance) => committedOffset + parseInt(distance, 36));
}
