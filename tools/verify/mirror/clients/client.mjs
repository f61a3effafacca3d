// kafkajs. ../application.ts describes the arguments, commands and events.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { loadKafkajs } from "../../conformance/drivers/load-kafkajs.mjs";
import { work } from "../../conformance/python.mjs";

const { CompressionTypes, Kafka, logLevel } = loadKafkajs(join(work, "node"));
const [username, password, ...sides] = process.argv.slice(2);
// By default, kafkajs gives up after five attempts.
const retry = { retries: 100, initialRetryTime: 100, maxRetryTime: 1000 };
const running = new Map();
let sent = 0;

const emit = (...words) => console.log(words.map(String).join("\t"));
const fail = (error) => emit("error", String(error).replaceAll("\n", " "));

function kafkaAt(side) {
  const [bootstrap, ca] = sides.slice(sides.indexOf(side) + 1);
  return new Kafka({
    brokers: bootstrap.split(","),
    ssl: { ca: readFileSync(ca) },
    sasl: { mechanism: "scram-sha-512", username, password },
    connectionTimeout: 10_000,
    logLevel: logLevel.NOTHING,
    retry,
  });
}

/** kafkajs reuses the sequence number of a failed send, so it must send one record at a time, and retry it in the same partition. */
async function produce(signal, side, topic) {
  const partitioner = ({ partitionMetadata }) => sent % partitionMetadata.length;
  const producer = kafkaAt(side).producer({ idempotent: true, createPartitioner: () => partitioner });
  await producer.connect();
  while (!signal.aborted) {
    const value = `kafkajs-${sent++}`;
    const sentMs = performance.now();
    const [at] = await producer.send({ topic, compression: CompressionTypes.GZIP, messages: [{ value }] });
    emit("acknowledged", side, at.partition, at.baseOffset, value, Math.round(performance.now() - sentMs));
    await delay(40);
  }
  await producer.disconnect();
}

async function subscribe(signal, { side, topic, autoCommit, ...options }, onRecord) {
  const stopped = once(signal, "abort");
  const consumer = kafkaAt(side).consumer({ maxWaitTimeInMs: 200, retry, ...options });
  consumer.on(consumer.events.CRASH, ({ payload }) => fail(payload.error));
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit,
    eachMessage: async ({ partition, message }) => onRecord(side, partition, message.offset, message.value),
  });
  await stopped;
  await consumer.disconnect();
}

function consume(signal, side, topic, groupId) {
  return subscribe(signal, { side, topic, groupId, autoCommit: true }, (...record) => emit("consumed", ...record));
}

/** kafkajs does not report the end of a partition, so it reads the expected number of records. */
function read(side, topic, isolation, groupId, count) {
  const end = new AbortController();
  const options = { side, topic, groupId, autoCommit: false, readUncommitted: isolation === "read_uncommitted" };
  return subscribe(end.signal, options, (...record) => {
    emit("read", ...record);
    if (--count === 0) end.abort();
  });
}

for await (const line of createInterface({ input: process.stdin })) {
  const [command, side, ...rest] = line.split("\t");
  if (command === "read") await read(side, ...rest).catch(fail);
  else if (command === "stop") await running.get(`${rest[0]} ${side}`)();
  else {
    const end = new AbortController();
    const ended = { produce, consume }[command](end.signal, side, ...rest).catch(fail);
    running.set(`${command} ${side}`, () => (end.abort(), ended));
  }
  emit("done");
}
process.exit();
