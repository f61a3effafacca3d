import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { SinkRecord, SourceRecord } from "@moldau/connect";
import { converterOf } from "../../../../libs/connectors/converters/src/testing/order";

export const FORMATS = ["Json", "Json", "Avro", "JsonSchema", "Protobuf"] as const;

/** The first two are the worker's defaults for these connectors, and validation recommends the third. */
const EXACT = {
  "replace.null.with.default": "false",
  "ignore.default.for.nullables": "true",
  "exact.schemas": "true",
};

/** Writes records and reads them back, with a registry that accepts every schema. */
export async function throughConverter(
  format: (typeof FORMATS)[number],
  records: readonly SourceRecord[],
): Promise<Partial<SinkRecord>[]> {
  const schemas: unknown[] = [];
  const registry = createServer((request, response) => {
    if (request.method === "GET")
      response.end(JSON.stringify(schemas[Number(/ids\/(\d+)/.exec(request.url!)![1]) - 1]));
    else void json(request).then((schema) => response.end(JSON.stringify({ id: schemas.push(schema), version: 1 })));
  });
  await once(registry.listen(0, "127.0.0.1"), "listening");
  const converter = await converterOf(format, {
    "schema.registry.url": `http://127.0.0.1:${(registry.address() as AddressInfo).port}`,
    ...EXACT,
  });
  try {
    const results: Partial<SinkRecord>[] = [];
    for (const { topic, headers, ...record } of records) {
      const key = await converter.deserialize(
        topic,
        await converter.serialize(topic, record.key ?? null, record.keySchema),
      );
      const value = await converter.deserialize(
        topic,
        await converter.serialize(topic, record.value, record.valueSchema),
      );
      results.push({
        topic,
        headers,
        key: key.value,
        keySchema: key.schema,
        value: value.value,
        valueSchema: value.schema,
      });
    }
    return results;
  } finally {
    converter.close?.();
    registry.close().closeAllConnections();
  }
}
