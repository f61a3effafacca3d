import { buildBatch, Codec } from "@moldau/record-batch";
import { batchOf, type SavedRecord } from "../format/saved-batches";
import { firstDifference } from "./first-difference";

const records = Array.from({ length: 8 }, (_, i): SavedRecord => ({
  offset: 10 + i,
  timestampMs: 5,
  key: null,
  value: Buffer.of(i),
  headers: [],
}));
const expected = [records.slice(0, 3), records.slice(3, 6)].map((part) => batchOf(part, Codec.lz4));

function differenceOf(batches: Uint8Array[]): Promise<number | undefined> {
  async function* found() {
    yield await Promise.resolve(batches);
  }
  return firstDifference(found(), expected, { from: 10, to: 16 });
}

describe.each([
  ["the same batches", [0, 3, 6], Codec.lz4],
  ["another codec", [0, 3, 6], Codec.none],
  ["a batch in parts", [0, 1, 3, 6], Codec.lz4],
  ["other borders, and further records", [0, 2, 5, 8], Codec.gzip],
])("with %s", (_, borders, codec) => {
  const logOf = (all: SavedRecord[]) => borders.slice(1).map((end, i) => batchOf(all.slice(borders[i], end), codec));

  it("accepts the same records", async () => expect(await differenceOf(logOf(records))).toBeUndefined());

  it("finds each change of each record", async () => {
    const changes = [
      { timestampMs: 6 },
      { key: Buffer.of() },
      { value: null },
      { headers: [{ name: "", value: null }] },
    ];
    for (const [index, record] of records.slice(0, 6).entries()) {
      for (const change of changes)
        expect(await differenceOf(logOf(records.with(index, { ...record, ...change })))).toBe(record.offset);
      const moved = records.map((each, i) => (i < index ? each : { ...each, offset: each.offset + 1 }));
      expect(await differenceOf(logOf(moved))).toBe(record.offset);
    }
  });

  it("finds a missing end, and times that have all moved", async () => {
    expect(await differenceOf(logOf(records).slice(0, -1))).toBe(10 + borders.at(-2)!);
    expect(await differenceOf(logOf(records.map((each) => ({ ...each, timestampMs: 6 }))))).toBe(10);
  });
});

it("finds the time of a broker that has left the records' bytes unchanged", async () => {
  const drafts = records.slice(0, 3).map(({ value }) => ({ value, timestamp: 5 }));
  expect(await differenceOf([buildBatch({ baseOffset: 10, records: drafts, logAppendTimeMs: 6 })])).toBe(10);
});
