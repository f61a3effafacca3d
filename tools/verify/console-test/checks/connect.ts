import assert from "node:assert/strict";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import type { Tester } from "../browser";
import type { Cluster } from "../programs";

const BAD_RECORD = `<b onclick="alert(1)">not JSON</b>`;

export const fieldOf = ({ page }: Tester, key: string) => page.getByLabel(key, { exact: true });

/** `folder` is one in which connectors may write. */
export async function checkConnect(
  tester: Tester,
  cluster: Cluster,
  { folder, isBrief }: { folder: string; isBrief: boolean },
): Promise<void> {
  const { page } = tester;
  const facts = page.locator(".facts");
  const configOf = async (name: string) =>
    (
      await fetch(`${await cluster.serviceUrl("connect")}/connectors/${encodeURIComponent(name)}/config`)
    ).json() as Promise<Record<string, string>>;
  const paste = async (className: string, json: string) => {
    await tester.open(cluster, `connectors?class=${className}`);
    await tester.press("JSON");
    await page.getByLabel("Configuration as JSON").fill(json);
  };

  await tester.check("a form validates, previews and creates a connector", async () => {
    await tester.open(cluster, "connectors");
    await tester.press("New connector");
    await tester.sees("Datagen");
    await tester.look("connector plugins");
    await page.getByRole("link", { name: "Datagen" }).click();
    await fieldOf(tester, "name").fill("page views");
    await fieldOf(tester, "quickstart").fill("pageview");
    await tester.press("Create");
    await tester.sees("2 keys to correct");
    await tester.sees(/pageviews/, page.locator(".key", { has: fieldOf(tester, "quickstart") }).locator("p.bad"));
    await tester.look("connector form");
    await fieldOf(tester, "kafka.topic").fill("page-views");
    await fieldOf(tester, "quickstart").fill("pageviews");
    await page.getByText("More keys").click();
    await fieldOf(tester, "max.interval").fill("20");
    await tester.press("Dry run");
    await tester.sees("10 records after the transforms", tester.dialog);
    await tester.look("connector dry run");
    assert(!(await cluster.admin.describeTopics()).some(({ name }) => name === "page-views"));
    await tester.press("Close");
    await tester.press("Create");
    await tester.sees("running", facts);
  });
  if (isBrief) return;

  await tester.check("a connector is paused, resumed and restarted", async () => {
    await tester.sees(/^[1-9][\d.]*\/s$/, facts);
    await tester.look("connector");
    await tester.press("Pause");
    await tester.sees("paused", facts);
    await tester.press("Resume");
    await tester.sees("running", facts);
    await tester.press("Restart");
    await tester.sees("Restart requested");
  });

  await tester.check("a transform is added, and its keys get fields", async () => {
    await tester.press("Edit");
    await page.locator("summary", { hasText: "Transforms" }).click();
    await fieldOf(tester, "transforms").fill("stamp");
    await page.getByLabel("Another key").fill("transforms.stamp.type");
    await page.keyboard.press("Enter");
    await fieldOf(tester, "transforms.stamp.type").fill("org.apache.kafka.connect.transforms.RegexRouter");
    await tester.press("Validate");
    await fieldOf(tester, "transforms.stamp.regex").fill(".*");
    await fieldOf(tester, "transforms.stamp.replacement").fill("views");
    await tester.press("Save");
    await facts.waitFor();
    assert.equal((await configOf("page views"))["transforms.stamp.replacement"], "views");
  });

  await tester.check("an edit does not undo one that another tab has saved meanwhile", async () => {
    const other = await tester.anotherTab();
    for (const tab of [tester, other]) await tab.open(cluster, "connectors/page%20views/edit");
    await fieldOf(other, "quickstart").fill("users");
    await other.press("Save");
    await other.page.locator(".facts").waitFor();
    await other.page.close();
    await fieldOf(tester, "kafka.topic").fill("other-views");
    await tester.press("Save");
    await tester.sees("another edit has changed quickstart since", page.getByRole("alert"));
    assert.equal((await configOf("page views")).quickstart, "users");
  });

  await tester.check("a failed connector shows its error with the record", async () => {
    await cluster.admin.createTopic({ name: "refunds", partitions: 1, replicationFactor: 1 });
    const producer = createProducer(cluster.client);
    await producer.sendAll([`{"order": 1}`, BAD_RECORD].map((value) => ({ topic: "refunds", value })));
    await producer.close();
    const config = {
      topics: "refunds",
      file: join(folder, "refunds.txt"),
      "value.converter": "org.apache.kafka.connect.json.JsonConverter",
      "value.converter.schemas.enable": false,
      "consumer.override.ssl.key.password": "tea at five",
    };
    await paste("FileStreamSink", JSON.stringify({ name: "refunds/archive", config }));
    await tester.press("Create");
    await tester.sees("failed", facts);
    await tester.sees(BAD_RECORD, page.getByRole("region", { name: "Last error" }).locator(".content pre"));
    await tester.look("connector failed");
    await page.getByRole("link", { name: "refunds, partition 0, offset 1" }).click();
    await tester.sees(BAD_RECORD, tester.dialog);
    await tester.open(cluster, "connectors");
    await tester.sees("failed", tester.rows.filter({ hasText: "refunds/archive" }));
    await tester.look("connectors");
  });

  await tester.check("an edit keeps a hidden secret, and a new connector replaces none", async () => {
    await tester.open(cluster, "connectors/refunds%2Farchive/edit");
    assert.equal(await fieldOf(tester, "consumer.override.ssl.key.password").inputValue(), "[hidden]");
    await page.getByText("Error Handling").click();
    await fieldOf(tester, "errors.tolerance").fill("all");
    await tester.press("Save");
    await tester.sees("running", facts);
    await paste("Datagen", `{"name": "refunds/archive", "kafka.topic": "t", "quickstart": "users"}`);
    await tester.press("Create");
    await tester.sees("already exists", page.getByRole("alert"));
    assert.equal((await configOf("refunds/archive")).topics, "refunds");
  });

  await tester.check("the form of a large connector fits, and a connector is deleted", async () => {
    await tester.open(cluster, "connectors?class=io.debezium.connector.postgresql.PostgresConnector");
    assert.equal(await fieldOf(tester, "database.password").getAttribute("type"), "password");
    await tester.look("connector form postgres");
    await tester.open(cluster, "connectors/page%20views");
    await tester.press("Delete");
    await tester.submit("Delete");
    await tester.sees("refunds/archive");
    await tester.rows.filter({ hasText: "page views" }).waitFor({ state: "detached" });
  });
  await tester.leave();
}
