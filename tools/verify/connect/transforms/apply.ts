import { type Schema, Schemas, type SinkRecord, testTransform, type Transform, type Value } from "@moldau/connect";
import { JsonConverter } from "@moldau/connectors-converters";
import { plugins } from "@moldau/connectors-transforms";
import type { Case } from "./cases";

const converter = new JsonConverter({ part: "value", hasEnvelope: true, decimalFormat: "BASE64", replacesNull: false });
const read = (json: unknown) => converter.deserialize("", json === null ? null : Buffer.from(JSON.stringify(json)));
const write = (schema: Schema | undefined, value: Value | undefined): unknown =>
  value === null || value === undefined
    ? null
    : JSON.parse(Buffer.from(converter.serialize("", value, schema)!).toString());

/** The record after our transform, null if it is dropped, or "error". */
export function apply(test: Case): unknown {
  // Java's default is given to the transforms that have the key.
  const config = { "replace.null.with.default": "true", ...test.config };
  const transform = testTransform(plugins.find(({ name }) => name === test.type) as Transform, config);
  const [key, value] = [read(test.key), read(test.value)];
  const record: Partial<SinkRecord> = {
    topic: "shop.public.orders",
    partition: 3,
    offset: 42,
    timestampMs: 1700000000123,
    key: key.value,
    keySchema: key.schema,
    value: value.value,
    valueSchema: value.schema,
    headers: [{ key: "origin", value: "test", schema: Schemas.string() }],
  };
  let result;
  try {
    result = transform(record);
  } catch {
    return "error";
  }
  return (
    result && {
      topic: result.topic,
      timestamp: result.timestampMs,
      key: write(result.keySchema, result.key),
      value: write(result.valueSchema, result.value),
      headers: result.headers!.map((header) => [header.key, write(header.schema, header.value)]),
    }
  );
}
