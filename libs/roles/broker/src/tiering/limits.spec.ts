import { systemClock } from "@moldau/timers";
import { ChunkMemory } from "./chunk-memory";
import { ByteQuota } from "./limits";
import { type Cacheable, ReadCache } from "./read-cache";

afterEach(() => jest.useRealTimers());

it("a quota spreads transfers over time, and a new rate applies to those that wait", async () => {
  jest.useFakeTimers({ now: 0 });
  let bytesPerSecond = 1_000;
  const quota = new ByteQuota({ ...systemClock, monotonicMs: Date.now }, () => bytesPerSecond);
  const begunMs: number[] = [];
  for (const bytes of [500, 500, 100_000, 1]) {
    void quota.spend(bytes, new AbortController().signal).then(() => begunMs.push(Date.now()));
  }
  await jest.advanceTimersByTimeAsync(10_500);
  bytesPerSecond = 2 ** 63;
  await jest.advanceTimersByTimeAsync(1_000);
  expect(begunMs).toEqual([0, 500, 1_000, 11_000]);
});

it("the cache stays within its limit, drops the least recently used value, and limits prefetching", async () => {
  const item = (key: string): Cacheable<string> => ({ key, download: async () => key, sizeOf: () => 40 });
  const cache = new ReadCache(() => 100);
  for (const key of ["a", "b", "a", "c"]) await cache.load(item(key));
  expect([cache.sizeBytes, ...["a", "b", "c"].map((key) => cache.get(item(key)))]).toEqual([80, "a", undefined, "c"]);

  for (const key of ["d", "e"]) cache.prefetch(item(key));
  await new Promise(setImmediate);
  expect(cache.hasRoomToPrefetch).toBe(false);
  cache.get(item("d"));
  expect(cache.hasRoomToPrefetch).toBe(true);
  expect([0, 1, 60_000].map((nowMs) => cache.prefetchBytesOf({}, nowMs))).toEqual([25, 12.5, 25]);
});

it("the memory of a chunk is reused only after the cache and all readers have released it", async () => {
  const memory = new ChunkMemory(10);
  const download = () => memory.fill(8, async (into) => new Uint8Array(into!, 0, 8));
  const first = await download();
  const [oneReader, otherReader] = [first.borrow(), first.borrow()];
  first.release();
  oneReader();
  oneReader();
  expect((await download()).bytes.buffer).not.toBe(first.bytes.buffer);
  otherReader();
  expect([first.isReleased, (await download()).bytes.buffer === first.bytes.buffer]).toEqual([true, true]);
  expect([5, 6, 10, 11].map((sizeBytes) => memory.occupiedBy(sizeBytes))).toEqual([5, 10, 10, 11]);
});
