// One client under load, in a process of its own. Takes one JSON argument, prints one line of JSON: seconds, CPU seconds, latencies.
import { createRequire } from "node:module";
import { setTimeout as delay } from "node:timers/promises";

const { client, role, bootstrap, topic, records, recordBytes, perSend, inFlight, modules, group } = JSON.parse(
  process.argv[2],
);
const load = createRequire(modules);
const value = Buffer.alloc(recordBytes, "bench");

/** Each client in its usual form, with acknowledgements from all replicas and no compression. */
const clients = {
  moldau() {
    const { createProducer, createConsumer } = load(process.env.MOLDAU_CLIENT);
    return {
      async producer() {
        const producer = createProducer({ bootstrap: [bootstrap] });
        return {
          send: (list) => producer.sendAll(list.map((each) => ({ topic, value: each }))),
          end: () => producer.close(),
        };
      },
      async consume(take) {
        const consumer = createConsumer({ bootstrap: [bootstrap], groupId: group, offsetReset: "earliest" });
        await consumer.subscribe([topic]);
        while (take((await consumer.poll(1000)).length));
        await consumer.close();
      },
    };
  },
  kafkajs() {
    const { Kafka, logLevel } = load("kafkajs");
    return likeKafkajs(new Kafka({ brokers: [bootstrap], logLevel: logLevel.ERROR }), (kafka) => [
      kafka.producer(),
      kafka.consumer({ groupId: group }),
      { topic, fromBeginning: true },
    ]);
  },
  "@confluentinc/kafka-javascript"() {
    const { Kafka, logLevel } = load("@confluentinc/kafka-javascript").KafkaJS;
    return likeKafkajs(new Kafka({ kafkaJS: { brokers: [bootstrap], logLevel: logLevel.ERROR } }), (kafka) => [
      kafka.producer({ kafkaJS: { acks: -1 } }),
      kafka.consumer({ kafkaJS: { groupId: group, fromBeginning: true } }),
      { topic },
    ]);
  },
  "@platformatic/kafka"() {
    const { Producer, Consumer, ProduceAcks, MessagesStreamModes } = load("@platformatic/kafka");
    return {
      async producer() {
        const producer = new Producer({ clientId: "bench", bootstrapBrokers: [bootstrap], autocreateTopics: false });
        const send = (list) =>
          producer.send({ messages: list.map((each) => ({ topic, value: each })), acks: ProduceAcks.ALL });
        return { send, end: () => producer.close() };
      },
      async consume(take) {
        const consumer = new Consumer({ clientId: "bench", groupId: group, bootstrapBrokers: [bootstrap] });
        const stream = await consumer.consume({
          topics: [topic],
          mode: MessagesStreamModes.EARLIEST,
          autocommit: 5000,
        });
        for await (const _message of stream) if (!take(1)) break;
        await consumer.close(true);
      },
    };
  },
};

function likeKafkajs(kafka, parts) {
  const [producer, consumer, subscription] = parts(kafka);
  return {
    async producer() {
      await producer.connect();
      const send = (list) => producer.send({ topic, messages: list.map((each) => ({ value: each })) });
      return { send, end: () => producer.disconnect() };
    },
    async consume(take) {
      await consumer.connect();
      await consumer.subscribe(subscription);
      await new Promise((resolve, reject) => {
        consumer.run({ eachBatch: async ({ batch }) => void (take(batch.messages.length) || resolve()) }).catch(reject);
      });
      await consumer.disconnect();
    },
  };
}

const list = Array.from({ length: perSend }, () => value);

async function produce(producer, count) {
  let left = count;
  const send = async () => {
    while (left > 0) {
      left -= perSend;
      await producer.send(list);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, send));
}

/** Time and CPU time since `begin`. */
let began;
const begin = () => (began = { ms: performance.now(), cpu: process.cpuUsage() });
const spent = () => {
  const { user, system } = process.cpuUsage(began.cpu);
  return { seconds: (performance.now() - began.ms) / 1_000, cpuSeconds: (user + system) / 1e6 };
};

const used = clients[client]();
let result;
if (role === "consume") {
  let left = records;
  let measured = 0;
  // Begins behind the first records, so that joining the group is not measured.
  await used.consume((count) => {
    if (began !== undefined) measured += count;
    else if (count > 0) begin();
    left -= count;
    if (left <= 0) result ??= { records: measured, ...spent() };
    return left > 0;
  });
} else {
  const producer = await used.producer();
  await produce(producer, records / 5);
  if (role === "produce") {
    begin();
    await produce(producer, records);
    result = { records, ...spent() };
  } else {
    const latencies = [];
    for (let i = 0; i < records; i++) {
      const sentMs = performance.now();
      await producer.send([value]);
      latencies.push(performance.now() - sentMs);
      await delay(2);
    }
    latencies.sort((a, b) => a - b);
    result = { records, p50Ms: latencies[records >> 1], p99Ms: latencies[Math.floor(records * 0.99)] };
  }
  await producer.end();
}
console.log(JSON.stringify(result));
process.exit();
