import { SourceWatch } from "./source-watch";

it("measures the lag from the last time at which the source had nothing more", () => {
  const watch = new SourceWatch(0);
  watch.report(10, 1_000);
  watch.report(20, 2_000);
  watch.report(30, 3_000);
  expect(watch.lagMs(5, 3_500)).toBe(3_500);
  expect(watch.lagMs(25, 3_500)).toBe(1_500);
  expect(watch.lagMs(30, 3_500)).toBe(0);
  expect(watch.watchedMs(30)).toBe(3_000);
  // The source has stopped responding.
  expect(watch.lagMs(30, 63_000)).toBe(60_000);
});

it("counts a batch without a producer id as foreign unless a gateway claims it", () => {
  const watch = new SourceWatch(0);
  watch.noteAnonymous(4, 100);
  watch.claim(4);
  expect(watch.writers(10_000)).toEqual([]);
  watch.noteAnonymous(5, 10_000);
  expect(watch.writers(10_001)).toEqual([]);
  expect(watch.unclaimedAgeMs(10_001)).toBe(1);
  expect(watch.unclaimedAgeMs(20_000)).toBe(-1);
  expect(watch.writers(20_000)).toEqual([{ producerId: -1, isTransactional: false, atMs: 10_000 }]);
});

it("keeps only the latest writers", () => {
  const watch = new SourceWatch(0);
  for (let producerId = 0; producerId < 100; producerId++)
    watch.noteForeign({ producerId, isTransactional: false, atMs: 1 });
  expect(watch.writers(1).map(({ producerId }) => producerId)).toEqual([92, 93, 94, 95, 96, 97, 98, 99]);
});

it("gives up on a reader's offset only after a later report", () => {
  const watch = new SourceWatch(0);
  watch.report(10, 0);
  expect([watch.mayReach(15, 100), watch.mayReach(15, 5_000)]).toEqual([true, true]);
  watch.report(12, 5_000);
  expect([watch.mayReach(15, 5_100), watch.mayReach(12, 5_100)]).toEqual([false, true]);
});

it("keeps the rate between the batches of a limited mirror, until it has caught up", () => {
  const watch = new SourceWatch(0);
  watch.report(10, 0);
  watch.noteBytes(500_000, 10_000);
  expect(watch.bytesPerSecond(19_000)).toBe(50_000);
  watch.completeMs(10);
  expect(watch.bytesPerSecond(19_000)).toBe(0);
});
