import assert from "node:assert/strict";
import { createProducer } from "@moldau/client";
import type { Tester } from "../browser";
import type { Cluster } from "../programs";

/** Each change is made in the browser and looked up with a client. */
export async function checkChanges(tester: Tester, cluster: Cluster): Promise<void> {
  const { admin } = cluster;

  await tester.check("offsets are reset as the preview showed, and only so", async () => {
    const offsets = async () =>
      (await admin.committedOffsets("nightly-export")).map(({ offset }) => offset).sort((a, b) => a - b);
    await tester.open(cluster, "groups/nightly-export");
    await tester.press("Reset offsets");
    await tester.dialog.getByLabel("Move to").selectOption("shift");
    await tester.fill({ value: "-4" });
    await tester.press("Preview");
    await tester.sees("would read 24 records again");
    await tester.look("reset");
    assert.deepEqual(await offsets(), [10, 10, 10, 10, 10, 10]);
    await admin.commitOffsets("nightly-export", [{ topic: "orders", partition: 0, offset: 3 }]);
    await tester.press("Reset 6 offsets");
    await tester.sees("have changed since the preview");
    await tester.press("Preview");
    await tester.sees("limited to the log");
    await tester.submit("Reset 6 offsets");
    assert.deepEqual(await offsets(), [0, 6, 6, 6, 6, 6]);
  });

  await tester.check("a group with members has only the preview", async () => {
    await tester.open(cluster, "groups/billing");
    await tester.press("Reset offsets");
    await tester.press("Preview");
    await tester.sees("Stop the group's 2 members first");
  });

  await tester.check("a group that retention has overtaken still has a lag in seconds", async () => {
    const at = { topic: "expiring", partition: 0 };
    await admin.createTopic({ name: at.topic, partitions: 1 });
    const producer = createProducer(cluster.client);
    await producer.sendAll(
      [300, 20].map((minutes) => ({ ...at, value: "tea", timestampMs: Date.now() - minutes * 60_000 })),
    );
    await producer.close();
    await admin.commitOffsets("overtaken", [{ ...at, offset: 0 }]);
    await admin.deleteRecords([{ ...at, beforeOffset: 1 }]);
    await tester.open(cluster, "groups/overtaken");
    await tester.sees(/^2\d min$/);
  });

  await tester.check("a configuration is refused, set and unset", async () => {
    const value = async () =>
      (await admin.describeConfigs({ type: "topic", name: "orders" })).find(({ name }) => name === "segment.ms")?.value;
    await tester.open(cluster, "topics/orders/configuration?q=segment.ms");
    await tester.press("Edit", tester.rows.first());
    await tester.fill({ value: "soon" });
    await tester.press("Save");
    await tester.sees("is neither a number of ms");
    await tester.fill({ value: "0" });
    await tester.press("Save");
    await tester.sees("INVALID_CONFIG");
    await tester.look("edit");
    await tester.submit("Save", { value: "86400000" });
    await tester.sees("1 d");
    assert.equal(await value(), "86400000");
    await tester.press("Unset");
    await tester.submit("Unset");
    await tester.sees("7 d");
  });

  await tester.check("a quota is added and removed", async () => {
    const quotas = async () => (await admin.describeClientQuotas({ clientId: "importer" })).map((each) => each.quotas);
    await tester.open(cluster, "quotas?q=importer");
    await tester.press("Add quota");
    await tester.submit("Save", { clientId: "importer", value: "250 kB/s" });
    await tester.sees("250 kB/s");
    assert.deepEqual(await quotas(), [{ producer_byte_rate: 250_000 }]);
    await tester.press("Remove");
    await tester.submit("Remove");
    await tester.sees("No quotas contain");
    assert.deepEqual(await quotas(), []);
  });
}
