import { type DescribedLog, disputedOffsets, mostComplete } from "./compare-logs";

const longer: DescribedLog = {
  brokerId: 1,
  logStartOffset: 0,
  highWatermark: 0,
  logEndOffset: 30,
  epochs: [{ epoch: 0, startOffset: 0 }],
  damagedOffsets: 0,
  sizeBytes: 0,
  absent: [],
  batches: [{ baseOffset: 24, nextOffset: 25, crc: 7 }],
};
const later = { ...longer, brokerId: 2, logEndOffset: 25, epochs: [...longer.epochs, { epoch: 1, startOffset: 24 }] };

it("needs batches only where a later epoch would replace the records of another log", () => {
  expect(disputedOffsets([longer, later])).toEqual([24]);
  expect(disputedOffsets([later, { ...later, logEndOffset: 30 }, { ...longer, logEndOffset: 24 }])).toEqual([]);
});

it.each<[string, Partial<DescribedLog>, number]>([
  ["loses if its only batch is also in the other log", {}, 1],
  ["wins with other records", { batches: [{ baseOffset: 24, nextOffset: 25, crc: 8 }] }, 2],
  ["wins with a second batch", { logEndOffset: 26 }, 2],
])("a later epoch %s", (_, change, winner) => {
  expect(mostComplete([longer, { ...later, ...change }], [])?.brokerId).toBe(winner);
});

it("keeps the eligible one of two logs with the same records", () => {
  const logs = [{ ...longer, logEndOffset: 25 }, later];
  expect([[], [2]].map((eligible) => mostComplete(logs, eligible)?.brokerId)).toEqual([1, 2]);
});
