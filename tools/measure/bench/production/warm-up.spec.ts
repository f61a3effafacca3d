import { isWarm } from "./warm-up";

const roundsOf = (costs: number[], compilerShare?: number) => costs.map((totalUs) => ({ totalUs, compilerShare }));
const SETTLED = [900, 700, 500, 400, 400, 405, 398, 402, 399];

it("counts a system as warm when its cost has stopped falling", () => {
  expect(isWarm(roundsOf(SETTLED))).toBe(true);
  expect(isWarm(roundsOf([900, 800, 700, 640, 580, 520, 470, 420, 380]))).toBe(false);
});

it("does not trust a cost that stands still in the first rounds", () => {
  expect(isWarm(roundsOf([900, 900, 900]))).toBe(false);
});

it("waits for compilers that can be measured", () => {
  expect(isWarm(roundsOf(SETTLED, 0.3))).toBe(false);
  expect(isWarm(roundsOf(SETTLED, 0.01))).toBe(true);
});
