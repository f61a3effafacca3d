// Creating, changing and deleting a topic.
import assert from "node:assert/strict";
import type { Tester } from "../browser";
import { MARKUP, recordsOf, send } from "../data/records";
import type { Cluster } from "../programs";

export async function checkTopics(tester: Tester, cluster: Cluster): Promise<void> {
  const { page, dialog } = tester;
  const { admin } = cluster;
  const topic = "returns.eu";
  const configOf = async (key: string) => (await admin.topicConfigValues([topic], key)).get(topic);
  const exists = async () => (await admin.listTopics()).some(({ name }) => name === topic);

  await tester.check("a topic is created, with units and allowed values", async () => {
    await tester.open(cluster, "topics");
    await page.keyboard.press("n");
    await page.keyboard.type(MARKUP);
    await page.keyboard.press("Enter");
    await tester.sees("INVALID_TOPIC", dialog);
    await tester.fill({ topic, partitions: "2", replicas: "3" });
    await dialog.getByLabel(/^Retention/).fill(MARKUP);
    await tester.press("Create");
    await tester.sees(`"${MARKUP}" is neither a number of ms`, dialog);
    await dialog.getByLabel(/^Retention/).fill("3d");
    await tester.sees("= 259200000 ms");
    await dialog.getByLabel("Another key").selectOption("retention.bytes");
    await tester.press("Add");
    await dialog.getByLabel(/^retention.bytes/).fill("1 GiB");
    await tester.look("create topic");
    await tester.submit("Create");
    await tester.sees("3 d or 1 GiB per partition");
    assert.deepEqual([await configOf("retention.ms"), await configOf("retention.bytes")], ["259200000", "1073741824"]);
    const [created] = await admin.describeTopics([topic]);
    assert.deepEqual(
      created!.partitions.map(({ replicas }) => replicas.length),
      [3, 3],
    );
  });

  await tester.check("configuration fields offer values, and accept what they show", async () => {
    const edit = async (key: string) => {
      await tester.open(cluster, `topics/${topic}/configuration?q=${key}`);
      await tester.press("Edit", tester.rows.first());
    };
    await edit("retention.ms");
    assert.equal(await dialog.getByRole("textbox").inputValue(), "3 d");
    await tester.submit("Save");
    assert.equal(await configOf("retention.ms"), "259200000");
    await tester.press("Edit", tester.rows.first());
    await tester.submit("Save", { value: "no limit" });
    await tester.sees("no limit", tester.rows.first());
    await edit("compression.type");
    await dialog.getByRole("combobox").selectOption("zstd");
    await tester.submit("Save");
    await edit("cleanup.policy");
    await dialog.getByRole("checkbox", { name: "compact" }).check();
    await tester.look("edit list");
    await tester.submit("Save");
    await tester.sees("delete, compact");
    assert.equal(await configOf("compression.type"), "zstd");
    await tester.open(cluster, "configuration?broker=all");
    await tester.press("Set for all brokers");
    await tester.fill({ key: "log.segment.bytes" });
    await tester.sees("A number of bytes");
    await tester.submit("Save", { value: "512 MiB" });
    await tester.sees("536870912");
  });

  await tester.check("a topic shows its consumers, with their lag in this topic", async () => {
    await send(
      cluster,
      [0, 0, 0, 1].map((partition) => ({ topic, partition, key: "k", value: "v" })),
    );
    await admin.commitOffsets(`returns ${MARKUP}`, [
      { topic, partition: 0, offset: 1 },
      { topic: "orders", partition: 0, offset: 0 },
    ]);
    await tester.open(cluster, `topics/${topic}/consumers`);
    await tester.sees(MARKUP, tester.rows);
    assert.equal(await tester.rows.getByRole("cell").nth(3).innerText(), "2");
    await tester.open(cluster, "topics/orders/consumers");
    await tester.sees("billing");
    await tester.look("consumers");
  });

  await tester.check("partitions are added", async () => {
    await tester.open(cluster, `topics/${topic}/partitions`);
    await tester.press("Add partitions");
    await tester.look("add partitions");
    await page.keyboard.type("5");
    await tester.submit("Add partitions");
    await tester.rows.nth(4).waitFor();
    assert.equal((await admin.describeTopics([topic]))[0]!.partitions.length, 5);
  });

  await tester.check("a topic is emptied and deleted only after its name is typed", async () => {
    const tryWith = async (confirmation: string) => {
      await tester.fill({ confirmation });
      await page.keyboard.press("Enter");
      await dialog.locator("input:invalid").waitFor();
    };
    await tester.open(cluster, `topics/${topic}`);
    await tester.press("Empty");
    await tester.sees("all 4 records");
    for (const wrong of ["", MARKUP, "returns-eu"]) await tryWith(wrong);
    assert.equal((await recordsOf(cluster, topic)).length, 3);
    await tester.submit("Delete all records", { confirmation: topic });
    await tester.sees("There are no records here");
    assert.deepEqual([await recordsOf(cluster, topic, 0), await recordsOf(cluster, topic, 1)], [[], []]);
    await tester.press("Delete");
    await tester.sees(`It is read by group returns ${MARKUP}`);
    await tryWith("returns");
    await tester.look("delete topic");
    assert(await exists());
    await tester.submit("Delete topic", { confirmation: topic });
    await tester.sees(`Deleted topic ${topic}`);
    await tester.sees("Internal topics");
    assert(!(await exists()));
  });

  await tester.check("a hot partition and its key are shown", async () => {
    await admin.createTopic({ name: "skewed", partitions: 6 });
    const keyOf = (i: number) => (i % 2 === 0 ? MARKUP : `customer-${i % 101}`);
    await send(
      cluster,
      Array.from({ length: 4_000 }, (_, i) => ({ topic: "skewed", key: keyOf(i), value: "v" })),
    );
    await tester.open(cluster, "topics/skewed/skew");
    await tester.sees("is hot. It has");
    await tester.press("Find keys", tester.rows.first());
    await tester.sees("More partitions cannot spread it");
    await tester.sees(MARKUP);
    await tester.look("skew");
    await admin.deleteTopics(["skewed"]);
  });
}
