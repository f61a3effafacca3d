import { median, ratioOf } from "./statistics";

describe("median", () => {
  test("of an odd number of values is the middle one, for any order", () => expect(median([9, 1, 4])).toBe(4));
  test("of an even number of values is the mean of the two middle ones", () => expect(median([10, 1, 4, 2])).toBe(3));
  test("of no values is NaN", () => expect(median([])).toBeNaN());
});

describe("ratioOf", () => {
  test("divides round by round, so that a slow round affects both sides", () => {
    // The ratio of the medians would be 100 / 50, which reflects the machine and not the systems.
    const ours = new Map([
      [1, 100],
      [2, 10],
      [3, 400],
    ]);
    const theirs = new Map([
      [1, 50],
      [2, 10],
      [3, 100],
    ]);
    expect(ratioOf(ours, theirs)).toEqual({ median: 2, low: 1, high: 4, pairs: 3 });
  });

  test("skips rounds with a missing value, and division by zero", () => {
    expect(
      ratioOf(
        new Map([
          [1, 3],
          [2, 8],
          [3, 5],
        ]),
        new Map([
          [2, 4],
          [3, 0],
        ]),
      ),
    ).toEqual({ median: 2, low: 2, high: 2, pairs: 1 });
    expect(ratioOf(new Map([[1, 3]]), new Map())).toBeUndefined();
  });
});
