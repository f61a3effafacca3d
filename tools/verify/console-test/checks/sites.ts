import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Tester } from "../browser";
import { type Cluster, statusOf } from "../programs";

export async function checkSites(tester: Tester, { url, admin }: Cluster): Promise<void> {
  await tester.check("another Host or Origin is refused", async () => {
    const tried = [
      {},
      { host: "localhost:1" },
      { host: "other.example" },
      { origin: "http://other.example" },
      { origin: "null" },
    ];
    assert.deepEqual(
      await Promise.all(tried.map((headers) => statusOf(`${url}api/topics`, headers))),
      [200, 200, 403, 403, 403],
    );
  });

  await tester.check("a page at another port can neither read nor change", async () => {
    const site = createServer((_, response) => response.end("another site")).listen(0, "127.0.0.1");
    await once(site, "listening");
    const page = await tester.browser.newPage();
    try {
      await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`);
      const outcomes = await page.evaluate(async (api) => {
        const body = JSON.stringify({ entity: { clientId: "other-site" }, key: "producer_byte_rate", value: 1 });
        const tried = [fetch(`${api}topics`), fetch(`${api}quota`, { method: "POST", body, mode: "no-cors" })];
        const deletion = { method: "POST", body: '{"topic":"orders"}' };
        tried.push(
          fetch(`${api}delete-topic`, { ...deletion, mode: "no-cors" }),
          fetch(`${api}delete-topic`, { ...deletion, headers: { "content-type": "application/json" } }),
        );
        return (await Promise.allSettled(tried)).map(({ status }) => status);
      }, `${url}api/`);
      assert.deepEqual(outcomes, ["rejected", "rejected", "rejected", "rejected"]);
      await admin.describeTopics(["orders"]);
      assert.deepEqual(await admin.describeClientQuotas({ clientId: "other-site" }), []);
    } finally {
      await page.close();
      site.close();
    }
  });
  await tester.leave();
}
