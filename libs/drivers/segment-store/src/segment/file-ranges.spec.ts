import type { MemoryDisk } from "@moldau/memory-disk";
import { batchesOf } from "@moldau/record-batch";
import * as fc from "fast-check";
import { defaultLogConfig } from "../log/log-config";
import type { ReadResult } from "./read-result";
import type { ReadRequest } from "../log/log-reads";
import type { PartitionLog } from "../log/partition-log";
import { appendOne, createLog, openStore, TOPIC_ID, type TestStore } from "../testing/harness";

const KB = 1024;
const config = { ...defaultLogConfig, segmentBytes: 2_000 * KB, indexIntervalBytes: 4 * KB };

/** A log whose files are in the page cache; the tail cache is off. */
async function filled(
  sizes: readonly number[],
  segmentBytes = config.segmentBytes,
): Promise<TestStore & { log: PartitionLog }> {
  const opened = await openStore({ tailCacheBytes: 0 });
  opened.disk.isAtOnce = () => true;
  const log = await createLog(opened.store, { ...config, segmentBytes });
  for (const valueBytes of sizes) await appendOne(log, { valueBytes });
  return { ...opened, log };
}

const request = (more: Partial<ReadRequest> & { fetchOffset: number }): ReadRequest => ({
  maxBytes: 1_000 * KB,
  upToOffset: Infinity,
  atLeastOne: true,
  acceptsFileRanges: true,
  ...more,
});

async function bytesOf(disk: MemoryDisk, { chunks, inFile }: ReadResult): Promise<Buffer> {
  if (inFile === undefined) return Buffer.concat(chunks);
  const bytes = Buffer.alloc(inFile.length);
  expect(await disk.read(inFile.descriptor, bytes, inFile.position)).toBe(inFile.length);
  return bytes;
}

/** Everything that a sequential reader gets, and how much of it as ranges of files. */
async function readThrough(
  log: PartitionLog,
  disk: MemoryDisk,
  more: Partial<ReadRequest> = {},
): Promise<{ bytes: Buffer; inFiles: number[] }> {
  const all: Buffer[] = [];
  const inFiles: number[] = [];
  for (let at = log.logStartOffset; at < Math.min(log.writtenOffset, more.upToOffset ?? Infinity);) {
    const read = await log.read(request({ fetchOffset: at, ...more }));
    if (read.sizeBytes === 0) break;
    const bytes = await bytesOf(disk, read);
    expect(bytes.length).toBe(read.sizeBytes);
    const headers = [...batchesOf(bytes)].map(({ header }) => header);
    expect(headers[0]!.baseOffset).toBe(read.baseOffset);
    expect(headers.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)).toBe(bytes.length);
    const { baseOffset, lastOffsetDelta } = headers.at(-1)!;
    at = baseOffset + lastOffsetDelta + 1;
    expect(read.nextOffset).toBe(at);
    if (read.inFile !== undefined) inFiles.push(read.sizeBytes);
    all.push(bytes);
    read.release();
  }
  return { bytes: Buffer.concat(all), inFiles };
}

it("returns whole batches as ranges of files to a sequential reader, with the same bytes as reads into memory", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 90_000 }), { minLength: 1, maxLength: 60 }),
      fc.integer({ min: 200, max: 3_000 }),
      fc.integer({ min: 1, max: 2_000 }),
      fc.double({ min: 0, max: 1, noNaN: true }),
      async (sizes, segmentKb, maxKb, upTo) => {
        const { log, disk, store } = await filled(sizes, segmentKb * KB);
        const more = { maxBytes: maxKb * KB, upToOffset: Math.ceil(upTo * log.logEndOffset) };
        const [inMemory, either] = [
          await readThrough(log, disk, { ...more, acceptsFileRanges: false }),
          await readThrough(log, disk, more),
        ];
        expect(inMemory.inFiles).toEqual([]);
        expect(either.bytes.equals(inMemory.bytes)).toBe(true);
        for (const sizeBytes of either.inFiles) {
          expect(sizeBytes).toBeGreaterThanOrEqual(128 * KB);
          expect(sizeBytes).toBeLessThanOrEqual(more.maxBytes);
        }
        await store.close();
      },
    ),
    { numRuns: 60 },
  );
});

const sixty = Array.from({ length: 60 }, () => 60_000);

it.each([
  ["many batches in a read", sixty],
  ["one batch in a read", Array<number>(4).fill(900_000)],
])("returns ranges for all of a log with %s", async (_what, sizes) => {
  const { log, disk, store } = await filled(sizes, 10_000 * KB);
  const { bytes, inFiles } = await readThrough(log, disk);
  expect(inFiles.reduce((sum, sizeBytes) => sum + sizeBytes, 0)).toBe(bytes.length);
  await store.close();
});

it("ends a range below the bound of the reader, wherever that lies", async () => {
  const { log, store } = await filled(sixty.slice(50));
  for (let upToOffset = 1; upToOffset <= log.logEndOffset; upToOffset++) {
    // First with room for the batch at the bound and hardly more, then for all.
    const read = await log.read(request({ fetchOffset: 0, upToOffset, maxBytes: (upToOffset + 1) * 60_000 + 10_000 }));
    const withRoom = await log.read(request({ fetchOffset: 0, upToOffset }));
    expect([read.nextOffset, withRoom.nextOffset]).toEqual([upToOffset, upToOffset]);
  }
  await store.close();
});

it("begins a range with the wanted batch, wherever a reader begins", async () => {
  const { log, disk, store } = await filled([100, 3_000, 60_000, 100, 100, 100, 100, ...sixty.slice(40)]);
  const begun: boolean[] = [];
  for (let fetchOffset = 8; fetchOffset >= 0; fetchOffset--) {
    const read = await log.read(request({ fetchOffset }));
    const expected = Buffer.concat((await log.read(request({ fetchOffset, acceptsFileRanges: false }))).chunks);
    expect((await bytesOf(disk, read)).subarray(0, 500 * KB).equals(expected.subarray(0, 500 * KB))).toBe(true);
    begun.push(read.inFile !== undefined);
  }
  expect(new Set(begun)).toEqual(new Set([true, false]));
  await store.close();
});

it("reads into memory if the bytes may not be in the page cache, or the reader does not accept ranges", async () => {
  const { log, disk, store } = await filled(sixty);
  expect((await readThrough(log, disk, { acceptsFileRanges: false })).inFiles).toEqual([]);
  disk.isCached = () => false;
  expect((await readThrough(log, disk)).inFiles).toEqual([]);
  await store.close();
});

it("keeps a lent file open until its release, even if the log is deleted", async () => {
  const { log, disk, store, clock } = await filled(sixty);
  const lent = await log.read(request({ fetchOffset: 0 }));
  const expected = await log.read(request({ fetchOffset: 0, acceptsFileRanges: false }));
  expect(lent.inFile).toBeDefined();
  await store.deleteLog(TOPIC_ID, 0);
  clock.ms += 10 * 60_000;
  expect((await bytesOf(disk, lent)).equals(Buffer.concat(expected.chunks).subarray(0, lent.sizeBytes))).toBe(true);
  lent.release();
  // A second call does nothing: another file may have the descriptor by now.
  lent.release();
  await store.close();
  await expect(disk.read(lent.inFile!.descriptor, new Uint8Array(1), 0)).rejects.toMatchObject({ code: "EBADF" });
});

it("limits the number of lent files, and reads into memory beyond it", async () => {
  const { log, store } = await filled(sixty);
  const lent: ReadResult[] = [];
  for (let i = 0; i < 257; i++) lent.push(await log.read(request({ fetchOffset: 0 })));
  expect(lent.map(({ inFile }) => inFile !== undefined)).toEqual([...Array<boolean>(256).fill(true), false]);
  lent[7]!.release();
  expect((await log.read(request({ fetchOffset: 0 }))).inFile).toBeDefined();
  await store.close();
});

it("reads into memory if the index does not match the batches", async () => {
  const { log, disk, store } = await filled(sixty);
  const { inFile } = await log.read(request({ fetchOffset: 0 }));
  const path = "/data/orders-0/00000000000000000000.log";
  // The header after the range is not the indexed batch any more.
  disk.contentOf(path).writeBigInt64BE(1_000n, inFile!.position + inFile!.length);
  expect((await log.read(request({ fetchOffset: 0 }))).inFile).toBeUndefined();
  await store.close();
});
