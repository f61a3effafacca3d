import { backoffMs } from "./backoff";

const backoff = { firstMs: 100, maxMs: 1000 };

it("grows to the maximum, and stays there", () => {
  expect([0, 1, 3, 4, 5000].map((retries) => backoffMs(backoff, retries, 0))).toEqual([100, 200, 800, 1000, 1000]);
  expect(backoffMs({ ...backoff, factor: 3 }, 2, 0)).toBe(900);
});

it("keeps its jitter at the maximum", () => {
  expect([0, 0.5, 0.9999].map((random) => backoffMs(backoff, 50, random))).toEqual([1000, 900, 800]);
});

it("never pauses if the first pause is 0", () => {
  expect(backoffMs({ ...backoff, firstMs: 0 }, 5000, 0.5)).toBe(0);
});
