// Uses the parts that work under other runtimes, and prints why the others do not. runtime-cluster.mjs starts it.
import { createAdmin, createProducer } from "moldau/client";
import { createRegistryClient, schemaSerde } from "moldau/serdes";
import { startCluster } from "moldau/testkit";

const { client, registryUrl } = JSON.parse(process.argv[2]);

const admin = createAdmin(client);
await admin.createTopic({ name: "orders", partitions: 3 });
console.log(JSON.stringify(await admin.listTopics()).includes("orders"));
await admin.close();

const schemas = {
  AVRO: '{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}',
  JSON: '{"properties":{"item":{"pattern":"^t"}}}',
  PROTOBUF: 'syntax = "proto3"; message Order { string item = 1; }',
};
const registry = createRegistryClient({ url: registryUrl });
for (const [topic, schema] of Object.entries(schemas)) {
  const serde = schemaSerde(registry, { schema: { schemaType: topic, schema } });
  const context = { topic, isKey: false };
  console.log((await serde.deserialize(await serde.serialize({ item: "tea" }, context), context)).item);
}

const producer = createProducer(client);
console.log(await producer.send({ topic: "orders", value: "tea" }).catch((error) => error.message));
await producer.close();
console.log(
  await startCluster().then(
    (cluster) => cluster.stop(),
    (error) => error.message,
  ),
);
