// A cluster as users start it, with a topic, a producer, a group that stays a little behind, and a mirror.
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { startLocalCluster } from "../../support/cluster";
import { temporaryFolder } from "../../support/suites";

export interface ObservedCluster {
  /** HOST:PORT of its metrics. */
  readonly admin: string;
  /** Writes and reads for so long. */
  work(ms: number): Promise<void>;
  stop(): Promise<unknown>;
}

export async function startObservedCluster(): Promise<ObservedCluster> {
  const bucket = temporaryFolder("bucket");
  const config = {
    "remote.log.storage.system.enable": true,
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
    "remote.log.manager.task.interval.ms": 1000,
    "moldau.log.remote.upload.interval.ms": 2000,
  };
  const cluster = await startLocalCluster({ args: ["--brokers", "2"], config });
  const { bootstrap, adminUrl } = cluster;
  const source = await startLocalCluster({});
  return {
    admin: new URL(adminUrl).host,
    work: (ms) => mirror({ from: source.bootstrap, to: bootstrap }).then(() => work(bootstrap, ms)),
    stop: () => Promise.all([cluster.stop(), source.stop()]),
  };
}

async function mirror({ from, to }: { from: string[]; to: string[] }): Promise<void> {
  await using atSource = createAdmin({ bootstrap: from });
  await using producer = createProducer({ bootstrap: from });
  await using admin = createAdmin({ bootstrap: to });
  await atSource.createTopic({ name: "visits", partitions: 1 });
  await producer.send({ topic: "visits", value: "home" });
  await admin.mirror({ action: "create", name: "old", source: { bootstrap: from } });
}

async function work(bootstrap: string[], ms: number): Promise<void> {
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({
    name: "orders",
    partitions: 2,
    replicationFactor: 2,
    configs: { "remote.storage.enable": "true" },
  });
  await admin.close();
  const producer = createProducer({ bootstrap });
  const consumer = createConsumer({ bootstrap, groupId: "billing", offsetReset: "earliest" });
  await consumer.subscribe(["orders"]);
  const endMs = performance.now() + ms;
  while (performance.now() < endMs) {
    await Promise.all(
      Array.from({ length: 20 }, (_, i) => producer.send({ topic: "orders", key: `${i}`, value: "tea" })),
    );
    await consumer.poll(100);
    await consumer.commit();
    await delay(50);
  }
  await consumer.close();
  await producer.close();
}
