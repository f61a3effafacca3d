import type { Admin } from "@moldau/client";
import { readHotKeys } from "./hot-keys";
import { rankPartitions } from "./skew";

it.each([
  [[5_000], []],
  [[5_000, 2_000], [0]],
  [[5_000, 4_000, 3_000], []],
  [
    [0, 5_000, 0, 5_000],
    [1, 3],
  ],
  [[1_000_000, 3_000, 1_000, 1_000, 1_000], [0]],
  [[900, 0, 0], []],
])("with %j records, the hot partitions are %j", (counts, hot) => {
  const ranked = rankPartitions(
    counts.map((endOffset, partition) => ({ partition, leader: 1, fromOffset: 0, endOffset })),
  );
  expect(ranked.filter(({ isHot }) => isHot).map(({ partition }) => partition)).toEqual(hot);
});

function keysOf(recordAt: (offset: number) => { key: Buffer; value: Buffer } | undefined) {
  const readRecords: Admin["readRecords"] = (at) => {
    const record = recordAt(at.offset);
    const records = record ? [{ ...at, ...record, timestampMs: 0, headers: [] }] : [];
    return Promise.resolve({ records, nextOffset: at.offset + 1 });
  };
  return readHotKeys({ readRecords }, { topic: "t", partition: 0, fromOffset: 0, endOffset: 4_000 });
}

const small = { key: Buffer.from("small"), value: Buffer.alloc(1) };

it("does not undercount large records, of which it reads fewer", async () => {
  const large = { key: Buffer.from("large"), value: Buffer.alloc(1 << 20) };
  const { keys } = await keysOf((offset) => (offset < 3_000 ? large : small));
  expect(keys).toMatchObject([
    { records: 30, share: 0.75 },
    { records: 1_000, share: 0.25 },
  ]);
});

it("gives no advice if compaction has removed the evidence", async () => {
  expect((await keysOf((offset) => (offset % 10 === 0 ? small : undefined))).summary).toMatch(/^Compaction/);
});
