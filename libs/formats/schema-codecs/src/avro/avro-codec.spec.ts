import { type Schema, Type } from "avsc";
import * as fc from "fast-check";
import { CodecError, compileSchema, parseJson, printJson } from "..";

const codecOf = (schema: unknown) => compileSchema({ schema: JSON.stringify(schema) }).codec();
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const record = (name: string, types: object, ...more: object[]) => ({
  type: "record",
  name,
  fields: [...Object.entries(types).map(([field, type]) => ({ name: field, type })), ...more],
});

const everything = record("shop.All", {
  flag: "boolean",
  count: "int",
  total: "long",
  ratio: "double",
  note: ["null", "string"],
  raw: "bytes",
  size: { type: "enum", name: "Size", symbols: ["S", "L"] },
  lists: { type: "map", values: { type: "array", items: ["int", "string"] } },
});
const values = fc.record({
  flag: fc.boolean(),
  count: fc.integer(),
  total: fc.integer({ min: -(2 ** 51), max: 2 ** 51 }),
  ratio: fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
  note: fc.option(fc.string({ unit: "grapheme", maxLength: 200 })),
  raw: fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  size: fc.constantFrom("S", "L"),
  lists: fc.dictionary(fc.constantFrom("a", "b", "ü"), fc.array(fc.oneof(fc.integer(), fc.string()))),
});

it("writes the bytes and the JSON that avsc writes, and reads them in each form", async () => {
  const [ours, theirs] = [codecOf(everything), Type.forSchema(everything as Schema)];
  const property = fc.property(values, (value) => {
    const bytes = theirs.toBuffer(value);
    ours.check(bytes);
    expect(hex(ours.encode(value))).toBe(hex(bytes));
    expect(ours.decode(bytes)).toEqual(value);
    expect(ours.decode(bytes, "avro-json")).toEqual(JSON.parse(theirs.toString(value)));
    for (const form of ["json", "avro-json"] as const) {
      expect(hex(ours.encode(parseJson(printJson(ours.decode(bytes, form))), form))).toBe(hex(bytes));
    }
  });
  await fc.assert(property, { seed: 1 });
});

it("a damaged record passes the check exactly if it can be read", async () => {
  const codec = codecOf(everything);
  const outcome = (work: () => unknown) => {
    try {
      return void work();
    } catch (error) {
      return error instanceof CodecError ? error.message : error;
    }
  };
  const property = fc.property(values, fc.nat(), fc.nat(255), (value, at, byte) => {
    const bytes = codec.encode(value);
    bytes[at % bytes.length] = byte;
    expect(outcome(() => codec.check(bytes))).toBe(outcome(() => codec.decode(bytes)));
  });
  await fc.assert(property, { seed: 2, numRuns: 300 });
});

it("longs keep all 64 bits, also as JSON text", () => {
  const codec = codecOf("long");
  expect(hex(codec.encode(-(2n ** 63n)))).toBe("ffffffffffffffffff01");
  const edges = [30n, 31n, 52n, 53n].flatMap((bits) => [-1n, 0n, 1n].map((off) => 2n ** bits + off));
  for (const long of [...edges, 2n ** 63n - 1n].flatMap((each) => [each, -each])) {
    expect(printJson(codec.decode(codec.encode(parseJson(String(long)), "json"), "json"))).toBe(String(long));
  }
  expect(() => codec.encode(2n ** 63n)).toThrow("expected long");
  expect(() => codec.encode(2 ** 60)).toThrow("give a bigint");
});

const money = { type: "bytes", logicalType: "decimal", precision: 5, scale: 2 };
const logical = (type: string, logicalType: string) => ({ type, logicalType });

it.each([
  [money, "1.28", "\x00\x80"],
  [money, "-1.28", "\x80"],
  [{ ...money, type: "fixed", name: "M", size: 3 }, "-0.01", "\xff\xff\xff"],
  [logical("int", "date"), "1969-12-31", -1],
  [logical("int", "time-millis"), "00:01:00.005", 60_005],
  [logical("long", "timestamp-micros"), "1969-12-31T23:59:59.999999Z", -1],
  [logical("long", "timestamp-nanos"), "2001-09-09T01:46:40.000000001Z", 10n ** 18n + 1n],
  [logical("long", "local-timestamp-millis"), "1970-01-01T00:00:01.000", 1000],
  [logical("long", "timestamp-millis"), new Date(5), 5],
  [logical("long", "timestamp-millis"), 2n ** 63n - 1n, 2n ** 63n - 1n],
  [{ ...logical("fixed", "uuid"), name: "U", size: 16 }, "61616161-6161-6161-6161-616161616161", "a".repeat(16)],
  [
    { ...logical("fixed", "duration"), name: "D", size: 12 },
    { months: 1, days: 2, milliseconds: 3 },
    "\x01\0\0\0\x02\0\0\0\x03\0\0\0",
  ],
])("logical type %j", (type, value, base) => {
  const codec = codecOf(["null", type]);
  const bytes = codec.encode(value);
  expect(String(Object.values(codec.decode(bytes, "avro-json") as object))).toBe(String(base));
  expect(codec.decode(bytes)).toEqual(value);
  expect(hex(codec.encode(codec.decode(bytes, "json"), "json"))).toBe(hex(bytes));
});

it.each([
  [money, "1.234", "more than 2 digits after the point"],
  [money, 1000, "more than 5 digits"],
  [logical("int", "date"), "2030-02-30", 'such as "2030-01-31"'],
  ["bytes", "no base64", "bytes in base64"],
  [["null", record("R", { a: { type: "array", items: "int" } })], { a: [1, "2"] }, '/a/1: expected int, found "2"'],
  [record("R", { a: "int" }), {}, "/a: the field is missing"],
  [record("R", { a: "int" }), { a: 1, b: 2 }, "/b: R has no such field"],
  [[record("A", { a: "int" }), record("B", { a: "int" })], { a: 1 }, "fits A and B"],
])("refuses what would lose something: %j, %j", (schema, value, message) => {
  expect(() => codecOf(schema).encode(value, "json")).toThrow(message);
});

it("a union names its branch only if branches look alike", () => {
  const codec = codecOf([record("shop.Sale", { price: "float" }), record("shop.Refund", { reason: "string" })]);
  for (const given of [{ price: 0.1 }, { Sale: { price: 0.1 } }]) {
    expect(codec.decode(codec.encode(given), "json")).toEqual({ "shop.Sale": { price: 0.1 } });
  }
});

it("a reader's schema gives an old record its shape", () => {
  const size = { type: "enum", name: "Size", symbols: ["S", "XL"] };
  const writer = codecOf(record("R", { gone: "string", count: "int", size, old: "string" }));
  const reader = codecOf(
    record(
      "R",
      { count: ["null", "double"], size: { ...size, symbols: ["S"], default: "S" } },
      { name: "renamed", aliases: ["old"], type: "string" },
      { name: "price", type: ["null", money], default: "d" },
    ),
  );
  const bytes = writer.encode({ gone: "x", count: 3, size: "XL", old: "y" });
  expect(writer.decode(bytes, "value", reader)).toEqual({ count: 3, size: "S", renamed: "y", price: "1.00" });
  expect(() => writer.decode(bytes, "value", codecOf(record("R", { added: "int" })))).toThrow("/added");
});

it.each([
  [{ type: "array", items: "null" }, "feffffff0f00", "too much work"],
  [record("R", { next: "R" }), "", "values are nested more than 500 levels deep"],
  ["string", "feffffff0f", "ends too early"],
  ["string", "01", "negative"],
  ["string", "02ff", "not UTF-8"],
  ["long", "ff".repeat(11), "more than 64 bits"],
  ["int", "0000", "ends after 1 of 2 bytes"],
])("a hostile record is refused: %j, %s", (schema, bytes, message) => {
  expect(() => codecOf(schema).check(Buffer.from(bytes, "hex"))).toThrow(message);
  expect(() => codecOf(schema).decode(Buffer.from(bytes, "hex"))).toThrow(message);
});

it("__proto__ is a key like any other", () => {
  const codec = codecOf({ type: "map", values: { type: "map", values: "int" } });
  const text = '{"__proto__":{"admin":1}}';
  expect(printJson(codec.decode(codec.encode(parseJson(text))))).toBe(text);
});

it('the schema "bytes" has no length', () => {
  expect(hex(codecOf("bytes").encode(Uint8Array.of(7, 8)))).toBe("0708");
  expect(codecOf("bytes").decode(Uint8Array.of(7, 8), "json")).toBe("Bwg=");
});
