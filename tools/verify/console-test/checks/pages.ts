import assert from "node:assert/strict";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { LARGE_TOPIC, type Size } from "../data/bulk";
import type { Cluster } from "../programs";

const ELEMENTS_MAX = 1_500;

export async function checkPages(tester: Tester, cluster: Cluster, size: Size): Promise<void> {
  const { page } = tester;
  const visit = (name: string, path: string, expected: string | RegExp) =>
    tester.check(name, async () => {
      const ms = await tester.open(cluster, path);
      await tester.sees(expected);
      assert.deepEqual(await page.getByRole("alert").allInnerTexts(), []);
      const elements = await page.locator("*").count();
      assert(elements < ELEMENTS_MAX, `${elements} elements`);
      await tester.look(name);
      return `${ms.toFixed(0).padStart(5)} ms ${String(elements).padStart(5)} elements`;
    });
  const openedMs = Date.now();
  const healthy = /4 nodes are up, and all [\d,]+ partitions are in sync/;
  await visit("overview", "", healthy);
  await visit("pipeline of the shop", "pipeline", "checkout");
  await tester.check("the pipeline runs from left to right, and can focus on a topic", async () => {
    const boxOf = async (id: string) => (await page.locator(`[data-stage="${id}"]`).boundingBox())!;
    const chain = await Promise.all(["producer:checkout", "topic:orders", "group:billing"].map(boxOf));
    for (const [i, { x }] of chain.slice(1).entries()) assert(x > chain[i]!.x + chain[i]!.width);
    assert(parseInt(await page.locator(".zoom output").innerText()) >= 80, "the text is too small to read");
    await page.locator("[data-stage='group:billing']").hover();
    await page.locator("[data-faint] > [data-stage='topic:shipments']").waitFor();
    assert.equal(await page.locator("[data-faint] > [data-stage='producer:checkout']").count(), 0);
    await page.getByRole("link", { name: /upstream and downstream of shipments$/ }).click();
    await page.locator("[data-stage='topic:shipments'][aria-current]").waitFor();
    await page.locator("[data-stage='topic:orders']").waitFor({ state: "detached" });
    assert.deepEqual((await page.locator("[data-stage] strong").allInnerTexts()).sort(), [
      "checkout",
      "shipments",
      "tracking",
    ]);
  });
  await visit("topics", "topics", `1–25 of ${(size.topics + 6).toLocaleString("en")}`);
  await visit("topics filtered", "topics?q=00042", "store-00042.sales");
  await visit("large topic", `topics/${LARGE_TOPIC}`, `50 of ${size.records.toLocaleString("en")} records`);
  await visit("record", "topics/orders?record=0-0", '"Praha"');
  await visit("partitions", "topics/orders/partitions", "End offset");
  await visit("topic configuration", "topics/orders/configuration", "min.insync.replicas");
  await visit("groups", "groups", "nightly-export");
  // Its first unread order is an hour old.
  await visit("group", "groups/nightly-export", /^[6-9]\d min$/);
  await visit("group at work", "groups/billing", /^(caught up|[\d.]+ s)$/);
  await visit("members", "groups/billing/members", "orders: 3, 4, 5");
  await visit("rebalances", "groups/billing/rebalances", /billing-2/);
  await visit("clients", "clients", "checkout");
  await tester.check("topics, groups and gateways link to their clients", async () => {
    const clientsOf = async (path: string, owner: RegExp) => {
      await tester.open(cluster, path);
      await page.getByRole("main").getByRole("link", { name: "Clients", exact: true }).click();
      await tester.sees(owner);
      await tester.settled();
      return (await tester.rows.allInnerTexts()).join("\n");
    };
    assert.match(await clientsOf("topics/orders", /the clients of topic orders/), /checkout/);
    const members = await clientsOf("groups/billing", /the clients of group billing/);
    assert.match(members, /billing-2/);
    assert.doesNotMatch(members, /checkout/);
    await tester.look("clients of a group");
    assert.match(await clientsOf("nodes/1", /the clients of gateway 1/), /User:ANONYMOUS/);
  });
  await visit("schemas", "schemas", "shipments-value");
  await visit("schema", "schemas/payments-value", "Including tax");
  await visit("nodes", "nodes", "active controller");
  await visit("node", "nodes/2", "log.dirs");
  await visit("balancer", "balancer", "mode: repair");
  await visit("configuration", "configuration", "log.dirs");
  await visit("quotas", "quotas", "5 MB/s");
  await visit("tenants", "tenants", /^No tenants/);
  await visit("offers", "tenants/offers", /^No offers/);
  // The first visit has also waited for the process to load the console.
  await visit("overview again", "", healthy);
  let trace = "";
  await tester.check("requests are sampled on demand", async () => {
    await tester.open(cluster, "traces?q=Produce");
    await tester.press("Sample for 3 s");
    await tester.settled();
    trace = (await tester.rows.first().getByRole("link").first().getAttribute("href"))!.slice(2);
  });
  await visit("traces", "traces", "Slowest part");
  await visit("trace", trace, "kafka.Produce");
  await tester.check("the load reaches back to before the first visit", async () => {
    const first = await until("there is a sample", async () => {
      const samples = (await (await fetch(`${cluster.url}api/load`)).json()) as { atMs: number; bytesIn: number }[];
      return samples.find(({ bytesIn }) => bytesIn > 0);
    });
    assert(first.atMs - 11_000 < openedMs);
  });
}
