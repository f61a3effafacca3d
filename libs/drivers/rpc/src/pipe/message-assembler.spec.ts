import { StreamDecoder } from "@grpc/grpc-js/build/src/stream-decoder";
import { BufferPool } from "@moldau/base";
import * as fc from "fast-check";
import { randomFillSync } from "node:crypto";
import { HEAD_BYTES, LARGE_BYTES, MessageAssembler } from "./message-assembler";

function framed(body: Uint8Array): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(body.length, 1);
  return Buffer.concat([head, body]);
}

/** Cuts the bytes at these positions. */
function pieces(bytes: Buffer, cuts: readonly number[]): Buffer[] {
  const places = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b);
  return [0, ...places].map((from, i) => bytes.subarray(from, places[i] ?? bytes.length));
}

it("allocates memory for a long message as its bytes arrive, not for its announced length", () => {
  const bytes = 40_000_000;
  const taken: number[] = [];
  const memory = new BufferPool(0);
  jest.spyOn(memory, "take").mockImplementation((sizeBytes) => {
    taken.push(sizeBytes);
    return new Uint8Array(sizeBytes);
  });
  const assembler = new MessageAssembler(-1, memory);
  const message = framed(randomFillSync(new Uint8Array(bytes)));
  expect(assembler.push(message.subarray(0, 100))).toEqual([]);
  expect(Math.max(...taken)).toBeLessThan(bytes / 2);
  const whole = [1_000_000, 20_000_000, 39_000_000, message.length].flatMap((end, i, ends) =>
    assembler.push(message.subarray(ends[i - 1] ?? 100, end)),
  );
  expect(whole.map((each) => each.equals(message))).toEqual([true]);
});

it("assembles the same messages as grpc-js's own decoder, however the stream is cut", async () => {
  const bodies = fc.array(
    fc.oneof(
      fc.uint8Array({ maxLength: 40 }),
      fc.nat(3 * LARGE_BYTES).map((size) => new Uint8Array(size).fill(size)),
    ),
    { maxLength: 8 },
  );
  await fc.assert(
    fc.property(bodies, fc.array(fc.nat(), { maxLength: 12 }), fc.boolean(), (messages, cuts, pooled) => {
      const own = new MessageAssembler(-1, pooled ? new BufferPool(1 << 20) : undefined);
      const theirs = new StreamDecoder(-1);
      for (const piece of pieces(Buffer.concat(messages.map(framed)), cuts)) {
        const expected = theirs.write(piece);
        const got = own.push(piece);
        expect(got).toHaveLength(expected.length);
        got.forEach((message, i) => expect(message.equals(expected[i]!)).toBe(true));
      }
    }),
    { numRuns: 200 },
  );
});

it("reuses the memory of a large message only after it was given back", () => {
  const memory = new BufferPool(1 << 20);
  const assembler = new MessageAssembler(-1, memory);
  const [first] = assembler.push(framed(Buffer.alloc(LARGE_BYTES, "a")));
  const [second] = assembler.push(framed(Buffer.alloc(LARGE_BYTES, "b")));
  expect(second!.buffer === first!.buffer).toBe(false);
  expect(first!.subarray(HEAD_BYTES).equals(Buffer.alloc(LARGE_BYTES, "a"))).toBe(true);
  memory.give(first!);
  const [third] = assembler.push(framed(Buffer.alloc(LARGE_BYTES + 7, "c")));
  expect(third!.buffer === first!.buffer).toBe(true);
  expect(third!.subarray(HEAD_BYTES).equals(Buffer.alloc(LARGE_BYTES + 7, "c"))).toBe(true);
});

it("refuses a message that is too long before allocating memory for it", () => {
  const assembler = new MessageAssembler(100, undefined);
  expect(assembler.push(framed(Buffer.alloc(100)))).toHaveLength(1);
  expect(() => assembler.push(framed(Buffer.alloc(101)).subarray(0, HEAD_BYTES))).toThrow(
    "larger than max (101 vs 100)",
  );
});
