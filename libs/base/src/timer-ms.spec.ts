import { TIMER_MS_MAX, timerMs } from "./timer-ms";

it("keeps valid delays, and shortens those that would fire at once", () => {
  expect([0, 1.5, TIMER_MS_MAX].map(timerMs)).toEqual([0, 1.5, TIMER_MS_MAX]);
  expect([TIMER_MS_MAX + 1, Number(2n ** 63n - 1n), Infinity].map(timerMs)).toEqual(Array(3).fill(TIMER_MS_MAX));
});

it("turns the time until a passed deadline into no delay", () => {
  expect([-0.5, -Infinity].map(timerMs)).toEqual([0, 0]);
});

it("matches the limit of this Node's timers", async () => {
  let early = false;
  const longest = setTimeout(() => (early = true), timerMs(Infinity));
  // eslint-disable-next-line tests/no-sleep -- The timer itself is under test.
  await new Promise((resolve) => setTimeout(resolve, TIMER_MS_MAX + 1)); // Node warns of it on standard error
  clearTimeout(longest);
  expect(early).toBe(false);
});
