import { parseJson } from "@moldau/schema-codecs";
import * as fc from "fast-check";
import { memberReader } from "./json-members";

const read = (text: string, names = ["a", "é"]) => memberReader(names)(Buffer.from(text));

it("reads the wanted members as parseJson does", async () => {
  const values = fc.oneof(
    fc.json({ stringUnit: "binary" }),
    fc.constantFrom("12345678901234567891", "-0", "1e400", "0.10", "0.12345678901234567891"),
  );
  const objects = fc.dictionary(fc.constantFrom("a", "ab", "é", "b", ""), values, { minKeys: 1 });
  const property = fc.property(objects, fc.constantFrom("", " \n"), (object, gap) => {
    const members = Object.entries(object).map(([name, value]) => ["", `"${name}"`, ":", value, ""].join(gap));
    const text = `${gap}{${members.join()}}${gap}`;
    const wanted = Object.entries(parseJson(text) as object).filter(([name]) => name === "a" || name === "é");
    expect(read(text)).toEqual(Object.fromEntries(wanted));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it.each(['{"a":1,"b":}', '{"a":1} x', '{"a":1,"a":2}', '{"\\u0061":1}', '[{"a":1}]', "text", ""])(
  "leaves %s to the general parser",
  (text) => expect(read(text)).toBeUndefined(),
);

it("leaves a member named __proto__ to the general parser", () => {
  expect(read('{"__proto__":1}', ["__proto__"])).toBeUndefined();
});
