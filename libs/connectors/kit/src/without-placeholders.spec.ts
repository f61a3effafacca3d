import { literalHeader, requireConfig, Schemas, type SinkRecord } from "@moldau/connect";
import { unavailableHeaders } from "./unavailable-values";
import { unavailableValueKeys, withoutPlaceholders } from "./without-placeholders";

const body = "__debezium_unavailable_value";
const event = { before: { id: 1, body: null }, after: { id: 1, body }, op: "u" };
const rest = { before: { id: 1 }, after: { id: 1 }, op: "u" };
const place = { topic: "t", originalTopic: "t", partition: 0, offset: 0, key: null };

function apply(behavior: string, record: Partial<SinkRecord>) {
  const config = requireConfig({ config: unavailableValueKeys }, { "behavior.on.unavailable.values": behavior });
  const log = { debug() {}, info() {}, warn() {} };
  return withoutPlaceholders({ config, log })({ ...place, value: null, ...record });
}

test("a real value that equals the placeholder is written", () => {
  expect(apply("fail", { value: event, headers: [literalHeader("body")] }).value).toBe(event);
});

test.each([
  ["an event", event, rest],
  ["a row", event.after, rest.after],
  ["an array", { id: 1, body: [...Buffer.from(body)] }, rest.after],
  ["text", JSON.stringify({ schema: {}, payload: event }), JSON.stringify({ schema: {}, payload: rest })],
])("a placeholder in %s is rejected, omitted or kept", (_, value, omitted) => {
  expect(() => apply("fail", { value })).toThrow("The record lacks the value of body");
  expect(apply("omit", { value }).value).toEqual(omitted);
  expect(apply("keep", { value }).value).toBe(value);
});

test("a superseded row loses the field that its headers name, also in its schema", () => {
  const envelope = (row: Parameters<typeof Schemas.struct>[0]) =>
    Schemas.struct({ before: Schemas.struct(row), after: Schemas.struct(row), op: Schemas.string() });
  const id = Schemas.int32();
  const record = apply("fail", {
    value: { ...event, after: event.before },
    valueSchema: envelope({ id, body: Schemas.float64({ optional: true }) }),
    headers: unavailableHeaders(["body"], true),
  });
  expect([record.value, record.valueSchema]).toEqual([rest, envelope({ id })]);
});

test.each([`{ ${body}`, `{"note":  "about ${body}"}`, null])("%j is written as it is", (value) => {
  expect(apply("fail", { value }).value).toBe(value);
});
