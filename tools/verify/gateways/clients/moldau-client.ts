// See ../application.ts.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { type ClientOptions, createConsumer, createProducer } from "@moldau/client";
import { simulateDelay } from "@moldau/e2e-support";

const PARTITIONS = 3;
const [caFile, password, topic] = process.argv.slice(2) as [string, string, string];
let next = 0;
let isStopping = false;

const fail = (error: unknown) => console.log(`error ${String(error)}`);
const optionsOf = (bootstrap: string, clientId: string): ClientOptions => ({
  bootstrap: bootstrap.split(","),
  clientId,
  tls: { ca: readFileSync(caFile, "utf8") },
  sasl: { mechanism: "SCRAM-SHA-512", username: "admin", password },
});

async function produce([bootstrap, , rate]: string[], clientId: string): Promise<void> {
  const producer = createProducer(optionsOf(bootstrap!, clientId));
  for (let sent = 0; !isStopping; await simulateDelay(1_000 / Number(rate))) {
    const record = { topic, key: String(next++), value: "tea ".repeat(50), partition: sent++ % PARTITIONS };
    await producer.send(record).then(() => console.log(`acknowledged ${record.key} ${clientId}`), fail);
  }
  await producer.close();
}

async function consume([bootstrap, groupId, minBytes]: string[]): Promise<void> {
  const own = { groupId: groupId!, offsetReset: "earliest", fetchBytesMin: Number(minBytes) } as const;
  const consumer = createConsumer({ ...optionsOf(bootstrap!, `${groupId}-reader`), ...own });
  await consumer.subscribe([topic]);
  for await (const { key } of consumer) console.log(`consumed ${groupId} ${String(key)}`);
}

async function main(): Promise<void> {
  const producers: Promise<void>[] = [];
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, ...words] = line.split(" ");
    if (command === "consume") consume(words).catch(fail);
    else if (command === "produce") producers.push(...words.slice(3).map((id) => produce(words, id).catch(fail)));
    else {
      isStopping = true;
      await Promise.all(producers);
      isStopping = false;
    }
    console.log("done");
  }
  process.exit(0);
}

void main();
