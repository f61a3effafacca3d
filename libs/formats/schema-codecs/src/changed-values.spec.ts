import { compileSchema } from "./compile-schema";
import { parseJson } from "./exact-json";
import { ExactNumber } from "./numbers";

const proto = (type: string) => `syntax = "proto3"; message R { ${type} v = 1; }`;

it.each<[string, string, unknown, string]>([
  ["AVRO", '["null", "float"]', 16_777_217, "it would become 16777216"],
  ["AVRO", '{"type": "int", "logicalType": "date"}', new Date("2026-03-02T00:00:00+01:00"), "has no time of day"],
  ["AVRO", '"string"', "a\ud83d", "lone surrogate"],
  ["JSON", "{}", [NaN], "found NaN"],
  ["JSON", "{}", [new Date(NaN)], "the Date is invalid"],
  ["JSON", '{"multipleOf": 0.01}', 0.1 + 0.2, "multiple"],
  ["PROTOBUF", proto("float"), { v: 16_777_217 }, "it would become 16777216"],
  ["PROTOBUF", proto("int64"), { v: 2 ** 60 }, "give a bigint"],
])("%s %s rejects %p instead of changing it", (schemaType, schema, value, message) => {
  expect(() => compileSchema({ schemaType, schema }).codec().encode(value)).toThrow(message);
});

it("keeps each fraction that a double would change", () => {
  expect(parseJson("[0.1, 0.10000000000000001]")).toStrictEqual([0.1, expect.any(ExactNumber)]);
});
