// The data that a page must not lose.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";

const PARTITIONS = [0, 1, 2, 3];
const RECORDS = 1000;
const timeoutMs = 90_000;
const orders = Array.from({ length: RECORDS }, (_, i) => ({
  topic: "orders",
  partition: i % PARTITIONS.length,
  value: `order ${i}`,
}));

/** The topic `orders`, and the group `billing` at this offset of each partition. */
export async function fill(bootstrap: string[], offset: number): Promise<void> {
  await using admin = createAdmin({ bootstrap, timeoutMs });
  await using producer = createProducer({ bootstrap, timeoutMs });
  await admin.createTopic({ name: "orders", partitions: PARTITIONS.length });
  await producer.sendAll(orders);
  await admin.commitOffsets(
    "billing",
    PARTITIONS.map((partition) => ({ topic: "orders", partition, offset })),
  );
}

export async function checkFilled(bootstrap: string[], offset: number): Promise<void> {
  await checkValues(
    bootstrap,
    "orders",
    orders.map(({ value }) => value),
  );
  await using admin = createAdmin({ bootstrap, timeoutMs });
  const committed = await admin.committedOffsets("billing");
  assert.deepEqual(
    committed.map((each) => each.offset),
    PARTITIONS.map(() => offset),
  );
}

async function checkValues(bootstrap: string[], topic: string, expected: string[]): Promise<void> {
  await using consumer = createConsumer({ bootstrap, timeoutMs });
  await consumer.assign(PARTITIONS.map((partition) => ({ topic, partition, offset: "earliest" })));
  const values: string[] = [];
  const deadlineMs = performance.now() + timeoutMs;
  while (consumer.assignment().some((at) => at.position !== at.highWatermark) && performance.now() < deadlineMs) {
    for (const { value } of await consumer.poll(100)) values.push(String(value));
  }
  assert.deepEqual(values.sort(), expected.sort());
}

/** Writes to the topic `clicks` until the signal. `checked` then says how many records, all of which are there once. */
export async function keepWriting(bootstrap: string[], signal: AbortSignal): Promise<{ checked: Promise<number> }> {
  await using admin = createAdmin({ bootstrap, timeoutMs });
  await admin.createTopic({ name: "clicks", partitions: PARTITIONS.length });
  const write = async (): Promise<number> => {
    await using producer = createProducer({ bootstrap, timeoutMs, clientId: "importer" });
    const values: string[] = [];
    while (!signal.aborted) {
      const value = `${values.length}`.padEnd(1000);
      await producer.send({ topic: "clicks", partition: values.push(value) % PARTITIONS.length, value });
      await delay(100);
    }
    await checkValues(bootstrap, "clicks", values);
    return values.length;
  };
  const checked = write();
  // Reported when it is awaited, after the page.
  checked.catch(() => undefined);
  return { checked };
}
