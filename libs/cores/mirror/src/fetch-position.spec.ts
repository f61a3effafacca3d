import { buildBatch, readBatchHeader } from "@moldau/record-batch";
import {
  afterFetch,
  afterOutOfRange,
  type FetchOutcome,
  type FetchPosition,
  nextFetch,
  positionAt,
  type Progress,
} from "./fetch-position";

function batch(baseOffset: number, { value = 1, epoch = 2, count = 2 } = {}): Uint8Array {
  const records = Array.from({ length: count }, () => ({ key: null, value: Uint8Array.of(value), timestamp: 5 }));
  return buildBatch({ records, baseOffset, partitionLeaderEpoch: epoch });
}

function fetch(
  position: FetchPosition,
  batches: Uint8Array[],
  more: { highWatermark?: number; divergingOffset?: number } = {},
) {
  const records = Uint8Array.from(batches.flatMap((each) => [...each]));
  return afterFetch(position, { records, highWatermark: 100, divergingOffset: -1, ...more }, 2 * batch(0).length);
}

const progress = (outcome: FetchOutcome) => outcome as Progress;
/** The local log ends with the batch at offsets 8 and 9. */
const restarted = positionAt(10, readBatchHeader(batch(8), 0));

it("splits a response into pieces that continue each other, and omits a partial batch", () => {
  const batches = [batch(0), batch(2, { epoch: 4 }), batch(7, { epoch: 5 }), batch(9).subarray(0, 70)];
  const { pieces, position, hasGaps } = progress(fetch(positionAt(0, undefined), batches));
  expect(pieces.map(({ expectedEndOffset, highestEpoch }) => [expectedEndOffset, highestEpoch])).toEqual([
    [0, 4],
    [4, 5],
  ]);
  expect([...pieces[1]!.records]).toEqual([...batches[2]!]);
  expect(hasGaps).toBe(true);
  expect(nextFetch(position)).toEqual({ fetchOffset: 9, lastFetchedEpoch: 5 });
});

it("compares the last batch before it copies the next", () => {
  expect(nextFetch(restarted)).toEqual({ fetchOffset: 9, lastFetchedEpoch: -1 });
  const { pieces, hasGaps } = progress(fetch(restarted, [batch(8), batch(10)]));
  expect(pieces).toEqual([{ expectedEndOffset: 10, highestEpoch: 2, records: Uint8Array.from(batch(10)) }]);
  expect(hasGaps).toBe(false);
});

it.each([
  ["other records", batch(8, { value: 9 })],
  ["a later epoch", batch(8, { epoch: 3 })],
  ["other bounds", batch(9)],
])("stops if the source has %s there", (_what, other) => {
  expect(fetch(restarted, [other])).toMatchObject({ kind: "diverged" });
});

it("relies on the epochs if the source has compacted the last batch away", () => {
  const { position, pieces } = progress(fetch(restarted, [batch(20)]));
  expect([pieces, nextFetch(position)]).toEqual([[], { fetchOffset: 10, lastFetchedEpoch: 2 }]);
  expect(fetch(position, [], { divergingOffset: 6 })).toMatchObject({
    kind: "diverged",
    message: expect.stringContaining("6 to 9"),
  });
});

it("asks for its own end while the source's high watermark is lower", () => {
  const { position } = progress(fetch(restarted, [], { highWatermark: 9 }));
  expect(nextFetch(position).fetchOffset).toBe(10);
  expect(progress(fetch(position, [batch(10)]))).toMatchObject({ pieces: [], position: { step: "verify" } });
  expect(afterOutOfRange(position, { start: 0, end: 9 })).toMatchObject({ kind: "diverged" });
});

it("copies the batches before a message of an old format, and then names its offset", () => {
  const old = new Uint8Array(34).fill(1, 16, 17);
  const { pieces, position } = progress(fetch(positionAt(0, undefined), [batch(0), old]));
  expect(pieces).toHaveLength(1);
  expect(fetch(position, [old])).toMatchObject({
    kind: "unreadable",
    message: expect.stringMatching(/offset 2 .* v1/),
  });
});

it("begins at the source's log start offset, but never skips records after that", () => {
  const empty = positionAt(0, undefined);
  expect(nextFetch(progress(afterOutOfRange(empty, { start: 7, end: 9 })).position).fetchOffset).toBe(7);
  const [filler] = progress(afterOutOfRange(empty, { start: 7, end: 7 })).pieces;
  expect(readBatchHeader(filler!.records, 0)).toMatchObject({ baseOffset: 6, lastOffsetDelta: 0, recordCount: 0 });
  expect(nextFetch(progress(afterOutOfRange(restarted, { start: 10, end: 12 })).position).fetchOffset).toBe(10);
  expect(afterOutOfRange(restarted, { start: 11, end: 12 })).toMatchObject({ kind: "expired" });
});
