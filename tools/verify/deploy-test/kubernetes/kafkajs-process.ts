// The producer and the consumer of kafkajs. They have a process of their own, which is killed at the end: a consumer that is
// disconnected while it replaces its fetchers loops without ever yielding to a timer. Source: kafkajs 2.2, src/consumer/fetchManager.js.
import { readFileSync } from "node:fs";
import { Kafka, type LogEntry, logLevel, Partitioners } from "kafkajs";
import type { KafkajsEvent, KafkajsTask } from "./clients";

const { bootstrap, caFile, password, topic, partitions, value } = JSON.parse(process.argv[2]!) as KafkajsTask;
const report = (event: KafkajsEvent) => void process.send!(event);
const fail = (error: unknown) => report({ type: "error", text: String(error) });

function log({ namespace, log: { timestamp, message, error } }: LogEntry): void {
  if (!/^(Request|Response) /.test(message) || error) console.log(timestamp, namespace, message, error ?? "");
}

const kafka = new Kafka({
  brokers: [bootstrap],
  ssl: { ca: readFileSync(caFile) },
  sasl: { mechanism: "scram-sha-512", username: "admin", password },
  logLevel: logLevel.DEBUG,
  logCreator: () => log,
  // Its defaults are too short for a handshake and a login while a dozen pods start on the same cores.
  connectionTimeout: 30_000,
  authenticationTimeout: 30_000,
});
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: topic });

/**
 * A retry of kafkajs skips the brokers that have answered. If one of them has become the leader of a failed partition meanwhile, the
 * send resolves without its records. Source: kafkajs 2.2, src/producer/sendMessages.js.
 */
async function send(keys: readonly string[]): Promise<void> {
  let messages = keys.map((key) => ({ key, value, partition: +key % partitions }));
  while (messages.length > 0) {
    const written = (await producer.send({ topic, messages })).map(({ partition }) => partition);
    messages = messages.filter(({ partition }) => !written.includes(partition));
    if (messages.length > 0) console.error(`        kafkajs has left out ${messages.length} records; sending again`);
  }
  report({ type: "done" });
}

async function start(): Promise<void> {
  // A restart is how kafkajs's consumer retries.
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fail(payload.error));
  await producer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  consumer
    .run({ eachMessage: async ({ message }) => report({ type: "record", text: String(message.key) }) })
    .catch(fail);
  process.on("message", (keys: string[]) => void send(keys).catch(fail));
  report({ type: "done" });
}

start().catch(fail);
