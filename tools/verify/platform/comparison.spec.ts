import { Comparison } from "./comparison";

const expected = [
  { line: "1 12.50", isDue: true },
  { line: "2 3.20", isDue: true },
  { line: "3 7.00", isDue: false },
];
const right = ["2 3.20", "1 12.50"];

describe.each([false, true])("with a replay: %s", (mayRepeat) => {
  it.each([
    ["accepts any order", right, []],
    ["accepts a row that is not due yet", [...right, "3 7.00"], []],
    ["rejects a missing row", ["1 12.50"], ["missing 2 3.20"]],
    ["rejects an invented row", [...right, "4 1.00"], ["unexpected 4 1.00"]],
    ["rejects an altered row", ["1 12.5", "2 3.20"], ["missing 1 12.50", "unexpected 1 12.5"]],
    ["rejects an altered row that is not due yet", [...right, "3 7.01"], ["unexpected 3 7.01"]],
  ])("%s", (_name, actual, differences) => {
    expect(new Comparison().differences(expected, actual, mayRepeat)).toEqual(differences);
  });
});

it("excuses only the repetitions that have arisen in a replay", () => {
  const comparison = new Comparison();
  const replayed = [...right, "1 12.50"];
  expect(comparison.differences(expected, replayed)).toEqual(["repeated 1 12.50"]);
  expect(comparison.differences(expected, replayed, true)).toEqual([]);
  comparison.accept(replayed);
  expect(comparison.differences(expected, replayed)).toEqual([]);
  for (const line of right) expect(comparison.differences(expected, [...replayed, line])).toEqual([`repeated ${line}`]);
});

it("excuses one late repetition of a row that has arrived during a fault", () => {
  const comparison = new Comparison();
  comparison.accept(["1 12.50"]);
  comparison.accept(right, true);
  expect(comparison.differences(expected, [...right, ...right])).toEqual(["repeated 1 12.50"]);
  expect(comparison.differences(expected, [...right, "2 3.20", "2 3.20"])).toEqual(["repeated 2 3.20"]);
});

it("counts equal rows", () => {
  const twice = [...expected, expected[0]!];
  expect(new Comparison().differences(twice, right)).toEqual(["missing 1 12.50"]);
  expect(new Comparison().differences(twice, [...right, "1 12.50"])).toEqual([]);
});
