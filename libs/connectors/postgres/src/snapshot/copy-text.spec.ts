import { parseCopyRow } from "./copy-text";

it("parses nulls, escapes and empty fields of COPY", () => {
  expect(parseCopyRow(Buffer.from("1\t\\N\t\\\\N\ta\\tb\\nč\\\\\t\n"))).toEqual(["1", null, "\\N", "a\tb\nč\\", ""]);
});
