// The manual's example pipeline on a secured cluster with two standalone gateways.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import type { Tester } from "../browser";
import { createSmallTopics } from "../data/bulk";
import { type Cluster, startExample, up } from "../programs";
import { recordPipeline } from "../recording";

const STAGES = [
  "service:rest-proxy",
  "topic:orders",
  "query:CSAS_BILLABLE_0",
  "topic:billable",
  "streams:billing",
  "topic:payments",
  "queue:payments",
  "topic:dlq.payments",
  "topic:receipts",
  "connector:mailer",
];
const ELEMENTS_MAX = 1_500;
const PASSWORD = "tea at five";

export async function checkPipeline(
  tester: Tester,
  { topics, records }: { topics: number; records: boolean },
): Promise<void> {
  const { page } = tester;
  const config = ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"].map(
    (of) => `${of}.num.partitions=2`,
  );
  const cluster = await up(
    "--secure",
    "--split",
    "--gateways",
    "2",
    "-o",
    "moldau.group.lag.interval.ms=1000",
    ...config,
  );
  const box = (id: string, state = "") => page.locator(`[data-stage="${id}"]${state && `[data-state=${state}]`}`);
  const shows = (ids: readonly string[]) =>
    eventually(async () => {
      const shown = await page.evaluate<string[]>(
        `[...document.querySelectorAll("[data-stage]")].map((a) => a.dataset.stage)`,
      );
      assert.deepEqual(shown.sort(), ids.toSorted());
    });
  const logIn = async (user: string, password: string) => {
    await tester.open(cluster, "pipeline");
    await tester.fill({ user, password });
    await page.keyboard.press("Enter");
  };
  const example = await startExample(cluster, "setup", "shop", "billing", "mailer");
  await example.printed(/is set up/);
  const cashier = await startExample(cluster, "cashier");
  await example.printed(/receipt/);

  await tester.check("the picture has each stage once, and nothing internal", async () => {
    await logIn("admin", readFileSync(join(cluster.data, "security/admin/password"), "utf8").trim());
    await shows(STAGES);
    await tester.sees(/\d\/s · lag/, box("queue:payments"));
    await tester.sees(/^Healthy\./);
    assert.equal(await page.locator(".graph path").count(), STAGES.length - 1);
    await tester.look("pipeline");
    if (records) await recordPipeline(tester);
  });

  await tester.check("lists name the owners of internal groups and topics", async () => {
    await tester.open(cluster, "groups?sort=name");
    assert.deepEqual(await tester.rows.getByRole("link").allInnerTexts(), [
      "CSAS_BILLABLE_0",
      "billing",
      "mailer",
      "payments",
    ]);
    await tester.look("groups with owners");
    await tester.open(cluster, "topics");
    assert.equal(await tester.rows.count(), STAGES.filter((id) => id.startsWith("topic:")).length);
    await page.getByLabel("Internal topics").click();
    await tester.sees("Schema registry", tester.rows.filter({ hasText: "_schemas" }));
  });

  // After a clean stop, waiting jobs would only be a warning.
  await cashier.stop("SIGKILL");
  await tester.check("a topic narrows the picture", async () => {
    await tester.open(cluster, "pipeline");
    await box("topic:dlq.payments").click();
    await tester.dialog.getByText("Focus on what is upstream and downstream").click();
    await shows(STAGES.slice(0, -2));
  });

  await tester.check("a stuck stage is marked", async () => {
    await tester.open(cluster, "pipeline");
    await box("queue:payments", "stuck").waitFor({ timeout: 180_000 });
    await page.locator("[data-check=queues][data-status=degraded]").waitFor();
    await shows(STAGES);
    await tester.look("pipeline stuck");
    await box("queue:payments").click();
    await tester.sees(/has no workers, and \d+ jobs are waiting/, tester.dialog);
    await tester.look("pipeline stage");
  });

  await example.stop();
  await tester.check("among many topics", async () => {
    await produceToMany(cluster, topics);
    await tester.open(cluster, "pipeline");
    await tester.sees(/stages are shown/);
    const ms = await tester.open(cluster, "pipeline");
    await box("queue:payments", "stuck").waitFor();
    await tester.sees(/\+[\d,]+ more/, box("producer:tills"));
    const elements = await page.locator("*").count();
    assert(elements < ELEMENTS_MAX, `${elements} elements`);
    await tester.look("pipeline large");
    await page.getByRole("searchbox").fill("00142");
    await shows(["producer:tills", "topic:store-00142.sales"]);
    return `${topics} topics, ${ms.toFixed(0)} ms, ${elements} elements`;
  });

  await tester.check("a user sees only the stages that the ACLs allow", async () => {
    await addAnalyst(cluster);
    await tester.press("Log out");
    await tester.sees("Log in as a user");
    await logIn("alice", PASSWORD);
    await shows(STAGES.slice(1, 4));
    await tester.sees(/^Unknown\./);
    assert.doesNotMatch(await page.content(), /payments|billing|mailer|tills|store-/);
    await tester.look("pipeline restricted");
  });
  await tester.leave();
  await cluster.stop();
}

async function produceToMany(cluster: Cluster, count: number): Promise<void> {
  const names = await createSmallTopics(cluster, count);
  const producer = createProducer({ ...cluster.client, clientId: "tills" });
  await producer.sendAll(names.map((topic) => ({ topic, value: "sale" })));
  await producer.close();
}

async function addAnalyst({ admin }: Cluster): Promise<void> {
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
  const acl = {
    principal: "User:alice",
    host: "*",
    permission: "allow",
    operation: "describe",
    resourceType: "topic",
    patternType: "literal",
  } as const;
  await admin.createAcls(["orders", "billable"].map((resourceName) => ({ ...acl, resourceName })));
}
