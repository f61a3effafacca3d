// A spec that imports this file gets a cluster to back up, and one to restore into.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backUp, type BackupOptions, restore, type RestoreOptions } from "@moldau/backup";
import { type Admin, createAdmin, createConsumer, createProducer, type Producer } from "@moldau/client";
import { directoryStore } from "@moldau/object-store";
import { startCluster, type TestCluster } from "@moldau/testkit";

interface Side {
  cluster: TestCluster;
  client: { bootstrap: readonly string[] };
  admin: Admin;
  producer: Producer;
}

export const folder = mkdtempSync(join(tmpdir(), "moldau-backup-"));
export let source: Side;
export let target: Side;

async function startSide(config: Record<string, string>): Promise<Side> {
  const cluster = await startCluster({
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
      "transaction.state.log.num.partitions": "1",
      ...config,
    },
  });
  const client = { bootstrap: cluster.bootstrap };
  return { cluster, client, admin: createAdmin(client), producer: createProducer(client) };
}

beforeAll(async () => {
  [source, target] = [await startSide({ "log.retention.hours": "1000" }), await startSide({})];
});
afterAll(async () => {
  for (const { admin, producer, cluster } of [source, target]) {
    await Promise.all([admin.close(), producer.close()]);
    await cluster.stop();
  }
  rmSync(folder, { recursive: true });
});

/** The committed records of a partition, without their offsets. */
export async function contentOf({ client, admin }: Side, topic: string, partition = 0) {
  const isolation = "read_committed";
  const [end] = (await admin.listOffsets([{ topic, partition }], "latest", { isolation })).values();
  const consumer = createConsumer({ ...client, isolation });
  await consumer.assign([{ topic, partition, offset: "earliest" }]);
  const records = [];
  while (consumer.assignment()[0]!.position < end!) records.push(...(await consumer.poll(20)));
  await consumer.close();
  return records.map(({ key, value, headers, timestampMs }) => ({
    key,
    value: value?.toString(),
    headers,
    timestampMs,
  }));
}

/** A topic with its own backup store. Each file holds two of its records. */
export async function scene(topic: string, count: number, configs: Record<string, string> = {}) {
  const store = directoryStore(join(folder, topic));
  let sent = 0;
  const send = (length: number) =>
    source.producer.sendAll(
      Array.from({ length }, () => ({ topic, key: `${sent}`, value: `${sent++}`.padEnd(200_000) })),
    );
  await source.admin.createTopic({ name: topic, configs });
  await send(count);
  return {
    store,
    send,
    save: (options: Partial<BackupOptions> = {}, to = store) =>
      backUp(to, { client: source.client, topics: [topic], fileBytes: 1, ...options }),
    load: (options: Partial<RestoreOptions> = {}) =>
      restore(store, { client: target.client, topics: [topic], ...options }),
    expectSame: async (prefix = "") =>
      expect(await contentOf(target, prefix + topic)).toEqual(await contentOf(source, topic)),
  };
}

export const topicsOf = async ({ admin }: Side) => (await admin.listTopics()).map(({ name }) => name).join();
