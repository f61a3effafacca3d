// A filter finds a row by each text that the row shows.
import assert from "node:assert/strict";
import { createConsumer, startSchedule } from "@moldau/client";
import type { Page } from "@moldau/console-api";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { avroRecord, registryOf, send } from "../data/records";
import type { Cluster } from "../programs";

/** The paths of the pages, by the route of their list. */
const lists = {
  topics: "topics?internal=true",
  partitions: "topics/tickets/partitions",
  consumers: "topics/tickets/consumers",
  configs: "topics/tickets/configuration",
  groups: "groups",
  offsets: "groups/support",
  members: "groups/support/members",
  jobs: "groups/mails/jobs",
  schedules: "schedules",
  subjects: "schemas",
  connectors: "connectors",
  nodes: "nodes",
  quotas: "quotas",
  tenants: "tenants",
  users: "access",
  acls: "access/acls",
};

/** The lines of each row's cells, without buttons and links to other pages, and without figures and times, which change. */
const TEXTS_OF_ROWS = `[...document.querySelector("main .card:has([type=search]) tbody").rows].map((row) =>
  [...row.querySelectorAll("td:not(.actions, .number)")]
    .flatMap((cell) => cell.innerText.split("\\n"))
    .map((line) => line.trim())
    .filter((line) => /[a-z]/i.test(line) && line !== "ACLs"),
)`;

export async function checkFilters(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const { admin, client } = cluster;
  const topic = "tickets";
  await admin.createTopic({ name: topic, partitions: 1, configs: { "retention.ms": "172800000" } });
  await send(cluster, [{ topic, value: "printer" }]);
  await admin.createTenant("shop");
  await admin.pauseQueue("mails");
  await admin.alterClientQuotas({ user: null, clientId: "batch" }, { request_percentage: 20 });
  await registryOf(cluster).register(`${topic}-value`, { schema: avroRecord([]) });
  await (
    await startSchedule({ ...client, topic, name: "digest", cron: "0 8 1 1 *", timeZone: "Europe/Prague" })
  ).close();
  await using consumer = createConsumer({ ...client, groupId: "support", clientId: "desk", groupProtocol: "consumer" });
  await consumer.subscribe([topic]);
  void consumer.each(() => undefined);
  await until("the consumer has partitions", () => consumer.assignment().length > 0);

  for (const [route, path] of Object.entries(lists))
    await tester.check(`the filter of the ${route} finds each text of a row`, async () => {
      const requested = page.waitForRequest((request) => new URL(request.url()).pathname.endsWith(`/api/${route}`));
      await tester.open(cluster, path);
      const request = await requested;
      await tester.rows.first().waitFor();
      await tester.look(`list of ${route}`);
      const rows = await page.evaluate<string[][]>(TEXTS_OF_ROWS);
      const missed = [];
      for (const text of new Set(rows.flat())) {
        const url = new URL(request.url());
        url.searchParams.set("q", text);
        const { total } = (await (await fetch(url, { headers: request.headers() })).json()) as Page<unknown>;
        if (!(total >= rows.filter((texts) => texts.includes(text)).length)) missed.push(text);
      }
      assert.deepEqual(missed, []);
    });
}
