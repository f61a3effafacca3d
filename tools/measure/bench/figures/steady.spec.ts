import { standsStill } from "./steady";

const runsUntilStill = (costs: number[]) => costs.findIndex((_, i) => standsStill(costs.slice(0, i + 1))) + 1;

test("a warm system needs three runs", () => {
  expect(runsUntilStill([2, 2.1, 1.95, 2])).toBe(3);
});

test("one disturbed run does not end the warm-up, and a long fall needs more confirmation", () => {
  expect(runsUntilStill([9, 6, 7, 4, 3, 3, 2.95, 3.1, 3])).toBe(8);
});

test("a cost that keeps falling never stands still", () => {
  expect(runsUntilStill(Array.from({ length: 15 }, (_, i) => 0.96 ** i))).toBe(0);
});
