import { createCipheriv } from "node:crypto";
import zlib from "node:zlib";
import * as fc from "fast-check";
import { crc32c } from "./crc32c";
import { createFold } from "./crc32c-fold";

const { crc32c: unfolded } = zlib as unknown as { crc32c: (input: Uint8Array, previous?: number) => number };
const noise = createCipheriv("aes-128-ctr", Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(300_000));
const restBytes = 5_275;
/** Around the ends of the first chunks too, where the last one is shorter than a step or than what it receives. */
const anyLength = fc.oneof(
  fc.integer({ min: restBytes + 4, max: 290_000 }),
  fc
    .tuple(fc.constantFrom(70, 65_536, 2 * 65_536), fc.integer({ min: -66, max: 66 }))
    .map(([bytes, more]) => restBytes + bytes + more),
);

it("keeps the CRC for any length, position and CRC before, whatever it has folded earlier", async () => {
  const fold = createFold()!;
  await fc.assert(
    fc.property(anyLength, fc.nat(9_999), fc.integer({ min: 0, max: 0xffffffff }), (length, start, previous) => {
      const wanted = unfolded(noise.subarray(start, start + length), previous);
      const rest = fold(noise.subarray(start, start + length), previous);
      expect(unfolded(rest, 0xffffffff)).toBe(wanted);
      expect(crc32c(noise, start, start + length, previous)).toBe(wanted);
    }),
    { numRuns: 400 },
  );
});

it("is left out where WebAssembly refuses it", () => {
  const { WebAssembly } = globalThis as unknown as { WebAssembly: { Instance: () => void } };
  const refusal = jest.spyOn(WebAssembly, "Instance").mockImplementation(() => {
    throw new RangeError("Out of memory: Cannot allocate Wasm memory for new instance");
  });
  try {
    jest.isolateModules(() => {
      const fresh = jest.requireActual<{ crc32c: typeof crc32c }>("./crc32c");
      expect(fresh.crc32c(noise)).toBe(unfolded(noise));
    });
    expect(refusal).toHaveBeenCalledTimes(1);
  } finally {
    refusal.mockRestore();
  }
});
