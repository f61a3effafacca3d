import assert from "node:assert/strict";
import { createProducer } from "@moldau/client";
import { quietPeriod } from "@moldau/e2e-support";
import type { Tester } from "../browser";
import { LARGE_TOPIC, NEEDLE, type Size } from "../data/bulk";
import { MARKUP } from "../data/records";
import type { Cluster } from "../programs";

export async function checkRecords(tester: Tester, cluster: Cluster, size: Size): Promise<void> {
  await checkSearch(tester, cluster, size);
  await checkFormats(tester, cluster);
  await checkKeyboard(tester, cluster);
}

async function checkSearch(tester: Tester, cluster: Cluster, { records }: Size): Promise<void> {
  const { page } = tester;
  const keys = async () => (await page.locator("td.key").allTextContents()).map(Number);
  const fetches = async () => {
    const metrics = await (await fetch(new URL("/metrics", cluster.url))).text();
    return Number(new RegExp(`totalfetchrequests_total{topic="${LARGE_TOPIC}"} (\\d+)`).exec(metrics)?.[1]);
  };
  // A quota keeps the search running on a machine of any speed.
  const limit = (rate: number | null) =>
    cluster.admin.alterClientQuotas({ clientId: "moldau-console" }, { consumer_byte_rate: rate });

  await tester.check("a search streams, stops and continues", async () => {
    await tester.open(cluster, `topics/${LARGE_TOPIC}`);
    await limit(120_000);
    await tester.fill({ q: NEEDLE.toUpperCase() });
    await page.keyboard.press("Enter");
    await tester.sees(/[12] found in\s+[\d,]+ of/);
    await tester.press("Stop");
    await tester.sees("Stopped.");
    await tester.look("search");
    await limit(null);
    // The server has stopped too, apart from a fetch that was under way.
    const before = await fetches();
    await quietPeriod(2_000);
    assert(before > 0 && (await fetches()) - before <= 2);
    const startMs = performance.now();
    await tester.press("Continue");
    await tester.settled();
    await tester.sees(`3 found in ${records.toLocaleString("en")} records`);
    assert.deepEqual(await keys(), [records - 700, records >> 1, 7]);
    return `(the rest took ${((performance.now() - startMs) / 1000).toFixed(1)} s)`;
  });
  await limit(null);

  await tester.check("more records follow without a gap, and the page keeps 500", async () => {
    await tester.open(cluster, `topics/${LARGE_TOPIC}`);
    for (let step = 0; step < 11; step++) {
      await page.keyboard.press("]");
      await tester.settled();
    }
    assert.deepEqual(
      await keys(),
      Array.from({ length: 500 }, (_, i) => records - 101 - i),
    );
  });

  await tester.check("records from an offset, and from a time", async () => {
    await tester.open(cluster, `topics/${LARGE_TOPIC}?from=offset&at=1000&partition=2`);
    assert.deepEqual((await keys()).slice(0, 2), [6002, 6008]);
    const at = Date.parse(`${await page.locator("td.time").first().innerText()}Z`);
    await tester.open(cluster, `topics/${LARGE_TOPIC}?from=time&at=${at}`);
    assert.deepEqual((await keys()).slice(0, 2), [6002, 6003]);
  });
}

async function checkFormats(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const value = tester.dialog.getByRole("region", { name: "Value" });
  const formats = [
    ["JSON", "orders", "source=till-3.web", '"customer": "barbara"'],
    // Neither text is in the record's bytes.
    ["Avro", "payments", "invoice", '"order": 48003'],
    ["Protobuf", "shipments", ":48001,", '"city": "Český Krumlov"'],
    ["Text", "app-logs", "order 48002 ", "of edsger accepted"],
    ["Hex", "thumbnails", "sencha", "89 50 4e 47"],
  ] as const;
  for (const [format, topic, q, expected] of formats) {
    await tester.check(`${format} is found and shown`, async () => {
      await tester.open(cluster, `topics/${topic}?${new URLSearchParams({ q, from: "oldest" })}`);
      await tester.rows.first().click();
      await tester.sees(expected, value);
      assert.equal(await value.locator(".badge").innerText(), format);
      if (format === "Avro" || format === "Hex") await tester.look(`record ${format.toLowerCase()}`);
      await tester.press("Hex");
      await tester.sees(/^000000 /, value);
    });
  }

  const topic = "oddities";
  await cluster.admin.createTopic({ name: topic, partitions: 1 });
  const producer = createProducer(cluster.client);
  await producer.sendAll([
    {
      topic,
      key: MARKUP,
      value: JSON.stringify({ [MARKUP]: "a\u202eb" }),
      headers: [{ name: MARKUP, value: Buffer.from(MARKUP) }],
    },
    { topic, value: '{"id":12345678901234567890}' },
    { topic, value: JSON.stringify(Array.from({ length: 100_000 }, (_, i) => i)) },
    { topic, value: Buffer.from("000000270f0102", "hex") },
    { topic, value: null },
  ]);
  await producer.close();
  await cluster.admin.commitOffsets(MARKUP, [{ topic, partition: 0, offset: 0 }]);

  await tester.check("markup in records and names stays text", async () => {
    const made = page.locator("main img, main b");
    await tester.open(cluster, `topics/${topic}?record=0-0&q=%3Cb%3E`);
    assert.equal(await tester.dialog.getByText(MARKUP, { exact: true }).count(), 3);
    await tester.sees("a\\u202eb", value);
    assert.equal(await made.count(), 0);
    await tester.open(cluster, "groups");
    await page.getByRole("link", { name: MARKUP }).click();
    await tester.sees(`${topic}-0`);
    assert.equal(await page.locator("h1").innerText(), MARKUP);
    assert.equal(await made.count(), 0);
  });

  await tester.check("long numbers, huge values, unknown schemas, tombstones", async () => {
    for (const [i, expected] of [
      "12345678901234567890",
      "Only the beginning is shown",
      "cannot be decoded",
      "null",
    ].entries()) {
      await tester.open(cluster, `topics/${topic}?record=0-${i + 1}`);
      await tester.sees(expected, value);
      assert((await page.locator("*").count()) < 2_500);
    }
  });
}

function checkKeyboard(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const type = async (...keys: string[]) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  return tester.check("from the first page to a record by keyboard alone", async () => {
    await tester.open(cluster, "");
    await type("g", "t");
    await tester.sees("1–25 of");
    await type("]");
    await tester.sees("26–50 of");
    await type("/", ..."app-log", "Escape");
    await tester.settled();
    await type("j", "Enter");
    await tester.sees("INFO checkout");
    await tester.settled();
    await type("j", "j", "j", "k", "Enter");
    await tester.sees("Headers", tester.dialog);
    await type("Escape");
    await page.locator("dialog").waitFor({ state: "detached" });
    await tester.rows.nth(1).locator("a:focus").waitFor();
    await type("?");
    await tester.sees("Next and previous row");
    await tester.look("keys");
  });
}
