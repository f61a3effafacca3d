// A target with tiered storage and a short retention.
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { createTransactionalProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(90_000);

let source: Site, target: Site;
const bucket = mkdtempSync(join(tmpdir(), "moldau-mirror-"));
const topic = { type: "topic", name: "kept" } as const;

beforeAll(async () => {
  const config = {
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
    "remote.log.manager.task.interval.ms": "20",
    "log.retention.check.interval.ms": "100",
  };
  [source, target] = await startTwoClusters({ mode: "split", config });
});
afterAll(async () => {
  await Promise.all([source?.stop(), target?.stop()]);
  rmSync(bucket, { recursive: true, force: true });
});

test("follows the source's log start offset in both tiers, and applies its own retention only after a takeover", async () => {
  await source.cluster.createTopics({ kept: {} });
  await target.mirror("kept", source);
  await target.untilCopied("kept", source);
  const limits = { "retention.ms": "1", "local.retention.ms": "1", "segment.bytes": String(2 ** 20) };
  await target.admin.alterConfigs(topic, { "remote.storage.enable": "true", ...limits });
  for (let i = 0; i < 4; i++) {
    const value = Buffer.from(String(i).padEnd(600_000));
    await source.produce("kept", buildBatch({ records: [{ key: null, value, timestamp: Date.now() }] }));
  }
  const offsetAt = async (timestamp: "earliest" | "earliest-local") =>
    (await target.admin.offsetsFor([{ topic: "kept", partition: 0, timestamp }]))[0]!.offset;
  const values = async () => (await target.read("kept")).map((each) => each.trim());
  await until(async () => (await offsetAt("earliest-local")) >= 3);
  expect(await values()).toEqual(["0:0", "1:1", "2:2", "3:3"]);

  await source.admin.deleteRecords([{ topic: "kept", partition: 0, beforeOffset: 2 }]);
  await eventually(async () => expect(await values()).toEqual(["2:2", "3:3"]));
  const { notes } = await target.untilStatus("kept", (status) => status.notes.length > 0);
  expect(notes).toMatchObject([{ subject: "retention.ms", message: expect.stringMatching(/may then delete records/) }]);
  await target.failOver("kept");
  await until(async () => (await offsetAt("earliest")) >= 3);
});

test("leaves the source's open transaction open when a leader continues from the bucket", async () => {
  await source.cluster.createTopics({ open: { records: ["first"] } });
  await target.mirror("open", source);
  await target.untilCopied("open", source);
  await target.admin.alterConfigs({ type: "topic", name: "open" }, { "remote.storage.enable": "true" });
  await using producer = createTransactionalProducer({ ...source.cluster.client, transactionalId: "open" });
  await producer.initTransactions();
  await producer.beginTransaction();
  await producer.send({ topic: "open", value: "second" });
  await target.untilCopied("open", source);

  // A clean stop uploads the end of the log.
  await target.cluster.stopNode("broker");
  for (const path of readdirSync(target.cluster.dataDir, { recursive: true, encoding: "utf8" })) {
    if (basename(path) === "open-0") rmSync(join(target.cluster.dataDir, path), { recursive: true });
  }
  await target.cluster.startNode("broker");
  await eventually(async () => expect(await target.read("open", "read_uncommitted")).toEqual(["0:first", "1:second"]));
  await producer.commitTransaction();
  await eventually(async () => expect(await target.read("open")).toEqual(["0:first", "1:second"]));
});
