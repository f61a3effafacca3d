// Topics, records, transactions, offsets of groups, configurations and quotas.
import { createTransactionalProducer } from "@moldau/client";
import { type Cluster, EVENT_MS, SINCE } from "../site";
import type { Subject } from "../subject";
import { configsOf, describeTopics, offsetsOf, recordsOf, textOf } from "../topics";

const CODECS = ["none", "gzip", "snappy", "lz4", "zstd"] as const;

/** What a backup and a bucket also contain. */
export async function describeRecords({ admin }: Cluster) {
  return {
    topics: await describeTopics(admin),
    offsets: { billing: await offsetsOf(admin, "billing"), audit: await offsetsOf(admin, "audit") },
    brokerConfigs: await configsOf(admin, { type: "broker", name: "" }),
    quotas: await admin.describeClientQuotas({ clientId: true }),
  };
}

type Records = Awaited<ReturnType<typeof describeRecords>>;

/** A restore raises a limited retention that the records have outlived. Such topics get the reported value, for the comparison. */
export function withoutRaisedRetention(observed: Records, reported: unknown): Records {
  const isRetention = (config: string) => config.startsWith("retention.ms=");
  const msOf = (config: string) => Number(config.split("=")[1]);
  for (const [name, topic] of Object.entries(observed.topics)) {
    const original = (reported as Records | undefined)?.topics[name]?.configs.find(isRetention);
    if (original === undefined || msOf(original) < 0) continue;
    const configs = topic.configs.map((each) => (isRetention(each) && msOf(each) > msOf(original) ? original : each));
    observed.topics[name] = { ...topic, configs };
  }
  return observed;
}

async function transact({ bootstrap }: Cluster, outcomes: Record<string, "commit" | "abort">): Promise<void> {
  await using producer = createTransactionalProducer({ bootstrap, transactionalId: "ledger" });
  await producer.initTransactions();
  for (const [value, outcome] of Object.entries(outcomes)) {
    await producer.beginTransaction();
    await producer.send({ topic: "Ledger", value, timestampMs: EVENT_MS });
    await (outcome === "commit" ? producer.commitTransaction() : producer.abortTransaction());
  }
}

export const records: Subject = {
  since: 1,

  async write(cluster) {
    const { admin, producer, bootstrap, site } = cluster;
    const configs: Record<string, string> = site.minor >= SINCE.bucket ? { "remote.storage.enable": "true" } : {};
    await admin.createTopic({ name: "orders", partitions: 2, configs: { ...configs, "max.message.bytes": "500000" } });
    // Backups and buckets encode capital letters in their paths.
    await admin.createTopic({ name: "Ledger", partitions: 1, configs });
    await admin.createTopic({ name: "prices", partitions: 1, configs: { "cleanup.policy": "compact" } });
    await admin.createTopic({ name: "deleted", partitions: 1 });
    await producer.send({ topic: "deleted", value: "gone" });
    await admin.deleteTopic("deleted");

    for (const [at, compression] of CODECS.entries()) {
      const sender = site.libraries.client().createProducer({ bootstrap, compression });
      const headers = [{ name: "codec", value: Buffer.from(compression) }];
      const send = (index: number, key: string | null, value: string | Uint8Array) =>
        sender.send({
          topic: "orders",
          partition: at % 2,
          key,
          value,
          headers,
          timestampMs: EVENT_MS + 10 * at + index,
        });
      await Promise.all([send(0, "čaj", "tea ".repeat(500)), send(1, null, Buffer.of(0, 255, at)), send(2, "", "")]);
      await sender.close();
    }
    await admin.deleteRecords([{ topic: "orders", partition: 0, beforeOffset: 1 }]);
    await admin.createPartitions("orders", 3);
    for (const [key, value] of [
      ["tea", "3"],
      ["rice", "2"],
      ["tea", "4"],
      ["rice", null],
    ] as const)
      await producer.send({ topic: "prices", key, value, timestampMs: EVENT_MS });
    await transact(cluster, { first: "commit", aborted: "abort", second: "commit" });

    await admin.commitOffsets("billing", [
      { topic: "orders", partition: 0, offset: 4, metadata: "a note" },
      { topic: "orders", partition: 1, offset: 2 },
    ]);
    const { createConsumer } = site.libraries.client();
    const consumer = createConsumer({ bootstrap, groupId: "audit", offsetReset: "earliest" });
    await consumer.subscribe(["prices"]);
    for (let count = 0; count < 4;) count += (await consumer.poll(1000)).length;
    await consumer.commit();
    await consumer.close();
    await admin.alterConfigs({ type: "broker", name: "" }, { "message.max.bytes": "2000000" });
    await admin.alterClientQuotas({ clientId: "batch" }, { producer_byte_rate: 10_000_000 });
  },

  async read(cluster, check) {
    const { admin } = cluster;
    await check("records", () => describeRecords(cluster));
    await check("ids", async () => ({
      cluster: (await admin.describeCluster()).clusterId,
      topics: (await admin.describeTopics(["orders", "Ledger", "prices"])).map(({ topicId }) => topicId),
    }));
    await check("the offset of a time", async () => [
      ...(await admin.listOffsets([{ topic: "orders", partition: 0 }], EVENT_MS + 21)).values(),
    ]);
  },

  async resume(cluster, check) {
    await transact(cluster, { undone: "abort", third: "commit" });
    await check("records after further transactions", async () =>
      (await recordsOf(cluster.admin, "Ledger")).map(({ offset, value }) => `${offset} ${textOf(value)}`),
    );
  },
};
