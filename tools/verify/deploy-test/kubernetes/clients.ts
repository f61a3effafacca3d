// Clients that log in, write with acks=all and read in a group. They retry as they do by default.
import { fork } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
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
  /** Otherwise its producer may write a record again after a lost response. */
  readonly isIdempotent: boolean;
  send(keys: readonly string[]): Promise<unknown>;
  closeProducer(): Promise<unknown>;
  closeConsumer(): Promise<unknown>;
}

export const PARTITIONS = 3;
export const VALUE = "x".repeat(200);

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
    isIdempotent: true,
    send: (keys) => producer.sendAll(keys.map((key) => ({ topic, key, value: VALUE }))),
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
  const task: KafkajsTask = { ...access, partitions: PARTITIONS, value: VALUE };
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
    isIdempotent: false,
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
