import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import type { Topic } from "@moldau/console-api";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { send } from "../data/records";
import { temporaryFolder, up } from "../programs";

/** The roles run in separate processes, so the figures cross the network. */
export async function checkTiering(tester: Tester): Promise<void> {
  const cluster = await up(
    "--split",
    "-o",
    "remote.log.storage.system.enable=true",
    `moldau.remote.storage.url=${pathToFileURL(temporaryFolder()).href}`,
    "remote.log.manager.task.interval.ms=100",
    "log.retention.check.interval.ms=200",
  );
  const { admin } = cluster;
  const topic = "history";
  await tester.check("a tiered topic shows its sizes and upload lag, and the overview its requests", async () => {
    const configs = { "remote.storage.enable": "true", "segment.bytes": "1048576", "local.retention.bytes": "1" };
    await admin.createTopic({ name: topic, partitions: 2, configs });
    await admin.createTopic({ name: "recent", partitions: 1 });
    await send(
      cluster,
      Array.from({ length: 8_000 }, (_, i) => ({ topic, partition: i % 2, key: `k${i}`, value: "x".repeat(1_000) })),
    );
    await until("the first segments have left the disk", async () => {
      const found = (await (await fetch(`${cluster.url}api/topic?topic=${topic}`)).json()) as Topic;
      return found.remote !== null && found.remote.sizeBytes > 6e6 && found.load!.sizeBytes < 3e6;
    });
    await tester.open(cluster, `topics/${topic}?from=oldest`);
    await tester.seesFacts({ "Remote size": /^[6-8]\.?\d* MB$/, "Local size": /B$/, "Upload lag": "none" });
    await tester.sees(/^k0$/);
    await tester.look("tiered topic");
    await tester.open(cluster, "topics");
    assert.equal(await tester.rows.filter({ hasText: "MB remote" }).count(), 1);
    await tester.open(cluster, "");
    const store = tester.page.getByRole("region", { name: "Object store" });
    await tester.sees(/MB stored/, store);
    assert.match(await store.getByRole("row", { name: /^put/ }).innerText(), /\/s\s+[1-9]\d*\s+0$/);
    await store.scrollIntoViewIfNeeded();
    await tester.look("object store");
  });
  await tester.leave();
  await cluster.stop();
}
