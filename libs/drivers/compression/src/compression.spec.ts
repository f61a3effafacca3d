import * as fc from "fast-check";
import { KafkaError } from "@moldau/base";
import { compress, CompressionError, compressionId, compressionNames, decompress, withDecompressor } from "./index";

const MB = 1024 * 1024;
const codecs = [0, 1, 2, 3, 4];
const packed = [1, 2, 3, 4];
const named = (codec: number): string => compressionNames[codec]!;

/** Text that compresses about as well as records do; the same in every run. */
function wordy(bytes: number): Buffer {
  const out = Buffer.alloc(bytes);
  for (let at = 0, seed = 1; at < bytes; at += 24) {
    seed = (Math.imul(seed, 1103515245) + 12345) & 0x7fffffff;
    out.write(`{"order":${seed},"vltava":1},`, at);
  }
  return out;
}

it("knows codecs by Kafka's names", () => {
  expect(compressionNames.map(compressionId)).toEqual(codecs);
  expect(compressionId("producer")).toBeUndefined();
});

describe.each(codecs)("codec %i", (codec) => {
  it("round-trips anything", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 5000 }), (data) => {
        const again = decompress(codec, compress(codec, data), 5000);
        expect(Buffer.compare(again, data)).toBe(0);
      }),
      { numRuns: 50 },
    );
  });

  it("round-trips megabytes, exactly up to the bound", () => {
    const data = wordy(3 * MB + 17);
    const small = compress(codec, data);
    expect(Buffer.compare(decompress(codec, small, data.length), data)).toBe(0);
    expect(() => decompress(codec, small, data.length - 1)).toThrow(CompressionError);
  });

  it("accepts a view into larger memory", () => {
    const data = wordy(1000);
    const memory = Buffer.concat([Buffer.from("before"), compress(codec, data), Buffer.from("after")]);
    expect(decompress(codec, memory.subarray(6, memory.length - 5), 1000)).toHaveLength(1000);
  });
});

describe.each(packed)("codec %i, malicious input", (codec) => {
  it("a decompression bomb ends at the limit", () => {
    const bomb = compress(codec, new Uint8Array(64 * MB));
    const error = thrown(() => decompress(codec, bomb, 1 * MB));
    expect(error).toMatchObject({ code: KafkaError.MESSAGE_TOO_LARGE });
    expect(error.message).toContain(named(codec));
  });

  it("truncated, changed or random input causes a CompressionError or output within the limit", async () => {
    const good = compress(codec, wordy(3000));
    await fc.assert(
      fc.property(fc.nat(good.length), fc.nat(good.length - 1), fc.nat(255), (end, at, byte) => {
        const bad = Uint8Array.from(good);
        bad[at] = byte;
        tryOut(codec, bad.subarray(0, end));
      }),
      { numRuns: 400 },
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (random) => tryOut(codec, random)),
      { numRuns: 200 },
    );
  });

  it("a truncated input is corrupt", () => {
    const good = compress(codec, wordy(3000));
    const error = thrown(() => decompress(codec, good.subarray(0, good.length >> 1), MB));
    expect(error).toMatchObject({ code: KafkaError.CORRUPT_MESSAGE });
  });
});

function tryOut(codec: number, input: Uint8Array): void {
  try {
    expect(decompress(codec, input, 10_000).length).toBeLessThanOrEqual(10_000);
  } catch (error) {
    expect(error).toBeInstanceOf(CompressionError);
  }
}

function thrown(run: () => unknown): CompressionError {
  try {
    run();
  } catch (error) {
    if (error instanceof CompressionError) return error;
    throw error;
  }
  throw new Error("nothing was thrown");
}

it("an unknown codec is UNSUPPORTED_COMPRESSION_TYPE", () => {
  for (const run of [() => compress(5, new Uint8Array(1)), () => decompress(7, new Uint8Array(1), 1)]) {
    expect(thrown(run).code).toBe(KafkaError.UNSUPPORTED_COMPRESSION_TYPE);
  }
});

it("levels change the size of gzip and zstd", () => {
  const data = wordy(MB);
  expect(compress(1, data, 9).length).toBeLessThan(compress(1, data, 1).length);
  expect(compress(4, data, 15).length).toBeLessThan(compress(4, data, 1).length);
});

describe("snappy", () => {
  it("writes the Java stream and reads a raw block as well", () => {
    const stream = compress(2, wordy(100_000));
    expect(Buffer.from(stream.subarray(0, 16)).toString("hex")).toBe("82534e41505059000000000100000001");
    // Varint 5, then a literal of five bytes.
    const raw = Uint8Array.of(5, 4 << 2, 104, 101, 108, 108, 111);
    expect(Buffer.from(decompress(2, raw, 100)).toString()).toBe("hello");
  });

  it("reads several streams in a row", () => {
    const twice = Buffer.concat([compress(2, Buffer.from("one ")), compress(2, Buffer.from("two"))]);
    expect(Buffer.from(decompress(2, twice, 100)).toString()).toBe("one two");
  });

  it("refuses a block that claims more than snappy can contain", () => {
    const claim = Uint8Array.of(0x80, 0x80, 0x80, 0x80, 0x01, 0, 0);
    expect(() => decompress(2, claim, 2 ** 31)).toThrow("claim to hold");
  });
});

describe("lz4", () => {
  it("writes independent blocks, which Java's reader demands", () => {
    const frame = compress(3, wordy(100_000));
    expect(Buffer.from(frame).readUInt32LE(0)).toBe(0x184d2204);
    expect(frame[4]! & 0x20).toBe(0x20);
  });
});

describe("zstd", () => {
  const one = compress(4, wordy(5000));
  const skippable = Uint8Array.of(0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 9, 9);

  it("reads several frames and skippable ones, within one limit", () => {
    const frames = Buffer.concat([skippable, one, skippable, one, skippable]);
    expect(Buffer.compare(decompress(4, frames, 10_000), Buffer.concat([wordy(5000), wordy(5000)]))).toBe(0);
    expect(thrown(() => decompress(4, frames, 9_999)).code).toBe(KafkaError.MESSAGE_TOO_LARGE);
  });

  it("limits a frame without a content size", () => {
    // The frame has a window descriptor, and one RLE block of 100,000 bytes.
    const rle = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0x00, 0x58, ...le24((100_000 << 3) | 3), 0x61);
    expect(decompress(4, rle, 100_000)).toHaveLength(100_000);
    expect(thrown(() => decompress(4, rle, 99_999)).code).toBe(KafkaError.MESSAGE_TOO_LARGE);
  });

  it.each([
    ["no frame", []],
    ["garbage after a frame", [one, Buffer.from("garbage")]],
    ["a zero after a frame", [one, Buffer.alloc(1)]],
    ["a second frame that lacks a byte", [one, one.subarray(0, -1)]],
    ["a second frame that ends in its magic", [one, one.subarray(0, 2)]],
    ["a skippable frame that lacks a byte", [one, skippable.subarray(0, -1)]],
    ["a window of 2 GiB", [Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0x00, 21 << 3, ...le24((10 << 3) | 3), 0x61)]],
  ])("rejects %s", (_, parts) => {
    expect(thrown(() => decompress(4, Buffer.concat(parts), MB)).code).toBe(KafkaError.CORRUPT_MESSAGE);
  });
});

function le24(value: number): number[] {
  return [value & 0xff, (value >> 8) & 0xff, value >> 16];
}

describe.each(packed)("memory of codec %i", (codec) => {
  it.each([0, 1, 3_000, 40_000, 3 * MB])("frees an output of %i bytes, and nothing else", (size) => {
    const data = wordy(size);
    const input = compress(codec, data);
    const neighbor = Buffer.from("shares Node's pool");
    const kept = decompress(codec, input, 4 * MB);
    const borrowed = withDecompressor((decompressor) => {
      const output = decompressor(codec, input, 4 * MB);
      expect(data.equals(output)).toBe(true);
      return output;
    });
    if (size >= 3_000) expect(borrowed).toHaveLength(0);
    expect(neighbor.toString()).toBe("shares Node's pool");
    expect(data.equals(kept)).toBe(true);
    expect(data.equals(decompress(codec, input, 4 * MB))).toBe(true);
    expect(kept.buffer.byteLength).toBeLessThanOrEqual(Math.max(2 * size, 2 * Buffer.poolSize));
  });
});

it("does not free the input that codec 0 returns", () => {
  const data = wordy(100_000);
  withDecompressor((decompressor) => decompressor(0, data, MB));
  expect(data).toHaveLength(100_000);
});
