import { deal } from "./deck";

it("deals each setting once in each pass, in other combinations", () => {
  const settings = [...Array(18).keys()];
  const pass = (first: number) => [0, 1, 2, 3, 4].map((hand) => deal(settings, { hand: first + hand, size: 4 }));
  for (const hands of [pass(0), pass(5)]) expect(hands.flat().sort((a, b) => a - b)).toEqual(settings);
  expect(pass(5)).not.toContainEqual(pass(0)[0]);
});
