import { ByteQuota, Slots } from "./limits";
import { type Cacheable, ReadCache } from "./read-cache";

afterEach(() => jest.useRealTimers());

it("a quota spreads transfers over time, and a new rate applies to those that wait", async () => {
  jest.useFakeTimers({ now: 0 });
  let bytesPerSecond = 1_000;
  const quota = new ByteQuota({ nowMs: Date.now, monotonicMs: Date.now }, () => bytesPerSecond);
  const begunMs: number[] = [];
  for (const bytes of [500, 500, 100_000, 1]) {
    void quota.spend(bytes, new AbortController().signal).then(() => begunMs.push(Date.now()));
  }
  await jest.advanceTimersByTimeAsync(10_500);
  bytesPerSecond = 2 ** 63;
  await jest.advanceTimersByTimeAsync(1_000);
  expect(begunMs).toEqual([0, 500, 1_000, 11_000]);
});

it("slots limit concurrent work, also after failures", async () => {
  const slots = new Slots(() => 2);
  let [running, most] = [0, 0];
  const work = async () => {
    most = Math.max(most, ++running);
    await Promise.resolve();
    running--;
    throw new Error("failed");
  };
  await Promise.allSettled(Array.from({ length: 7 }, () => slots.run(work)));
  expect([most, slots.hasFree]).toEqual([2, true]);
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
