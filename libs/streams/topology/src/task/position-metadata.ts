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

/** Marks that Java does not have contain a `#`. They only refine the behavior after a restart, and are left out if space is short. */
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
