import * as fc from "fast-check";
import { compact, fieldsOf, partsOf } from "./json-text";
import { ObjectSplitter } from "./object-splitter";

const signs = fc.string({ unit: fc.constantFrom(...'\\"{}[],: a\n') });
const objects = fc.array(fc.dictionary(signs, fc.oneof(signs, fc.jsonValue())));
const seeded = { seed: 1, numRuns: 100 };

it("takes arrays and objects apart as JSON.parse does", async () => {
  const property = fc.property(objects, (all) => {
    const found = partsOf(JSON.stringify(all, null, 2)).map((json) =>
      [...fieldsOf(json)].map(([name, value]) => [name, compact(value)]),
    );
    expect(found).toEqual(
      all.map((each) => Object.entries(each).map(([name, value]) => [name, JSON.stringify(value)])),
    );
  });
  await fc.assert(property, seeded);
});

it("finds the objects of a stream however it is cut", async () => {
  const property = fc.property(
    objects,
    fc.integer({ min: 1, max: 40 }),
    fc.constantFrom("", "\r\n"),
    (all, size, gap) => {
      const texts = all.map((each) => JSON.stringify(each));
      const pieces = texts.join(gap).match(new RegExp(`.{1,${size}}`, "gs")) ?? [];
      const splitter = new ObjectSplitter(Infinity);
      expect([pieces.flatMap((piece) => [...splitter.push(piece)]), splitter.pending]).toEqual([texts, 0]);
    },
  );
  await fc.assert(property, seeded);
});

it("rejects an array, and an object that does not end", () => {
  expect(() => [...new ObjectSplitter(9).push("[{}]")]).toThrow(/one after another/);
  expect(() => [...new ObjectSplitter(9).push('{"a":"long text')]).toThrow(/larger than 9/);
});
