// One process of the application under test, written as the manual shows it for each way to consume.
import { setTimeout as delay } from "node:timers/promises";
import type * as Client from "@moldau/client";
import type * as KafkaJs from "@moldau/kafkajs";
import type { Delivery } from "./model";
import type { Plan } from "./plan";

export const TOPIC = "orders";
export const GROUP = "billing";

export interface Library {
  readonly client: typeof Client;
  readonly kafkajs: typeof KafkaJs;
}

export interface Surroundings {
  readonly plan: Plan;
  readonly library: Library;
  readonly bootstrap: string[];
  /** Ends the member cleanly. */
  readonly signal: AbortSignal;
  onDelivered(delivery: Delivery): void;
  /** Receives the errors that kafkajs logs, and those of `poll` and `commit`. */
  onError(message: string, partition?: number): void;
}

/** Resolves when the member has left its group. */
export async function runMember(surroundings: Surroundings): Promise<void> {
  const { plan, library, bootstrap, signal } = surroundings;
  const handle = async (delivery: Delivery): Promise<void> => {
    if (plan.handlerMs > 0) await delay(plan.handlerMs);
    surroundings.onDelivered(delivery);
  };
  if (plan.style === "kafkajs") return runKafkaJs(surroundings, handle);

  const { createConsumer, json, text, typed } = library.client;
  const handleRecord = typed({ key: text, value: json<{ id: number }>() }, (record) =>
    handle({ ...record, key: record.key!, id: record.value.id }),
  );
  await using consumer = createConsumer({ bootstrap, groupId: GROUP, ...plan.consumer });
  await consumer.subscribe([TOPIC]);
  if (plan.style === "each") return await consumer.each(handleRecord, { ...plan.each, signal });
  if (plan.style === "for await") {
    signal.addEventListener("abort", () => void consumer.close());
    if (!signal.aborted) for await (const record of consumer) await handleRecord(record, { signal });
    return;
  }
  while (!signal.aborted) {
    try {
      for (const record of await consumer.poll(1_000)) await handleRecord(record, { signal });
      await consumer.commit();
    } catch (error) {
      // Unlike the loops, `poll` leaves an outage to the program.
      surroundings.onError((error as Error).message);
    }
  }
}

async function runKafkaJs(surroundings: Surroundings, handle: (delivery: Delivery) => Promise<void>): Promise<void> {
  const { plan, library, bootstrap, signal } = surroundings;
  const { Kafka, logLevel } = library.kafkajs;
  const onError: ReturnType<KafkaJs.logCreator> = ({ log }) =>
    surroundings.onError(log.message, log["partition"] as number);
  const kafka = new Kafka({ brokers: bootstrap, logLevel: logLevel.ERROR, logCreator: () => onError });
  const isolation = plan.consumer.isolation === "read_uncommitted" && { readUncommitted: true };
  const consumer = kafka.consumer({ groupId: GROUP, ...isolation });
  await consumer.connect();
  await consumer.subscribe({ topic: TOPIC });
  await consumer.run({
    eachMessage: ({ partition, message: { key, value, offset, timestamp } }) => {
      const { id } = JSON.parse(String(value)) as { id: number };
      return handle({ id, key: String(key), timestampMs: Number(timestamp), partition, offset: Number(offset) });
    },
  });
  while (!signal.aborted) await delay(200);
  await consumer.disconnect();
}
