// testdata/json-converter.txt and the headers below are what the converters of Kafka 4.4.0 write for `order`.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Schema, Schemas, type Value } from "@moldau/connect";
import { converterOf, order, orderSchema } from "./testing/order";

const [envelope, plain] = readFileSync(join(__dirname, "testdata/json-converter.txt"), "utf8").split(/\r?\n/) as [
  string,
  string,
];
const textOf = async (bytes: unknown) => Buffer.from((await bytes) as Uint8Array).toString();

describe("JsonConverter", () => {
  test("writes Java's bytes, with and without the schema", async () => {
    expect(await textOf((await converterOf("Json")).serialize("t", order, orderSchema))).toBe(envelope);
    const numeric = await converterOf("Json", { "schemas.enable": "false", "decimal.format": "numeric" });
    expect(await textOf(numeric.serialize("t", order, orderSchema))).toBe(plain);
  });

  test("reads Java's bytes in any layout, and returns one schema object", async () => {
    const json = await converterOf("Json");
    const first = await json.deserialize("t", Buffer.from(envelope));
    expect(first).toMatchObject({ value: order, schema: { name: "shop.Order", version: 2 } });
    const spaced = await json.deserialize("t", Buffer.from(`\uFEFF ${envelope}\r\n`));
    expect(spaced.value).toEqual(order);
    expect(spaced.schema).toBe(first.schema);
  });

  test.each([
    ['{"id":1}', "value.converter.schemas.enable=false"],
    ["\0\0\0\0\x01abc", "use AvroConverter"],
    [envelope.replace('"small":-3', '"small":300'), "The field small must be an integer of 8 bits"],
    [envelope.slice(0, -20), "not valid JSON"],
  ])("rejects bad input %#", async (text, message) => {
    const json = await converterOf("Json");
    expect(() => json.deserialize("t", Buffer.from(text))).toThrow(message);
  });

  test("reuses the text of a repeated field only if the value is the same", async () => {
    const json = await converterOf("Json", { "schemas.enable": "false" });
    const schema = Schemas.struct({
      'a"]': Schemas.float64(),
      list: Schemas.array(Schemas.int8()),
      none: Schemas.struct({}),
    });
    const list: number[] = [];
    for (const [number, text] of [
      [1, "1.0"],
      [1, "1.0"],
      [2, "2.0"],
      [1, "1.0"],
      [0, "0.0"],
      [0, "0.0"],
      [-0, "-0.0"],
    ] as const) {
      list.push(1);
      const written = await textOf(json.serialize("t", { 'a"]': number, list, none: {} }, schema));
      expect(written).toBe(`{"a\\"]":${text},"list":[${list.join()}],"none":{}}`);
    }
  });

  test("rejects a value that contradicts its schema", async () => {
    const json = await converterOf("Json");
    expect(() => json.serialize("t", { ...order, items: [{}] }, orderSchema)).toThrow("The field items.sku is null");
    expect(() => json.serialize("t", { ...order, price: 1.005 }, orderSchema)).toThrow("scale 2");
  });
});

describe("SimpleHeaderConverter", () => {
  test.each([
    ["id", "9007199254740993"],
    ["ratio", "0.1"],
    ["weight", "1.0E10"],
    ["paid", "true"],
    ["raw", "AP8="],
    ["price", "-12.80"],
    ["day", "2022-01-08"],
    ["time", "01:02:03.004Z"],
  ] as const)("writes %s as Java does, and keeps the text when it forwards it", async (name, text) => {
    const headers = await converterOf("SimpleHeader");
    const { schema } = orderSchema.fields.find((field) => field.name === name)!;
    expect(await textOf(headers.serialize("t", order[name], schema))).toBe(text);
    const read = await headers.deserialize("t", Buffer.from(text));
    expect(await textOf(headers.serialize("t", read.value, read.schema))).toBe(text);
  });

  test("keeps the date of a timestamp before 1970, which Java drops", async () => {
    const headers = await converterOf("SimpleHeader");
    expect(await textOf(headers.serialize("t", order.at, Schemas.timestamp()))).toBe("1969-12-31T23:59:58.500Z");
  });

  test("does not take 007 for a number", async () => {
    expect(await (await converterOf("SimpleHeader")).deserialize("t", Buffer.from("007"))).toMatchObject({
      value: "007",
    });
  });
});

test.each<[string, Schema, Value, string]>([
  ["String", Schemas.string(), "é", "c3a9"],
  ["ByteArray", Schemas.bytes(), Buffer.from([1]), "01"],
  ["Boolean", Schemas.boolean(), true, "01"],
  ["Short", Schemas.int16(), -2, "fffe"],
  ["Integer", Schemas.int32(), 258, "00000102"],
  ["Long", Schemas.int64(), 2n ** 63n - 1n, "7fffffffffffffff"],
  ["Float", Schemas.float32(), 0.1, "3dcccccd"],
  ["Double", Schemas.float64(), -2, "c000000000000000"],
])("%sConverter has the bytes of Kafka's serializer", async (name, schema, value, hex) => {
  const converter = await converterOf(name);
  expect(Buffer.from((await converter.serialize("t", value, schema))!).toString("hex")).toBe(hex);
  expect((await converter.deserialize("t", Buffer.from(hex, "hex"))).value).toEqual(value);
  expect((await converter.deserialize("t", null)).value).toBeNull();
});
