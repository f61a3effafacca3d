import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import type { Tester } from "../browser";
import { post, statusOf, up } from "../programs";

/** A cluster with TLS, logins and ACLs, each role in a process of its own. */
export async function checkRights(tester: Tester): Promise<void> {
  const { page } = tester;
  const cluster = await up(
    "--secure",
    "--split",
    "--brokers",
    "2",
    "--restart",
    "never",
    "-o",
    "moldau.console.writes=true",
    "moldau.console.access=network",
  );
  const fileOf = (path: string) => readFileSync(join(cluster.data, path), "utf8").trim();
  const api = `${cluster.url}api/`;
  const session = async () => ({ "moldau-session": await page.evaluate<string>(`localStorage["moldau-session"]`) });
  const logIn = async (user: string, password = fileOf("security/admin/password")) => {
    await tester.fill({ user, password });
    await page.keyboard.press("Enter");
  };

  await tester.check("nothing is shown without a login", async () => {
    for (const route of ["health", "load", "topics", "traces", "users"]) assert.equal(await statusOf(api + route), 401);
    await tester.open(cluster, "");
    await logIn("admin", "wrong");
    await tester.sees("authentication failed");
    await tester.look("login");
  });

  await tester.check("an administrator sees all five processes", async () => {
    await logIn("admin");
    await tester.sees("active controller");
    await tester.settled();
    assert.equal(await tester.rows.filter({ hasText: /\d MB/ }).count(), 5);
    await tester.look("new cluster");
  });

  const producer = createProducer(cluster.client);
  for (const topic of ["orders", "salaries"]) {
    await cluster.admin.createTopic({ name: topic, partitions: 2, replicationFactor: 2 });
    await producer.send({ topic, partition: 0, value: `first of ${topic}` });
  }
  await producer.close();

  await tester.check("users and ACLs are added and removed", async () => {
    await tester.open(cluster, "access");
    for (const user of ["alice", "bob"]) {
      await tester.press("Add user");
      await tester.submit("Save", { user, password: "tea: 5 o'clock" });
    }
    await tester.press("Remove", tester.rows.filter({ hasText: "bob" }));
    await tester.submit("Remove");
    await tester.rows.filter({ hasText: "bob" }).waitFor({ state: "detached" });
    await tester.look("users");
    await tester.open(cluster, "access/acls");
    for (const resourceName of ["orders", "salaries"]) {
      await tester.press("Add ACL");
      await tester.submit("Save", { principal: "alice", resourceName });
    }
    const salaries = tester.rows.filter({ hasText: "salaries" });
    await salaries.waitFor();
    await tester.look("acls");
    await tester.press("Remove", salaries);
    await tester.submit("Remove");
    await salaries.waitFor({ state: "detached" });
    assert.deepEqual(
      (await cluster.admin.describeAcls()).map(({ resourceName }) => resourceName),
      ["orders"],
    );
  });

  await tester.check("the schema registry gets the same login", async () => {
    await tester.open(cluster, "schemas");
    await tester.sees("No schemas that you may see");
  });

  await tester.check("a session ends with the logout", async () => {
    const headers = await session();
    assert.equal(await statusOf(`${api}topics`, headers), 200);
    await tester.press("Log out");
    await tester.sees("Log in as a user");
    assert.equal(await statusOf(`${api}topics`, headers), 401);
  });

  await tester.check("a user sees and changes only what the ACLs allow", async () => {
    await tester.open(cluster, "");
    await logIn("alice", "tea: 5 o'clock");
    await tester.sees("Unknown. This user is not authorized to describe the cluster");
    await tester.settled();
    await tester.look("few rights");
    assert.deepEqual(await tester.rows.getByRole("link").allInnerTexts(), ["orders"]);
    await tester.rows.click();
    await tester.sees("first of orders");
    const headers = await session();
    const closed = [
      "load",
      "nodes",
      "traces",
      "trace?id=1",
      "users",
      "acls",
      "quotas",
      "record?topic=salaries&partition=0&offset=0",
      "configs?type=topic&name=orders",
    ];
    for (const route of closed) assert.equal(await statusOf(api + route, headers), 403, route);
    assert.equal((await post(`${api}search`, { topic: "salaries", order: "oldest", limit: 1 }, headers)).status, 403);
    assert.equal(
      (await post(`${api}user`, { user: "carol", mechanism: "SCRAM-SHA-512", password: "x" }, headers)).status,
      403,
    );
  });

  await tester.check("the first page tells of a broker that has died", async () => {
    process.kill(Number(fileOf("run/broker-2.pid")), "SIGKILL");
    await tester.press("Log out");
    await logIn("admin");
    await page.getByRole("link", { name: "Overview" }).click();
    await tester.sees("1 node with replicas not running: 2");
    await tester.sees("fenced");
    await tester.look("degraded");
    await cluster.admin.alterConfigs({ type: "topic", name: "orders" }, { "min.insync.replicas": "2" });
    await tester.sees(/^Unhealthy. \d partitions below min.insync.replicas: .*orders-0, orders-1/);
  });
  await tester.leave();
  await cluster.stop();
}
