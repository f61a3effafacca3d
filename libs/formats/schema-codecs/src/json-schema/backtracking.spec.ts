import * as fc from "fast-check";
import { Budget } from "../limits";
import { backtrackingPattern } from "./backtracking";

const matches = (pattern: string, text: string) => backtrackingPattern(pattern)(text, new Budget(text.length, 64));

it("agrees with JavaScript's engine on seeded patterns", async () => {
  const { choice } = fc.letrec<{ choice: string; term: string }>((tie) => {
    const group = (...opens: string[]) =>
      fc.tuple(fc.constantFrom(...opens), tie("choice")).map(([open, body]) => `${open}${body})`);
    const repeat = fc.constantFrom("", "", "*", "+", "?", "*?", "{2}", "{0,2}", "{1,}?");
    const repeated = (atom: fc.Arbitrary<string>) => fc.tuple(atom, repeat).map((parts) => parts.join(""));
    const sequence = fc.array(tie("term"), { maxLength: 3 }).map((terms) => terms.join(""));
    return {
      choice: fc.array(sequence, { minLength: 1, maxLength: 2 }).map((each) => each.join("|")),
      term: fc.oneof(
        { maxDepth: 3 },
        repeated(fc.constantFrom("a", "b", ".", "[^a]", "[a-b1]", "\\d", "é", "\\1")),
        fc.constantFrom("^", "$", "\\b"),
        repeated(group("(", "(?:")),
        group("(?=", "(?!", "(?<=", "(?<!"),
      ),
    };
  });
  const text = fc.string({ unit: fc.constantFrom("a", "a", "b", "1", "é"), maxLength: 5 });
  const overBudget: string[] = [];
  const property = fc.property(choice, choice, text, (first, rest, each) => {
    const pattern = `^(${first})(?:${rest})$`;
    let isMatch: boolean;
    try {
      isMatch = matches(pattern, each);
    } catch (error) {
      expect((error as Error).message).toContain("too much work");
      overBudget.push(pattern);
      isMatch = backtrackingPattern(pattern)(each, new Budget(1_000_000, 64));
    }
    expect(isMatch).toBe(new RegExp(pattern, "u").test(each));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
  // The seed generates one exponential search. All others must fit the budget of their own text.
  expect(overBudget).toHaveLength(1);
});

it.each([
  ["^.{2}(?<=😀.)$", "😀😀", "a😀"],
  ["^[\\w-.\\_]+\\-$", "a-._-", "a,-"],
  ["^(?<x>a|b)\\k<x>$", "bb", "ab"],
  ["^a*+[ab]$", "aab", "aa"],
  ["^(?>a|ab)c", "ac", "abc"],
  ["^a(?i)b(?-i:c)$", "aBc", "aBC"],
  ["\\A\\Qa.\\E\\z", "a.", "ab"],
  ["^\\p{Punct}\\p{IsLatin}\\P{L}\\x{1F600}$", "!é1😀", "!α1😀"],
  ["(?x) ^ a + # letters\n [0-9 ] \\  $", "aa1 ", "aa  "],
  ["^(?x: a b ) c$", "ab c", "abc"],
])("%s matches %s but not %s", (pattern, valid, invalid) => {
  expect([matches(pattern, valid), matches(pattern, invalid)]).toEqual([true, false]);
});

it("matches a long string, and stops an exponential search", () => {
  expect(matches("^((?!foo).)*$", "x".repeat(50_000))).toBe(true);
  expect(() => matches("^(?=a)(a+)+$", `${"a".repeat(100)}!`)).toThrow("too much work");
  expect(() => matches("(?:){999999999}", "")).toThrow("too much work");
});
