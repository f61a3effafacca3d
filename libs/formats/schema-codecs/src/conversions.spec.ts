import { compileSchema } from "./compile-schema";
import { withConversions } from "./conversions";
import { parseJson } from "./exact-json";
import { ExactNumber } from "./numbers";

const proto = (type: string) => `syntax = "proto3"; message R { ${type} v = 1; }`;

it.each<[string, string, unknown, unknown]>([
  ["AVRO", '["null", "string", "float"]', 16_777_217, 16_777_216],
  ["AVRO", '{"type": "int", "logicalType": "date"}', new Date("1969-12-31T12:00:00Z"), "1969-12-31"],
  ["AVRO", '"string"', "a\ud83d", "a\ufffd"],
  ["JSON", "{}", [NaN, undefined, new Date(NaN)], [null, null, null]],
  ["JSON", '{"multipleOf": 0.01}', 0.1 + 0.2, 0.1 + 0.2],
  ["PROTOBUF", proto("float"), { v: 16_777_217 }, { $typeName: "R", v: 16_777_216 }],
  ["PROTOBUF", proto("int64"), { v: 2 ** 60 }, { $typeName: "R", v: 2n ** 60n }],
])("%s %s converts %p only on request", (schemaType, schema, value, expected) => {
  const codec = compileSchema({ schemaType, schema }).codec();
  expect(codec.decode(withConversions(true, () => codec.encode(value)))).toEqual(expected);
  expect(() => codec.encode(value)).toThrow();
});

it("reads up to 17 digits as a number, and keeps longer fractions", () => {
  const text = "[0.10000000000000001, 0.100000000000000001]";
  expect(withConversions(true, () => parseJson(text))).toStrictEqual([0.1, expect.any(ExactNumber)]);
  expect(parseJson(text)).toStrictEqual([expect.any(ExactNumber), expect.any(ExactNumber)]);
});
