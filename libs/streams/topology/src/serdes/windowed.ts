import { ByteReader, ByteWriter } from "../bytes/binary";
import { integerAtLeast } from "../errors";
import { bytesNow, deserializeParts, type Serde, wrapping } from "./serde";

/** Tumbling and hopping windows exclude their end. Sliding and session windows include it. */
export interface Window {
  readonly startMs: number;
  readonly endMs: number;
}

/** The key of a windowed aggregate. */
export interface Windowed<K> {
  readonly key: K;
  readonly window: Window;
}

export function windowed<K>(key: K, startMs: number, endMs: number): Windowed<K> {
  return { key, window: { startMs, endMs } };
}

/** The serde of a key that is followed by fields of a fixed length. All windows of a key go to one partition. */
function suffixed<K>(
  key: Serde<K>,
  suffix: { length: number; write(writer: ByteWriter, window: Window): ByteWriter; read(reader: ByteReader): Window },
): Serde<Windowed<K>> {
  return wrapping<K, Windowed<K>>(key, (inner) => ({
    serialize(value, context) {
      if (value === null) return null;
      return suffix.write(new ByteWriter().raw(bytesNow(inner, value.key, context)), value.window).finish();
    },
    deserialize(bytes, context) {
      if (bytes === null) return null as never;
      const reader = new ByteReader(bytes);
      const keyBytes = reader.raw(bytes.length - suffix.length);
      const window = suffix.read(reader);
      return deserializeParts(inner, [keyBytes], context, ([key]) => ({ key: key as K, window }));
    },
    load: inner.load && ((bytes, context) => inner.load!(bytes.subarray(0, -suffix.length), context)),
    sharesBytes: inner.sharesBytes,
    partitionKey: (bytes) => bytes.slice(0, -suffix.length),
  }));
}

/** Source: WindowKeySchema.toBinary. */
export function timeWindowedSerde<K>(key: Serde<K>, sizeMs: number): Serde<Windowed<K>> {
  integerAtLeast(0, "The window size", sizeMs);
  return suffixed(key, {
    length: 8,
    write: (writer, { startMs }) => writer.int64(startMs),
    read(reader) {
      const startMs = reader.int64();
      return { startMs, endMs: startMs + sizeMs };
    },
  });
}

/** Source: SessionKeySchema.toBinary. */
export function sessionWindowedSerde<K>(key: Serde<K>): Serde<Windowed<K>> {
  return suffixed(key, {
    length: 16,
    write: (writer, { startMs, endMs }) => writer.int64(endMs).int64(startMs),
    read(reader) {
      const endMs = reader.int64();
      return { startMs: reader.int64(), endMs };
    },
  });
}
