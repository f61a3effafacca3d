// Producing records, and replaying dead letters.
import assert from "node:assert/strict";
import { readRecord } from "@moldau/serdes";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { avroRecord, MARKUP, recordsOf, registryOf, send, textOf } from "../data/records";
import type { Cluster } from "../programs";

export async function checkProducing(tester: Tester, cluster: Cluster): Promise<void> {
  const { page, dialog } = tester;
  const field = (label: string) => dialog.getByLabel(label, { exact: true });
  const produce = async (offset: number) => {
    await page.keyboard.press("Control+Enter");
    await tester.sees(`Produced to partition 0 at offset ${offset}`);
  };
  for (const name of ["memos", "vouchers", "parcels"]) await cluster.admin.createTopic({ name, partitions: 1 });
  const registry = registryOf(cluster);

  await tester.check("a record is produced by keyboard, with markup everywhere", async () => {
    await tester.open(cluster, "topics/memos");
    await tester.sees("Cleanup policy");
    await page.getByRole("button", { name: "Produce" }).waitFor();
    await page.keyboard.press("p");
    await dialog.locator("textarea[name=value]:focus").waitFor();
    await page.keyboard.type(MARKUP);
    await produce(0);
    await field("Key content").fill(MARKUP);
    await tester.press("Add header");
    await dialog.locator("input:focus").waitFor();
    await page.keyboard.type(MARKUP);
    await field("Header value").fill(MARKUP);
    await field("Value format").selectOption("json");
    await tester.press("Produce", dialog);
    await tester.sees("the value is not JSON");
    await field("Value content").fill('{ "id": 12345678901234567890 }');
    await produce(1);
    await tester.look("produce");
    await dialog.getByRole("link").click();
    await tester.sees("Partition 0, offset 1");
    assert.deepEqual(
      (await recordsOf(cluster, "memos")).map(({ key, value, headers }) => [
        textOf(key),
        textOf(value),
        ...headers.flatMap(({ name, value }) => [name, textOf(value)]),
      ]),
      [
        [null, MARKUP],
        [MARKUP, '{ "id": 12345678901234567890 }', MARKUP, MARKUP],
      ],
    );
  });

  await tester.check("an existing record is produced again with the same bytes", async () => {
    const headers = { a: [null, "", "two\nlines", Buffer.of(0xff, 0)] };
    await send(cluster, [{ topic: "memos", key: Buffer.of(0, 0, 0, 0, 0, 0, 0, 42), value: "a\r\nb", headers }]);
    await tester.open(cluster, "topics/memos?record=0-2");
    await tester.press("Edit and produce");
    await dialog.locator("textarea[name=value]:focus").waitFor();
    assert.equal(await field("Key content").inputValue(), "00 00 00 00 00 00 00 2a");
    await produce(3);
    const [original, copy] = (await recordsOf(cluster, "memos")).slice(2);
    assert.deepEqual([copy!.key, copy!.value, copy!.headers], [original!.key, original!.value, original!.headers]);
  });

  await tester.check("a value is prefilled from its schema, and keeps all digits", async () => {
    const schema = avroRecord([
      { name: "order", type: "long" },
      { name: "at", type: { type: "long", logicalType: "timestamp-millis" } },
      { name: "reason", type: ["null", "string"], default: null },
    ]);
    await registry.register("vouchers-value", { schema });
    await tester.open(cluster, "topics/vouchers?produce=new");
    const example = await field("Value content").inputValue();
    await field("Value content").fill(example.replace('"order": 0', `"order": ${JSON.stringify(MARKUP)}`));
    await tester.press("Produce", dialog);
    await tester.sees("the value does not fit its schema: /order");
    await field("Value content").fill(example.replace('"order": 0', '"order": 9007199254740993'));
    await produce(0);
    await tester.look("produce avro");
    await tester.open(cluster, "topics/vouchers?produce=0-0");
    assert.match(await field("Value content").inputValue(), /"order": 9007199254740993/);
    await produce(1);
    const [first, second] = await recordsOf(cluster, "vouchers");
    const { value } = await readRecord(registry, first!.value!, { topic: "vouchers", isKey: false });
    assert.equal((value as { order: bigint }).order, 9007199254740993n);
    assert.deepEqual(second!.value, first!.value);
  });

  await tester.check("another subject and a Protobuf message are chosen", async () => {
    const schema = 'syntax = "proto3"; message Box { int32 a = 1; } message Label { string text = 1; }';
    await registry.register(MARKUP, { schemaType: "PROTOBUF", schema });
    await tester.open(cluster, "topics/parcels?produce=new");
    await field("Value format").selectOption("schema");
    await tester.sees(/not found/i, dialog);
    await field("Value subject").fill(MARKUP);
    await page.keyboard.press("Enter");
    await field("Value message").selectOption("Label");
    // waitForFunction polls with eval, which the page's content security policy forbids.
    await until("the example is a Label", async () => (await field("Value content").inputValue()).includes("text"));
    await field("Value content").fill('{"text": "fragile"}');
    await produce(0);
    await tester.open(cluster, "topics/parcels?produce=0-0");
    await dialog.locator("textarea[name=value]:focus").waitFor();
    await produce(1);
    for (const { value } of await recordsOf(cluster, "parcels")) {
      const read = await readRecord(registry, value!, { topic: "parcels", isKey: false, form: "json" });
      assert.deepEqual(read.value, { text: "fragile" });
    }
  });
  registry.close();
  await checkReplay(tester, cluster);
}

async function checkReplay(tester: Tester, cluster: Cluster): Promise<void> {
  const topic = "mail.dead-letters";
  for (const name of ["mail", topic]) await cluster.admin.createTopic({ name, partitions: 1 });
  await send(cluster, [
    ...["dead-letter.", "__connect.errors.", "__streams.errors."].map((prefix, i) => ({
      topic,
      key: Buffer.of(0xff, i),
      value: `letter ${i}`,
      headers: { [`${prefix}topic`]: "mail", [`${prefix}error`]: MARKUP },
    })),
    { topic, value: "no letter" },
  ]);
  const replayed = async () => (await recordsOf(cluster, "mail")).map(({ key }) => textOf(key, "hex"));

  await tester.check("dead letters are replayed once, after a preview", async () => {
    await tester.open(cluster, `topics/${topic}`);
    await tester.press("Replay dead letters");
    await tester.sees("1 record will be skipped");
    await tester.look("replay");
    assert.deepEqual(await replayed(), []);
    await tester.press("Replay 3 records");
    await tester.sees("Replayed 3 records");
    assert.deepEqual(await replayed(), ["ff00", "ff01", "ff02"]);
    await tester.page.keyboard.press("Escape");
    await tester.press("Replay dead letters");
    await tester.sees("No dead letters are waiting");
  });

  await tester.check("a single dead letter shows its error, and is replayed", async () => {
    await tester.open(cluster, `topics/${topic}?record=0-0`);
    await tester.sees(MARKUP, tester.dialog.getByRole("region", { name: "Dead letter" }));
    await tester.look("dead letter");
    await tester.press("Replay this record");
    await tester.sees("Replayed.");
    assert.deepEqual((await replayed()).slice(3), ["ff00"]);
  });
}
