// Each action does what its page or its dialog says.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startSchedule } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { HOUR_MS, runDueJobs, unfinishedJobs } from "../data/queues";
import { send } from "../data/records";
import { type Cluster, up } from "../programs";
import { checkFilters } from "./filters";

export function checkVisibleSearch(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const topic = "visits";
  const box = page.getByLabel("Search records");
  const downloaded = async () => {
    const [file] = await Promise.all([page.waitForEvent("download"), tester.press("Download")]);
    const lines = readFileSync(await file.path(), "utf8")
      .trim()
      .split("\n");
    return lines.map((line) => (JSON.parse(line) as { payload: string }).payload).join();
  };
  const shows = (text: string) => until(`the box shows "${text}"`, async () => (await box.inputValue()) === text);
  return tester.check("the search box follows the address, and a download follows the box", async () => {
    await cluster.admin.createTopic({ name: topic, partitions: 1 });
    await send(
      cluster,
      ["ada", "grace"].map((value) => ({ topic, key: "customer-1234567", value })),
    );
    await tester.open(cluster, `topics/${topic}`);
    await tester.look("records with keys");
    await box.fill("ada");
    await page.keyboard.press("Enter");
    await tester.sees("1 found");
    await page.getByRole("link", { name: "Records", exact: true }).click();
    await shows("");
    assert.equal(await downloaded(), "ada,grace");
    await page.goto(`${cluster.url}#/topics/${topic}?q=grace`);
    await shows("grace");
    assert.equal(await downloaded(), "grace");
    await box.fill("ada");
    assert.equal(await downloaded(), "ada");
    await tester.sees("ada", tester.rows);
  });
}

export async function checkPromises(tester: Tester): Promise<void> {
  const cluster = await up("--secure", "-o", "moldau.console.writes=true");
  await tester.open(cluster, "access");
  await tester.fill({
    user: "admin",
    password: readFileSync(join(cluster.data, "security/admin/password"), "utf8").trim(),
  });
  await tester.page.keyboard.press("Enter");
  await checkSettings(tester, cluster);
  await checkQueue(tester, cluster);
  await checkConnector(tester, cluster);
  await checkFilters(tester, cluster);
  await checkDeletion(tester, cluster);
  await tester.leave();
  await cluster.stop();
}

async function checkSettings(tester: Tester, cluster: Cluster): Promise<void> {
  const { page, dialog } = tester;
  const { admin } = cluster;
  const add = async (button: string, fields: Record<string, string>) => {
    await tester.press(button);
    await tester.submit("Save", fields);
  };
  const isRejected = async (button: string, fields: Record<string, string>, reason: string) => {
    await tester.press(button);
    await tester.fill(fields);
    await tester.press("Save");
    await tester.sees(reason, dialog.getByRole("alert"));
    await tester.press("Close");
  };

  await tester.check("adding a user or a quota replaces none", async () => {
    for (const user of ["al", "alice"]) await add("Add user", { user, password: "first" });
    const stored = () => admin.describeUserScramCredentials(["al"], { withIds: true });
    const before = await stored();
    await isRejected("Add user", { user: "al ", password: "second" }, "already exists");
    assert.deepEqual(await stored(), before);
    await tester.open(cluster, "quotas");
    await add("Add quota", { user: "al", value: "5 MB/s" });
    await isRejected("Add quota", { user: "al", value: "1 MB/s" }, "already exists, with the limit 5 MB/s");
  });

  await tester.check("input without an effect is corrected or rejected", async () => {
    await isRejected("Add quota", { user: "alice", value: "20 %" }, "write a value like 5 MB/s");
    await isRejected("Add quota", { user: "User:alice", value: "20" }, "written as a principal");
    assert.deepEqual(await admin.describeClientQuotas({}), [
      { entity: { user: "al" }, quotas: { producer_byte_rate: 5e6 } },
    ]);
    await tester.open(cluster, "access/acls");
    await add("Add ACL", { principal: "al ", resourceName: "ord*" });
    await add("Add ACL", { principal: "user:alice", resourceName: "*" });
    await isRejected("Add ACL", { principal: "al", resourceName: "*-events" }, "matches nothing");
    const acls = (await admin.describeAcls()).filter(({ principal }) => principal.includes(":al"));
    assert.deepEqual(acls.map((acl) => `${acl.principal} ${acl.patternType} ${acl.resourceName}`).sort(), [
      "User:al prefixed ord",
      "User:alice literal *",
    ]);
    await tester.open(cluster, "configuration?broker=all");
    await isRejected("Set for all brokers", { key: "log.retention.mss", value: "5" }, "did you mean log.retention.ms?");
  });

  await tester.check("a key that another tool has misspelled is marked, and can be removed", async () => {
    await admin.alterConfigs({ type: "broker", name: "" }, { "log.retention.mss": "5" });
    await tester.open(cluster, "configuration?broker=all&q=retention.mss");
    await tester.sees("unknown key", tester.rows);
    await tester.look("unknown key");
    await tester.press("Unset");
    await tester.submit("Unset");
    await tester.sees("No keys contain");
  });

  await tester.check("a user's link leads to the ACLs of that user alone", async () => {
    await tester.open(cluster, "access");
    await tester.rows
      .filter({ has: page.getByText("al", { exact: true }) })
      .getByRole("link")
      .click();
    await tester.sees("topics that begin with");
    assert.deepEqual(await tester.rows.locator("td:first-child").allInnerTexts(), ["User:al"]);
    await tester.look("acls of a user");
  });
}

async function checkQueue(tester: Tester, cluster: Cluster): Promise<void> {
  const { page, dialog } = tester;
  const topic = "mails";
  const sendJobs = (count: number, delayMs?: number) =>
    send(
      cluster,
      Array.from({ length: count }, (_, n) => ({ topic, value: `mail ${n}.`, delayMs })),
    );
  await cluster.admin.createQueue({ name: topic, partitions: 1 });

  await tester.check("a reset of a queue runs the jobs that its preview counts", async () => {
    await sendJobs(1, HOUR_MS);
    await sendJobs(20);
    await runDueJobs(cluster, topic);
    await tester.open(cluster, `groups/${topic}`);
    await tester.press("Reset offsets");
    await tester.press("Preview");
    await tester.sees("would run 20 finished jobs again");
    await tester.look("reset of a queue");
    await tester.submit("Reset 1 offset");
    assert.equal((await runDueJobs(cluster, topic)).length, 20);
  });

  await tester.check("a change of all jobs follows the filter, and counts before and after", async () => {
    await sendJobs(90);
    const cancelAll = async (query: string, jobs: string) => {
      await tester.open(cluster, `groups/${topic}/jobs?state=waiting${query}`);
      await tester.press("Cancel all");
      await dialog.getByRole("button", { name: `Cancel ${jobs}` }).waitFor();
      await tester.look("cancel all");
      await tester.press(`Cancel ${jobs}`);
      await tester.sees(`Cancelled ${jobs}.`, dialog);
      return (await unfinishedJobs(cluster, topic, "waiting")).length;
    };
    assert.equal(await cancelAll("&q=mail+7.", "1 job"), 89);
    assert.equal(await cancelAll("", "89 jobs"), 0);
  });

  await tester.check("a click in the dialog of a row, or beside it, stays on the page", async () => {
    await tester.open(cluster, `groups/${topic}/jobs`);
    const address = page.url();
    await tester.press("Cancel job");
    await dialog.getByText("The job will not run").click();
    await page.mouse.click(5, 5);
    await tester.press("Close");
    assert.equal(page.url(), address);
  });
}

function checkConnector(tester: Tester, cluster: Cluster): Promise<void> {
  return tester.check("a connector that is saved with a warning shows it", async () => {
    await tester.open(cluster, "connectors?class=Datagen");
    await tester.press("JSON");
    const config = {
      name: "views",
      "kafka.topic": "views",
      quickstart: "pageviews",
      iterations: 1,
      "max.intervall": 5,
    };
    await tester.page.getByLabel("Configuration as JSON").fill(JSON.stringify(config));
    await tester.press("Validate");
    await tester.sees("valid, with 1 warning");
    await tester.press("Create");
    await tester.sees(/^Saved with a warning: .*max\.intervall/);
    await tester.look("connector with a warning");
  });
}

async function checkDeletion(tester: Tester, cluster: Cluster): Promise<void> {
  const { admin } = cluster;
  await tester.check("deleting a topic names what writes it, and the schedules that it stores", async () => {
    for (const [topic, warning] of Object.entries({
      "dlq.mails": "It is written by queue mails",
      views: "It is written by connector views",
      "schedules.tickets": "It stores 1 schedule: digest",
    })) {
      await tester.open(cluster, `topics/${topic}`);
      await tester.press("Delete");
      await tester.sees(warning, tester.dialog);
    }
  });

  await tester.check("deleting a topic names its schedules, and removes them or keeps them in sight", async () => {
    for (const topic of ["kept", "removed"]) {
      await admin.createTopic({ name: topic, partitions: 1 });
      await (await startSchedule({ ...cluster.client, topic, name: "yearly", cron: "0 0 1 1 *" })).close();
      await tester.open(cluster, `topics/${topic}`);
      await tester.press("Delete");
      await tester.sees("1 schedule: yearly", tester.dialog);
      await tester.look("delete a topic with schedules");
      await tester.dialog.getByRole("checkbox").setChecked(topic === "removed");
      await tester.submit("Delete topic", { confirmation: topic });
    }
    await tester.open(cluster, "schedules?q=yearly");
    await tester.sees("kept (deleted)");
    assert.equal(await tester.rows.count(), 1);
    await tester.look("orphaned schedule");
  });
}
