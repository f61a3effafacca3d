import { partitionOfKey } from "@moldau/base";
import { buildBatch, type RecordDraft } from "@moldau/record-batch";
import * as fc from "fast-check";
import { BatchMemory } from "./batch-memory";
import { isPlain, PackedRecords, partitionOfPlainKey } from "./packed-records";
import { readRecord } from "./read-record";

const bytes = fc.uint8Array({ maxLength: 300, size: "max" });
const text = fc.oneof(fc.string({ maxLength: 60, size: "max" }), fc.string({ unit: "binary" }), fc.constant("\ud800"));
const data = fc.oneof(text, bytes, fc.constant(null));
const headers = fc.array(fc.record({ name: text, value: fc.option(bytes) }), { maxLength: 2 });
const record = fc.record({
  topic: fc.constant("t"),
  timestampMs: fc.integer({ min: 0, max: 2 ** 45 }),
  key: data,
  value: data,
  headers,
});
const listener = { onAcknowledged: () => undefined, onFailed: () => undefined };

test("packed records have the bytes and partitions of single ones, and can be unpacked", async () => {
  const memory = new BatchMemory();
  const property = fc.property(fc.array(record, { minLength: 1, maxLength: 80, size: "max" }), (records) => {
    let unpacked: readonly RecordDraft[] = [];
    const packed = new PackedRecords("t", 0, 0, memory, {
      acknowledged: () => undefined,
      unpacked(_packed, drafts) {
        unpacked = drafts;
        return [];
      },
    });
    for (const each of records) packed.add(each, listener, Infinity);
    const expected = buildBatch({ records: records.map((each) => readRecord(each).draft), producerId: 7 });
    const encoded = packed.encode({ producerId: 7 });
    packed.unpack();
    expect(records.every(isPlain)).toBe(true);
    expect(Buffer.compare(encoded, expected)).toBe(0);
    expect(Buffer.compare(buildBatch({ records: unpacked, producerId: 7 }), expected)).toBe(0);
    const keys = records.flatMap(({ key }) => (key === null ? [] : [key]));
    expect(keys.map((key) => partitionOfPlainKey(key, 97))).toEqual(
      keys.map((key) => partitionOfKey(Buffer.from(key), 97)),
    );
  });
  await fc.assert(property, { numRuns: 30 });
});
