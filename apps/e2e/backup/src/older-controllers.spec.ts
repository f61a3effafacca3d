// A cluster with tiered storage whose controller returns with an older disk than its broker.
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin, createProducer } from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

const CONTROLLER = "data/controller-201";
let root: string;

function start(more: Record<string, string> = {}): Promise<TestCluster> {
  const config = {
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(join(root, "bucket")).href,
    ...more,
  };
  return startCluster({ dataDir: join(root, "data"), config });
}

async function runAndWrite(topic: string): Promise<void> {
  await using cluster = await start();
  await using admin = createAdmin(cluster.client);
  await admin.createTopic({ name: topic });
  await using producer = createProducer(cluster.client);
  await producer.send({ topic, value: topic });
}

function revert(...paths: string[]): void {
  for (const path of paths) {
    rmSync(join(root, path), { recursive: true });
    renameSync(join(root, "older", path), join(root, path));
  }
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "moldau-older-"));
  await runAndWrite("earlier");
  for (const path of [CONTROLLER, "bucket"]) cpSync(join(root, path), join(root, "older", path), { recursive: true });
  await runAndWrite("later");
});
afterEach(() => rmSync(root, { recursive: true }));

it("stops the broker with its logs intact if the bucket lacks the newer metadata too", async () => {
  revert(CONTROLLER, "bucket");
  await expect(start()).rejects.toThrow(/controllers have lost metadata/);
  expect(existsSync(join(root, "data/broker-1/later-0"))).toBe(true);
});

it("needs only the controller's setting to accept metadata that is older than the bucket", async () => {
  revert(CONTROLLER);
  await using cluster = await start({ "moldau.remote.storage.accept.older.metadata": "true" });
  expect((await cluster.waitForRecords("earlier", 1)).map(({ value }) => String(value))).toEqual(["earlier"]);
});
