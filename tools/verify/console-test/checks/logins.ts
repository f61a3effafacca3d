// Sessions in two tabs, a changed password of the administrator, and OAuth tokens.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Tester } from "../browser";
import { send } from "../data/records";
import { type Cluster, passwordOf, post, statusOf, temporaryFolder, upIn } from "../programs";
import { cellsOf, runSql } from "./sql";

const WRITES = "moldau.console.writes=true";
const [ISSUER, AUDIENCE, CLAIM] = ["https://issuer.example", "kafka", "preferred_username"];

export async function checkLogins(tester: Tester): Promise<void> {
  const data = temporaryFolder();
  const cluster = await upIn(data, "--secure", "-o", WRITES);
  const { admin } = cluster;
  for (const topic of ["orders", "salaries"]) {
    await admin.createTopic({ name: topic, partitions: 1 });
    await send(cluster, [{ topic, value: `{"first": "of ${topic}"}` }]);
  }
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "tea" }]);
  const allowed = { principal: "User:alice", host: "*", permission: "allow", patternType: "literal" } as const;
  await admin.createAcls([{ ...allowed, operation: "read", resourceType: "topic", resourceName: "orders" }]);
  await checkChangeElsewhere(tester, cluster);
  await checkTabs(tester, cluster);
  await checkPasswordChange(tester, cluster);
  await tester.leave();
  await cluster.stop();
  await checkTokens(tester, data);
}

async function checkTabs(first: Tester, cluster: Cluster): Promise<void> {
  const second = await first.anotherTab();
  const userOf = ({ page }: Tester) => page.locator("aside footer strong");

  await first.check("a tab follows a logout and a login in another tab", async () => {
    await first.open(cluster, "sql");
    await first.logIn("admin", passwordOf(cluster));
    await runSql(first, "SELECT first FROM salaries;");
    await first.sees("of salaries");
    await second.open(cluster, "topics");
    await second.press("Log out");
    await first.sees("Log in as a user");
    await second.logIn("alice", "tea");
    await first.sees("alice", userOf(first));
    await first.settled();
    assert.doesNotMatch(await first.page.locator("main").innerText(), /salaries/);
    assert.equal(await first.page.getByLabel("SQL script").inputValue(), "");
  });

  await first.check("a tab that was elsewhere keeps nothing of the former user", async () => {
    await runSql(first, "SELECT first FROM orders;");
    await first.sees("of orders");
    await first.leave();
    await second.press("Log out");
    await second.logIn("admin", passwordOf(cluster));
    await first.open(cluster, "sql");
    await first.sees("admin", userOf(first));
    assert.equal(await first.page.getByLabel("SQL script").inputValue(), "");
  });

  await first.check("a tab never acts under a session that it does not show", async () => {
    // A tab gets no event for its own change, and so is like one that has yet to handle the event.
    const own = await first.page.evaluate<string>(`localStorage["moldau-session"]`);
    await second.page.close();
    await first.page.evaluate(`localStorage["moldau-session"] = "of another user"`);
    const request = first.page.waitForRequest("**/api/sql");
    await runSql(first, "SHOW TOPICS;");
    assert.equal((await request).headers()["moldau-session"], own);
    await first.page.evaluate(`localStorage["moldau-session"] = "${own}"`);
  });
}

async function checkChangeElsewhere(tester: Tester, cluster: Cluster): Promise<void> {
  const setPassword = (password: string) =>
    cluster.admin.alterUserScramCredentials([{ user: "bob", mechanism: "SCRAM-SHA-512", password }]);
  await setPassword("before Connectors");

  await tester.check("a user without permissions is not told that the cluster has no topics", async () => {
    await tester.open(cluster, "topics");
    await tester.logIn("bob", "before Connectors");
    await tester.sees("No topics that you may see");
  });

  await tester.check("a password that was changed elsewhere leads to the login, and not to an error", async () => {
    for (const [section, password] of [
      ["Connectors", "before Schemas"],
      ["Schemas", "last"],
    ] as const) {
      await setPassword(password);
      await tester.page.getByRole("link", { name: section }).click();
      // The periodic verification would end the session only after a minute.
      await tester.page.getByText("Log in as a user").waitFor({ timeout: 30_000 });
      await tester.open(cluster, "topics");
      await tester.logIn("bob", password);
    }
    await tester.press("Log out");
    await tester.sees("Log in as a user");
  });
}

async function checkPasswordChange(tester: Tester, cluster: Cluster): Promise<void> {
  await tester.check("the services and the session go on after the administrator's password has changed", async () => {
    const login = await post(`${cluster.url}api/login`, { user: "admin", password: passwordOf(cluster) });
    const otherSession = { "moldau-session": ((await login.json()) as { session: string }).session };
    await tester.open(cluster, "access");
    await tester.rows
      .filter({ hasText: "admin" })
      .first()
      .getByRole("button", { name: /password/i })
      .click();
    await tester.submit("Save", { password: "a new password" });
    assert.equal(await statusOf(`${cluster.url}api/topics`, otherSession), 401);
    // The SQL server is running, and the other two start now.
    await tester.open(cluster, "sql");
    await runSql(tester, "CREATE STREAM payroll AS SELECT * FROM salaries;");
    await tester.sees(/^Finished in/);
    await tester.open(cluster, "connectors");
    await tester.sees("No connectors that you may see");
    await tester.open(cluster, "schemas");
    await tester.sees("No schemas that you may see");
    await tester.open(cluster, "");
    for (const check of ["sql", "connect", "registry", "queries"])
      await tester.page.locator(`[data-check=${check}][data-status=ok]`).waitFor();
    await tester.press("Log out");
  });
}

/** Starts the cluster in `data` again, with an identity provider. */
async function checkTokens(tester: Tester, data: string): Promise<void> {
  const { page } = tester;
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const keys = join(temporaryFolder(), "keys.json");
  writeFileSync(keys, JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1", alg: "RS256" }] }));
  const tokenOf = (claims: object, seconds = 600) => {
    const exp = Math.floor(Date.now() / 1000) + seconds;
    const signed = [
      { alg: "RS256", kid: "1" },
      { iss: ISSUER, aud: AUDIENCE, sub: "7f3a", [CLAIM]: "alice", iat: exp - 3600, exp, ...claims },
    ]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  };
  const cluster = await upIn(
    data,
    "-o",
    WRITES,
    "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER",
    `sasl.oauthbearer.jwks.endpoint.url=${pathToFileURL(keys).href}`,
    `sasl.oauthbearer.expected.issuer=${ISSUER}`,
    `sasl.oauthbearer.expected.audience=${AUDIENCE}`,
    `sasl.oauthbearer.sub.claim.name=${CLAIM}`,
  );
  const logIn = async (token: string, path = "") => {
    await tester.open(cluster, path);
    await tester.press("Use a token");
    await tester.fill({ token });
    await tester.press("Log in");
  };

  await tester.check("a wrong token is rejected with a reason that concerns tokens", async () => {
    for (const token of [tokenOf({ aud: "other" }), tokenOf({}, -3600), "no token"]) {
      await logIn(token);
      const reason = await page.getByRole("alert").innerText();
      assert.match(reason, /token/);
      assert.doesNotMatch(reason, /password/);
    }
    await tester.look("login token");
  });

  await tester.check("a token's user has its ACLs on the pages and in the services", async () => {
    await logIn(` ${tokenOf({})} `, "topics");
    await tester.sees("alice", page.locator("aside footer"));
    await tester.settled();
    assert.deepEqual(await tester.rows.getByRole("link").allInnerTexts(), ["orders"]);
    await tester.rows.click();
    await tester.sees("of orders");
    await tester.open(cluster, "sql");
    await runSql(tester, "SELECT first FROM orders; SELECT * FROM payroll;");
    await tester.sees(/alice/, page.getByRole("alert"));
    assert.deepEqual(await cellsOf(tester), ["of orders"]);
    await tester.open(cluster, "schemas");
    await tester.sees("No schemas that you may see");
    await tester.open(cluster, "connectors");
    await tester.sees("No connectors that you may see");
    await tester.press("Log out");
    await tester.sees("Log in as a user");
  });

  await tester.check("a session ends when its token has expired", async () => {
    // The cluster allows for 30 seconds of clock skew.
    await logIn(tokenOf({}, -15), "topics");
    await tester.sees("orders", tester.rows);
    await tester.sees("Log in as a user");
  });
  await tester.leave();
  await cluster.stop();
}
