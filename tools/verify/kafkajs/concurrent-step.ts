// Concurrent sends to a new topic, and a consumer that finds the topic's end by its fetch events.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import type { Kafka } from "kafkajs";
import type { ConcurrentStep } from "./random-program";

const EVENTS = [
  "CONNECT",
  "GROUP_JOIN",
  "FETCH_START",
  "FETCH",
  "START_BATCH_PROCESS",
  "END_BATCH_PROCESS",
  "STOP",
  "CRASH",
  "DISCONNECT",
] as const;

export async function runConcurrent(kafka: Kafka, observer: Admin, step: ConcurrentStep): Promise<unknown> {
  const topic = crypto.randomUUID();
  await observer.createTopic({ name: topic, partitions: 2, configs: { "message.timestamp.after.max.ms": "3600000" } });
  await eventually(() =>
    observer.listOffsets(
      [0, 1].map((partition) => ({ topic, partition })),
      "latest",
    ),
  );
  // After a rejected send, the idempotent producer of kafkajs also fails the concurrent ones.
  const producer = kafka.producer();
  await producer.connect();
  const sends = step.sends.map((send) =>
    producer.send({ topic, ...send }).then(
      () => "written",
      ({ type }: { type?: string }) => type ?? "rejected by the client",
    ),
  );
  const outcomes = await Promise.all(sends);
  await producer.disconnect();
  return { outcomes, ...(await readToEnd(kafka, topic, step)) };
}

async function readToEnd(kafka: Kafka, topic: string, { maxBytesPerPartition, concurrency }: ConcurrentStep) {
  const consumer = kafka.consumer({ groupId: topic, maxBytesPerPartition, maxWaitTimeInMs: 10 });
  const events: string[] = [];
  for (const name of EVENTS) consumer.on(consumer.events[name], () => events.push(name));
  const messages: string[] = [];
  let [countAtFetch, countAtEnd] = [-1, -1];
  consumer.on(consumer.events.FETCH_START, () => {
    if (countAtFetch === messages.length && countAtEnd < 0) countAtEnd = messages.length;
    countAtFetch = messages.length;
  });
  try {
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      partitionsConsumedConcurrently: concurrency,
      async eachMessage({ partition, message: { key, value, timestamp } }) {
        // Several fetches fit into this time.
        if (messages.length % 5 === 0) await delay(50);
        messages.push([partition, timestamp, key?.toString("hex"), value?.length, value?.toString("hex", 0, 9)].join());
      },
    });
    await until(() => countAtEnd >= 0);
  } finally {
    await consumer.disconnect();
  }
  // The order of concurrent sends, and the number of fetches, depend on timing.
  return { messages: messages.sort(), countAtEnd, firstEvents: [...new Set(events)] };
}
