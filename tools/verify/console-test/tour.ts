// Screenshots of every page with a realistic cluster, for a person to look at.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Tester } from "./browser";
import { openCompany } from "./data/company";
import { openShop } from "./data/shop";
import { type Cluster, up } from "./programs";

const WINDOWS = [
  { width: 1280, height: 720 },
  { width: 1920, height: 1080 },
];
/** Rates and charts need a few samples. */
const WARM_MS = 20_000;

const PAGES = {
  overview: "",
  pipeline: "pipeline",
  "pipeline-focused": "pipeline?topic=erp.public.orders",
  "pipeline-stage": "pipeline?stage=topic:analytics.sessions",
  topics: "topics",
  records: "topics/erp.public.orders",
  record: "topics/orders?record=0-0",
  partitions: "topics/orders/partitions",
  "topic-consumers": "topics/orders/consumers",
  "topic-configuration": "topics/orders/configuration",
  groups: "groups",
  group: "groups/nightly-export",
  members: "groups/billing/members",
  rebalances: "groups/billing/rebalances",
  queue: "groups/emails",
  clients: "clients",
  schemas: "schemas",
  schema: "schemas/payments-value",
  sql: "sql",
  queries: "sql/queries",
  connectors: "connectors",
  connector: "connectors/erp",
  nodes: "nodes",
  broker: "nodes/1",
  balancer: "balancer",
  mirrors: "mirrors",
  traces: "traces",
  configuration: "configuration",
  quotas: "quotas",
  access: "access",
};

export async function tour(tester: Tester, folder: string): Promise<void> {
  const config = ["moldau.console.writes=true", "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=3"];
  const cluster = await up("--split", "--brokers", "3", "--gateways", "5", "-o", ...config);
  const shop = await openShop(cluster);
  const closeCompany = await openCompany(cluster);
  try {
    await delay(WARM_MS);
    const gateway = (await cluster.admin.describeNodes()).nodes.find(({ roles }) => roles.includes("gateway"))!;
    for (const [name, path] of Object.entries({ ...PAGES, gateway: `nodes/${gateway.nodeId}` }))
      await tester.check(name, () => shoot(tester, cluster, { path, file: join(folder, name) }));
  } finally {
    await tester.leave();
    await Promise.all([closeCompany(), shop.pause().then(shop.close)]);
  }
}

async function shoot(tester: Tester, cluster: Cluster, { path, file }: { path: string; file: string }): Promise<void> {
  const { page } = tester;
  await tester.open(cluster, path);
  for (const size of WINDOWS) {
    await page.setViewportSize(size);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`[data-theme=${colorScheme}]`).waitFor();
      await page.screenshot({ path: `${file}-${size.width}-${colorScheme}.png`, caret: "initial", fullPage: true });
    }
    assert.equal(await page.evaluate("document.documentElement.scrollWidth"), size.width, "the page scrolls sideways");
  }
}
