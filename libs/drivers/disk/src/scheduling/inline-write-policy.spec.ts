import { readDirtyPages, InlineWritePolicy } from "./inline-write-policy";

const room = { dirty: 100, backgroundLimit: 1000, limit: 2000 };

it("writes nothing synchronously before it knows the page cache's state, and never large writes", () => {
  const pace = new InlineWritePolicy();
  expect(pace.mayWriteNow(100, 0)).toBe(false);
  pace.observe(room);
  expect(pace.mayWriteNow(100, 0)).toBe(true);
  expect(pace.mayWriteNow(384 * 1024, 0)).toBe(true);
  expect(pace.mayWriteNow(384 * 1024 + 1, 0)).toBe(false);
});

it("stops well before the kernel makes writers wait, and resumes", () => {
  const pace = new InlineWritePolicy();
  pace.observe({ ...room, dirty: 899 });
  expect(pace.mayWriteNow(100, 0)).toBe(true);
  pace.observe({ ...room, dirty: 900 });
  expect(pace.mayWriteNow(100, 0)).toBe(false);
  pace.observe(room);
  expect(pace.mayWriteNow(100, 0)).toBe(true);
});

it("pauses after a slow write, twice as long after the next one, and starts again later", () => {
  const pace = new InlineWritePolicy();
  pace.observe(undefined);
  let nowMs = 0;
  const restAfterSlow = (): number => {
    pace.took(25, 100, nowMs);
    const from = nowMs;
    while (!pace.mayWriteNow(100, nowMs)) nowMs += 100;
    return nowMs - from;
  };
  expect(restAfterSlow()).toBe(1000);
  expect(restAfterSlow()).toBe(2000);
  for (let i = 0; i < 10; i++) restAfterSlow();
  expect(restAfterSlow()).toBe(60_000);
  nowMs += 200_000;
  expect(restAfterSlow()).toBe(1000);
  pace.took(19, 100, nowMs);
  expect(pace.mayWriteNow(100, nowMs)).toBe(true);
});

it.each([
  { delaysMs: [60], goesOn: true },
  { delaysMs: [60, 0.03, 25], goesOn: false },
  { delaysMs: [150], goesOn: false },
])("tells a preempted thread from a slow disk: $delaysMs ms after many quick writes", ({ delaysMs, goesOn }) => {
  const pace = new InlineWritePolicy();
  pace.observe(undefined);
  for (let i = 0; i < 100; i++) pace.took(0.03, 100, 0);
  for (const delayMs of delaysMs) pace.took(delayMs, 100, 0);
  expect(pace.mayWriteNow(100, 1)).toBe(goesOn);
});

it("uses the thread pool while copies are slow, and probes", () => {
  const pace = new InlineWritePolicy();
  pace.observe(undefined);
  const [block, dearMs, cheapMs] = [64 * 1024, 0.8, 0.03];
  // A single interrupted copy does not change the decision.
  pace.took(cheapMs, block, 0);
  pace.took(5, block, 0);
  expect(pace.mayWriteNow(block, 0)).toBe(true);
  for (let i = 0; i < 3; i++) pace.took(dearMs, block, 100);
  expect(pace.mayWriteNow(block, 101)).toBe(false);
  // Small writes are cheaper synchronously even then, and do not show the cost per byte.
  expect(pace.mayWriteNow(4 * 1024, 101)).toBe(true);
  pace.took(0.02, 4 * 1024, 101);
  expect(pace.mayWriteNow(block, 102)).toBe(false);
  let nowMs = 102;
  let probes = 0;
  while (nowMs < 1_000) {
    if (!pace.mayWriteNow(block, nowMs)) nowMs++;
    else if (++probes === 20) break;
    else pace.took(probes < 5 ? dearMs : cheapMs, block, nowMs);
  }
  // Four expensive probes and a few cheap ones, 25 ms apart; then writes are synchronous again.
  expect(probes).toBe(20);
  expect(nowMs).toBeGreaterThan(150);
  expect(nowMs).toBeLessThan(400);
});

it("reads the kernel's counters", () => {
  const vmstat =
    "nr_free_pages 1\nnr_dirty 59065\nnr_writeback 7\nnr_writeback_temp 3\nnr_dirty_threshold 973251\nnr_dirty_background_threshold 486031\n";
  expect(readDirtyPages(vmstat)).toEqual({ dirty: 59072, backgroundLimit: 486031, limit: 973251 });
  expect(readDirtyPages("nr_dirty 5\n")).toBeUndefined();
  expect(readDirtyPages("")).toBeUndefined();
});
