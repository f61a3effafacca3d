import { compileNamePattern, type LinearPattern } from "./linear-pattern";

it.each([
  ["[a-z.-]{1,249}", "orders.v-a", true],
  ["[a-z]+", "orders1", false],
  // A backtracking engine would not finish these.
  ["(a+)+b", "a".repeat(249), false],
  ["(.*){100}b", "a".repeat(249), false],
])("matches the whole name with %s", (source, name, expected) => {
  expect((compileNamePattern(source) as LinearPattern).matches(name)).toBe(expected);
});

it.each([
  ["(?!tmp).*", /not valid in RE2's syntax/],
  ["a{1000}b{1000}", /too large/],
  ["a".repeat(501), /more than 500 characters/],
  ["(?i)[a-\\x{10ffff}]", /only ASCII/],
  ["\\pL+", /only ASCII/],
])("rejects the pattern %#", (source, problem) => {
  expect(compileNamePattern(source)).toMatch(problem);
});
