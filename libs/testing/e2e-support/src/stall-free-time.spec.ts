import { readFile, stat } from "node:fs/promises";
import { performance as real } from "node:perf_hooks";
import { simulateDelay } from "./pauses";
import { useStallFreeTime } from "./stall-free-time";
import { until } from "./waiting";

const time = useStallFreeTime();

const block = (durationMs: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);

test("a limit does not expire while the process is blocked", async () => {
  const expire = jest.fn();
  const limit = setTimeout(expire, 50);
  const [startMs, wallMs] = [performance.now(), new Date().getTime()];
  block(100);
  await simulateDelay(1);
  clearTimeout(limit);
  expect(expire).not.toHaveBeenCalled();
  expect(Math.max(performance.now() - startMs, Date.now() - wallMs)).toBeLessThan(50);
});

test.each([
  ["readFile", () => readFile(__filename)],
  ["stat", () => stat(__filename)],
])("time stands still while calls of %s are pending", async (_name, fileCall) => {
  let isReading = true;
  const read = async () => {
    while (isReading) await fileCall();
  };
  const reading = Promise.all([read(), read()]);
  const [startMs, realStartMs] = [performance.now(), real.now()];
  for (let passedMs = 0; passedMs < 100; passedMs = real.now() - realStartMs) await fileCall();
  expect(performance.now() - startMs).toBeLessThan(50);
  isReading = false;
  await reading;
});

test("a loop that watches the clock ends", () => {
  const endMs = performance.now() + 20;
  let readings = 0;
  for (let nowMs = 0; nowMs < endMs; readings++) nowMs = performance.now();
  expect(readings).toBeGreaterThan(1);
});

test("timers fire in their order, and not before their time", async () => {
  const fired: string[] = [];
  const startMs = performance.now();
  for (const name of ["a", "b", "c"]) setTimeout(() => fired.push(name), 10);
  await simulateDelay(10);
  expect(fired).toEqual(["a", "b", "c"]);
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(10);
});

test("skipped time passes at once, and fires an interval only once", async () => {
  const work = jest.fn();
  const interval = setInterval(work, 60_000);
  time.skip(3_600_000);
  await simulateDelay(1);
  clearInterval(interval);
  expect(work).toHaveBeenCalledTimes(1);
});

test("timers that are due together fire in one iteration, with promise callbacks between them", async () => {
  const events: string[] = [];
  setTimeout(() => {
    setImmediate(() => events.push("next iteration"));
    queueMicrotask(() => events.push("microtask"));
  }, 60_000);
  setTimeout(() => events.push("second"), 60_001);
  setTimeout(() => events.push("third"), 60_002);
  time.skip(120_000);
  await until(() => events.length === 4);
  expect(events).toEqual(["microtask", "second", "third", "next iteration"]);
});
