import * as fc from "fast-check";
import { ExactNumber, parseJson, printJson } from ".";

it.each([
  "12345678901234567.89",
  "0.123456789012345678",
  "9007199254740993",
  "-9007199254740993.5",
  "1e400",
  "1e-400",
  "-0",
  '{"__proto__":{"a":[1.00000000000000000001,"1e400 \\\\",{}],"b\\":":null}}',
])("%s keeps its value", (text) => {
  expect(printJson(parseJson(text))).toBe(text);
});

it("only a number that a double cannot hold gets another type", () => {
  const long = new ExactNumber("0.10000000000000001");
  expect(parseJson("[1.50, 1e3, 0.30000000000000004, 9007199254740992, 0.10000000000000001]")).toStrictEqual([
    1.5,
    1000,
    0.30000000000000004,
    2n ** 53n,
    long,
  ]);
  expect([`${long}`, long.toFixed(1)]).toEqual(["0.10000000000000001", "0.1"]);
  expect(() => new ExactNumber('1,"admin":true')).toThrow("is not a JSON number");
});

it("agrees with JSON.parse and JSON.stringify on ordinary values", async () => {
  const ordinary = (_key: string, each: unknown) => (typeof each === "number" && Math.abs(each) > 1e15 ? 1 : each);
  const property = fc.property(fc.jsonValue({ stringUnit: "binary" }), fc.nat(2), (value, indent) => {
    // The exponent selects the exact parser.
    const text = JSON.stringify([value, 1e-7], ordinary, indent);
    expect(printJson(parseJson(text), indent)).toBe(text);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it.each(['{"a":1,"a":2}', '[{"b":{"a":1,"\\u0061":1}}]'])("rejects the duplicate key in %s", (text) => {
  expect(() => parseJson(text)).toThrow("occurs twice");
});

class Hidden {
  get price() {
    return 1;
  }
}

it.each([
  [NaN, "/a/0: expected a JSON value, found NaN"],
  [-Infinity, "found -Infinity"],
  [undefined, "found undefined"],
  [new Set([1]), "an instance of Set"],
  [Uint8Array.of(1), "an instance of Uint8Array"],
  [new Date(NaN), "the Date is invalid"],
  [new Map([[1, 2]]), "a string as a key"],
  [new Hidden(), "no enumerable properties"],
])("rejects %p, which JSON.stringify would change", (value, message) => {
  expect(() => printJson({ a: [value] })).toThrow(message);
});

it("prints a Map, a Date, toJSON and inherited fields", () => {
  const value = [new Map([["a", 1]]), new Date(0), { toJSON: () => 2n }, Object.create({ b: 3 }), { c: undefined }];
  expect(printJson(value)).toBe('[{"a":1},"1970-01-01T00:00:00.000Z",2,{"b":3},{}]');
});

it("prints a bigint with the toJSON that the program has defined", () => {
  function toJSON(this: bigint) {
    return this.toString();
  }
  Object.assign(BigInt.prototype, { toJSON });
  try {
    expect(printJson({ id: 2n ** 60n })).toBe('{"id":"1152921504606846976"}');
  } finally {
    Reflect.deleteProperty(BigInt.prototype, "toJSON");
  }
});

it("prints raw JSON as its value", () => {
  const value = [JSON.rawJSON("0.123456789012345678"), { toJSON: () => JSON.rawJSON('"a"') }];
  expect(printJson(value)).toBe('[0.123456789012345678,"a"]');
});
