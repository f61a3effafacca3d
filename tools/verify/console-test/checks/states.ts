// The pages agree with each other, and with the cluster, on the state of queues, queries and services.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createShareConsumer } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { HOUR_MS } from "../data/queues";
import { send } from "../data/records";
import { temporaryFolder, up } from "../programs";
import { runSql } from "./sql";

export async function checkStates(tester: Tester): Promise<void> {
  const { page } = tester;
  const functions = temporaryFolder();
  const broken = join(functions, "broken.js");
  writeFileSync(broken, "throw new Error('a typing mistake');");
  const cluster = await up("--sql-functions", functions, "-o", "moldau.console.writes=true");
  const { admin } = cluster;
  const health = page.locator(".health");

  await tester.check("the first page shows a service that cannot start, until it does", async () => {
    await tester.open(cluster, "sql");
    await tester.sees("cannot start");
    await tester.open(cluster, "");
    await tester.sees(/^Degraded\. The SQL server \S+ cannot start: .*broken\.js/, health);
    await tester.look("service failed");
    rmSync(broken);
    await health.locator("[data-check=sql][data-status=ok]").waitFor();
    await tester.open(cluster, "nodes");
    assert.match(
      await page.getByRole("region", { name: "Services" }).locator("tbody").innerText(),
      /^SQL server\s+up\s+\S+\s*$/,
    );
  });

  await tester.check("a paused queue is shown as paused, and is resumed", async () => {
    const groupId = "emails";
    await admin.createQueue({ name: groupId, partitions: 1 });
    const worker = createShareConsumer({ ...cluster.client, groupId });
    const receivesJob = async () => {
      await send(cluster, [{ topic: groupId, value: "job" }]);
      await until("the worker has a job", async () => (await worker.poll(500, 5)).length > 0);
    };
    await worker.subscribe([groupId]);
    await receivesJob();
    await tester.open(cluster, `groups/${groupId}`);
    await tester.seesFacts({ State: "stable" });
    await tester.press("Pause");
    await tester.submit("Pause");
    await tester.seesFacts({ State: "paused" });
    await tester.look("queue paused");
    for (const path of ["", "groups", `topics/${groupId}/consumers`]) {
      await tester.open(cluster, path);
      await tester.sees(/^paused$/, tester.rows.filter({ hasText: groupId }));
    }
    await tester.open(cluster, `groups/${groupId}`);
    await tester.press("Resume");
    await tester.submit("Resume");
    await tester.seesFacts({ State: "stable" });
    await receivesJob();
    await worker.close();
  });

  await tester.check("a queue whose jobs are not due yet is not behind", async () => {
    const topic = "reminders";
    // Without deduplication, the job keeps its timestamp.
    await admin.createQueue({ name: topic, partitions: 1, deduplicationMs: 0 });
    await send(cluster, [{ topic, value: "job", timestampMs: Date.now() - 600_000, delayMs: HOUR_MS }]);
    await tester.open(cluster, `groups/${topic}`);
    await tester.seesFacts({ Delayed: "1", "Oldest job": /^1\d min$/ });
    for (const path of ["groups", `topics/${topic}/consumers`]) {
      await tester.open(cluster, path);
      await tester.sees(/^0 s$/, tester.rows.filter({ hasText: topic }));
    }
    await admin.cancelJobs(topic, { state: "delayed" });
  });

  await tester.check("a query that has skipped a record runs, and has an incident on each page", async () => {
    await admin.createTopic({ name: "orders", partitions: 1 });
    await tester.open(cluster, "sql");
    await runSql(
      tester,
      `CREATE STREAM orders (qty INT) WITH (kafka_topic = 'orders', value_format = 'JSON');
       SET 'auto.offset.reset' = 'earliest'; CREATE STREAM large AS SELECT * FROM orders WHERE qty > 1;`,
    );
    await tester.sees(/^Finished in/);
    await send(cluster, [{ topic: "orders", value: "not JSON" }]);
    await tester.open(cluster, "pipeline");
    await page.locator("[data-stage^='query:'][data-state=incident]").click();
    await tester.sees("Its result lacks data", tester.dialog);
    assert.doesNotMatch(await page.locator("body").innerText(), /failed|\.\.\s/);
    await page.keyboard.press("Escape");
    await tester.look("pipeline incident");
    await tester.open(cluster, "sql/queries");
    await tester.sees(/^running$/, tester.rows);
    await tester.sees(/^incident$/, tester.rows);
    await tester.look("queries incident");
    await tester.rows.getByRole("link").click();
    await tester.sees("Its result lacks data", tester.dialog);
    await tester.look("query incident");
  });

  await tester.check("a health sentence ends in one period", async () => {
    await tester.open(cluster, "");
    assert.match(await health.locator("> p").innerText(), /^Degraded\. Query .*RESUME.*[^.]\.$/);
  });
  await tester.leave();
  await cluster.stop();
}
