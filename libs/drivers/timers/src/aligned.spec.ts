import { alignedDelayMs, repeatAligned } from "./aligned";

beforeEach(() => jest.useFakeTimers({ now: 10_130 }));
afterEach(() => jest.useRealTimers());

it("a timer that fires slightly early does not end the same period twice", () => {
  expect([0, 400, 999, 1_001].map((nowMs) => alignedDelayMs(1_000, nowMs))).toEqual([1_000, 600, 1_001, 999]);
});

it("repetitions run at the same times, whenever they were started", () => {
  const calls: string[] = [];
  const start = (periodMs: number) => repeatAligned(periodMs, (period) => calls.push(`${Date.now()}: ${period}`));
  const slow = start(1_000);
  jest.advanceTimersByTime(77);
  const fast = start(500);
  jest.advanceTimersByTime(900);
  expect(calls.sort()).toEqual(["10500: 21", "11000: 11", "11000: 22"]);
  slow.stop();
  fast.stop();
  expect(jest.getTimerCount()).toBe(0);
});

it("setting the wall clock changes no interval, and the work may stop the repetition", () => {
  const times: number[] = [];
  const repetition = repeatAligned(1_000, () => {
    jest.setSystemTime(Date.now() - 5_300);
    if (times.push(performance.now()) === 3) repetition.stop();
  });
  jest.advanceTimersByTime(10_000);
  expect(times).toEqual([870, 1_870, 2_870]);
});
