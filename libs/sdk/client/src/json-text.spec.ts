import * as fc from "fast-check";
import { parseJsonText, printJsonText } from "./json-text";

it.each([
  [{ total: NaN }, "value.total is NaN"],
  [{ items: [1, undefined] }, "value.items[1] is of type undefined"],
  [[{ at: new Date(NaN) }], "value[0].at is an invalid Date"],
  [{ image: new Uint8Array([1]) }, "value.image is an instance of Uint8Array"],
  [{ tags: new Set(["a"]) }, "value.tags is an instance of Set"],
  [{ id: 1n, seen: new Map() }, "value.seen is an instance of Map"],
])("rejects %p", (value, message) => {
  expect(() => printJsonText(value)).toThrow(message);
});

it("prints what JSON holds as JSON.stringify does", () => {
  const value = { a: null, b: {}, c: undefined, d: new Date(0), e: "null" };
  expect(printJsonText(value)).toBe(JSON.stringify(value));
});

it("keeps long integers in both directions", () => {
  const text = '{"id":9007199254740993,"less":-9007199254740993,"text":"9007199254740993","n":0.1}';
  expect(parseJsonText(text)).toEqual({
    id: 2n ** 53n + 1n,
    less: -(2n ** 53n) - 1n,
    text: "9007199254740993",
    n: 0.1,
  });
  expect(printJsonText(parseJsonText(text))).toBe(text);
});

it.each(["0.123456789012345678901", "12345678901234567.89", "1e400", "1e-400"])("rejects the number %s", (number) => {
  expect(() => parseJsonText(`{"price":${number}}`)).toThrow('cannot hold the value of "price"');
});

it("reads each double, as JavaScript and as C print it", async () => {
  const doubles = fc.double({ noNaN: true, noDefaultInfinity: true }).filter((each) => each !== 0);
  await fc.assert(
    fc.property(doubles, (double) => {
      const texts = [String(double), double.toExponential(), double.toExponential(16)];
      expect(parseJsonText(`[${texts.join()}]`)).toEqual([double, double, double]);
    }),
  );
});
