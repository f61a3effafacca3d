import { buildBatch } from "@moldau/record-batch";
import { hasOffsetGaps } from "./offset-gaps";

const batchOf = (baseOffset: number, deltas: number[], lastOffsetDelta = deltas.at(-1)!) =>
  buildBatch({ baseOffset, lastOffsetDelta, records: deltas.map((offsetDelta) => ({ offsetDelta })) });

it.each([
  ["adjacent batches", [batchOf(9, [0, 1]), batchOf(11, [0])], false],
  ["no batch", [], false],
  ["a removed first batch", [batchOf(11, [0])], true],
  ["a removed batch in between", [batchOf(10, [0]), batchOf(12, [0])], true],
  ["a removed record", [batchOf(10, [0, 2])], true],
  ["a removed last record", [batchOf(10, [0], 1)], true],
  ["an emptied batch", [batchOf(10, [], 0)], true],
])("judges %s", (_, batches, expected) => {
  expect(hasOffsetGaps(Buffer.concat(batches), 10)).toBe(expected);
});
