// Every action in a read-only console, and as a user without the permission for it.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Writes } from "@moldau/console-api";
import { launcher } from "../../../support/cluster";
import type { Tester } from "../browser";
import { avroRecord, recordsOf, registryOf, send } from "../data/records";
import { type Cluster, post, statusOf, up } from "../programs";

const topic = "orders";
const subject = "orders-value";
const none = { format: "null", text: "" } as const;
const compatible = avroRecord([{ name: "note", type: "string", default: "" }]);
const changes: { [Name in keyof Writes]?: Writes[Name]["request"] } = {
  produce: { topic, key: none, value: none, headers: [] },
  replay: { topic: "letters", only: { partition: 0, offset: 0 } },
  "create-topic": { topic: "new", configs: [] },
  "add-partitions": { topic, count: 2 },
  "empty-topic": { topic },
  "delete-topic": { topic },
  "register-schema": { subject, type: "AVRO", text: compatible, references: [] },
  "set-compatibility": { subject, level: "NONE" },
  config: { type: "topic", name: topic, key: "retention.ms", value: "1d" },
};

/** Creates the data, and returns a function that asserts that nothing has changed. */
async function prepare(cluster: Cluster): Promise<() => Promise<void>> {
  const { admin } = cluster;
  for (const name of [topic, "letters", "salaries"]) await admin.createTopic({ name, partitions: 1 });
  await send(cluster, [
    { topic, value: "first" },
    { topic: "salaries", value: "secret" },
    { topic: "letters", value: "failed", headers: { "dead-letter.topic": topic } },
  ]);
  const registry = registryOf(cluster);
  await registry.register(subject, { schema: avroRecord([]) });
  const state = async () => [
    (await admin.listTopics()).filter(({ name }) => !name.startsWith("_")),
    await recordsOf(cluster, topic),
    await admin.topicConfigValues([topic], "retention.ms"),
    await registry.versions(subject),
    await registry.request("GET", `/config/${subject}?defaultToGlobal=true`),
  ];
  const before = await state();
  return async () => assert.deepEqual(await state(), before);
}

async function assertRejected(cluster: Cluster, reason: RegExp, headers?: Record<string, string>): Promise<void> {
  for (const [name, body] of Object.entries(changes)) {
    const response = await post(`${cluster.url}api/${name}`, body, headers);
    const text = await response.text();
    assert.deepEqual([response.status, reason.test(text)], [403, true], `${name}: ${text}`);
  }
}

async function assertDisabled({ page }: Tester, names: string[], reason: RegExp): Promise<void> {
  for (const name of names) {
    const button = page.getByRole("button", { name, exact: true, disabled: true });
    assert.match((await button.getAttribute("title"))!, reason);
  }
}

export async function checkDenied(tester: Tester): Promise<void> {
  await checkReadOnly(tester);
  await checkUnauthorized(tester);
}

async function checkReadOnly(tester: Tester): Promise<void> {
  const cluster = await up();
  const assertUnchanged = await prepare(cluster);
  const readOnly = /read-only/;
  await tester.check("a read-only console offers and makes no change", async () => {
    await assertRejected(cluster, readOnly);
    await tester.open(cluster, "topics");
    await assertDisabled(tester, ["Create topic"], readOnly);
    await tester.open(cluster, `topics/${topic}?produce=new`);
    await assertDisabled(tester, ["Produce", "Add partitions", "Empty", "Delete"], readOnly);
    assert.equal(await tester.dialog.count(), 0);
    await tester.look("read-only topic");
    await tester.open(cluster, "topics/letters?record=0-0");
    await assertDisabled(tester, ["Edit and produce"], readOnly);
    await tester.page.keyboard.press("Escape");
    await tester.press("Replay dead letters");
    await tester.sees(readOnly, tester.dialog);
    await tester.open(cluster, `schemas/${subject}`);
    await assertDisabled(tester, ["Compatibility"], readOnly);
    await tester.press("New version");
    await tester.dialog.getByLabel("Schema", { exact: true }).fill(compatible);
    await tester.press("Check compatibility");
    await tester.sees(readOnly, tester.dialog);
    await assertUnchanged();
  });
  await tester.leave();
  await cluster.stop();
}

async function checkUnauthorized(tester: Tester): Promise<void> {
  const { page, dialog } = tester;
  const cluster = await up("--secure", "--split", "-o", "moldau.console.writes=true");
  const { admin } = cluster;
  const api = `${cluster.url}api/`;
  const assertUnchanged = await prepare(cluster);
  const allow = (operation: "read" | "describe" | "write", resourceName: string) =>
    admin.createAcls([
      {
        principal: "User:alice",
        host: "*",
        permission: "allow",
        patternType: "literal",
        resourceType: "topic",
        operation,
        resourceName,
      },
    ]);
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "tea" }]);
  await Promise.all([allow("read", topic), allow("read", "letters"), allow("describe", "salaries")]);
  await admin.commitOffsets("hidden-group", [{ topic, partition: 0, offset: 0 }]);
  const session = async () => ({ "moldau-session": await page.evaluate<string>(`localStorage["moldau-session"]`) });
  const denial = /not authorized|permission|denied|AUTHORIZATION/i;
  const isDenied = async (button: string) => {
    await tester.press(button, dialog);
    await tester.sees(denial, dialog.getByRole("alert"));
  };

  await tester.check("a user without permission changes nothing, and learns why", async () => {
    for (const name of [...Object.keys(changes), "tail", "download", "check-schema"])
      assert.equal((await post(api + name, {})).status, 401, name);
    await tester.open(cluster, `topics/${topic}`);
    await tester.fill({ user: "alice", password: "tea" });
    await page.keyboard.press("Enter");
    await assertDisabled(tester, ["Produce", "Add partitions", "Empty", "Delete"], /permission on the topic/);
    await assertRejected(cluster, denial, await session());
    await tester.open(cluster, "topics");
    await tester.press("Create topic");
    await tester.fill({ topic: "new" });
    await isDenied("Create");
    await tester.open(cluster, "topics/letters?record=0-0");
    await isDenied("Replay this record");
    await tester.open(cluster, `schemas/${subject}`);
    await tester.press("Compatibility");
    await dialog.getByRole("radio", { name: /^none/ }).check();
    await isDenied("Save");
    await page.keyboard.press("Escape");
    await tester.press("New version");
    await dialog.getByLabel("Schema", { exact: true }).fill(compatible);
    await tester.press("Check compatibility");
    await isDenied("Register");
    await assertUnchanged();
  });

  await tester.check("tails, downloads and consumers follow the ACLs", async () => {
    const headers = await session();
    const selection = { topic: "salaries", positions: [] };
    assert.equal((await post(`${api}tail`, selection, headers)).status, 403);
    assert.equal(await statusOf(`${api}record-draft?topic=salaries&partition=0&offset=0`, headers), 403);
    await tester.open(cluster, "topics/salaries");
    const rejected = page.waitForResponse(`${api}download`);
    await tester.press("Download");
    assert.equal((await rejected).status(), 403);
    await tester.open(cluster, `topics/${topic}/consumers`);
    await tester.sees("No group reads this topic");
  });

  await tester.check("the Write permission suffices to produce", async () => {
    await allow("write", topic);
    await tester.open(cluster, `topics/${topic}`);
    await tester.press("Produce");
    await tester.press("Produce", dialog);
    await tester.sees("Produced to partition 0 at offset 1");
  });

  await tester.check("a download's ticket ends with its session", async () => {
    const headers = await session();
    const download = async (between?: () => Promise<unknown>) => {
      const { ticket } = (await (await post(`${api}download`, { topic }, headers)).json()) as { ticket: string };
      await between?.();
      return (await fetch(`${api}download?ticket=${ticket}`)).text();
    };
    assert.match(await download(), /"payload":"first"/);
    await assert.rejects(download(() => post(`${api}logout`, {}, headers)));
  });

  await tester.check("the commands explain http:// on a port with TLS", async () => {
    const registryUrl = readFileSync(join(cluster.data, "run/registry.url"), "utf8").trim();
    const commands = [
      [["schema", "list", "--registry"], registryUrl],
      [["connect", "list", "--url"], await cluster.serviceUrl("connect")],
      [["sql", "-e", "SHOW STREAMS;", "--server"], await cluster.serviceUrl("sql")],
    ] as const;
    const env = { ...process.env, MOLDAU_BOOTSTRAP: cluster.client.bootstrap.toString() };
    for (const [args, url] of commands) {
      const run = promisify(execFile)(process.execPath, [launcher, ...args, url.replace("https:", "http:")], { env });
      await assert.rejects(run, { code: 1, stderr: /uses TLS: write https:\/\/ instead of http:/ });
    }
  });
  await tester.leave();
  await cluster.stop();
}
