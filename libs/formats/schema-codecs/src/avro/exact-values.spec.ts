import { compileSchema, parseJson, printJson } from "..";

const codecOf = (schema: unknown) => compileSchema({ schema: JSON.stringify(schema) }).codec();
const record = (...fields: object[]) => ({ type: "record", name: "R", fields });
const logical = (type: string, logicalType: string) => ({ type, logicalType });
const decimal = (scale: unknown) => ["null", { type: "bytes", logicalType: "decimal", precision: 30, scale }];
const map = { type: "map", values: "int" };
const fixed = (name: string, size = 0) => ({ type: "fixed", name, size });

it.each([
  ["float", 2 ** 24 + 1, "it would become 16777216"],
  ["float", 1e39, "it would become Infinity"],
  ["float", 1e-50, "it would become 0"],
  ["double", 2n ** 53n + 1n, "a double cannot hold 9007199254740993"],
  ["double", parseJson("12345678901234567.89"), "a double cannot hold"],
  ["double", parseJson("1e400"), "it would become Infinity"],
  ["int", parseJson("1.00000000000000000001"), "expected int"],
  ["string", "a\ud800", "lone surrogate"],
  [map, { "\udc00": 1 }, "lone surrogate"],
  [map, new Map([[1, 1]]), "a string as a key"],
  [map, new Date(), "found an instance of Date"],
  [logical("int", "date"), new Date("2030-01-31T23:00:00Z"), "no time of day"],
  [logical("long", "local-timestamp-millis"), new Date("2030-01-31T23:00:00Z"), "no time zone"],
  [{ ...fixed("D", 12), logicalType: "duration" }, { years: 1, months: 0, days: 0, milliseconds: 0 }, "/years"],
  [[fixed("a.F"), fixed("b.F")], { F: Buffer.of() }, "a.F or b.F"],
  [decimal("2"), "12", "expected bytes"],
])("rejects a value that %j would change: %p", (schema, value, message) => {
  expect(() => codecOf(schema).encode(value)).toThrow(message);
});

it.each([
  [decimal(2), "12345678901234567.89", '"12345678901234567.89"'],
  ["long", "9007199254740993.0", "9007199254740993"],
  ["double", "0.10000000000000001", "0.1"],
  ["double", "-0.0", "-0"],
  ["float", "0.1", "0.1"],
  [["float", "double"], "0.1234567890123", '{"double":0.1234567890123}'],
  [["float", "long"], "16777217", '{"long":16777217}'],
  [["double", "long"], "1152921504606846976", '{"long":1152921504606846976}'],
  [["bytes", "string"], '"abcd"', '{"string":"abcd"}'],
  [[decimal(2)[1], "string"], '"007"', '{"string":"007"}'],
  [["string", "double"], '{"double":"NaN"}', '{"double":"NaN"}'],
  [["int", logical("long", "time-micros")], '{"long":-1}', '{"long":-1}'],
  [["string", "double", { type: "map", values: "string" }], '{"map":{"double":"NaN"}}', '{"map":{"double":"NaN"}}'],
  [["string", "double", { type: "map", values: "string" }], '{"double":"NaN"}', '{"double":"NaN"}'],
  [["string", "double", map], '{"double":"NaN"}', '{"double":"NaN"}'],
])("%j reads the JSON %s back as %s", (schema, given, read) => {
  const codec = codecOf(schema);
  expect(printJson(codec.decode(codec.encode(parseJson(given), "json"), "json"))).toBe(read);
});

it("a Date goes to the branch that keeps its time of day", () => {
  const codec = codecOf([logical("int", "date"), logical("long", "timestamp-millis")]);
  expect(codec.decode(codec.encode(new Date(5)))).toEqual({ long: new Date(5) });
});

it("writes getters and Maps, and takes no inherited method for a field", () => {
  class Order {
    counts = new Map([["tea", 2]]);
    get id() {
      return 7;
    }
  }
  const codec = codecOf(
    record(
      { name: "id", type: "int", default: 0 },
      { name: "valueOf", type: "int", default: 1 },
      { name: "counts", type: map },
    ),
  );
  expect(printJson(codec.decode(codec.encode(new Order())))).toBe('{"id":7,"valueOf":1,"counts":{"tea":2}}');
});

it("rejects a map with a duplicate key", () => {
  const payload = Buffer.from("0402610202610400", "hex");
  expect(() => codecOf(map).check(payload)).toThrow('"a" occurs twice');
  expect(() => codecOf(map).decode(payload)).toThrow('"a" occurs twice');
});

describe("a reader's schema", () => {
  const read = (writer: unknown, reader: unknown, value: unknown) =>
    codecOf(writer).decode(codecOf(writer).encode(value), "json", codecOf(reader));
  const [millis, micros] = [logical("long", "timestamp-millis"), logical("long", "timestamp-micros")];

  it("converts units and scales", () => {
    expect(read(millis, micros, 5)).toBe("1970-01-01T00:00:00.005000Z");
    expect(read(decimal(2), decimal(4), "1.25")).toBe("1.2500");
    expect(read("int", "float", 2 ** 30 + 1)).toBe(2 ** 30 + 1);
  });

  it.each([
    [micros, millis, 5],
    [decimal(4), decimal(2), "1.2345"],
    [logical("int", "date"), millis, 5],
    ["long", "double", 2n ** 53n + 1n],
  ])("rejects what it cannot hold: %j as %j", (writer, reader, value) => {
    expect(() => read(writer, reader, value)).toThrow("cannot hold");
  });

  it("does not overwrite a field with its alias", () => {
    const writer = record({ name: "a", type: "int" }, { name: "old", type: "int" });
    expect(read(writer, record({ name: "a", type: "int", aliases: ["old"] }), { a: 1, old: 2 })).toEqual({ a: 1 });
  });
});
