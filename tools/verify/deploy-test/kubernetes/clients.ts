// Three clients that log in, write with acks=all and read in a group. They retry as they do by default.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { createConsumer, createProducer } from "@moldau/client";
import { Kafka, logLevel, Partitioners } from "kafkajs";

export interface Access {
  readonly bootstrap: string;
  readonly caFile: string;
  readonly password: string;
}

export interface ClientTask extends Access {
  /** Also the name of the group. */
  readonly topic: string;
  onRecord(key: string): void;
  /** An error that the client hands to its application. */
  onError(error: unknown): void;
}

export interface Client {
  send(keys: readonly string[]): Promise<unknown>;
  closeProducer(): Promise<unknown>;
  closeConsumer(): Promise<unknown>;
}

export const PARTITIONS = 3;
const value = "x".repeat(200);

export function clientOptions({ bootstrap, caFile, password }: Access) {
  return {
    bootstrap: [bootstrap],
    tls: { ca: caFile },
    sasl: { mechanism: "SCRAM-SHA-512", username: "admin", password },
  } as const;
}

export async function ownClient(task: ClientTask): Promise<Client> {
  const { topic } = task;
  const producer = createProducer(clientOptions(task));
  const consumer = createConsumer({ ...clientOptions(task), groupId: topic, offsetReset: "earliest" });
  await consumer.subscribe([topic]);
  consumer.each(({ key }) => task.onRecord(String(key))).catch(task.onError);
  return {
    send: (keys) => producer.sendAll(keys.map((key) => ({ topic, key, value }))),
    closeProducer: () => producer.close(),
    closeConsumer: () => consumer.close(),
  };
}

export async function kafkajs({ bootstrap, caFile, password, topic, onRecord, onError }: ClientTask): Promise<Client> {
  const kafka = new Kafka({
    brokers: [bootstrap],
    ssl: { ca: readFileSync(caFile) },
    sasl: { mechanism: "scram-sha-512", username: "admin", password },
    logLevel: logLevel.NOTHING,
    // Its defaults are too short for a handshake and a login while a dozen pods start on the same cores.
    connectionTimeout: 30_000,
    authenticationTimeout: 30_000,
  });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: topic });
  // A restart is how kafkajs's consumer retries.
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || onError(payload.error));
  await producer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  consumer.run({ eachMessage: async ({ message }) => onRecord(String(message.key)) }).catch(onError);
  return {
    // A retry of kafkajs skips the brokers that have answered. If one of them has become the leader of a failed partition meanwhile, the
    // send resolves without its records. Source: kafkajs 2.2, src/producer/sendMessages.js.
    async send(keys) {
      let messages = keys.map((key) => ({ key, value, partition: +key % PARTITIONS }));
      while (messages.length > 0) {
        const written = (await producer.send({ topic, messages })).map(({ partition }) => partition);
        messages = messages.filter(({ partition }) => !written.includes(partition));
        if (messages.length > 0) console.log(`        kafkajs has left out ${messages.length} records; sending again`);
      }
    },
    closeProducer: () => producer.disconnect(),
    closeConsumer: () => consumer.disconnect(),
  };
}

export async function kcat({ bootstrap, caFile, password, topic, onRecord, onError }: ClientTask): Promise<Client> {
  const settings = [
    "security.protocol=SASL_SSL",
    `ssl.ca.location=${caFile}`,
    "ssl.endpoint.identification.algorithm=https",
  ];
  settings.push("sasl.mechanism=SCRAM-SHA-512", "sasl.username=admin", `sasl.password=${password}`);
  const start = (...args: string[]) => {
    // Without -E kcat ends at librdkafka's notice that no connection is open at the moment.
    const child = spawn("kcat", ["-E", "-b", bootstrap, ...settings.flatMap((each) => ["-X", each]), ...args]);
    createInterface(child.stderr).on("line", (line) => /Delivery failed|fatal/i.test(line) && onError(line));
    const ended = once(child, "close").then(
      ([status]) => status === 0 || onError(`kcat ${args[0]} has ended with ${status}`),
    );
    return { child, ended };
  };
  const producer = start("-P", "-t", topic, "-K:", "-X", "enable.idempotence=true");
  const consumer = start("-G", topic, "-u", "-f", "%k\n", "-X", "auto.offset.reset=earliest", topic);
  createInterface(consumer.child.stdout).on("line", onRecord);
  return {
    send: async (keys) => producer.child.stdin.write(keys.map((key) => `${key}:${value}\n`).join("")),
    closeProducer() {
      producer.child.stdin.end();
      return producer.ended;
    },
    closeConsumer() {
      consumer.child.kill("SIGTERM");
      return consumer.ended;
    },
  };
}
