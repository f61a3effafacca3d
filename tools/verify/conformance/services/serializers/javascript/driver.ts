// Confluent's JavaScript serializers. It runs in the folder in which they are installed.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Job, Outcome, Task } from "../job";

const installed = createRequire(__filename);
const confluent = installed("@confluentinc/schemaregistry");
const protobuf = installed("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = installed("@bufbuild/protobuf/wkt");

const job = JSON.parse(readFileSync(0, "utf8")) as Job;
const { origin, pathname, username, password } = new URL(job.url);
const userInfo = decodeURIComponent(`${username}:${password}`);
const registry = new confluent.SchemaRegistryClient({
  baseURLs: [origin + pathname.replace(/\/$/, "")],
  basicAuthCredentials: username ? { credentialsSource: "USER_INFO", userInfo } : undefined,
});
const files = protobuf.fromBinary(FileDescriptorSetSchema, Buffer.from(job.descriptors, "base64"));
const order = protobuf.createFileRegistry(files).getMessage("shop.Order");
const classes: Record<string, string> = { AVRO: "Avro", JSON: "Json", PROTOBUF: "Protobuf" };

async function write({ topic, schema, value, inHeader }: Task): Promise<Outcome> {
  const isProtobuf = schema.schemaType === "PROTOBUF";
  const serializer = new confluent[`${classes[schema.schemaType!]}Serializer`](registry, confluent.SerdeType.VALUE, {
    autoRegisterSchemas: isProtobuf,
    useLatestVersion: !isProtobuf,
    schemaIdSerializer: inHeader ? confluent.HeaderSchemaIdSerializer : undefined,
  });
  if (isProtobuf) serializer.registry.add(order);
  else await registry.register(`${topic}-value`, schema, false);
  const headers: Record<string, Buffer> = {};
  const bytes: Buffer = await serializer.serialize(
    topic,
    isProtobuf ? protobuf.fromJson(order, value) : value,
    headers,
  );
  return { bytes: bytes.toString("base64"), header: headers.__value_schema_id?.toString("base64") };
}

async function read({ topic, schema, bytes, header }: Task): Promise<Outcome> {
  const deserializer = new confluent[`${classes[schema.schemaType!]}Deserializer`](
    registry,
    confluent.SerdeType.VALUE,
    { validate: true },
  );
  const headers = header ? { __value_schema_id: Buffer.from(header, "base64") } : {};
  const value = await deserializer.deserialize(topic, Buffer.from(bytes!, "base64"), headers);
  return { value: schema.schemaType === "PROTOBUF" ? protobuf.toJson(order, value) : value };
}

async function main(): Promise<void> {
  for (const task of job.tasks) {
    const outcome = await (task.bytes ? read(task) : write(task)).catch((error) => ({ error: String(error) }));
    console.log(JSON.stringify(outcome));
  }
}

void main();
