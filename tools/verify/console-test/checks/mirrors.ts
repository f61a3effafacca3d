import { randomBytes } from "node:crypto";
import type { Tester } from "../browser";
import { send } from "../data/records";
import { up } from "../programs";

export async function checkMirrors(tester: Tester): Promise<void> {
  const source = await up();
  const cluster = await up();
  const name = "old";
  const rowOf = (text: string) => tester.rows.filter({ hasText: text });
  await tester.check("a cluster without mirrors names the command", async () => {
    await tester.open(cluster, "mirrors");
    await tester.sees("There are no mirrors.");
    await tester.open(cluster, "mirrors/absent");
    await tester.sees("there is no mirror absent");
  });
  await tester.check("a mirror shows its progress, its groups and a stopped partition", async () => {
    for (const topic of ["orders", "visits"]) await source.admin.createTopic({ name: topic, partitions: 1 });
    await send(source, [{ topic: "orders", value: "tea" }]);
    await source.admin.commitOffsets("billing", [{ topic: "orders", partition: 0, offset: 1 }]);
    const options = { bytesPerSecondMax: 50_000 };
    await cluster.admin.mirror({
      action: "create",
      name,
      source: { bootstrap: [...source.client.bootstrap] },
      options,
    });
    await tester.open(cluster, `mirrors/${name}/groups`);
    await tester.sees("following", rowOf("billing"));
    await tester.open(cluster, `mirrors/${name}`);
    await tester.sees("caught up", rowOf("orders"));
    await source.admin.deleteTopics(["orders"]);
    await tester.sees("1 stopped", rowOf("orders"));
    // At the mirror's rate, these take ten minutes.
    const value = randomBytes(10_000);
    await send(
      source,
      Array.from({ length: 3_000 }, () => ({ topic: "visits", value })),
    );
    await tester.sees(/\d+ %/, rowOf("visits"));
    await tester.seesFacts({ Phase: "mirroring", Lag: /^[\d.]+ (s|min)$/, "Rate limit": "50 kB/s" });
    await tester.look("mirror");
    await tester.open(cluster, `mirrors/${name}/failures`);
    await tester.sees("stopped: deleted", rowOf("orders-0"));
    await tester.look("mirror failures");
    await tester.open(cluster, "mirrors");
    await tester.sees("1 stopped", rowOf(name));
    await tester.look("mirrors");
  });
  await tester.check("a lost source degrades the cluster until the failover", async () => {
    await source.stop();
    await tester.open(cluster, "");
    await tester.sees(`mirror ${name} is not copying`);
    await tester.open(cluster, `mirrors/${name}/notes`);
    await tester.sees("source", rowOf("problem"));
    await tester.look("mirror notes");
    await cluster.admin.mirror({ action: "failover", name });
    await tester.seesFacts({ Phase: "failed-over" });
    await tester.open(cluster, "");
    await tester.sees("Healthy.");
  });
  await tester.leave();
  await cluster.stop();
}
