import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { ConfigError, type Properties, Schemas } from "@moldau/connect";
import { compileSchema } from "@moldau/schema-codecs";
import type { ConverterContext } from "../converter";
import { converterOf, order, orderSchema } from "../testing/order";

interface Stored {
  readonly schemaType?: string;
  readonly schema: string;
}

/** The id of a schema is its position, counted from 1. The latest version of every subject is the last schema. */
const schemas: Stored[] = [];
let failure: { status: number; error_code: number } | undefined;
const server = createServer((request, response) => {
  const respond = (status: number, body: object) => void response.writeHead(status).end(JSON.stringify(body));
  if (failure) return respond(failure.status, { ...failure, message: "no" });
  if (request.method === "POST")
    return void json(request).then((body) => respond(200, { id: schemas.push(body as Stored), version: 1 }));
  const id = Number(/ids\/(\d+)/.exec(request.url!)?.[1] ?? schemas.length);
  if (id > schemas.length) respond(404, { error_code: 40403, message: "Schema not found" });
  else respond(200, { ...schemas[id - 1], id, version: 1 });
});
beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void server.close().closeAllConnections());
afterEach(() => (failure = undefined));

function open(name: string, properties?: Properties, context?: Partial<ConverterContext>) {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return converterOf(name, { "schema.registry.url": url, ...properties }, context);
}

/** A record of another producer. */
function foreign(schemaType: string, schema: string | object, value: unknown): Buffer {
  const source = { schemaType, schema: typeof schema === "string" ? schema : JSON.stringify(schema) };
  const prefix = [0, 0, 0, 0, schemas.push(source), ...(schemaType === "PROTOBUF" ? [0] : [])];
  return Buffer.concat([Buffer.from(prefix), compileSchema(source).codec().encode(value, "json")]);
}

describe.each(["Avro", "Protobuf", "JsonSchema"])("%sConverter", (name) => {
  test("keeps every type, and needs a promise only for a new schema", async () => {
    const converter = await open(name);
    const bytes = (await converter.serialize("t", order, orderSchema))!;
    const read = await converter.deserialize("t", bytes);
    expect(read.value).toEqual(order);
    const typesOf = (schema: typeof read.schema) =>
      schema?.type === "struct" && schema.fields.map(({ name, schema }) => `${name} ${schema.type} ${schema.name}`);
    expect(typesOf(read.schema)).toEqual(typesOf(orderSchema));
    expect(converter.serialize("t", order, orderSchema)).toEqual(bytes);
    expect(converter.deserialize("t", bytes)).toEqual(read);
    expect(converter.serialize("t", null, orderSchema)).toBeNull();

    expect(() => converter.serialize("t", { ...order, small: 300 }, orderSchema)).toThrow("The field small must be");
    const truncated = async () => converter.deserialize("t", bytes.subarray(0, -3));
    await expect(truncated()).rejects.toMatchObject({ name: "DataError" });
  });
});

test("a table's incompatible schema fails, and the error names the option", async () => {
  const avro = await open("Avro", {}, { incompatibleSchemas: "fail" });
  failure = { status: 409, error_code: 409 };
  await expect(avro.serialize("t", order, orderSchema)).rejects.toThrow(/t-value.*schema\.handling\.mode=relax/);
});

test("Protobuf's fine times are kept, rejected, or cut on request", async () => {
  const schema =
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; }';
  const bytes = foreign("PROTOBUF", schema, { at: "1970-01-01T00:00:01.000000002Z" });
  const read = async (properties: Properties) =>
    (await (await open("Protobuf", properties)).deserialize("t", bytes)).value;
  expect(await read({ "time.digits": "9" })).toEqual({ at: 1_000_000_002 });
  await expect(read({})).rejects.toThrow("set the converter's time.digits=9");
  expect(await read({ "time.digits": "3" })).toEqual({ at: 1000 });
  await expect(read({ "exact.schemas": "false" })).rejects.toThrow("finer than milliseconds");
});

test("by default, Protobuf keeps names, defaults and nulls", async () => {
  const optional = true;
  const day = Schemas.int32({ optional, name: "io.debezium.time.Date" });
  const schema = Schemas.struct({
    bits: Schemas.bytes({ optional, name: "io.debezium.data.Bits", parameters: { length: "10" } }),
    text: Schemas.string({ optional, defaultValue: 'Ž"\\\n\u0001😀' }),
    days: Schemas.array(day, { optional, defaultValue: [1] }),
    rows: Schemas.array(Schemas.array(Schemas.int8({ optional }), { optional }), { optional }),
  });
  const converter = await open("Protobuf", {});
  for (const value of [
    { bits: Buffer.of(1, 2), text: "", days: [0, null], rows: [[1, null], [], null] },
    { bits: null, text: null, days: null, rows: [] },
  ]) {
    const bytes = await converter.serialize("t", value, schema);
    expect(await (await open("Protobuf")).deserialize("t", bytes)).toEqual({ schema, value });
  }
});

test.each([
  [{ status: 503, error_code: 50003 }, "RetriableError"],
  [{ status: 401, error_code: 401 }, "ConfigError"],
  [{ status: 409, error_code: 409 }, "DataError"],
])("the registry's response %j is a %s", async (response, name) => {
  failure = response;
  await expect((await open("Avro")).serialize("t", order, orderSchema)).rejects.toMatchObject({ name });
});

test("an unknown id and a schema of another format are the record's fault", async () => {
  const avro = await open("Avro");
  await expect(avro.deserialize("t", Buffer.from([0, 0, 0, 9, 9, 0]))).rejects.toMatchObject({ name: "DataError" });
  await expect(avro.deserialize("t", foreign("JSON", {}, 1))).rejects.toThrow("has the type JSON");
});

test("the registry's address and files pass the worker's checks", async () => {
  const reject = (): never => {
    throw new ConfigError("not allowed");
  };
  await expect(open("Avro", {}, { access: { path: reject, address: reject } })).rejects.toThrow("not allowed");
  await expect(open("Avro", { "schema.registry.ssl.truststore.certificates": "ca.pem" })).rejects.toThrow(
    "must be PEM text",
  );
});

test("use.latest.version fills in defaults, and drops no field", async () => {
  const fields = [
    { name: "a", type: "long" },
    { name: "b", type: "string", default: "none" },
  ];
  foreign("AVRO", { type: "record", name: "R", fields }, { a: 1 });
  const avro = await open("Avro", { "auto.register.schemas": "false", "use.latest.version": "true" });
  const bytes = await avro.serialize("t", { a: 5 }, Schemas.struct({ a: Schemas.int32() }));
  expect((await avro.deserialize("t", bytes)).value).toEqual({ a: 5, b: "none" });
  await expect(
    avro.serialize("t", { a: 5, c: 1 }, Schemas.struct({ a: Schemas.int32(), c: Schemas.int32() })),
  ).rejects.toThrow("no field c");
});

const list = { type: "record", name: "L", fields: [{ name: "next", type: ["null", "L"] }] };
const linked = {
  type: "object",
  properties: { a: { $ref: "#/$defs/n" }, b: { type: ["string", "null"] } },
  $defs: { n: { type: "integer" } },
};
const choice =
  'syntax = "proto3"; message M { oneof pick { int32 a = 1; string b = 2; } E e = 3; map<string, uint32> m = 4; } enum E { X = 0; }';

test.each([
  ["Avro", "AVRO", list, { next: { next: null } }, { next: { next: null } }, false],
  ["Avro", "AVRO", ["int", "string"], "x", { string: "x" }, true],
  [
    "Protobuf",
    "PROTOBUF",
    choice,
    { b: "x", m: { k: 1 } },
    { pick_0: { a: null, b: "x" }, e: "X", m: new Map([["k", 1]]) },
    true,
  ],
  ["Protobuf", "PROTOBUF", 'syntax = "proto3"; message T { T t = 1; }', { t: {} }, { t: {} }, false],
  ["JsonSchema", "JSON", linked, { a: 1 }, { a: 1, b: null }, true],
  ["JsonSchema", "JSON", { type: "object" }, { free: [1] }, { free: [1] }, false],
])("%sConverter reads another producer's schema %#", async (name, type, schema, written, value, hasSchema) => {
  const read = await (await open(name)).deserialize("t", foreign(type, schema, written));
  expect([read.value, read.schema !== undefined]).toEqual([value, hasSchema]);
});
