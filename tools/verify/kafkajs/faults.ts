// Concurrent sends and a consumer, while leaders move or responses are lost.
import { holdsWithin, until } from "@moldau/e2e-support";
import type { TestCluster } from "@moldau/testkit";
import type { ProducerConfig } from "kafkajs";
import type { Library } from "./libraries";

const PARTITIONS = 6;
const SENDERS = 8;
const RECORDS_BETWEEN_FAULTS = 240;

type Fault = (cluster: TestCluster, topic: string, round: number) => Promise<unknown>;

export const faults: Record<string, Fault> = {
  "leader moves": (cluster, topic, round) => cluster.moveLeader(topic, { partition: round % PARTITIONS }),
  "lost responses": (cluster, clientId, round) =>
    round % 2 === 0
      ? cluster.cutConnections({ clientId })
      : cluster.failRequests({ api: "Produce", error: "REQUEST_TIMED_OUT", applied: true, clientId }),
};

/** Counts records. `lost` were acknowledged and are not in the log; `unconsumed` are in the log and were not delivered. */
export async function underFaults(
  library: Library,
  cluster: TestCluster,
  { fault, rounds, config }: { fault: Fault; rounds: number; config: ProducerConfig },
) {
  const topic = crypto.randomUUID();
  await cluster.createTopics({ [topic]: { partitions: PARTITIONS } });
  const kafka = new library.Kafka({ brokers: [...cluster.bootstrap], clientId: topic, logLevel: 0 });
  const producer = kafka.producer(config);
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  const acknowledged: string[] = [];
  const consumed = new Set<string>();
  let [sent, rejected, isSending] = [0, 0, true];

  async function keepSending(): Promise<void> {
    while (isSending) {
      const messages = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: String(sent++) }));
      await producer.send({ topic, messages }).then(
        () => acknowledged.push(...messages.map(({ value }) => value)),
        () => (rejected += messages.length),
      );
    }
  }

  try {
    await producer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void consumed.add(String(message.value)) });
    const senders = Array.from({ length: SENDERS }, keepSending);
    for (let round = 0; round <= rounds; round++) {
      const goal = sent + RECORDS_BETWEEN_FAULTS;
      await until(() => sent >= goal);
      if (round < rounds) await fault(cluster, topic, round);
    }
    isSending = false;
    await Promise.all(senders);
    const log = (await cluster.waitForRecords(topic, 1)).map(({ value }) => String(value));
    const stored = new Set(log);
    await holdsWithin(() => consumed.size >= stored.size, 30_000);
    return {
      acknowledged: acknowledged.length,
      rejected,
      lost: acknowledged.filter((value) => !stored.has(value)).length,
      duplicated: log.length - stored.size,
      unconsumed: stored.difference(consumed).size,
    };
  } finally {
    isSending = false;
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
}
