// What is hard to time with real clients: schemas and dead letters on another broker that comes and goes.
import { KafkaError, kafkaErrorName } from "@moldau/base";
import { eventually, story } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";

jest.setTimeout(120_000);

const cluster = new TestCluster();
const topics = { schemas: "", orders: "", letters: "" };

beforeAll(async () => {
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
  topics.schemas = cluster.createTopic("_schemas", 1, [2]);
  topics.letters = cluster.createTopic("orders.dead-letters", 1, [2]);
  topics.orders = cluster.createTopic("orders", 1, [1], { "moldau.value.schema.validation": "true" });
  await register(1, '"int"');
});
afterAll(() => cluster.stop());

async function register(id: number, schema: string, deleted = false): Promise<void> {
  const version = { subject: "orders-value", version: id };
  const key = Buffer.from(JSON.stringify({ keytype: "SCHEMA", ...version, magic: 1 }));
  const value = Buffer.from(JSON.stringify({ ...version, id, schema, deleted }));
  await cluster.broker(2).append(appendOf(topics.schemas, buildBatch({ records: [{ key, value }] })), noContext);
}

/** Sends a record for each schema id; returns the offset, or the error's name. */
async function send(ids: number[], producerId = -1, baseSequence = -1): Promise<number | string> {
  const records = ids.map((id) => ({ value: Uint8Array.of(0, 0, 0, 0, id, 0) }));
  const batch = buildBatch({ records, producerId, producerEpoch: Math.min(producerId, 0), baseSequence });
  const reply = await cluster.broker(1).append(appendOf(topics.orders, batch, { timeoutMs: 100_000 }), noContext);
  const { errorCode, baseOffset } = reply.partitions[0]!;
  return errorCode === KafkaError.NONE ? baseOffset : kafkaErrorName(errorCode);
}

async function endOf(nodeId: number, topicId: string): Promise<number> {
  return (await cluster.broker(nodeId).read(readOf(topicId), noContext)).partitions[0]!.highWatermark;
}

async function revive(topicId: string): Promise<void> {
  cluster.elect(topicId, 0, 2);
  await eventually(async () => expect(await endOf(2, topicId)).toBeGreaterThanOrEqual(0));
}

const step = story("a broker validates records while schemas are registered and deleted");

step(
  "without the schemas' topic known schemas serve, others can be sent again, and no batch overtakes them",
  async () => {
    const first = Number(await send([1]));
    await register(2, '"long"');
    cluster.elect(topics.schemas, 0, -1);
    expect(await send([1])).toBe(first + 1);
    const both = () => Promise.all([send([2], 7, 0), send([1], 7, 1)]);
    expect(await both()).toEqual(["NOT_ENOUGH_REPLICAS", "OUT_OF_ORDER_SEQUENCE_NUMBER"]);
    await revive(topics.schemas);
    expect(await both()).toEqual([first + 2, first + 3]);
  },
);

step("a repeated batch gets its first answer, although its schema was deleted since", async () => {
  await register(3, '"boolean"');
  const offset = Number(await send([3], 8, 0));
  await register(3, '"boolean"', true);
  // An unknown id makes the broker read at once.
  expect([await send([99]), await send([3], 8, 1), await send([3], 8, 0)]).toEqual([
    "INVALID_RECORD",
    "INVALID_RECORD",
    offset,
  ]);
});

step("a batch is written only after its dead letters, and repeating it does not repeat them", async () => {
  cluster.configure("orders", "moldau.schema.validation.failure", "dead-letter");
  const end = await endOf(1, topics.orders);
  cluster.elect(topics.letters, 0, -1);
  expect(await send([1, 99], 9, 0)).toBe("NOT_ENOUGH_REPLICAS");
  await revive(topics.letters);
  expect([await send([1, 99], 9, 0), await send([1, 99], 9, 0), await send([99], 9, 2)]).toEqual([end, end, end + 2]);
  expect(await send([99], 9, 5)).toBe("OUT_OF_ORDER_SEQUENCE_NUMBER");
  expect(await endOf(2, topics.letters)).toBe(2);

  const directories = cluster.crashImage(1);
  await cluster.stopBroker(1);
  await cluster.startBroker(1, directories);
  cluster.elect(topics.orders, 0, 1);
  await eventually(async () => expect(await send([99], 9, 2)).toBe(end + 2));
  expect(await endOf(2, topics.letters)).toBe(2);
});

step("a broker cannot append to other topics of another", async () => {
  const request = appendOf(topics.schemas, buildBatch({ records: [{}] }));
  const { partitions } = await cluster.broker(2).appendDeadLetters(request, noContext);
  expect(partitions).toMatchObject([{ errorCode: KafkaError.INVALID_TOPIC_EXCEPTION }]);
});

step(
  "validates a tenant's topics with its own schemas, and with the cluster's subjects for their full names",
  async () => {
    const put = async (topicId: string, subject: string, id: number, schema: string) => {
      const key = Buffer.from(JSON.stringify({ keytype: "SCHEMA", subject, version: 1, magic: 1 }));
      const value = Buffer.from(JSON.stringify({ subject, version: 1, id, schema }));
      await cluster.broker(2).append(appendOf(topicId, buildBatch({ records: [{ key, value }] })), noContext);
    };
    const outcomes = async (topicId: string, ...values: number[][]) => {
      const names = [];
      for (const value of values) {
        const batch = buildBatch({ records: [{ value: Uint8Array.of(0, 0, 0, 0, ...value) }] });
        const reply = await cluster.broker(1).append(appendOf(topicId, batch, { timeoutMs: 100_000 }), noContext);
        names.push(kafkaErrorName(reply.partitions[0]!.errorCode));
      }
      return names;
    };
    const validated = (name: string) => cluster.createTopic(name, 1, [1], { "moldau.value.schema.validation": "true" });
    for (const name of ["a", "b"]) cluster.createTenant(name);
    const [ofA, ofB, central] = [validated("a.orders"), validated("b.orders"), validated("a.central")];
    // The schema id, and then the payload.
    const [number, text] = [
      [1, 4],
      [1, 2, 120],
    ];
    expect(await outcomes(ofA, number)).toEqual(["NOT_ENOUGH_REPLICAS"]);
    await put(cluster.createTopic("a._schemas", 1, [2]), "orders-value", 1, '"string"');
    await put(cluster.createTopic("b._schemas", 1, [2]), "orders-value", 1, '"int"');
    await put(topics.schemas, "a.central-value", 50, '"int"');
    expect(await outcomes(ofA, text, number)).toEqual(["NONE", "INVALID_RECORD"]);
    expect(await outcomes(ofB, text, number)).toEqual(["INVALID_RECORD", "NONE"]);
    expect(await outcomes(central, [50, 4], text)).toEqual(["NONE", "INVALID_RECORD"]);
  },
);
