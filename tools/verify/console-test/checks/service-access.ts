// Who may use SQL and Connect through the console.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import type { Tester } from "../browser";
import { post, statusOf, up } from "../programs";
import { fieldOf } from "./connect";
import { cellsOf, runSql } from "./sql";

const RUNS = ["sql", "validate-connector", "dry-run-connector", "save-connector", "control-connector"];
const WRITES = "moldau.console.writes=true";
const NETWORK = "moldau.console.access=network";

export async function checkServiceAccess(tester: Tester): Promise<void> {
  await checkClosed(tester, "read-only", []);
  await checkClosed(tester, "open to the network without authentication", [
    "-o",
    WRITES,
    NETWORK,
    "moldau.cluster.insecure=true",
  ]);
  await checkSecured(tester);
}

async function checkClosed(tester: Tester, reason: string, args: string[]): Promise<void> {
  const cluster = await up(...args);
  await tester.check(`a console that is ${reason} changes nothing`, async () => {
    const mayQuery = reason === "read-only";
    for (const name of mayQuery ? RUNS.slice(1) : RUNS) {
      const response = await post(`${cluster.url}api/${name}`, {});
      assert.deepEqual([response.status, (await response.text()).includes(reason)], [403, true], name);
    }
    await tester.open(cluster, "sql");
    await tester.sees(reason, tester.page.locator("main"));
    assert.equal(await tester.page.getByRole("button", { name: "Run" }).isEnabled(), mayQuery);
    if (mayQuery) {
      const response = await post(`${cluster.url}api/sql`, { script: "SHOW STREAMS;", offsetReset: "latest" });
      assert.match(await response.text(), /{"type":"end"}/);
      await tester.look("sql read-only");
    }
    await tester.open(cluster, "connectors");
    await tester.sees("No connectors that you may see");
    assert(await tester.page.getByRole("button", { name: "New connector" }).isDisabled());
  });
  await tester.leave();
  await cluster.stop();
}

async function checkSecured(tester: Tester): Promise<void> {
  const { page } = tester;
  const cluster = await up("--secure", "--split", "-o", WRITES, NETWORK);
  const { admin } = cluster;
  const api = `${cluster.url}api/`;
  const alert = page.getByRole("alert");
  const session = async () => ({ "moldau-session": await page.evaluate<string>(`localStorage["moldau-session"]`) });
  const logIn = async (user: string, password: string) => {
    await tester.fill({ user, password });
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Log out" }).waitFor();
  };
  const producer = createProducer(cluster.client);
  for (const topic of ["orders", "salaries"]) {
    await admin.createTopic({ name: topic, partitions: 1, replicationFactor: 1 });
    await producer.send({ topic, value: `{"first": "of ${topic}"}` });
  }
  await producer.close();
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "tea" }]);
  const allowed = { principal: "User:alice", host: "*", permission: "allow", patternType: "literal" } as const;
  await admin.createAcls([{ ...allowed, operation: "read", resourceType: "topic", resourceName: "orders" }]);

  await tester.check("SQL and Connect need a session", async () => {
    for (const name of ["sql-catalog", "queries", "connectors", "connector-plugins"])
      assert.equal(await statusOf(api + name), 401, name);
    for (const name of RUNS) assert.equal((await post(api + name, {})).status, 401, name);
  });

  await tester.check("an administrator uses both over TLS", async () => {
    await tester.open(cluster, "sql");
    await logIn("admin", readFileSync(join(cluster.data, "security/admin/password"), "utf8").trim());
    await runSql(tester, "CREATE STREAM payroll AS SELECT * FROM salaries; SELECT first FROM salaries;");
    await tester.sees("of salaries");
    await tester.open(cluster, "connectors?class=Datagen");
    for (const [key, value] of Object.entries({ name: "users", "kafka.topic": "users", quickstart: "users" }))
      await fieldOf(tester, key).fill(value);
    await tester.press("Create");
    await tester.sees("running", page.locator(".facts"));
    await tester.press("Log out");
    await tester.sees("Log in as a user");
  });

  await tester.check("both apply the ACLs of the console's user", async () => {
    await tester.open(cluster, "sql");
    await logIn("alice", "tea");
    await tester.settled();
    assert.equal(await page.getByLabel("SQL script").inputValue(), "");
    assert(await page.getByRole("button", { name: "History" }).isDisabled());
    assert.deepEqual(await page.locator(".sources button.mono").allInnerTexts(), ["orders"]);
    await runSql(tester, "SELECT first FROM orders; SELECT * FROM payroll;");
    await tester.sees(/alice/, alert);
    assert.deepEqual(await cellsOf(tester), ["of orders"]);
    await tester.open(cluster, "sql/queries");
    await tester.sees("No persistent queries that you may see");
    await tester.open(cluster, "connectors");
    await tester.sees("No connectors that you may see");
    const headers = await session();
    assert.equal(await statusOf(`${api}connector?name=users`, headers), 403);
    assert.equal((await post(`${api}control-connector`, { name: "users", action: "pause" }, headers)).status, 403);
  });

  await tester.check("a push query ends with its session", async () => {
    await tester.open(cluster, "sql");
    await runSql(tester, "SELECT * FROM orders EMIT CHANGES;");
    await tester.sees("Waiting for rows");
    await post(`${api}logout`, {}, await session());
    await tester.sees("Log in as a user");
  });
  await tester.leave();
  await cluster.stop();
}
