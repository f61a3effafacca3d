import { splitDirectories } from "../directory-lists";
import { parseYaml } from "./parse-yaml";

const read = (text: string) => Object.fromEntries(parseYaml(text, "a.yaml").map(({ key, value }) => [key, value]));

it.each([
  ["a scalar", "a: &x 0x10\nb: *x", { a: "0x10", b: "0x10" }],
  ["an item", "a: &x one\nb: [*x, two]", { a: "one", b: "one,two" }],
  ["a list", "a: &x [1, 2]\nb: [*x, 3]", { a: "1,2", b: "1,2,3" }],
  ["a map", "a: &x { k: 1 }\nb: *x", { "a.k": "1", "b.k": "1" }],
  ["a key", "a: &x k\n*x : 1", { a: "k", k: "1" }],
  ["a merged map", "a: &x { k: 1, l: 1 }\nb: { k: 2, <<: *x }", { "a.k": "1", "a.l": "1", "b.k": "2", "b.l": "1" }],
  ["merged maps", "a: &x { k: 1 }\nb: &y { k: 2 }\nc: { <<: [*x, *y] }", { "a.k": "1", "b.k": "2", "c.k": "1" }],
])("an alias of %s has the value of its anchor", (_what, text, values) => {
  expect(read(text)).toEqual(values);
});

it.each([
  ["a: 1\nb: *x", "line 2: *x has no anchor"],
  ["a: &x { b: *x }", "*x contains itself"],
  ["a: &x [*x]", "*x contains itself"],
  ["a:\n  - User: admin", "line 1: expected a single value"],
  ["<<: 1", "<< needs a map"],
])("rejects %j", (text, cause) => {
  expect(() => read(text)).toThrow(cause);
});

it("an item of log.dirs stays one directory", () => {
  expect(splitDirectories(read("log.dirs:\n  - /a, b\n  - /c")["log.dirs"]!)).toEqual(["/a, b", "/c"]);
});
