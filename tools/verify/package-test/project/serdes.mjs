// The codecs with their third-party code, and the broker's validating thread.
import { createAdmin, createProducer } from "moldau/client";
import { createRegistryClient, schemaSerde } from "moldau/serdes";
import { startCluster } from "moldau/testkit";

const schemas = {
  AVRO: '{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}',
  JSON: '{"properties":{"item":{"pattern":"^t"}}}',
  PROTOBUF: 'syntax = "proto3"; message Order { string item = 1; }',
};
const cluster = await startCluster({ registry: true });
const { bootstrap, registryUrl } = cluster;
const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
const registry = createRegistryClient({ url: registryUrl });
for (const [topic, schema] of Object.entries(schemas)) {
  await admin.createTopic({ name: topic, configs: { "moldau.value.schema.validation": "true" } });
  const serde = schemaSerde(registry, { schema: { schemaType: topic, schema } });
  const value = await serde.serialize({ item: "tea" }, { topic, isKey: false });
  await producer.send({ topic, value });
  const code = await producer.send({ topic, value: value.subarray(0, -1) }).catch((error) => error.code);
  console.log(`${(await serde.deserialize(value, { topic, isKey: false })).item} ${code}`);
}
await Promise.all([admin.close(), producer.close()]);
await cluster.stop();
