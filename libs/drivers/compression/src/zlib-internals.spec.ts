import {
  constants,
  createGunzip,
  createZstdDecompress,
  gunzipSync,
  gzipSync,
  zstdCompressSync,
  zstdDecompressSync,
} from "node:zlib";
import * as fc from "fast-check";
import { KafkaError } from "@moldau/base";
import { compress, decompress } from "./index";
import { KeptContext, SCRATCH_BYTES } from "./zlib-internals";

const codecs = [
  { id: 1, context: new KeptContext(createGunzip, constants.Z_FINISH), publicly: (input: Buffer) => gunzipSync(input) },
  {
    id: 4,
    context: new KeptContext(createZstdDecompress, constants.ZSTD_e_end),
    publicly: (input: Buffer) => zstdDecompressSync(input, { rejectGarbageAfterEnd: true }),
  },
];

function outcomeOf(run: () => Uint8Array): string | undefined {
  try {
    return Buffer.from(run()).toString("hex");
  } catch {
    return undefined;
  }
}

afterEach(() => jest.restoreAllMocks());

describe.each(codecs)("codec $id", ({ id, context, publicly }) => {
  /** No header or trailer declares the whole size. */
  const inTwoParts = (bytes: number) =>
    Buffer.concat([1, bytes - 2, 1].map((size) => compress(id, Buffer.alloc(size, 7))));

  it("finds the private parts in this version of Node", () => {
    expect(context.run(Buffer.from(compress(id, Buffer.from("abc"))), 3)?.output?.toString()).toBe("abc");
  });

  it("agrees with the public function, whatever the context has read before", async () => {
    const part = fc.oneof(
      { weight: 4, arbitrary: fc.string({ size: "medium" }).map((text) => compress(id, Buffer.from(text.repeat(3)))) },
      fc.uint8Array({ maxLength: 4 }),
    );
    const damage = fc.record({ cut: fc.nat(12), at: fc.nat(), bit: fc.nat(7) }, { requiredKeys: [] });
    await fc.assert(
      fc.property(
        fc.array(part, { maxLength: 3 }),
        damage,
        fc.nat(400),
        (parts, { cut = 0, at, bit = 0 }, maxBytes) => {
          const whole = Buffer.concat(parts);
          const input = whole.subarray(0, Math.max(0, whole.length - cut));
          if (at !== undefined && input.length > 0) input[at % input.length]! ^= 1 << bit;
          const expected = outcomeOf(() => publicly(input));
          expect(outcomeOf(() => decompress(id, input, 1e6))).toBe(expected);
          // This leaves the context in the middle of its input.
          outcomeOf(() => decompress(id, input, maxBytes));
        },
      ),
      { numRuns: 400 },
    );
  });

  it.each([-1, 0, 1])("returns an output of the scratch memory's size plus %i", (more) => {
    const bytes = SCRATCH_BYTES + more;
    expect(Buffer.alloc(bytes, 7).equals(decompress(id, inTwoParts(bytes), bytes))).toBe(true);
  });

  it("rejects a bomb without allocating its output", () => {
    const bomb = inTwoParts(3 * SCRATCH_BYTES);
    const allocators = [jest.spyOn(Buffer, "allocUnsafe"), jest.spyOn(Buffer, "allocUnsafeSlow")];
    const tooLarge = expect.objectContaining({ code: KafkaError.MESSAGE_TOO_LARGE });
    expect(() => decompress(id, bomb, 3 * SCRATCH_BYTES - 1)).toThrow(tooLarge);
    expect(allocators.flatMap(({ mock }) => mock.calls).reduce((sum, [size]) => sum + size, 0)).toBeLessThan(100_000);
  });

  it("works without the private parts", () => {
    jest.spyOn(KeptContext.prototype, "run").mockReturnValue(undefined);
    expect(decompress(id, inTwoParts(100_000), 100_000)).toHaveLength(100_000);
    expect(() => decompress(id, inTwoParts(100_000), 99_999)).toThrow("more than 99999 bytes");
  });
});

it("compresses to the same bytes as the public functions, whatever came before", async () => {
  await fc.assert(
    fc.property(fc.string(), fc.nat(3_000), (text, times) => {
      const input = Buffer.from(text.repeat(times));
      expect(gzipSync(input).equals(compress(1, input))).toBe(true);
      expect(zstdCompressSync(input).equals(compress(4, input))).toBe(true);
    }),
  );
});
