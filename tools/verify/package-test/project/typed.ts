// Compiled, not run: the declarations are complete, and programs of both kinds find them.
import {
  type Admin,
  createConsumer,
  createProducer,
  type IncomingRecord,
  KafkaClientError,
  KafkaError,
  type KafkaErrorCode,
  type Serde,
} from "moldau/client";
import { createRegistryClient, schemaSerde } from "moldau/serdes";
import { type KTable, Serdes, StreamsBuilder } from "moldau/streams";
import { startCluster, type TestCluster, type TestClusterOptions } from "moldau/testkit";

const options: TestClusterOptions = { brokers: 3, config: { "num.partitions": "6" } };

export async function firstValue(groups: Admin): Promise<string | undefined> {
  const cluster: TestCluster = await startCluster(options);
  const bootstrap = cluster.bootstrap;
  const sent: { partition: number; offset: number } = await createProducer({ bootstrap }).send({
    topic: "t",
    value: "1",
  });
  const consumer = createConsumer({ bootstrap, groupId: `group-${sent.offset}`, rack: process.env["RACK"] });
  const records: readonly IncomingRecord[] = await consumer.poll(10);
  try {
    await groups.deleteGroup("none");
  } catch (error) {
    const missing: KafkaErrorCode = KafkaError.GROUP_ID_NOT_FOUND;
    if (error instanceof KafkaClientError && error.code !== missing) return error.remedy;
  }
  // @ts-expect-error: an answer that were `any` would have this
  void consumer.notThere;
  return records[0]?.value?.toString();
}

export const serdeAt = (url: string): Serde<number> => schemaSerde(createRegistryClient({ url }), { form: "json" });

const visits = new StreamsBuilder().stream("visits", { key: Serdes.string });
export const visitCounts: KTable<string, number> = visits.groupByKey().count({ name: "visits" });
