import * as fc from "fast-check";
import { isEnd, PacketSplitter } from "./packets";

function framed(payload: Uint8Array): Buffer {
  const header = Buffer.alloc(4);
  header.writeUIntLE(payload.length, 0, 3);
  return Buffer.concat([header, payload]);
}

function split(data: Buffer, chunkBytes: number): Buffer[] {
  const splitter = new PacketSplitter();
  const payloads: Buffer[] = [];
  for (let at = 0; at < data.length; at += chunkBytes) splitter.push(data.subarray(at, at + chunkBytes), payloads);
  return payloads;
}

test("payloads do not depend on how the socket divides them", async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array()), fc.integer({ min: 1, max: 40 }), (payloads, chunkBytes) => {
      expect(split(Buffer.concat(payloads.map(framed)), chunkBytes)).toEqual(payloads.map((each) => Buffer.from(each)));
    }),
    { seed: 1 },
  );
});

test("a payload of the largest size continues in the next packet, also in an empty one", () => {
  const data = Buffer.concat([Buffer.alloc(0xff_ffff), Buffer.of(), Buffer.of(1)].map(framed));
  expect(split(data, 65_536).map(({ length }) => length)).toEqual([0xff_ffff, 1]);
});

test("an error packet is thrown with its code", () => {
  expect(() => isEnd(Buffer.from("\xff\xd4\x04#HY000No log", "latin1"))).toThrow(
    expect.objectContaining({ errno: 1236, message: "No log" }),
  );
});
