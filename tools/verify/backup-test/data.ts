// The data of the test, and a digest of it that does not depend on offsets.
import { createHash, randomBytes } from "node:crypto";
import { createAdmin, createConsumer, createTransactionalProducer } from "@moldau/client";

const PARTITIONS = [0, 1].map((partition) => ({ topic: "orders", partition }));
/** Within the first aborted transaction. */
const GROUP_OFFSET = 1200;

export async function setUp(bootstrap: readonly string[]): Promise<void> {
  await using admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: "orders", partitions: PARTITIONS.length, configs: { "retention.ms": "999999999" } });
  await admin.commitOffsets(
    "billing",
    PARTITIONS.map((at) => ({ ...at, offset: GROUP_OFFSET })),
  );
  await admin.alterClientQuotas({ clientId: "importer" }, { producer_byte_rate: 1000 });
  await admin.createAcls([
    {
      resourceType: "topic",
      resourceName: "orders",
      patternType: "literal",
      principal: "User:ada",
      host: "*",
      operation: "read",
      permission: "allow",
    },
  ]);
}

/** Each transaction has 1,000 records of 2 KB; every tenth is aborted. */
export async function write(bootstrap: readonly string[], transactions: number): Promise<void> {
  await using producer = createTransactionalProducer({ bootstrap, transactionalId: "shop" });
  for (let at = 0; at < transactions; at++) {
    const noise = randomBytes(1000 * 2048);
    const record = (i: number) => ({
      ...PARTITIONS[i % PARTITIONS.length]!,
      key: `${at}-${i}`,
      value: noise.subarray(i * 2048, (i + 1) * 2048),
      headers: [{ name: "n", value: Buffer.of(i) }],
    });
    await producer.beginTransaction();
    await producer.sendAll(Array.from({ length: 1000 }, (_, i) => record(i)));
    await (at % 10 === 2 ? producer.abortTransaction() : producer.commitTransaction());
  }
  // Returns when the markers of the last transaction are written.
  await using admin = createAdmin({ bootstrap });
  await admin.fenceProducer("shop");
}

/** Of the committed records, whether the group has read each, and the settings. */
export async function digestOf(bootstrap: readonly string[], prefix = ""): Promise<string> {
  await using admin = createAdmin({ bootstrap });
  await using consumer = createConsumer({ bootstrap, isolation: "read_committed" });
  const topic = `${prefix}orders`;
  const retention = (await admin.describeConfigs({ type: "topic", name: topic })).find(
    ({ name }) => name === "retention.ms",
  );
  const hash = createHash("sha256");
  hash.update(JSON.stringify([retention?.value, await admin.describeAcls(), await admin.describeClientQuotas({})]));
  const committed = await admin.committedOffsets(`${prefix}billing`);
  let count = 0;
  for (const { partition, offset: unread } of committed.sort((a, b) => a.partition - b.partition)) {
    await consumer.assign([{ topic, partition, offset: "earliest" }]);
    while (consumer.assignment().some((at) => at.position !== at.highWatermark)) {
      for (const { offset, key, value, headers, timestampMs } of await consumer.poll(100)) {
        hash
          .update(JSON.stringify([partition, offset < unread, timestampMs, headers]))
          .update(key!)
          .update(value!);
        count++;
      }
    }
  }
  return `${count} records, ${hash.digest("hex").slice(0, 16)}`;
}
