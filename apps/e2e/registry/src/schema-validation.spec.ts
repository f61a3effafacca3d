// Serializers, the registry and the brokers' validation together.
import {
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type IncomingRecord,
  typed,
  typedProducer,
} from "@moldau/client";
import { KafkaError } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import { createRegistryClient, readRecord, type Schema, schemaSerde, writerFor } from "@moldau/serdes";
import { CompressionTypes, Kafka, logLevel } from "kafkajs";
import { startCluster } from "@moldau/testkit";

jest.setTimeout(120_000);

async function start() {
  const cluster = await startCluster({ brokers: 2, registry: true, readyMs: 100_000 });
  const client = { bootstrap: cluster.bootstrap, timeoutMs: 100_000 };
  const registry = createRegistryClient({ url: cluster.registryUrl! });
  const kafkajs = new Kafka({ brokers: [...cluster.bootstrap], connectionTimeout: 30_000, logLevel: logLevel.NOTHING });
  return { cluster, client, registry, kafkajs, admin: createAdmin(client), producer: createProducer(client) };
}

let on: Awaited<ReturnType<typeof start>>;
beforeAll(async () => (on = await start()));
afterAll(async () => {
  on.registry.close();
  await Promise.all([on.admin.close(), on.producer.close()]);
  await on.cluster.stop();
});

const avro = (...more: object[]): Schema => ({
  schema: JSON.stringify({ type: "record", name: "shop.Order", fields: [{ name: "item", type: "string" }, ...more] }),
});
const schemas: Record<string, Schema> = {
  avro: avro(),
  json: { schemaType: "JSON", schema: '{"title":"Order","properties":{"item":{"type":"string"}}}' },
  protobuf: { schemaType: "PROTOBUF", schema: 'syntax = "proto3"; message Order { string item = 1; }' },
};
const validated = { "moldau.value.schema.validation": "true" };
const diverted = { ...validated, "moldau.schema.validation.failure": "dead-letter" };

async function create(name: string, configs: Record<string, string> = {}): Promise<string> {
  await on.admin.createTopic({ name, partitions: 1, replicationFactor: 2, configs });
  return name;
}

async function order(topic: string, item: string, schema = avro()): Promise<Buffer> {
  return Buffer.from((await writerFor(on.registry, { schema }, { topic, isKey: false })).encode({ item }));
}

async function read(topic: string, count: number): Promise<IncomingRecord[]> {
  const consumer = createConsumer({ ...on.client, isolation: "read_committed" });
  await consumer.assign([{ topic, partition: 0, offset: 0 }]);
  const records: IncomingRecord[] = [];
  while (records.length < count) records.push(...(await consumer.poll(1000)));
  await consumer.close();
  return records;
}

const refusal = (words: string) => ({ code: KafkaError.INVALID_RECORD, message: expect.stringContaining(words) });

it.each(Object.keys(schemas))(
  "%s: a schema is valid as soon as it is registered, and other records are rejected",
  async (name) => {
    const topic = await create(name, validated);
    for (const framing of ["prefix", "header"] as const) {
      const value = schemaSerde(on.registry, { schema: schemas[name], framing });
      await typedProducer(on.producer, { topic, value }).send({ value: { item: framing } });
    }
    const send = (value: Uint8Array | string | null) => on.producer.send({ topic, value });
    await expect(send("plain text")).rejects.toMatchObject(refusal("the value names no schema"));
    const foreign = await order("other", "tea", avro({ name: "other", type: "int", default: 0 }));
    await expect(send(foreign)).rejects.toMatchObject(refusal(`is not registered under the subject ${topic}-value`));
    const cut = (await order(topic, "tea", schemas[name])).subarray(0, -1);
    await expect(send(cut)).rejects.toMatchObject(refusal("the value does not fit schema"));
    expect(await send(null)).toMatchObject({ offset: 2 });

    const values: unknown[] = [];
    const handle = typed({ value: schemaSerde(on.registry) }, ({ value }) => void values.push(value));
    for (const record of await read(topic, 3)) await handle(record, { signal: new AbortController().signal });
    expect(values).toMatchObject([{ item: "prefix" }, { item: "header" }, null]);
  },
);

it("a serde reads older records in the shape of its own schema", async () => {
  const serde = schemaSerde(on.registry, { schema: avro({ name: "count", type: "int", default: 1 }) });
  expect(await serde.deserialize(await order("old", "tea"), { topic: "old", isKey: false })).toEqual({
    item: "tea",
    count: 1,
  });
});

it("Confluent's keys check the subject of their strategy, and not the payload", async () => {
  const topic = await create("keys", {
    "confluent.key.schema.validation": "true",
    "confluent.key.subject.name.strategy": "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
  });
  const key = (await order("other", "tea")).subarray(0, 5);
  const send = () => on.producer.send({ topic, key, value: "free" });
  await expect(send()).rejects.toMatchObject(refusal("under the subject keys-shop.Order"));
  await writerFor(on.registry, { schema: avro(), strategy: "topic-record" }, { topic, isKey: true });
  await send();
  await on.registry.delete("keys-shop.Order");
  const error = await until("a record is rejected", () =>
    send().then(
      () => undefined,
      (error: Error) => error,
    ),
  );
  expect(error).toMatchObject(refusal("was deleted from the subject"));
});

it("ids and references count in the topic's context", async () => {
  const topic = await create("eu", { ...validated, "moldau.schema.validation.context.name": "eu" });
  await on.registry.register(":.eu:order", avro());
  const schema = {
    schema: '{"type":"array","items":"shop.Order"}',
    references: [{ name: "shop.Order", subject: "order", version: 1 }],
  };
  const subject = ":.eu:eu-value";
  await typedProducer(on.producer, { topic, value: schemaSerde(on.registry, { schema, subject }) }).send({
    value: [{ item: "tea" }],
  });
  const [record] = await read(topic, 1);
  expect(await readRecord(on.registry, record!.value!, { topic, isKey: false, subject })).toMatchObject({
    value: [{ item: "tea" }],
  });
});

it("kafkajs: dead letters leave a compressed, idempotent batch, and the others keep their offsets", async () => {
  const topic = await create("mixed", diverted);
  const producer = on.kafkajs.producer({ idempotent: true });
  await producer.connect();
  const send = async (...values: (Buffer | string)[]) => {
    const messages = values.map((value) => ({ key: "ada", value, headers: { own: "1" } }));
    return (await producer.send({ topic, messages, compression: CompressionTypes.GZIP }))[0]!.baseOffset;
  };
  const valid = await order(topic, "tea");
  await expect(send(valid, "early")).rejects.toMatchObject({ type: "INVALID_RECORD" });
  await expect(on.producer.send({ topic, value: "early" })).rejects.toMatchObject(
    refusal("create the topic mixed.dead-letters"),
  );
  await on.producer.send({ topic: await create("mixed.dead-letters"), value: "is on all brokers" });
  expect([await send("a", valid, "b"), await send("c"), await send(valid)]).toEqual(["0", "3", "4"]);
  await producer.disconnect();

  expect((await read(topic, 2)).map(({ offset }) => offset)).toEqual([1, 4]);
  const letters = (await read("mixed.dead-letters", 4)).slice(1);
  const textOf = (bytes: Uint8Array | null) => Buffer.from(bytes!).toString();
  expect(letters.map(({ key, value }) => `${textOf(key)} ${textOf(value)}`)).toEqual(["ada a", "ada b", "ada c"]);
  expect(Object.fromEntries(letters[1]!.headers.map(({ name, value }) => [name, textOf(value)]))).toEqual({
    own: "1",
    "dead-letter.topic": "mixed",
    "dead-letter.partition": "0",
    "dead-letter.error": expect.stringContaining("names no schema"),
    "dead-letter.sequence": expect.stringMatching(/^\d+\/0\/2$/),
  });
  expect(await on.cluster.metrics()).toContain('topic="mixed",outcome="dead_letter"} 3');
});

it("kafkajs reads on after a batch that lost all its records", async () => {
  await create("gaps.dead-letters");
  const topic = await create("gaps", diverted);
  await on.producer.send({ topic, value: "invalid" });
  const consumer = on.kafkajs.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic, fromBeginning: true });
  const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
  const offset = new Promise(
    (resolve) => void consumer.run({ eachMessage: async ({ message }) => resolve(message.offset) }),
  );
  await fetched;
  await on.producer.send({ topic, value: await order(topic, "tea") });
  expect(await offset).toBe("1");
  await consumer.disconnect();
});

it("an invalid record aborts its transaction, also where there are dead letters", async () => {
  await create("atomic.dead-letters");
  const topic = await create("atomic", diverted);
  const producer = createTransactionalProducer({ ...on.client, transactionalId: topic });
  const valid = await order(topic, "tea");
  const transact = (key: string, values: (Buffer | string)[]) =>
    producer.transaction(async (transaction) => {
      for (const value of values) await transaction.send({ topic, key, value });
    });
  await expect(transact("aborted", [valid, "invalid"])).rejects.toThrow("do not become dead letters");
  await transact("committed", [valid]);
  await producer.close();
  expect((await read(topic, 1)).map(({ key }) => Buffer.from(key!).toString())).toEqual(["committed"]);
});
