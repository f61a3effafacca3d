import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin, createProducer } from "@moldau/client";
import { startCluster } from "@moldau/testkit";

it("waits until the cluster has reacted to a node that is killed, and to its return", async () => {
  await using cluster = await startCluster({ mode: "split", brokers: 2, offsetsTopic: true });
  await using admin = createAdmin(cluster.client);
  await cluster.createTopics({ a: { partitions: 2, records: ["1"] } });
  const partitions = async () =>
    (await admin.describeTopics(["a"]))[0]!.partitions.map(({ leader, isr }) => [leader, isr.toSorted()]);

  await cluster.killNode(2);
  await cluster.settled();
  expect(await partitions()).toEqual(Array(2).fill([1, [1]]));

  await cluster.startNode(2);
  await cluster.settled();
  expect(await partitions()).toEqual(Array(2).fill([expect.any(Number), [1, 2]]));
});

it("waits for the uploads of closed segments", async () => {
  const bucket = mkdtempSync(join(tmpdir(), "moldau-settled-"));
  const config = {
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
    "remote.log.manager.task.interval.ms": "200",
  };
  try {
    await using cluster = await startCluster({ config });
    await cluster.createTopics({ a: { configs: { "remote.storage.enable": "true", "segment.bytes": "1048576" } } });
    await using producer = createProducer(cluster.client);
    for (let i = 0; i < 3; i++) await producer.send({ topic: "a", value: Buffer.alloc(600_000) });
    await cluster.settled();
    expect(await cluster.metrics()).toMatch(/^moldau_remote_storage_metadata_lag_seconds 0$/m);
    expect(readdirSync(bucket, { recursive: true }).filter((name) => String(name).endsWith(".index"))).toHaveLength(2);
  } finally {
    rmSync(bucket, { recursive: true });
  }
});
