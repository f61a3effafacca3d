import * as fc from "fast-check";
import { parseJson, printJson, withSortedKeys } from "./index";

it("what is printed means what was read", async () => {
  const property = fc.property(
    fc.json({ stringUnit: "binary-ascii", maxDepth: 3 }),
    fc.boolean(),
    (text, exactDecimals) => {
      expect(JSON.parse(printJson(withSortedKeys(parseJson(text, { exactDecimals }))))).toEqual(JSON.parse(text));
    },
  );
  await fc.assert(property, { seed: 1 });
});

it.each([
  ["1.50", "1.5", "1.50"],
  ["1e3", "1000.0", "1E+3"],
  ["-0.00012", "-1.2E-4", "-0.00012"],
  ["12.5e-9", "1.25E-8", "1.25E-8"],
  ["9007199254740993", "9007199254740993", "9007199254740993"],
])("%s is %s as Java's double, and %s as its BigDecimal", (text, double, decimal) => {
  expect(printJson(parseJson(text))).toBe(double);
  expect(printJson(parseJson(text, { exactDecimals: true }))).toBe(decimal);
});

it("comments are space only where the language says so", () => {
  const text = "[1, // one\n /* two */ 2]";
  expect(printJson(parseJson(text, { comments: true }))).toBe("[1,2]");
  expect(() => parseJson(text)).toThrow("line 1, column 5: expected a value");
});
