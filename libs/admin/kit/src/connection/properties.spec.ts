import { parsePairs } from "./properties";

it("values may contain equals signs, or be missing", () => {
  expect([...parsePairs(["key.separator==", "a"])]).toEqual([
    ["key.separator", "="],
    ["a", ""],
  ]);
});
