// The registry's subjects, and records that the serializers wrote with them.
import { type Cluster, EVENT_MS, SINCE } from "../site";
import type { Subject } from "../subject";
import { recordsOf } from "../topics";

const avro = (...fields: object[]) =>
  JSON.stringify({ type: "record", name: "Item", fields: [{ name: "id", type: "long" }, ...fields] });
const NOTE = { name: "note", type: ["null", "string"], default: null };

// Release 0.2 did not count the entry message of the map in the index of `Parcel.Label`.
const PROTOBUF = `syntax = "proto3";
message Parcel { map<string, int32> sizes = 1; message Label { string text = 1; } Label label = 2; }`;
const JSON_SCHEMA = JSON.stringify({ type: "object", properties: { id: { type: "integer" } } });

const WRITES = [
  { topic: "avro", schema: { schema: avro() }, value: { id: 1 } },
  { topic: "avro", schema: { schema: avro(NOTE) }, value: { id: 2, note: "fragile" } },
  { topic: "json", schema: { schemaType: "JSON", schema: JSON_SCHEMA }, value: { id: 3 } },
  {
    topic: "protobuf",
    schema: { schemaType: "PROTOBUF", schema: PROTOBUF },
    value: { sizes: { a: 4 }, label: { text: "b" } },
  },
  {
    topic: "protobuf",
    schema: { schemaType: "PROTOBUF", schema: PROTOBUF },
    message: "Parcel.Label",
    value: { text: "c" },
  },
] as const;
const TOPICS = [...new Set(WRITES.map(({ topic }) => topic))];

async function call(cluster: Cluster, line: string, body?: object): Promise<unknown> {
  return JSON.parse(await cluster.request("registry", line, body));
}

export const schemas: Subject = {
  since: SINCE.registry,

  async write(cluster) {
    const { createRegistryClient, schemaSerde } = cluster.site.libraries.serdes();
    const registry = createRegistryClient({ url: await cluster.url("registry") });
    for (const name of TOPICS) await cluster.admin.createTopic({ name, partitions: 1 });
    for (const { topic, value, ...choice } of WRITES) {
      const bytes = await schemaSerde(registry, choice).serialize(value, { topic, isKey: false, headers: [] });
      await cluster.producer.send({ topic, value: bytes, timestampMs: EVENT_MS });
    }
    await call(cluster, "PUT /config/avro-value", { compatibility: "FULL" });
    await call(cluster, "POST /subjects/box/versions", {
      schema: JSON.stringify({ type: "record", name: "Box", fields: [{ name: "item", type: "Item" }] }),
      references: [{ name: "Item", subject: "avro-value", version: 1 }],
    });
    await call(cluster, "POST /subjects/retired/versions", { schema: '"string"' });
    await call(cluster, "DELETE /subjects/retired");
  },

  async read(cluster, check) {
    await check("schemas", async () => {
      const all = (await call(cluster, "GET /schemas?deleted=true")) as Record<string, unknown>[];
      return {
        subjects: await call(cluster, "GET /subjects"),
        versions: all.map(({ subject, version, id, schema, references }) => ({
          subject,
          version,
          id,
          schema,
          references,
        })),
        config: await call(cluster, "GET /config/avro-value"),
      };
    });
    const { createRegistryClient, schemaSerde } = cluster.site.libraries.serdes();
    const serde = schemaSerde(createRegistryClient({ url: await cluster.url("registry") }));
    await check("deserialized values", async () => {
      const values = [];
      for (const topic of TOPICS)
        for (const { value } of await recordsOf(cluster.admin, topic))
          values.push(await serde.deserialize(value, { topic, isKey: false, headers: [] }));
      return values;
    });
  },

  async resume(cluster, check) {
    const schema = avro(NOTE, { name: "count", type: "int", default: 0 });
    await call(cluster, "POST /subjects/avro-value/versions", { schema });
    await check("the next schema", async () => {
      const { id, version } = (await call(cluster, "GET /subjects/avro-value/versions/latest")) as Record<
        string,
        number
      >;
      return { id, version };
    });
  },
};
