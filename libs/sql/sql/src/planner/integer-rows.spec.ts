import * as fc from "fast-check";
import { integerBytes, integerText, parseIntegers } from "./integer-rows";

it("prints and parses integers as JSON does, unless the row is long", async () => {
  const rows = fc.array(fc.oneof(fc.maxSafeInteger(), fc.integer(), fc.nat(10)), { minLength: 1, maxLength: 8 });
  await fc.assert(
    fc.property(rows, (row) => {
      const json = JSON.stringify(row);
      const bytes = Uint8Array.from(json, (character) => character.charCodeAt(0));
      expect([integerText(row), integerBytes(row)]).toEqual(json.length <= 64 ? [json, bytes] : [undefined, undefined]);
      expect(parseIntegers(bytes, row.length)).toEqual(row);
    }),
  );
});

it.each(["[]", "[1,null]", '[1,"9007199254740993"]', "[1]"])("leaves %s to the general parser", (json) => {
  expect(
    parseIntegers(
      Uint8Array.from(json, (character) => character.charCodeAt(0)),
      2,
    ),
  ).toBeUndefined();
});
