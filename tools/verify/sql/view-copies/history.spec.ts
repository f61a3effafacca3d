import { History } from "./history";

const [first, second] = [
  { totals: ["1"], rows: ["a", "b"] },
  { totals: ["2"], rows: ["a", "c"] },
];
const widened = { ...second, rows: ["a x", "c y"] };

function history(): History {
  const made = new History();
  made.add(1, [first]);
  made.add(2, [second, widened]);
  return made;
}

it.each([
  ["a missing row", { ...first, rows: ["a"] }, /lacks b/],
  ["an invented row", { ...first, rows: ["a", "b", "z"] }, /surplus z/],
  ["an altered row", { ...first, rows: ["a", "B"] }, /lacks b/],
  ["a repeated row", { ...first, rows: ["a", "b", "b"] }, /surplus b/],
  ["tables of two commits", { ...first, totals: second.totals }, /totals lacks 1/],
])("rejects %s", (_, read, message) => {
  expect(() => history().judge(1, read)).toThrow(message);
});

it("accepts skipped commits, but no return to an earlier commit or definition", () => {
  const judged = history();
  judged.judge(2, second);
  judged.judge(2, widened);
  expect(() => judged.judge(2, second)).toThrow(/not commit 2/);
  expect(() => judged.judge(1, first)).toThrow(/went back/);
  expect(() => judged.judge(3, widened)).toThrow(/never had/);
});
