import { type Json, parseJson } from "@moldau/schema-language";
import { Difference } from "../compare";
import { checkResult } from "./responses";

const HEADER = '{"header":{"queryId":"QUERY_1","schema":"`N` BIGINT"}}';
const resultOf = (header: string, ...values: string[]) =>
  parseJson(`[${[header, ...values.map((value) => `{"row":{"columns":[${value}]}}`)].join()}]`, {
    exactDecimals: true,
  }) as Json[];
const actual = resultOf(HEADER, "1.0", "9007199254740993");

it("accepts further fields in the header, prefixes, and equal numbers in another order", () => {
  const expected = resultOf('{"header":{"queryId|starts_with":"QUERY"}}', "9007199254740993", "1");
  expect(() => checkResult(expected, actual, false)).not.toThrow();
  expect(() => checkResult(expected, actual, true)).toThrow(Difference);
});

it.each([
  ["a missing row", resultOf(HEADER, "1")],
  ["a repeated row", resultOf(HEADER, "1", "1")],
  ["a number that differs in its last digit", resultOf(HEADER, "1", "9007199254740992")],
  ["another schema", resultOf('{"header":{"schema":"`N` INTEGER"}}', "1", "9007199254740993")],
])("rejects %s", (_, expected) => {
  expect(() => checkResult(expected, actual, false)).toThrow(Difference);
});
