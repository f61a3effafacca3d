import { anomalyOf, differenceOf } from "./oracle";

const [A, B] = [
  ["a", "9007199254740993.50"],
  [null, "2"],
];

it("accepts another order and other trailing zeros", () => {
  expect(differenceOf({ results: { topic: [[null, "2.0"], A] }, reports: [] }, [A, B])).toBeUndefined();
});

it.each([
  ["missing", [A]],
  ["invented", [A, B, ["c", "3"]]],
  ["altered", [["a", "9007199254740993.51"], B]],
  ["repeated", [A, B, B]],
])("rejects a %s row, also with a warning", (_kind, store) => {
  expect(differenceOf({ results: { topic: [A, B], store }, reports: ["overflow"] }, [A, B])).toMatch(/^store/);
});

it("rejects a warning about a right result", () => {
  expect(differenceOf({ results: { topic: [A] }, reports: ["overflow"] }, [A])).toContain("without a cause");
});

it.each<[string, Record<string, number>[], string | undefined]>([
  ["accepts skipped and repeated commits", [{ A: 1, B: 1 }, { A: 1 }, { A: 3, B: 2 }], undefined],
  ["rejects a state between two commits", [{ A: 4 }], "never had"],
  ["rejects views at different commits", [{ A: 1, B: 2 }], "never had"],
  ["rejects a return to an earlier commit", [{ A: 3 }, { A: 2 }], "commit 1 after commit 2"],
])("the check of the states %s", (_, seen, expected) => {
  const resultsOf = (values: Record<string, number>) =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, [[String(value)]]]));
  const commits = [
    { A: 1, B: 1 },
    { A: 2, B: 1 },
    { A: 3, B: 2 },
  ].map(resultsOf);
  const anomaly = anomalyOf(
    seen.map((values) => ({ reader: "r", results: resultsOf(values) })),
    commits,
  );
  expect(anomaly).toEqual(expected && expect.stringContaining(expected));
});
