import type { IncomingRecord } from "@moldau/client";
import { HeldRecords } from "./held-records";

const recordOf = (bytes: number, offset: number): IncomingRecord => ({
  topic: "t",
  partition: 0,
  offset,
  timestampMs: 0,
  key: Buffer.alloc(1),
  value: Buffer.alloc(bytes - 2),
  headers: [{ name: "h", value: Buffer.alloc(1) }],
});

it("returns the records that fit, or a larger one alone, and counts the bytes that remain", () => {
  const held = new HeldRecords();
  const offsetsWithin = (bytesMax: number) => held.first(bytesMax).map(({ offset }) => offset);
  expect(offsetsWithin(1)).toEqual([]);
  held.add([10, 20, 30].map(recordOf));
  expect([1, 29, 30, 60].map(offsetsWithin)).toEqual([[0], [0], [0, 1], [0, 1, 2]]);
  held.removeFirst(2);
  expect([held.bytes, offsetsWithin(60)]).toEqual([30, [2]]);
});
