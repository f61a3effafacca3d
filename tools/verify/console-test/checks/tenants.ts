// What a tenant's administrator sees of its offers and limits.
import assert from "node:assert/strict";
import type { Tester } from "../browser";
import { up } from "../programs";

export async function checkTenants(tester: Tester): Promise<void> {
  const cluster = await up("--secure", "-o", "moldau.console.writes=true");
  const { admin } = cluster;
  for (const [tenant, user] of [
    ["shop", "ada"],
    ["billing", "bea"],
  ] as const) {
    await admin.createTenant(tenant);
    await admin.assignTenantUser(tenant, `User:${user}`, { admin: true });
    await admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", password: "tea" }]);
  }
  await admin.createTopic({ name: "shop.orders", partitions: 3 });
  await admin.alterTenant("shop", { partitions: 2, users: 1, groups: 10, produceRate: 5_000_000 });
  const offer = { owner: "shop", topic: "orders", reader: "billing" };
  await admin.offerTopic(offer);

  await tester.check("the owner sees that its offer was accepted", async () => {
    await tester.open(cluster, "tenants/offers");
    await tester.logIn("ada", "tea");
    await tester.sees(/^offered$/, tester.rows);
    await admin.acceptTopicOffer({ ...offer, name: "sales" });
    await tester.sees(/^accepted$/, tester.rows);
    assert.doesNotMatch(await tester.rows.innerText(), /sales/);
  });

  await tester.check("a tenant's rates are among the quotas", async () => {
    await tester.open(cluster, "quotas");
    assert.match(await tester.rows.innerText(), /tenant shop[^]*Produce[^]*5 MB\/s/);
    assert.equal(await tester.rows.getByRole("button").count(), 0);
    await tester.look("tenant quotas");
  });

  await tester.check("use at or above a limit stands out", async () => {
    await tester.open(cluster, "tenants");
    const marked = await tester.rows.filter({ has: tester.page.locator(".badge") }).allInnerTexts();
    assert.deepEqual(
      marked.map((row) => /\w+\s+(?:exceeded|reached)/.exec(row)?.[0].replace(/\s+/, " ")),
      ["Partitions exceeded", "Users reached"],
    );
    await tester.look("tenant limits");
  });

  await tester.check("the login names the limit on connections", async () => {
    await tester.press("Log out");
    await admin.alterTenant("billing", { connections: 0 });
    await tester.fill({ user: "bea", password: "tea" });
    await tester.press("Log in");
    await tester.sees("limit of 0 connections (--max-connections)", tester.page.getByRole("alert"));
    await tester.look("login limit");
  });
  await tester.leave();
  await cluster.stop();
}
