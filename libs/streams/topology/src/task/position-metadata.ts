// The metadata of a committed offset: the partition's time, and marks. A mark is a named number that the task or one of its
// operators needs again after a restart. A reading is one lane's way through a partition (see time/lanes.ts).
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

/** How far one lane has read a partition. */
export interface Reading {
  /** The offset of each writer's next record to process. The writer -1 stands for all records without a known one. */
  readonly offsets: ReadonlyMap<number, number>;
  /** The watermark. */
  readonly timeMs: number;
  /** A timestamp that is ahead of the clock, and has not become the watermark yet. */
  readonly doubtedMs?: number | undefined;
  /** The highest watermark that any writer of a merged topic has had. */
  readonly reachedMs?: number | undefined;
}

const READING_MARK = /^moldau\.(?:read|time|doubted|reached)(\d*) /;

const prefixOf = (kind: "read" | "time" | "doubted" | "reached", reading: number): string =>
  `moldau.${kind}${reading || ""} `;

/**
 * Encodes the positions of all readings as one offset and its marks. The committed offset of a partition is the lowest of
 * all readings and writers. It is the value of a mark whose name lists their distances from it, so the mark is ignored once
 * another program has moved the offset.
 */
export function positionOfReadings(readings: readonly Reading[]): PositionMetadata & { readonly offset: number } {
  const offset = Math.min(...readings.flatMap(({ offsets }) => [...offsets.values()]));
  const marks = new Map<string, number>();
  readings.forEach(({ offsets, timeMs, doubtedMs, reachedMs = -1 }, reading) => {
    if (reachedMs > timeMs) marks.set(prefixOf("reached", reading), reachedMs);
    if (doubtedMs !== undefined) marks.set(prefixOf("doubted", reading), doubtedMs);
    if (reading > 0) marks.set(prefixOf("time", reading), timeMs);
    if ([...offsets.values()].every((each) => each === offset)) return;
    const entries = [...offsets].map(([writer, next], index) => {
      return (writer === index - 1 ? "" : `${writer.toString(36)}:`) + (next - offset).toString(36);
    });
    marks.set(prefixOf("read", reading) + entries.join(), offset);
  });
  return { offset, partitionTimeMs: readings[0]!.timeMs, marks };
}

export function isReadingMark(name: string): boolean {
  return READING_MARK.test(name);
}

/** Returns how many readings a commit has, up to the last one whose offsets differ from the committed offset. It is at least 1. */
export function readingsIn({ marks }: PositionMetadata, committedOffset: number): number {
  const names = [...marks].filter(([name, value]) => name.startsWith("moldau.read") && value === committedOffset);
  return 1 + Math.max(0, ...names.map(([name]) => Number(READING_MARK.exec(name)?.[1] ?? 0)));
}

export function readingOf(metadata: PositionMetadata, committedOffset: number, reading: number): Reading {
  const { marks, partitionTimeMs } = metadata;
  // A reading that is new since the commit continues where the only one had stopped.
  if (reading > 0 && !marks.has(prefixOf("time", reading))) return readingOf(metadata, committedOffset, reading - 1);
  const prefix = prefixOf("read", reading);
  const [name] = [...marks].find(([each, value]) => each.startsWith(prefix) && value === committedOffset) ?? [];
  const entries = (name?.slice(prefix.length).split(",") ?? ["0"]).map((entry, index) => {
    const numbers = entry.split(":").map((digits) => parseInt(digits, 36));
    return [numbers.length > 1 ? numbers[0]! : index - 1, committedOffset + numbers.at(-1)!] as const;
  });
  return {
    offsets: new Map(entries),
    timeMs: marks.get(prefixOf("time", reading)) ?? partitionTimeMs,
    reachedMs: marks.get(prefixOf("reached", reading)),
    doubtedMs: marks.get(prefixOf("doubted", reading)),
  };
}
