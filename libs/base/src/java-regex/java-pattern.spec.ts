import { checkPattern, JavaPattern } from "./java-pattern";

it.each([
  ["orders\\-.*", "orders-eu", "my-orders-eu"],
  ["(?i)orders", "ORDERS", "orders2"],
  ["a|b", "b", "ab"],
  ["(?!tmp_).*", "orders", "tmp_orders"],
  ["\\Qa.b\\E\\p{Digit}++", "a.b12", "axb12"],
  ["[a-z&&[^x]]+", "abc", "axc"],
  ["(?P<name>[[:alpha:]_]+)", "x_y", "x:y"],
  ["(\\w+\\.?)+-v1", "a.b-v1", "long_name".repeat(20)],
  ["(a|ab)(?:b|c)*\\1", "abcab", "abcb"],
])("%s matches %s as a whole, and not another name", (source, matching, other) => {
  const pattern = new JavaPattern(source);
  expect([pattern.matches(matching), pattern.matches(other)]).toEqual([true, false]);
});

it("replaces the first match or all matches", () => {
  const pattern = new JavaPattern("(?<name>.*)");
  expect(pattern.replacer("\\$${name}.$12")("a")).toBe("$a.a2");
  expect(pattern.replacer("<$1>", { all: true })("a")).toBe("<a><>");
  expect(() => pattern.replacer("$2")).toThrow("no group for $2");
});

it("explains an invalid pattern", () => {
  expect(checkPattern("a)|(b")).toBe("a)|(b is not a valid regular expression: a ) has no (.");
  expect(checkPattern("(?i)a\\-b")).toBeUndefined();
});
