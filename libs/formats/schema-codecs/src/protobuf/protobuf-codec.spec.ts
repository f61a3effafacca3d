import { compileSchema, parseJson, readFrame, writeSchemaId } from "..";

const compiled = (schema: string) =>
  compileSchema({
    schemaType: "PROTOBUF",
    schema,
    references: [{ name: "size.proto", schema: 'syntax = "proto3"; enum Size { S = 0; L = 1; }' }],
  });
const shop = compiled(`syntax = "proto3"; package shop;
  import "size.proto"; import "google/protobuf/timestamp.proto";
  message Order { int64 order_id = 1; string note = 2; repeated int32 counts = 3; Size size = 4; Order next = 5; google.protobuf.Timestamp at = 6; }
  message Box { map<string, int32> labels = 1; message Lid { bool is_open = 1; } }`);
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");

it("writes JSON in either spelling, and reads it as JSON and as a message", () => {
  const codec = shop.codec();
  const at = "1970-01-01T00:00:01Z";
  const bytes = codec.encode(
    parseJson(`{"order_id":9007199254740993,"counts":[3,270],"size":"L","at":"${at}"}`),
    "json",
  );
  expect(hex(bytes)).toBe("088180808080808010" + "1a03038e02" + "2001" + "32020801");
  expect(codec.decode(bytes, "json")).toEqual({
    orderId: "9007199254740993",
    note: "",
    counts: [3, 270],
    size: "L",
    at,
  });
  expect(hex(codec.encode(codec.decode(bytes)))).toBe(hex(bytes));
  expect(hex(codec.encode({ orderId: 2n ** 53n + 1n, counts: [3, 270], size: 1, at: { seconds: 1n } }))).toBe(
    hex(bytes),
  );
  expect(() => codec.encode({ nte: "" })).toThrow("/nte: shop.Order has no such field");
  expect(() => codec.encode({ nte: "" }, "json")).toThrow('"nte"');
});

it.each([
  ["Order", "00"],
  ["shop.Box", "0202"],
  ["Box.Lid", "040200"],
])("the prefix and the header name the message %s", (name, path) => {
  const codec = shop.codec(name);
  const payload = Buffer.from("0801", "hex");
  const guid = "00112233-4455-6677-8899-aabbccddeeff";
  const [prefix, header] = [writeSchemaId({ id: 258 }, codec), writeSchemaId({ guid }, codec)];
  expect([hex(prefix), hex(header)]).toEqual([`0000000102${path}`, `01${guid.replaceAll("-", "")}${path}`]);
  const headers = [{ name: "__key_schema_id", value: header }];
  const frames = [
    readFrame(Buffer.concat([prefix, payload]), { isKey: false, headers }),
    readFrame(payload, { isKey: true, headers }),
  ];
  expect(frames.map(({ schemaId }) => schemaId)).toEqual([{ id: 258 }, { guid }]);
  for (const { codec: found, payload: bytes } of frames.map((frame) => frame.open(shop))) {
    expect([found.name, hex(bytes)]).toEqual([codec.name, "0801"]);
  }
});

it.each([
  ["feffffff0f", "not followed by the path"],
  ["0208", "no message at the path [4]"],
  ["001205", "/note: the record ends too early"],
  ["001201ff", "/note: a string is not UTF-8"],
  ["002a021001", "/next/note: expected wire type 2, found 0"],
  ["001a018001", "/counts: the record ends too early"],
  ["02020a030a01ff", "/labels/key: a string is not UTF-8"],
  ["0000", "invalid number"],
  [`00${"7b".repeat(200)}`, "messages are nested more than 100 levels deep"],
])("refuses hostile record %#", (bytes, message) => {
  expect(() => {
    const { codec, payload } = readFrame(Buffer.from(`0000000001${bytes}`, "hex"), { isKey: false }).open(shop);
    codec.check(payload);
  }).toThrow(message);
});

it("proto2: groups and unknown fields pass, a missing required field does not", () => {
  const codec = compiled("message M { required int32 a = 1; optional group G = 2 { optional int32 b = 3; } }").codec();
  expect(codec.decode(Buffer.from("0801131802147801", "hex"), "json")).toEqual({ a: 1, g: { b: 2 }, $unknown: "eAE=" });
  expect(() => codec.check(new Uint8Array())).toThrow("/a: the required field is missing");
});
