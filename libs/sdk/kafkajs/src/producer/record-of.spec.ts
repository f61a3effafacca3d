import { dataOf } from "./record-of";

it.each([[7], [7n], [true], [new URL("https://example.org/")], [{ toString: () => "order-7" }]])(
  "stores %p as its text",
  (given) => {
    expect(dataOf(given)).toBe(String(given));
  },
);

it.each([
  [new Date(0), "a Date"],
  [new Date(NaN), "a Date"],
  [["a,b", "c"], "an array"],
  [{ toString: () => "Thu Jan 01 1970", toJSON: () => "1970-01-01T00:00:00.001Z" }, "an object"],
  [{}, "an object"],
  [new Map(), "an object"],
  [Object.create(null), "an object"],
  [Symbol("a"), "a symbol"],
  [Math.abs, "a function"],
])("rejects %p, whose text may omit a part of it", (given, kind) => {
  expect(() => dataOf(given)).toThrow(`is ${kind}; convert it to a string or a Buffer`);
});
