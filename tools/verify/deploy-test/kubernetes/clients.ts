// Three clients that log in, write with acks=all and read in a group. They retry as they do by default.
import { fork, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createConsumer, createProducer } from "@moldau/client";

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

export interface KafkajsTask extends Access {
  readonly topic: string;
  readonly partitions: number;
  readonly value: string;
}

/** `done` follows the start and each send. */
export type KafkajsEvent = { type: "done" } | { type: "record" | "error"; text: string };

export async function kafkajs({ onRecord, onError, ...access }: ClientTask): Promise<Client> {
  const task: KafkajsTask = { ...access, partitions: PARTITIONS, value };
  const log = openSync(join(homedir(), "logs", `${task.topic}.log`), "a");
  const child = fork(join(__dirname, "kafkajs-process.ts"), [JSON.stringify(task)], {
    stdio: ["ignore", log, "inherit", "ipc"],
  });
  closeSync(log);
  const ended = once(child, "exit").then(([status]) => child.killed || onError(`its process has ended with ${status}`));
  child.on("message", (event: KafkajsEvent) => {
    if (event.type === "done") child.emit("done");
    else (event.type === "record" ? onRecord : onError)(event.text);
  });
  await once(child, "done");
  return {
    send(keys) {
      child.send(keys);
      return once(child, "done");
    },
    closeProducer: () => Promise.resolve(),
    closeConsumer() {
      child.kill("SIGKILL");
      return ended;
    },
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
