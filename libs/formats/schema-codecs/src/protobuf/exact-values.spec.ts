import { compileSchema, parseJson } from "..";

const compiled = (schema: string) => compileSchema({ schemaType: "PROTOBUF", schema });
const imports = ["timestamp", "duration", "struct", "wrappers", "any"].map(
  (name) => `import "google/protobuf/${name}.proto";`,
);
const order = compiled(`syntax = "proto3"; ${imports.join("")}
  message Order {
    Order next = 1; string item_name = 2; int64 id = 3; int32 count = 4; float ratio = 5; bool paid = 6; bytes raw = 7;
    repeated string notes = 8; map<int32, string> tags = 9; oneof payment { string card = 10; }
    google.protobuf.Timestamp at = 11; google.protobuf.Duration wait = 12; google.protobuf.Struct more = 13;
    google.protobuf.Int64Value total = 14; google.protobuf.Any any = 15;
  }`).codec();
const bytes = (hex: string) => Buffer.from(hex, "hex");

it("writes a Date, a Map and names from the schema, at any depth", () => {
  const next = { at: new Date(-1), tags: new Map([[1, "tea"]]), item_name: "tea" };
  expect(order.decode(order.encode({ next }), "json")).toMatchObject({
    next: { at: "1969-12-31T23:59:59.999Z", tags: { 1: "tea" }, itemName: "tea" },
  });
});

it.each([
  [{ itemNme: "a" }, "/next/itemNme: Order has no such field"],
  [{ itemName: "a", item_name: "b" }, "also given as itemName"],
  [{ itemName: {} }, "expected string"],
  [{ itemName: "\ud800" }, "lone surrogate"],
  [{ id: 2 ** 60 }, "give a bigint"],
  [{ count: "" }, "expected int32"],
  [{ ratio: 2 ** 24 + 1 }, "a float cannot hold"],
  [{ paid: "false" }, "expected bool"],
  [{ raw: [256] }, "expected bytes"],
  [{ notes: "abc" }, "expected an array"],
  [{ notes: new Set(["a"]) }, "expected an array"],
  [{ notes: [null] }, "/next/notes/0"],
  [{ tags: { "1.5": "a" } }, "expected int32"],
  [{ tags: { 1: "a", "01": "b" } }, "occurs twice"],
  [{ card: "a" }, 'write payment: { case: "card", value }'],
  [{ payment: { card: "a" } }, "expected { case, value }"],
  [{ payment: { case: "cash", value: "a" } }, "expected the case card"],
  [{ at: new Date(NaN) }, "the Date is invalid"],
  [{ wait: new Date() }, "found an instance of Date"],
  [{ at: { $typeName: "google.protobuf.Duration" } }, "found google.protobuf.Duration"],
  [{ more: { a: 2n ** 53n + 1n } }, "/next/more/a: a double cannot hold"],
  [{ more: { a: new Set() } }, "an instance of Set"],
  [{ total: 2 ** 60 }, "give a bigint"],
])("rejects the nested value %p", (next, message) => {
  expect(() => order.encode({ next })).toThrow(message);
});

it.each([
  ['{"at":"2030-02-30T00:00:00Z"}', "expected a time"],
  ['{"wait":"5s and a half"}', "expected a duration"],
  ['{"id":9007199254740993.5}', "expected int64"],
  ['{"count":"1.00000000000000000001"}', "expected int32"],
  ['{"ratio":1e-60}', "it would become 0"],
  ['{"itemName":9007199254740993}', "expected string"],
  ['{"more":{"a":9007199254740993}}', "a double cannot hold"],
  ['{"any":{"@type":"x/google.protobuf.Duration","value":"1s","more":1}}', "/next/any/more"],
  ['{"any":{"@type":"x/Order","at":"2030-02-30T00:00:00Z"}}', "/next/any/at"],
])("rejects the nested JSON %s", (text, message) => {
  expect(() => order.encode(parseJson(`{"next":${text}}`), "json")).toThrow(message);
});

it("counts the entry messages that the text declares", () => {
  const schema = compiled(`syntax = "proto3"; message A {
    repeated TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; string value = 2; }
    map<string, string> more = 2; message B {} message C {} }`);
  expect([schema.codec("B").path, schema.codec([0, 2]).name]).toEqual([[0, 1], "A.C"]);
  expect(() => schema.codec([0, 0])).toThrow("no message at the path");
});

it("keeps fields apart whose names differ only in spelling", () => {
  const codec = compiled("message M { optional int32 a_b = 1; optional int32 aB = 2; }").codec();
  for (const form of ["value", "json"] as const) {
    expect(codec.encode({ a_b: 1, aB: 2 }, form)).toEqual(Uint8Array.of(8, 1, 16, 2));
    expect(codec.decode(bytes("08011002"), form)).toMatchObject({ a_b: 1, aB: 2 });
  }
});

const entry = "option map_entry = true; optional string key = 1;";

it.each([
  ["enum E { A = 1; } message M { optional E a = 1 [default = B]; }", { a: "A" }],
  ["message M { oneof a { int32 b = 2; } optional int32 a = 1; }", { a: 1, b: 2 }],
  ['message M { optional int32 a = 1 [json_name = "c_d"]; optional int32 c_d = 2; }', { a: 1, cD: 2 }],
  [`message M { optional E a = 1; message E { ${entry} optional string value = 2; } }`, { a: { key: "k" } }],
  [`message M { repeated E a = 1; message E { ${entry} } }`, { a: [{ key: "k" }] }],
])("writes and reads with a schema that only registries accept: %s", (schema, json) => {
  const codec = compiled(schema).codec();
  expect(codec.decode(codec.encode(codec.decode(codec.encode(json, "json"))), "json")).toEqual(json);
});

it("proto2: defaults stay unset, and neither a closed enum nor a string changes", () => {
  const codec = compiled(
    "enum E { A = 1; } message M { optional E e = 1; optional string s = 2 [default = 'x']; }",
  ).codec();
  expect(codec.encode(codec.decode(bytes("")))).toHaveLength(0);
  expect(() => codec.encode({ e: 2 })).toThrow("expected a value of E");
  expect(codec.decode(bytes("0802"), "json")).toEqual({ $unknown: "CAI=" });
  codec.check(bytes("1201ff"));
  expect(() => codec.decode(bytes("1201ff"))).toThrow("not UTF-8");
});

it("shows unknown fields at any depth", () => {
  expect(order.decode(bytes("0a03a00601"), "json")).toMatchObject({ next: { $unknown: "oAYB" } });
});

it("rejects an integer that parsers would truncate", () => {
  expect(() => order.check(bytes("208080808010"))).toThrow("/count: the number has more than 32 bits");
  expect(order.decode(bytes("20ffffffff0f"))).toMatchObject({ count: -1 });
});

it.each([
  ["int64", "int32", 2 ** 31, -1],
  ["int32", "uint32", -1, 1],
  ["uint64", "int64", 2n ** 63n, 1],
  ["sint64", "sint32", 2 ** 40, -5],
  ["fixed32", "sfixed32", 2 ** 31, 1],
  ["int32", "bool", 2, 1],
])("a reader that changed %s to %s rejects %p and reads %p", (written, read, changed, kept) => {
  const [writer, reader] = [written, read].map((type) =>
    compiled(`message M { optional N n = 1; } message N { repeated ${type} v = 1; }`).codec(),
  );
  const decode = (v: unknown) =>
    writer!.decode(writer!.encode({ n: { v: [v] } }), "value", reader) as { n: { v: unknown[] } };
  expect(() => decode(changed)).toThrow(`/n/v: the reader's ${read} cannot hold ${changed}`);
  expect(decode(kept).n.v.map(Number)).toEqual([kept]);
});

it.each([
  ["int32", [1, 2]],
  ["string", ["a", "b"]],
  ["N", [{ a: 1 }, { a: 2 }]],
])("a reader that changed a repeated %s to a single one rejects a longer list", (type, items) => {
  const [writer, reader] = ["repeated", "optional"].map((label) =>
    compiled(
      `message M { ${label} ${type} v = 1 ${label === "repeated" && type === "int32" ? "[packed = false]" : ""}; }
      message N { optional int32 a = 1; }`,
    ).codec(),
  );
  const decode = (v: unknown[]) => writer!.decode(writer!.encode({ v }), "value", reader);
  expect(() => decode(items)).toThrow("/v: the reader's field is not repeated");
  expect(decode(items.slice(0, 1))).toMatchObject({ v: items[0] });
});

it("writes the objects of other code generators, with their own properties and their 64-bit integers", () => {
  // As in the package `long`.
  const id: unknown = Object.create({ __isLong__: true, toString: () => "9007199254740993" });
  const next: unknown = Object.assign(Object.create({ $type: {} }), { id });
  expect(order.encode({ $type: "Order", next })).toEqual(order.encode({ next: { id: 2n ** 53n + 1n } }));
});

it("keeps the type URL of an Any in JSON, at any depth", () => {
  const codec = compiled(`syntax = "proto3"; ${imports.join("")}
    message M { google.protobuf.Any one = 1; repeated M a_list = 2; map<int64, google.protobuf.Any> by_id = 3; }`).codec();
  const empty = { aList: [], byId: {} };
  const leaf = { "@type": "/google.protobuf.Duration", value: "1s" };
  const byId = { 7: { "@type": "example.com/types/google.protobuf.Any", value: leaf } };
  const json = { ...empty, aList: [{ ...empty, one: { "@type": "example.com/M", ...empty, byId } }] };
  expect(codec.decode(codec.encode(json, "json"), "json")).toEqual(json);
  expect(codec.encode({ by_id: byId }, "json")).toEqual(codec.encode({ byId }, "json"));
});

it.each(["value", "json"] as const)("writes getters under either name of their field, in the form %s", (form) => {
  class Item {
    count = 2;
    get item_name() {
      return "tea";
    }
    get paid() {
      return true;
    }
  }
  const plain = { count: 2, itemName: "tea", paid: true };
  expect(order.encode({ next: new Item() }, form)).toEqual(order.encode({ next: plain }, form));
});
