import { lineDiff } from "./line-diff";

it.each([
  ["abc", "abc", ""],
  ["abc", "aXc", " a|-b|+X| c"],
  ["abcdeXfghij", "abcdefghij", "…| c| d| e|-X| f| g| h|…"],
  ["abcdef", "XabcdefY", "+X| a| b| c| d| e| f|+Y"],
  ["abcdefg", "XabcdefgY", "+X| a| b| c|…| e| f| g|+Y"],
])("shows how %s becomes %s", async (before, after, expected) => {
  expect((await lineDiff(before.split(""), after.split(""))).join("|")).toBe(expected);
});
