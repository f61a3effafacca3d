import { gunzipSync, gzipSync } from "node:zlib";
import { buildBatch, patchBatch } from "@moldau/record-batch";
import { batchCodecs } from "../batch-codecs";
import { defaultLogConfig } from "../log/log-config";
import type { PartitionLog } from "../log/partition-log";
import { partsOf } from "../log/parts";
import { createLog, openStore } from "../testing/harness";

const NOW = 1_700_000_000_000;

async function openLog() {
  const decompress = jest.fn((_codec: number, bytes: Uint8Array) => gunzipSync(bytes));
  const { store, disk } = await openStore({ batches: batchCodecs({ decompress }) });
  onTestEnd = () => store.close();
  return { log: await createLog(store, { ...defaultLogConfig, segmentBytes: 1_000_000 }), decompress, disk };
}

let onTestEnd: () => Promise<void>;
afterEach(() => onTestEnd());

/** Appends a batch of 40 KB with two records. Like one of Sarama that was not validated, it may lack its maximum timestamp. */
async function put(log: PartitionLog, timestamp: number, { hasMax = false } = {}): Promise<void> {
  const bytes = buildBatch({
    records: [timestamp, timestamp + 5].map((each) => ({ value: new Uint8Array(20_000), timestamp: each })),
    codec: 1,
    compress: (_codec, plain) => gzipSync(plain, { level: 0 }),
  });
  patchBatch(bytes, 0, { baseOffset: log.logEndOffset, partitionLeaderEpoch: 0, ...(!hasMax && { maxTimestamp: -1 }) });
  await log.append(partsOf(bytes));
}

it.each<[string, (batch: number) => boolean]>([
  ["all batches", () => false],
  ["every seventh batch", (batch) => batch % 7 !== 3],
  ["the older batches", (batch) => batch > 40],
  ["the newer batches", (batch) => batch < 30],
])("finds every record if %s lack their maximum timestamp", async (_which, hasMax) => {
  const { log } = await openLog();
  // Three segments, with timestamps that are out of order by up to three batches.
  const firsts = Array.from({ length: 60 }, (_, batch) => NOW + 10 * batch + ((batch * 17) % 31));
  for (const [batch, timestamp] of firsts.entries()) await put(log, timestamp, { hasMax: hasMax(batch) });
  const timestamps = firsts.flatMap((first) => [first, first + 5]);
  for (const wanted of [...timestamps, NOW + 1_000]) {
    const found = await log.offsetForTimestamp(wanted);
    expect([wanted, found?.offset ?? -1]).toEqual([wanted, timestamps.findIndex((each) => each >= wanted)]);
  }
  expect((await log.maxTimestampOffset())?.offset).toBe(timestamps.indexOf(Math.max(...timestamps)));
});

it("decompresses those batches once, and again after a truncation", async () => {
  const { log, decompress } = await openLog();
  for (let batch = 0; batch < 40; batch++) await put(log, NOW + batch);
  expect(await log.offsetForTimestamp(NOW + 100)).toBeUndefined();
  expect(await log.offsetForTimestamp(NOW + 200)).toBeUndefined();
  expect(decompress).toHaveBeenCalledTimes(40);
  await log.truncateTo(78);
  await put(log, NOW + 300);
  expect(await log.offsetForTimestamp(NOW + 200)).toMatchObject({ offset: 78 });
});

it("reads only samples of a log whose headers are right", async () => {
  const { log, decompress, disk } = await openLog();
  for (let batch = 0; batch < 240; batch++) await put(log, NOW + 10 * batch, { hasMax: true });
  const before = disk.counts.get("read") ?? 0;
  expect(await log.offsetForTimestamp(NOW + 2_390)).toMatchObject({ offset: 478 });
  expect(decompress).toHaveBeenCalledTimes(1);
  // The log has 40 blocks in 10 segments.
  expect(disk.counts.get("read")! - before).toBeLessThan(40);
});
