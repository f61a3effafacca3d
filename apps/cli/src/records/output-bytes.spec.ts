import * as fc from "fast-check";
import { CHUNK_BYTES, OutputBytes } from "./output-bytes";

const large = fc.nat(2 * CHUNK_BYTES).map((length) => Buffer.alloc(length, length % 251));
const step = fc.oneof(fc.uint8Array({ maxLength: 40 }), large, fc.string({ unit: "grapheme" }), fc.maxSafeInteger());

it("returns everything in order, and never changes the bytes that were taken", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(step, { maxLength: 5 }), { maxLength: 5 }), (chunks) => {
      const out = new OutputBytes();
      const taken = chunks.map((steps) => {
        for (const given of steps) {
          if (typeof given === "string") out.text(given);
          else if (typeof given === "number") out.integer(given);
          else out.bytes(given);
        }
        return out.take();
      });
      const expected = chunks.flat().map((given) => Buffer.from(given instanceof Uint8Array ? given : String(given)));
      expect(Buffer.concat(taken).equals(Buffer.concat(expected))).toBe(true);
    }),
  );
});

it("prints the integers around each power of ten", () => {
  const numbers = Array.from({ length: 16 }, (_, power) => [10 ** power - 1, 10 ** power]).flat();
  const out = new OutputBytes();
  for (const number of numbers) out.integer(number);
  expect(Buffer.from(out.take()).toString()).toBe(numbers.join(""));
});
