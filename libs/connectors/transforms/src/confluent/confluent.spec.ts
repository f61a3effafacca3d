import { gzipSync } from "node:zlib";
import { ConfigError, DataError, Decimal, Schemas, testTransform, type Transform } from "@moldau/connect";
import { plugins } from "../index";
import { compileFilter } from "./json-path";

const open = (name: string, config: Record<string, string> = {}) =>
  testTransform(plugins.find((each) => each.name === `io.confluent.connect.transforms.${name}`) as Transform, config);
const value = {
  id: 9007199254740993n,
  total: Decimal.parse("12.50"),
  rate: 0.1,
  note: null,
  to: { city: "Brno" },
  items: [{ n: 1 }, { n: 5 }],
};

it.each([
  ["$[?(@.id == 9007199254740993)]", true],
  ["$[?(@.id == 9007199254740992)]", false],
  ["$.[?(@.total >= 12.5 && @.rate == 0.1)]", true],
  ["$.to[?(@.city in ['Praha', \"Brno\"])]", true],
  ["$[?(@['to'].city =~ /br.*/i)]", true],
  ["$[?(@.to.city =~ /rn/)]", false],
  ["$.items[?(@.n > 4)]", true],
  ["$[?(@.items[0].n nin [1] || !(@.note == null))]", false],
  ["$[?(@.constructor)]", false],
  ["$[?(@.absent == 1 || @.to.city contains 'rn')]", true],
  ["$[?(@.absent != 1)]", undefined],
  ["$.note[?(@.n)]", undefined],
])("%s is %s", (condition, expected) => {
  expect(compileFilter(condition, "key")(value)).toBe(expected);
});

it.each(["$.id", "$..[?(@.n)]", "$[?(@.items.length() > 1)]", "$[?(@.id = 1)]"])("%s is rejected", (condition) => {
  expect(() => compileFilter(condition, "key")).toThrow(ConfigError);
});

it("Filter decides about missing fields separately", () => {
  const config = { "filter.condition": "$[?(@.n > 1)]", "filter.type": "exclude" };
  const filter = open("Filter$Value", { ...config, "missing.or.null.behavior": "include" });
  expect([{ n: 1 }, { n: 2 }, {}, null].map((value) => filter({ value }) !== null)).toEqual([true, false, true, true]);
  expect(() => open("Filter$Key", config)({ value: { n: 1 } })).toThrow(DataError);
});

it("Drop treats the schema as configured", () => {
  const drop = (behavior: string) =>
    open("Drop$Key", { "schema.behavior": behavior })({ key: 1, keySchema: Schemas.int32(), value: 2 });
  expect(drop("nullify")).toEqual({ topic: "test", key: null, value: 2 });
  expect(drop("retain")!.keySchema).toEqual(Schemas.int32());
  expect(drop("force_optional")!.keySchema).toEqual(Schemas.int32({ optional: true }));
  expect(() => drop("validate")).toThrow(DataError);
});

it("ExtractTopic reads a key, a path or a header", () => {
  const topicOf = (part: string, config = {}) =>
    open(`ExtractTopic$${part}`, config)({ key: "k", value, headers: [{ key: "a.b", value: "h" }] })!.topic;
  expect([topicOf("Key"), topicOf("Value", { field: '$["to"]["city"]' }), topicOf("Header", { field: "a.b" })]).toEqual(
    ["k", "Brno", "h"],
  );
  expect(topicOf("Value", { field: "note", "skip.missing.or.null": "true" })).toBe("test");
  expect(() => topicOf("Value", { field: "note" })).toThrow(DataError);
});

it("MessageTimestampRouter reads the first field that has a value", () => {
  const route = (format: string, at: string | number) =>
    open("MessageTimestampRouter", { "message.timestamp.keys": "absent,at", "message.timestamp.format": format })({
      value: { at },
    })!.topic;
  expect(route("", 86_400_000)).toBe("test-1970.01.02");
  expect(route("dd/MM/yyyy", "29/02/2024")).toBe("test-2024.02.29");
  expect(() => route("", "today")).toThrow(DataError);
});

it("TombstoneHandler drops or rejects only tombstones", () => {
  expect([null, 0].map((value) => open("TombstoneHandler")({ value }))).toEqual([null, { topic: "test", value: 0 }]);
  expect(() => open("TombstoneHandler", { behavior: "fail" })({})).toThrow(DataError);
});

it("GzipDecompress needs bytes", () => {
  expect(open("GzipDecompress$Value")({ value: gzipSync("text") })!.value).toEqual(Buffer.from("text"));
  expect(() => open("GzipDecompress$Value")({ value: "text" })).toThrow("ByteArrayConverter");
});
