import { compress } from "@moldau/compression";
import { buildBatch, Codec, readBatchHeader } from "@moldau/record-batch";
import * as fc from "fast-check";
import { batchOf, countOf, partOf, recordsOf, type SavedRecord } from "../format/saved-batches";
import { repack } from "./repack";

const at = { topic: "t", partition: 0 };
const EVERYTHING = { from: 0, to: Infinity };

async function repacked(batches: Uint8Array[], range = EVERYTHING, clean = (record: SavedRecord) => record) {
  async function* source() {
    yield await Promise.resolve(batches);
  }
  return Array.fromAsync(repack(source(), { at, ...range }, clean));
}

const recordOf = (offset: number, key: string, value = ""): SavedRecord => ({
  offset,
  timestampMs: 1,
  key: Buffer.from(key),
  value: Buffer.from(value),
  headers: [],
});

const bytes = fc.option(fc.uint8Array({ maxLength: 200 }));
const content = fc.record({
  gap: fc.nat(3),
  timestampMs: fc.oneof(fc.constant(-1), fc.nat(100), fc.integer({ min: 0, max: 2 ** 45 })),
  key: bytes,
  value: bytes,
  headers: fc.array(fc.record({ name: fc.string({ unit: "grapheme" }), value: bytes }), { maxLength: 2 }),
});
const logs = fc.array(fc.tuple(fc.array(content, { minLength: 1 }), fc.constantFrom(...Object.values(Codec))));

it("writes the same bytes as a batch that is built from the records of the range", async () => {
  await fc.assert(
    fc.asyncProperty(logs, fc.nat(30), fc.nat(200), async (log, from, length) => {
      let offset = -1;
      const parts = log.map(([records]) => records.map((each) => ({ ...each, offset: (offset += 1 + each.gap) })));
      const wanted = parts.flat().filter((each) => each.offset >= from && each.offset < from + length);
      const batches = parts.map((records, i) => batchOf(records, log[i]![1]));
      const saved = await repacked(batches, { from, to: from + length });
      if (wanted.length === 0) return expect(saved).toEqual([]);
      const times = wanted.map(({ timestampMs }) => timestampMs).filter((ms) => ms >= 0);
      const oldestTimestampMs = Math.min(Number.MAX_SAFE_INTEGER, ...times);
      expect(saved).toEqual([{ bytes: batchOf(wanted, Codec.lz4), oldestTimestampMs }]);

      const first = length % wanted.length;
      const renumbered = wanted.map((each, index) => ({ ...each, offset: index })).slice(first);
      const part = partOf(saved[0]!.bytes, { from: first, to: wanted.length });
      // The base offset is the broker's to set.
      expect(part.subarray(8)).toEqual(batchOf(renumbered, Codec.lz4).subarray(8));
    }),
    { seed: 1, numRuns: 50 },
  );
});

it("keeps the broker's time, and nothing of the producer", async () => {
  const producer = { producerId: 7, producerEpoch: 1, baseSequence: 3, transactional: true };
  const batch = buildBatch({
    records: [{ timestamp: 1 }],
    logAppendTimeMs: 9,
    ...producer,
    codec: Codec.gzip,
    compress,
  });
  const [saved] = await repacked([batch]);
  expect(readBatchHeader(saved!.bytes, 0)).toMatchObject({ attributes: Codec.lz4, producerId: -1, baseTimestamp: 9 });
});

it("begins a batch where the size or the distance of offsets requires it", async () => {
  const large = [0, 1, 2].map((offset) => recordOf(offset, "k", "v".repeat(200_000)));
  const saved = await repacked([batchOf(large, Codec.none), batchOf([recordOf(2 ** 32, "k")], Codec.none)]);
  expect(saved.map((each) => countOf(each.bytes))).toEqual([2, 1, 1]);
});

it("has only the records with Connect's keys cleaned", async () => {
  const records = ["connector-a", "connector", "task-a-0", "tusk-"].map((key, i) => recordOf(i, key, "-secret"));
  const clean = (record: SavedRecord) => ({ ...record, value: Buffer.from("clean") });
  const [saved] = await repacked([batchOf(records, Codec.zstd)], EVERYTHING, clean);
  expect(recordsOf(saved!.bytes).map(({ value }) => String(value))).toEqual(["clean", "-secret", "clean", "-secret"]);
});

it("names the batch that it cannot read", async () => {
  const batch = buildBatch({ baseOffset: 5, records: [{}], codec: Codec.lz4, compress: (_, plain) => plain });
  await expect(repacked([batch])).rejects.toThrow("t-0 at offset 5: lz4");
});
