import { compileSchema, exampleOf, parseJson, printJson, type SchemaSource } from "..";

const nowMs = Date.parse("2030-01-31T12:00:00Z");
const record = (name: string, fields: Record<string, unknown>) => ({
  type: "record",
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

/** The example as a person gets it, after the schema's codec has accepted it. */
function accepted(source: SchemaSource, message?: string): unknown {
  const value = parseJson(printJson(exampleOf(source, { message, nowMs }).value));
  compileSchema(source).codec(message).encode(value, "json");
  return value;
}

it("gives an Avro example with defaults, logical types and no endless recursion", () => {
  const order = record("Order", {
    at: { type: "long", logicalType: "timestamp-micros" },
    price: { type: "bytes", logicalType: "decimal", precision: 6, scale: 2 },
    note: ["null", "string"],
    amount: ["int", "long"],
    next: ["null", "Order"],
    parts: { type: "array", items: "Order" },
    sizes: { type: "map", values: { type: "enum", name: "Size", symbols: ["S", "L"] } },
  });
  const schema = JSON.stringify({ ...order, fields: [...order.fields, { name: "n", type: "long", default: 7 }] });
  expect(accepted({ schema })).toEqual({
    at: "2030-01-31T12:00:00.000000Z",
    price: "0.00",
    note: "",
    amount: { int: 0 },
    next: null,
    parts: [],
    sizes: { key: "S" },
    n: 7,
  });
});

it("gives a JSON Schema example across references", () => {
  const schema = JSON.stringify({
    allOf: [{ properties: { day: { type: "string", format: "date" } } }],
    properties: {
      id: { type: ["null", "integer"], minimum: 1 },
      to: { $ref: "address.json#/definitions/home" },
      paid: { oneOf: [{ type: "null" }, { enum: ["card", "cash"] }] },
      parts: { type: "array", items: { $ref: "#" } },
    },
  });
  const address = '{"definitions":{"home":{"properties":{"zip":{"type":"string","examples":["4020"]}}}}}';
  expect(accepted({ schemaType: "JSON", schema, references: [{ name: "address.json", schema: address }] })).toEqual({
    id: 1,
    to: { zip: "4020" },
    paid: "card",
    parts: [],
    day: "2030-01-31",
  });
});

it("gives an example of any Protobuf message", () => {
  const schema = `syntax = "proto3"; package shop;
    import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    message Other {}
    message Order { enum Size { S = 0; } int64 order_id = 1; repeated Size sizes = 2; Order next = 3;
      oneof payment { string card = 4; bool cash = 5; } map<int32, bytes> parts = 6;
      google.protobuf.Timestamp at = 7; google.protobuf.BoolValue gift = 8; }`;
  const source = { schemaType: "PROTOBUF", schema };
  expect(exampleOf(source, { nowMs })).toMatchObject({ message: "shop.Other", messages: ["shop.Other", "shop.Order"] });
  expect(accepted(source, "Order")).toEqual({
    orderId: 0,
    sizes: ["S"],
    card: "",
    parts: { 0: "" },
    at: "2030-01-31T12:00:00.000Z",
    gift: false,
  });
});

it("stays small for a schema that describes a huge value", () => {
  let type: object = record("T0", { a: "int" });
  for (let i = 1; i < 40; i++) type = record(`T${i}`, { a: type, b: `T${i - 1}` });
  expect(printJson(exampleOf({ schema: JSON.stringify(type) }, { nowMs }).value).length).toBeLessThan(20_000);
});
