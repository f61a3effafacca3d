import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";

it("with fsync, flushes the records that a killed process has left before it serves them", async () => {
  let durability = "buffer";
  const cluster = new TestCluster({}, () => ({ "moldau.durability": durability }));
  try {
    await cluster.startBroker(1);
    const topic = cluster.createTopic("orders", 1, [1]);
    const records = buildBatch({ records: [{ value: Buffer.from("a"), timestamp: Date.now() }] });
    await cluster.broker(1).append(appendOf(topic, records), noContext);
    const directories = cluster.crashImage(1);
    await cluster.stopBroker(1);

    durability = "fsync";
    const synced: string[] = [];
    cluster.failing = (operation, path) => void (operation === "syncDirectory" && synced.push(path));
    await cluster.startBroker(1, directories);
    const { partitions } = await cluster.broker(1).read(readOf(topic), noContext);
    expect(partitions[0]).toMatchObject({ errorCode: KafkaError.NONE, highWatermark: 1 });
    expect(synced).toContain(join(directories[0]!, "orders-0"));
  } finally {
    await cluster.stop();
  }
});
