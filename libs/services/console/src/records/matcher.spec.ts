import type { IncomingRecord } from "@moldau/client";
import { matcherOf } from "./matcher";

const record: IncomingRecord = {
  topic: "t",
  partition: 2,
  offset: 40,
  timestampMs: Date.parse("2030-01-31T12:00Z"),
  key: Buffer.from("ff00002a", "hex"),
  value: Buffer.from(`{
    "id" : 12345678901234567891, "total": 19.90, "price": "7.50", "gift": false, "note": null, "offset": 1,
    "shipTo": { "city": "M\\u011bln\\u00edk", "a.b": "x y" },
    "items": [ { "sku": "TEA-1", "tags": ["green"] }, { "sku": "CUP" } ]
  }`),
  headers: [
    { name: "trace.id", value: Buffer.from("a") },
    { name: "trace.id", value: Buffer.from("b") },
    { name: "empty", value: null },
  ],
};
const matches = (criteria: { text?: string; filter?: string }) =>
  matcherOf(undefined, criteria, () => true)(record) !== undefined;

it.each(['"ID":12345678901234567891,"total"', '[{"sku" : "tea-1"', "false ,", "mělník", "trace.id=b"])(
  "finds the text %s",
  (text) => expect(matches({ text })).toBe(true),
);

it.each(['"a.b":"xy"', "19.9 0", "TEA.1", '"total":7'])("does not find the text %s", (text) =>
  expect(matches({ text })).toBe(false),
);

it.each([
  ["ff fe", Buffer.from("01fffe02", "hex"), true],
  ["FE 02", Buffer.from("01fffe02", "hex"), true],
  ["1f ff", Buffer.from("01fffe02", "hex"), false],
  ["61 62", Buffer.from("ab"), false],
  ["http://x/y", Buffer.from(String.raw`{"url":"http:\/\/x\/y"}`), true],
  [String.raw`x\/y`, Buffer.from(String.raw`{"url":"http:\/\/x\/y"}`), true],
  ["a&b", Buffer.from(String.raw`{"query":"a\u0026b"}`), true],
  ["a&b", Buffer.from(String.raw`{"query":"a\\u0026b"}`), false],
])("searches %s in bytes as they are shown, and in JSON without its escapes (%#)", (text, value, isFound) => {
  expect(matcherOf(undefined, { text }, () => true)({ ...record, value }) !== undefined).toBe(isFound);
});

it.each([
  ["id = 12345678901234567891", "id = 12345678901234567890"],
  ["id > 12345678901234567890", "id>12345678901234567891"],
  ["total == 19.9", "total < 19.9"],
  ["$.total > 19", '"$".total > 19'],
  ["price < 10", 'price = "7.5"'],
  ["total != cheap", "total < cheap"],
  ["gift = false", "gift = true"],
  ["note = null", "missing = null"],
  ["missing != 1", "constructor exists"],
  ["shipTo.city = Mělník", "shipTo.city = mělník"],
  ["value.shipTo.city ~ MĚL", "shipTo ~ object"],
  [`shipTo."a.b" = 'x y'`, "shipTo.a.b exists"],
  ["items.sku = CUP", "items[0].sku = CUP"],
  ["items.tags = green", "items.length = 2"],
  ["key = 0xFF00002a", "key = 0xff00002b"],
  ["key ~ 0x002a and value ~ tea-1", "key = null"],
  ["header.trace.id = b and header.empty = null", "header.other exists"],
  ["offset = 40 and value.offset = 1 and partition <= 2", "offset = 1"],
  ["timestamp >= 2030-01-31T13:00+01:00", "timestamp > 2030-01-31T12:00Z"],
  ["gift = true and total > 99 or note exists", "gift = true and (total > 99 or note exists)"],
  ["not (gift = true) AND not missing exists", "not gift exists"],
])("matches the filter %s, but not %s", (yes, no) => {
  expect([matches({ filter: yes }), matches({ filter: no })]).toEqual([true, false]);
});

it.each([
  ['[{"a":1},{"a":2}]', "a = 2", true],
  ['{"\\u0061":2}', "a = 2", true],
  ['{"a":2,"b":}', "a = 2", false],
  ['{"a":2,"b":3}', "a = 2 and value ~ b and b = 3", true],
])("filters %s by %s", (json, filter, isFound) => {
  expect(matcherOf(undefined, { filter }, () => true)({ ...record, value: Buffer.from(json) }) !== undefined).toBe(
    isFound,
  );
});

it.each([
  ["total", "and exists at its end"],
  ["total >", "a value at its end"],
  ["city = New York", "quotes around a text with spaces) before “York”"],
  ["(a = 1", '")"'],
  ['a = "\\d"', "invalid escape"],
  ["a = 1 and", "a field"],
  ["timestamp > 2030-01-31", "2030-01-31T12:00Z"],
  ["(".repeat(1_001), "at most 1000"],
])("explains what is wrong with a filter (%#)", (filter, message) => {
  expect(() => matches({ filter })).toThrow(message);
});
