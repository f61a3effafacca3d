import { readInt32, readInt64, writeInt32, writeInt64 } from "../bytes/binary";
import { decodeValidUtf8 } from "../bytes/text";
import { type BuiltInSerde, type Serde, withoutHeaders } from "./serde";
import { sessionWindowedSerde, timeWindowedSerde, type Windowed } from "./windowed";

const scratch = new Uint8Array(8);
const view = new DataView(scratch.buffer);

function rejected(name: string, expected: string, value: unknown): TypeError {
  const actual = typeof value === "number" || typeof value === "bigint" ? String(value) : `of type ${typeof value}`;
  return new TypeError(`Serdes.${name} writes ${expected}, but the value is ${actual}`);
}

function fixedSize<T>(type: {
  name: string;
  size: number;
  expected: string;
  accepts(value: unknown): boolean;
  /** Set if values are rounded. */
  isLossy?: boolean;
  write(bytes: Uint8Array, value: T): void;
  read(bytes: Uint8Array): T;
}): Serde<T> {
  const { name, size, expected, accepts, write, read } = type;
  const serde: BuiltInSerde<T> = {
    serialize(value) {
      if (value === null) return null;
      if (!accepts(value)) throw rejected(name, expected, value);
      const bytes = new Uint8Array(size);
      write(bytes, value);
      return bytes;
    },
    deserialize(bytes) {
      if (bytes === null) return null as T;
      if (bytes.length !== size) throw new RangeError(`Serdes.${name} reads ${size} bytes, but got ${bytes.length}`);
      return read(bytes);
    },
    sharesBytes: false,
    isExact: type.isLossy ? undefined : accepts,
  };
  withoutHeaders.add(serde);
  return serde;
}

/** Reads and writes through one DataView, because creating a view for each value costs more than the copy. */
function viaView<T>(get: () => T, set: (value: T) => void) {
  return {
    write(bytes: Uint8Array, value: T): void {
      set(value);
      for (let i = 0; i < bytes.length; i++) bytes[i] = scratch[i]!;
    },
    read(bytes: Uint8Array): T {
      scratch.set(bytes);
      return get();
    },
  };
}

const string: BuiltInSerde<string> = {
  serialize(value) {
    if (typeof value === "string" || value === null) return value;
    throw rejected("string", "strings", value);
  },
  deserialize(bytes) {
    if (bytes === null) return null as never;
    const text = decodeValidUtf8(bytes);
    if (text !== undefined) return text;
    throw new TypeError(
      "Serdes.string reads UTF-8, but got other bytes; use Serdes.bytes, or the serde of their format",
    );
  },
  sharesBytes: false,
};
withoutHeaders.add(string);

const bytes: Serde<Uint8Array> = {
  serialize(value) {
    if (value === null || ArrayBuffer.isView(value)) return value;
    throw rejected("bytes", "a Uint8Array", value);
  },
  deserialize: (value) => value as Uint8Array,
};

/**
 * The formats of Java's `Serdes`. They reject values that they cannot keep. Like Java's, they read null as null, although their types
 * do not say so: wrap a serde in `nullable` for a topic that has null keys or tombstones, and the compiler makes each step handle them.
 */
export const Serdes = {
  /** UTF-8. */
  string: string as Serde<string>,
  bytes: bytes as Serde<Uint8Array>,
  /** 16 bits. */
  short: fixedSize<number>({
    name: "short",
    size: 2,
    expected: "integers of 16 bits",
    accepts: (value) => typeof value === "number" && (value << 16) >> 16 === value,
    ...viaView(
      () => view.getInt16(0),
      (value) => view.setInt16(0, value),
    ),
  }) as Serde<number>,
  /** Java's `Integer`. */
  int: fixedSize<number>({
    name: "int",
    size: 4,
    expected: "integers of 32 bits",
    accepts: (value) => typeof value === "number" && (value | 0) === value,
    write: (bytes, value) => writeInt32(bytes, 0, value),
    read: (bytes) => readInt32(bytes, 0),
  }) as Serde<number>,
  /** Java's `Long` as a number. Values beyond 2^53 are rejected. */
  long: fixedSize<number>({
    name: "long",
    size: 8,
    expected: "safe integers",
    accepts: Number.isSafeInteger,
    write: (bytes, value) => writeInt64(bytes, 0, value),
    read(bytes) {
      const value = readInt64(bytes, 0);
      if (Number.isSafeInteger(value)) return value;
      throw new RangeError("the value is too large for a number; use Serdes.bigint");
    },
  }) as Serde<number>,
  /** Java's `Long` with all 64 bits. */
  bigint: fixedSize<bigint>({
    name: "bigint",
    size: 8,
    expected: "a bigint of 64 bits",
    accepts: (value) => typeof value === "bigint" && BigInt.asIntN(64, value) === value,
    ...viaView(
      () => view.getBigInt64(0),
      (value) => view.setBigInt64(0, value),
    ),
  }) as Serde<bigint>,
  /** Rounds to 32 bits. */
  float: fixedSize<number>({
    name: "float",
    size: 4,
    expected: "numbers within the range of 32 bits",
    accepts: (value) => typeof value === "number" && Number.isFinite(Math.fround(value)) === Number.isFinite(value),
    isLossy: true,
    ...viaView(
      () => view.getFloat32(0),
      (value) => view.setFloat32(0, value),
    ),
  }) as Serde<number>,
  double: fixedSize<number>({
    name: "double",
    size: 8,
    expected: "numbers",
    accepts: (value) => typeof value === "number",
    ...viaView(
      () => view.getFloat64(0),
      (value) => view.setFloat64(0, value),
    ),
  }) as Serde<number>,
  boolean: fixedSize<boolean>({
    name: "boolean",
    size: 1,
    expected: "booleans",
    accepts: (value) => typeof value === "boolean",
    write: (bytes, value) => bytes.fill(Number(value)),
    read([byte]) {
      if (byte! > 1) throw new RangeError(`Serdes.boolean reads 0 or 1, but got ${byte}`);
      return byte === 1;
    },
  }) as Serde<boolean>,
  /** Returns a serde unchanged, but with null in its type. */
  nullable: <T>(serde: Serde<T>): Serde<T | null> => serde,
  /** Keys of tumbling, hopping and sliding windows: the key and the window's start. The reader must know the size. */
  timeWindowed: <K>(key: Serde<K>, sizeMs: number): Serde<Windowed<K>> => timeWindowedSerde(key, sizeMs),
  /** Keys of session windows: the key, the end and the start. */
  sessionWindowed: <K>(key: Serde<K>): Serde<Windowed<K>> => sessionWindowedSerde(key),
} as const;
