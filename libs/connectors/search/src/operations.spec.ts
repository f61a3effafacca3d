import { Decimal, requireConfig, Schemas, type SinkRecord } from "@moldau/connect";
import { advisedSettings } from "@moldau/e2e-support";
import { searchKeys } from "./config";
import { additionOf, documentOf } from "./documents";
import { failureOf, verdictOf } from "./failures";
import { operationsOf } from "./operations";

const RECORD = { topic: "Users", originalTopic: "users", partition: 1, offset: 7, key: "k", value: { a: 1 } };

function linesOf(properties: Record<string, string>, record: Partial<SinkRecord> = {}): string[] | undefined {
  const config = requireConfig({ config: searchKeys }, { "connection.url": "http://localhost", ...properties });
  return operationsOf(config)({ ...RECORD, timestampMs: 5, ...record })
    ?.lines.split("\n")
    .slice(0, -1);
}

const TARGET = '"_index":"users","_id":"k"';
const DELETES = { "behavior.on.null.values": "delete" };
const STREAM = { "data.stream.type": "LOGS", "data.stream.dataset": "app" };

it.each<[Record<string, string>, Partial<SinkRecord>, string[] | undefined]>([
  [{}, {}, [`{"index":{${TARGET},"version":7,"version_type":"external_gte"}}`, '{"a":1}']],
  [{ "key.ignore": "true" }, {}, ['{"index":{"_index":"users","_id":"users+1+7"}}', '{"a":1}']],
  [
    { "write.method": "upsert" },
    {},
    [`{"update":{${TARGET},"retry_on_conflict":5}}`, '{"doc":{"a":1},"doc_as_upsert":true}'],
  ],
  [DELETES, { value: null }, [`{"delete":{${TARGET},"version":7,"version_type":"external_gte"}}`]],
  [{ ...DELETES, "write.method": "upsert" }, { value: null }, [`{"delete":{${TARGET}}}`]],
  [DELETES, { key: null, value: null }, undefined],
  [STREAM, {}, ['{"create":{"_index":"logs-app-users","_id":"k"}}', '{"a":1,"@timestamp":5}']],
  [
    { "external.version.header": "v", "topic.index.map": "Users:people" },
    { key: { id: 2n ** 60n }, headers: [{ key: "v", value: 2n ** 62n }] },
    [
      '{"index":{"_index":"people","_id":"1152921504606846976","version":4611686018427387904,"version_type":"external_gte"}}',
      '{"a":1}',
    ],
  ],
])("builds an action for %j (%#)", (properties, record, lines) => {
  expect(linesOf(properties, record)).toEqual(lines);
});

it("quotes a key, so that it cannot add an action", () => {
  const key = '"}}\n{"delete":{"_index":"other';
  const lines = linesOf({}, { key })!;
  expect([lines.length, JSON.parse(lines[0]!).index._id]).toEqual([2, key]);
});

it.each<[Partial<SinkRecord>, RegExp]>([
  [{ key: null }, /key.ignore=true/],
  [{ key: "é".repeat(257) }, /512 bytes/],
  [{ value: null }, /tombstone/],
  [{ value: "text" }, /must be an object/],
  [{ topic: ".security" }, /starts with a dot/],
  [{ topic: "a/_delete_by_query" }, /contains "\/"/],
  [{ topic: "a,b" }, /contains ","/],
])("rejects the record %j", (record, message) => {
  expect(() => linesOf({}, record)).toThrow(
    expect.objectContaining({ name: "DataError", message: expect.stringMatching(message) }),
  );
});

it.each<[Partial<SinkRecord>, string]>([
  [{ key: null }, '"_id":"users+1+7"'],
  [{ value: null }, '{"delete":'],
])("accepts the record %j with the setting that its rejection advises", async (record, action) => {
  const [advised] = advisedSettings(await Promise.try(() => linesOf({}, record)).then(() => "", String));
  expect(linesOf(advised!, record)![0]).toContain(action);
});

it.each<[Record<string, string>, RegExp]>([
  [{ "data.stream.type": "logs" }, /Set both/],
  [{ ...STREAM, "write.method": "upsert" }, /only be appended/],
  [{ "write.method": "upsert", "external.version.header": "v" }, /external version/],
  [{ "external.resource.usage": "INDEX", "topic.index.map": "other:x" }, /no name for the topic Users/],
])("rejects the settings %j", (properties, message) => {
  expect(() => linesOf(properties)).toThrow(message);
});

it("writes maps, dates and decimals as the mapping expects them", () => {
  const valueSchema = Schemas.struct({
    day: Schemas.date(),
    price: Schemas.decimal(2),
    tags: Schemas.map(Schemas.string(), Schemas.int8()),
    flags: Schemas.map(Schemas.int32(), Schemas.boolean()),
  });
  const value = { day: 2, price: Decimal.parse("1.50"), tags: new Map([["a", 1]]), flags: new Map([[1, true]]) };
  expect(linesOf({}, { value, valueSchema })![1]).toBe(
    '{"day":172800000,"price":1.50,"tags":{"a":1},"flags":[{"key":1,"value":true}]}',
  );
  const { missing } = documentOf({ value, schema: valueSchema }, {}, { compactsMaps: true, ignoresSchema: false });
  expect(additionOf(missing, {})).toMatchObject({
    properties: {
      day: { type: "date" },
      price: { type: "double" },
      tags: { properties: { a: { type: "byte" } } },
      flags: { properties: { key: { type: "integer" }, value: { type: "boolean" } } },
    },
  });
});

it.each([
  [400, "document_parsing_exception", "no write index is defined", "document"],
  [400, "illegal_argument_exception", "no write index is defined for alias [a]", "setup"],
  [400, "validation_exception", "this action would add [2] total shards", "retry"],
  [400, "some_new_exception", "", "setup"],
  [403, "cluster_block_exception", "", "retry"],
  [403, "security_exception", "", "setup"],
])("status %d with %s (%s) is a matter of: %s", (status, type, reason, verdict) => {
  expect(verdictOf(failureOf(status, { type, reason }))).toBe(verdict);
});

it("never stores the placeholder of an unchanged large value", () => {
  const value = { a: 1, body: "__debezium_unavailable_value" };
  expect(linesOf({ "write.method": "upsert" }, { value })![1]).toBe('{"doc":{"a":1},"doc_as_upsert":true}');
  expect(linesOf({ "key.ignore": "true" }, { value: { op: "u", after: value } })![1]).toBe(
    '{"op":"u","after":{"a":1}}',
  );
  expect(() => linesOf({}, { value })).toThrow("would erase it");
});
