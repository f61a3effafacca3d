// The readers of a plan, and the service that samples everything.
import { randomBytes } from "node:crypto";
import { createAdmin, createConsumer, createPartitionReaders, createProducer } from "@moldau/client";
import { Kafka, logLevel } from "kafkajs";
import { until } from "../../support/cluster";
import type { ReaderPlan } from "./plan";

export interface Place {
  readonly bootstrap: string[];
  readonly topic: string;
  readonly partitions: number;
}

export type Stop = () => Promise<unknown>;

const WAIT_MS = 200;
const FLOOD = { everyMs: 50, records: 20 };

export const kafkaOf = (brokers: string[], clientId: string) =>
  new Kafka({ brokers, clientId, logLevel: logLevel.NOTHING });

export function newTrace(isSampled: boolean) {
  const traceId = randomBytes(16).toString("hex");
  return { traceId, traceparent: `00-${traceId}-${randomBytes(8).toString("hex")}-0${Number(isSampled)}` };
}

/** A group begins at the offsets that the caller has committed for it. `receive` gets the value of each record. */
export async function startReader(
  { library, clientId, groupId }: ReaderPlan,
  { bootstrap, topic, partitions }: Place,
  receive: (value: string) => void,
): Promise<Stop> {
  const starts = Array.from({ length: partitions }, (_, partition) => ({ topic, partition, offset: 0 }));
  const options = { bootstrap, clientId, maxWaitMs: WAIT_MS };
  const take = ({ value }: { value: Uint8Array | null }) => receive(Buffer.from(value!).toString());
  if (library === "kafkajs") {
    const consumer = kafkaOf(bootstrap, clientId).consumer({ groupId: groupId!, maxWaitTimeInMs: WAIT_MS });
    await consumer.connect();
    await consumer.subscribe({ topic });
    await consumer.run({ eachMessage: ({ message }) => Promise.resolve(take(message)) });
    return () => consumer.disconnect();
  }
  if (library === "anonymous") {
    const onReadable = () => void setImmediate(() => opened.forEach((reader) => reader.read(1_000).forEach(take)));
    const readers = createPartitionReaders({ onReadable, ...options });
    const opened = starts.map((start) => readers.open(start));
    return () => ((opened.length = 0), readers.close());
  }
  let isAssigned = groupId === undefined;
  const consumer = createConsumer({ groupId, onAssigned: () => void (isAssigned = true), ...options });
  await (groupId === undefined ? consumer.assign(starts) : consumer.subscribe([topic]));
  const reading = (async () => {
    for await (const record of consumer) take(record);
  })();
  await until("the consumer has its partitions", () => isAssigned);
  return () => Promise.all([consumer.close(), reading]);
}

/** Resolves when the service has sampled more records than the gateways' default burst. */
export async function startFlood(
  { bootstrap, topic }: Place,
  counts: { clientIds: number; topics: number },
): Promise<Stop> {
  const topics = Array.from({ length: counts.topics }, (_, i) => `${topic}-clicks-${i}`);
  await using admin = createAdmin({ bootstrap });
  for (const name of topics) await admin.createTopic({ name, partitions: 3 });
  const producers = Array.from({ length: counts.clientIds }, (_, i) =>
    createProducer({ bootstrap, clientId: `clicks-${i}` }),
  );
  let turn = 0;
  const send = () => {
    const name = topics[turn % topics.length]!;
    const click = () => ({ topic: name, value: "click", headers: { traceparent: newTrace(true).traceparent } });
    return producers[turn++ % producers.length]!.sendAll(Array.from({ length: FLOOD.records }, click));
  };
  while (turn < 40) await send();
  const timer = setInterval(() => void send(), FLOOD.everyMs);
  return () => (clearInterval(timer), Promise.all(producers.map((producer) => producer.close())));
}
