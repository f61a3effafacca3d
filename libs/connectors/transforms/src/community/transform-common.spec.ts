import { Schemas, testTransform } from "@moldau/connect";
import { changeTopicCase, extractTimestamp, timestampNowField } from "./transform-common";

it("TimestampNowField replaces a field of another type, and adds a missing one", () => {
  const apply = testTransform(timestampNowField[1]!, { fields: "at,seen" });
  const valueSchema = Schemas.struct({ at: Schemas.string(), id: Schemas.int32() });
  const startMs = Date.now();
  const record = apply({ topic: "t", value: { at: "never", id: 1 }, valueSchema })!;
  const { at } = record.value as { at: number };
  expect(at).toBeGreaterThanOrEqual(startMs);
  expect(record).toMatchObject({
    value: { id: 1, seen: at },
    valueSchema: Schemas.struct({ id: Schemas.int32(), at: Schemas.timestamp(), seen: Schemas.timestamp() }),
  });
});

it("ExtractTimestamp takes milliseconds, and rejects text", () => {
  const apply = testTransform(extractTimestamp[1]!, { "field.name": "at" });
  expect(apply({ topic: "t", value: { at: 1500 } })!.timestampMs).toBe(1500);
  expect(() => apply({ topic: "t", value: { at: "1500" } })).toThrow("TimestampConverter");
});

it.each([
  ["LOWER_HYPHEN", "UPPER_CAMEL", "order-items", "OrderItems"],
  ["UPPER_CAMEL", "LOWER_UNDERSCORE", "OrderItems", "order_items"],
  ["UPPER_UNDERSCORE", "LOWER_CAMEL", "ORDER_ITEMS", "orderItems"],
])("ChangeTopicCase from %s to %s", (from, to, topic, expected) => {
  expect(testTransform(changeTopicCase, { from, to })({ topic, value: null })!.topic).toBe(expected);
});
