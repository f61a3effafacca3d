// Filters, the live tail and downloads.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { quietPeriod } from "@moldau/e2e-support";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { MARKUP, send } from "../data/records";
import { type Cluster, post } from "../programs";

export async function checkReading(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const topic = "readings";
  const keys = () => page.locator("td.key").allTextContents();
  const search = async (fields: { q?: string; filter?: string }) => {
    await tester.fill({ q: "", filter: "", ...fields });
    await page.keyboard.press("Enter");
    await page.waitForURL(({ hash }) => {
      const query = new URLSearchParams(hash.split("?")[1]);
      return Object.entries(fields).every(([name, value]) => query.get(name) === value);
    });
    await tester.settled();
  };
  const finds = (expected: string[]) =>
    until(`the page shows ${expected.join()}`, async () => (await keys()).sort().join() === expected.join());
  const download = async () => {
    const [file] = await Promise.all([page.waitForEvent("download"), tester.press("Download")]);
    return {
      name: file.suggestedFilename(),
      lines: readFileSync(await file.path(), "utf8")
        .split("\n")
        .slice(0, -1),
    };
  };
  await cluster.admin.createTopic({ name: topic, partitions: 2 });
  await send(cluster, [
    { topic, partition: 0, key: "a", value: '{"city":"Linz","id":12345678901234567890}' },
    { topic, partition: 1, key: "b", value: '{\n  "city" : "Linz",\n  "id" : 12345678901234567891\n}' },
    { topic, partition: 0, key: "c", value: JSON.stringify({ city: MARKUP }), headers: { source: "web" } },
    { topic, partition: 1, key: Buffer.of(0xff, 1), value: null },
  ]);

  await tester.check("a search finds JSON however it is spaced, and filters compare fields", async () => {
    await tester.open(cluster, `topics/${topic}`);
    await search({ q: '"city": "linz"' });
    await finds(["a", "b"]);
    assert.equal(await page.locator("td mark").count(), 2);
    await search({ filter: "city = Linz and id > 12345678901234567890" });
    await finds(["b"]);
    await search({ filter: `header.source = web and city = ${JSON.stringify(MARKUP)}` });
    await finds(["c"]);
    await search({ filter: MARKUP });
    await tester.sees("the filter needs a field before “<img");
    await tester.open(cluster, `topics/payments?${new URLSearchParams({ filter: "method = INVOICE and cents > 9" })}`);
    await tester.sees("1 found");
    await tester.look("filter");
    await tester.press("Filter syntax");
    await tester.look("filter syntax");
  });

  await tester.check("a download has every match, with exact values", async () => {
    await tester.open(cluster, `topics/${topic}?filter=partition%3D1`);
    const { name, lines } = await download();
    assert.equal(name, `${topic}.jsonl`);
    const [spaced, binary] = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    assert.deepEqual(
      [lines.length, spaced!.payload, binary!.key, binary!.key_encoding, binary!.payload],
      [2, '{\n  "city" : "Linz",\n  "id" : 12345678901234567891\n}', "/wE=", "base64", null],
    );
    await tester.open(cluster, "topics/payments?q=invoice");
    assert.match((await download()).lines.join(), /"payload_decoded":{"order":48003,/);
  });

  await tester.check("a live tail follows, pauses, filters and sees new partitions", async () => {
    const add = (key: string, partition = 0) => send(cluster, [{ topic, partition, key, value: '{"city":"Linz"}' }]);
    await tester.open(cluster, `topics/${topic}?filter=city%3DLinz`);
    await page.keyboard.press("l");
    await tester.sees("0 new records");
    await send(cluster, [{ topic, key: "other", value: '{"city":"Praha"}' }]);
    await add("d");
    await finds(["a", "b", "d"]);
    await tester.look("live");
    await tester.press("Pause");
    await cluster.admin.createPartitions(topic, 3);
    await add("e", 2);
    await quietPeriod(1_200);
    assert.equal((await keys()).length, 3);
    await tester.press("Resume");
    await finds(["a", "b", "d", "e"]);
  });

  const FLOOD = 30_000;
  await tester.check("a tail of a fast topic keeps 500 rows, and reports what it skips", async () => {
    await tester.open(cluster, `topics/${topic}?live=true&partition=0`);
    await tester.press("Pause");
    await send(
      cluster,
      Array.from({ length: FLOOD }, (_, i) => ({ topic, partition: 0, key: `n${i}`, value: "x".repeat(1_000) })),
    );
    await tester.press("Resume");
    await tester.sees("500 new records, and 29,500 skipped");
    const shown = await keys();
    assert.deepEqual([shown.length, shown[0]], [500, `n${FLOOD - 1}`]);
  });

  await tester.check("a download goes beyond the page, at the pace of its reader", async () => {
    await tester.open(cluster, `topics/${topic}?q=xxx`);
    assert.equal((await download()).lines.length, FLOOD);
    const bytesOut = async () => {
      const metrics = await (await fetch(new URL("/metrics", cluster.url))).text();
      const samples = metrics.matchAll(new RegExp(`bytesout_total{[^}]*topic="${topic}"} (\\d+)`, "g"));
      return [...samples].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
    };
    const before = await bytesOut();
    const { ticket } = (await (await post(`${cluster.url}api/download`, { topic })).json()) as { ticket: string };
    const url = `${cluster.url}api/download?ticket=${ticket}`;
    const stalled = await fetch(url);
    await quietPeriod(2_000);
    const readBytes = (await bytesOut()) - before;
    assert(before > 0 && readBytes < 20_000_000, `${readBytes} bytes were read for a client that reads nothing`);
    await stalled.body!.cancel();
    assert.equal((await fetch(url)).status, 404);
    return `(${(readBytes / 1e6).toFixed(1)} of 30 MB read for a stalled client)`;
  });
}
