import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { KafkaError, kafkaErrorName } from "@moldau/base";
import {
  buildBatch,
  type Compress,
  compressionCodec,
  patchBatch,
  readRecords,
  type RecordDraft,
} from "@moldau/record-batch";
import { compress, decompress } from "../index";
import { findInBatch, prepareForAppend, unpack, withUnpacked } from "./on-loop-or-worker";
import type { AppendWork } from "./batch-work";

const MB = 1024 * 1024;
const packed = [1, 2, 3, 4];
const rules: AppendWork["rules"] = {
  maxMessageBytes: 4 * MB,
  compacted: false,
  logAppendTime: false,
  timestampBeforeMaxMs: Infinity,
  timestampAfterMaxMs: Infinity,
  nowMs: 0,
};

function batchOf(codec: number, records: RecordDraft[]): Uint8Array {
  return buildBatch({ records, codec, compress });
}
/** One record of zeros: a few KB that decompress to megabytes. */
const bomb = (codec: number, bytes: number): Uint8Array =>
  batchOf(codec, [{ key: Buffer.from("k"), value: new Uint8Array(bytes), timestamp: 5 }]);

async function outcome(work: AppendWork): Promise<string> {
  const prepared = await prepareForAppend(work);
  return prepared.ok ? "taken" : `${kafkaErrorName(prepared.error)}: ${prepared.message}`;
}

describe.each(packed)("codec %i", (codec) => {
  const other = codec === 1 ? 4 : 1;

  it("compresses a large batch again in the worker, and a small one synchronously", async () => {
    const large = prepareForAppend({ bytes: bomb(codec, 3 * MB), rules, codec: other });
    expect(large).toBeInstanceOf(Promise);
    const prepared = await large;
    if (!prepared.ok) throw new Error(prepared.message);
    expect(compressionCodec(prepared.header.attributes)).toBe(other);
    const [record] = readRecords(prepared.bytes, 0, decompress);
    expect(record!.value).toHaveLength(3 * MB);
    expect(prepareForAppend({ bytes: bomb(codec, 1000), rules, codec: other })).toMatchObject({ ok: true });
  });

  it("reports a batch above the decompression limit as too large, not as corrupt", async () => {
    const bytes = bomb(codec, 9 * MB);
    const small = { ...rules, maxDecompressedBytes: 8 * MB };
    expect(await outcome({ bytes, rules: small, codec: other })).toMatch(/^MESSAGE_TOO_LARGE: .* more than 8388608 /);
    expect(await outcome({ bytes, rules: small })).toMatch(/^MESSAGE_TOO_LARGE/);
    // If it is stored uncompressed, it must not be larger than a message.
    expect(await outcome({ bytes, rules, codec: 0 })).toMatch(/^MESSAGE_TOO_LARGE: .* more than 4194304 /);
    expect(await outcome({ bytes, rules })).toBe("taken");
  });

  it("rejects a batch whose content is cut off, or in another codec", async () => {
    const records = [{ value: randomBytes(1000), timestamp: 5 }];
    const faults: Compress[] = [
      (id, plain) => compress(id, plain).subarray(0, 500),
      (_, plain) => compress(other, plain),
      (_, plain) => plain,
    ];
    for (const faulty of faults) {
      const bytes = buildBatch({ records, codec, compress: faulty });
      expect(await outcome({ bytes, rules })).toMatch(/^INVALID_RECORD: the batch cannot be decompressed/);
    }
  });

  it.each([1000, MB])("finds the maximum timestamp that a header lacks, in %i bytes", async (size) => {
    const bytes = bomb(codec, size);
    patchBatch(bytes, 0, { baseOffset: 0, partitionLeaderEpoch: -1, maxTimestamp: -1 });
    expect(await prepareForAppend({ bytes, rules })).toMatchObject({ ok: true, maxTimestamp: 5 });
  });

  it("refuses a record above the topic's limit, and decompresses no more than valid records can take", async () => {
    const work = { bytes: bomb(codec, 2 * MB), rules: { ...rules, maxRecordBytes: 2 * MB } };
    expect(await outcome(work)).toMatch(/^INVALID_RECORD: .*max.decompressed.message.bytes is 2097152$/);
    expect(await outcome({ ...work, rules: { ...rules, maxRecordBytes: 3 * MB } })).toBe("taken");
    const mixed = batchOf(codec, [{ value: new Uint8Array(10) }, { value: new Uint8Array(3000) }]);
    expect(await outcome({ bytes: mixed, rules: { ...rules, maxRecordBytes: 2000 } })).toMatch(
      /^INVALID_RECORD: record 1 takes 30\d\d bytes/,
    );
  });

  it("finds a record by its time in a large batch", async () => {
    const records = [5, 7, 9].map((timestamp) => ({ timestamp, value: new Uint8Array(MB) }));
    const bytes = batchOf(codec, records);
    const found = findInBatch({ bytes, timestamp: 6, startOffset: 0 });
    expect(found).toBeInstanceOf(Promise);
    expect(await found).toEqual({ timestamp: 7, offset: 1 });
    expect(await findInBatch({ bytes, timestamp: 0, largest: true, startOffset: 0 })).toEqual({
      timestamp: 9,
      offset: 2,
    });
    expect(await findInBatch({ bytes, timestamp: 10, startOffset: 0 })).toBeUndefined();
    const bounded = Promise.resolve(findInBatch({ bytes, timestamp: 6, startOffset: 0, maxBytes: 2 * MB }));
    await expect(bounded).rejects.toMatchObject({ code: KafkaError.MESSAGE_TOO_LARGE });
  });

  it("does not decompress a batch whose summary is within the rules, unless it changes the codec", async () => {
    const bytes = buildBatch({ records: [{ value: null, timestamp: 5 }], codec, compress: (_, plain) => plain });
    const summary = { sizeBytes: 7, leastTimestampDelta: 0, mostTimestampDelta: 0, hasAllKeys: false };
    expect(await outcome({ bytes, rules, summary })).toBe("taken");
    for (const work of [{ rules: { ...rules, compacted: true } }, { rules, codec: other }])
      expect(await outcome({ bytes, summary, ...work })).toMatch(/cannot be decompressed/);
  });

  it.each([100_000, 2 * MB])("frees %i unpacked bytes only when their reader has ended", async (size) => {
    const work = { codec, bytes: compress(codec, new Uint8Array(size)), maxBytes: size };
    const [records, length] = await withUnpacked(work, async (view) => {
      await new Promise(setImmediate);
      return [view, view.length] as const;
    });
    expect([length, records.length]).toEqual([size, 0]);
  });

  it("decompresses megabytes in the worker", async () => {
    const small = compress(codec, new Uint8Array(3 * MB));
    expect(await unpack(codec, small, 3 * MB)).toHaveLength(3 * MB);
    const bounded = Promise.resolve(unpack(codec, small, 3 * MB - 1));
    await expect(bounded).rejects.toMatchObject({ code: KafkaError.MESSAGE_TOO_LARGE });
  });
});

it.each([1, 4])("codec %i rejects a declared size above the limit before it decompresses", (codec) => {
  const bytes = compress(codec, Buffer.alloc(MB, "ab"));
  // The first block is now invalid, which only a decompression notices.
  bytes.fill(0xff, 10, 14);
  expect(() => decompress(codec, bytes, MB)).toThrow(expect.objectContaining({ code: KafkaError.CORRUPT_MESSAGE }));
  expect(() => decompress(codec, bytes, MB - 1)).toThrow(/more than 1048575 bytes/);
});

it("the worker's bundled program is up to date", () => {
  const { stderr, status } = spawnSync(process.execPath, [join(__dirname, "../../bundle-worker.mjs"), "--check"], {
    encoding: "utf8",
  });
  expect([status, stderr]).toEqual([0, ""]);
});
