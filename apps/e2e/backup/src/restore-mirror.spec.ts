import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin, createProducer } from "@moldau/client";
import { previewOf } from "@moldau/cluster-bucket";
import { loadConfig } from "@moldau/config";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

const root = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
afterAll(() => rmSync(root, { recursive: true }));

const config = {
  "remote.log.storage.system.enable": "true",
  "moldau.remote.storage.url": pathToFileURL(join(root, "bucket")).href,
  "moldau.remote.storage.encryption.key": "a key for this test only",
  "moldau.log.remote.upload.interval.ms": "50",
  "remote.log.manager.task.interval.ms": "50",
  "moldau.mirror.sync.interval.ms": "100",
};

async function read(cluster: TestCluster, topic: string, count: number): Promise<string[]> {
  return (await cluster.waitForRecords(topic, count)).map(({ offset, value }) => `${offset} ${Buffer.from(value!)}`);
}

async function mirrorAndUpload(source: TestCluster): Promise<void> {
  await using former = await startCluster({ config, offsetsTopic: false });
  await using admin = createAdmin(former.client);
  const { username, password } = source.client.sasl!;
  const properties = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": username,
    "sasl.password": password,
  };
  await admin.mirror({ action: "create", name: "old", source: { bootstrap: [...source.bootstrap], properties } });
  await Promise.all(["prices", "orders"].map((topic) => former.waitForRecords(topic, 1)));
  await until(async () => {
    const preview = await previewOf(loadConfig({ overrides: new Map(Object.entries(config)) })).catch(() => undefined);
    const ends = new Map(preview?.partitions.map(({ topic, endOffset }) => [topic, endOffset]));
    return ends.get("prices") === 1 && ends.has("orders");
  });
}

it("restores a mirror paused, and resumes it with its credentials", async () => {
  await using source = await startCluster({ sasl: true, offsetsTopic: false });
  await source.createTopics({
    // The bucket has the records of the compacted topic only.
    prices: { configs: { "cleanup.policy": "compact" }, records: [{ key: "tea", value: "2" }] },
    orders: { records: ["tea"] },
  });
  await mirrorAndUpload(source);
  await using producer = createProducer(source.client);
  await producer.send(["prices", "orders"].map((topic) => ({ topic, key: "milk", value: "3" })));

  const restoring = { "moldau.remote.storage.restore": "true", "moldau.remote.storage.restore.force": "true" };
  await using restored = await startCluster({ config: { ...config, ...restoring }, offsetsTopic: false });
  await using admin = createAdmin(restored.client);
  expect((await admin.mirror({ action: "describe" })).mirrors).toMatchObject([{ name: "old", isPaused: true }]);
  expect(await read(restored, "prices", 1)).toEqual(["0 2"]);
  await using local = createProducer(restored.client);
  await expect(local.send({ topic: "orders", value: "local" })).rejects.toThrow(/mirror/);
  await admin.mirror({ action: "resume", name: "old" });
  expect(await read(restored, "prices", 2)).toEqual(["0 2", "1 3"]);
  expect(await read(restored, "orders", 2)).toEqual(["0 tea", "1 3"]);
});
