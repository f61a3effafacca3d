import * as fc from "fast-check";
import { type AppendRules, buildBatch, computeBatchCrc, Layout, validateForAppend, validateSkimmed } from "./index";
import { writeInt32 } from "./integers";
import { skimRecords } from "./skim-records";

jest.mock("./skim-records", () => ({ skimRecords: jest.fn(jest.requireActual("./skim-records").skimRecords) }));

const nowMs = 1_800_000_000_000;
const field = fc.option(fc.constantFrom(0, 1, 2, 3, 63, 64).map((length) => new Uint8Array(length)));
const record = fc.record({
  key: field,
  value: field,
  headers: fc.array(fc.record({ key: fc.constant("h"), value: field }), { maxLength: 1 }),
  timestamp: fc.constantFrom(-1, ...[0, 1, -64, 9_000, -9_001, 2 ** 27 - 1, 2 ** 27].map((ms) => nowMs + ms)),
});
const limitMs = fc.constantFrom(9_000, Infinity);
const anyRules: fc.Arbitrary<AppendRules> = fc.record({
  maxMessageBytes: fc.constant(1e6),
  compacted: fc.boolean(),
  logAppendTime: fc.boolean(),
  timestampBeforeMaxMs: limitMs,
  timestampAfterMaxMs: limitMs,
  nowMs: fc.constant(nowMs),
});

it("reads varints of up to four bytes, and leaves wider ones to the cursor", () => {
  const batchOf = (...deltas: number[]) =>
    buildBatch({ records: deltas.map((ms) => ({ key: null, value: new Uint8Array(9_000), timestamp: nowMs + ms })) });
  expect(skimRecords(batchOf(0, -70, 2 ** 27 - 1), Layout.records, 3)).toMatchObject({
    leastTimestampDelta: -70,
    mostTimestampDelta: 2 ** 27 - 1,
    hasAllKeys: false,
  });
  expect(skimRecords(batchOf(0, 2 ** 27), Layout.records, 2)).toBeUndefined();
});

it("changes no verdict, for whole batches and for damaged ones with a right CRC", async () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 2, 3, 4, 0x7e, 0x80, 0xff)), { maxLength: 2 });
  await fc.assert(
    fc.property(fc.array(record, { minLength: 1, maxLength: 3 }), damage, anyRules, (records, changes, rules) => {
      const bytes = buildBatch({ records });
      for (const [at, byte] of changes) bytes[Layout.records + (at % (bytes.length - Layout.records))] = byte;
      writeInt32(bytes, Layout.crc, computeBatchCrc(bytes, 0, { sizeBytes: bytes.length }));
      const quick = validateForAppend(bytes, rules);
      jest.mocked(skimRecords).mockReturnValueOnce(undefined);
      expect(quick).toEqual(validateForAppend(bytes, rules));
    }),
    { numRuns: 3_000 },
  );
  expect(jest.mocked(skimRecords).mock.results.filter(({ value }) => value !== undefined).length).toBeGreaterThan(300);
});

it("gives a summary the verdict of the records, or none", async () => {
  const maxBytes = fc.constantFrom(undefined, 70, 140);
  const limits = fc.record({ maxDecompressedBytes: maxBytes, maxRecordBytes: maxBytes });
  const batch = fc.tuple(fc.array(record, { minLength: 1, maxLength: 3 }), fc.constantFrom(undefined, 10, 20, 40, 64));
  const decompress = (_codec: number, body: Uint8Array, max: number) => {
    if (body.length > max) throw new Error("too large");
    return body;
  };
  let accepted = 0;
  await fc.assert(
    fc.property(batch, fc.boolean(), anyRules, limits, ([records, damagedAt], fixesCrc, others, sizes) => {
      const rules = { ...others, ...sizes };
      const bytes = buildBatch({ records, codec: 1, compress: (_codec, plain) => plain });
      if (damagedAt !== undefined) bytes[damagedAt]! ^= 1;
      if (fixesCrc) writeInt32(bytes, Layout.crc, computeBatchCrc(bytes, 0, { sizeBytes: bytes.length }));
      const summary = skimRecords(bytes, Layout.records, records.length);
      const verdict = summary && validateSkimmed(bytes, rules, summary);
      if (verdict === undefined) return;
      if (verdict.ok) accepted++;
      jest.mocked(skimRecords).mockReturnValueOnce(undefined);
      expect(verdict).toEqual(validateForAppend(bytes, rules, decompress));
      jest.mocked(skimRecords).mockReset().mockImplementation(jest.requireActual("./skim-records").skimRecords);
    }),
    { numRuns: 3_000 },
  );
  expect(accepted).toBeGreaterThan(50);
});
