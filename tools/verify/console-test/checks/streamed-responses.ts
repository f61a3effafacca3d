// The responses that a page shows while they arrive, and whom it blames if one fails.
import assert from "node:assert/strict";
import type { RecordRow, ScriptEvent, SearchProgress, TailResponse } from "@moldau/console-api";
import { permutationsOf } from "@moldau/e2e-support";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { send } from "../data/records";
import type { Cluster } from "../programs";
import { cellsOf, runSql } from "./sql";

const linesOf = (parts: readonly object[]) => parts.map((part) => `${JSON.stringify(part)}\n`).join("");

function rowOf(offset: number, text: string): RecordRow {
  const value = { format: "text", text, bytes: text.length, isCut: false } as const;
  return { partition: 0, offset, timestampMs: 0, key: value, value, isDeadLetter: false };
}

export async function checkLiveWarnings(tester: Tester, cluster: Cluster): Promise<void> {
  const topic = "baskets";
  const add = (...values: string[]) =>
    send(
      cluster,
      values.map((value) => ({ topic, value })),
    );
  const shows = (row: string) => until(`the result has ${row}`, async () => (await cellsOf(tester)).includes(row));
  await cluster.admin.createTopic({ name: topic, partitions: 1 });
  await add(`{"item": "tea", "qty": 1}`);

  await tester.check("a live query continues after a warning", async () => {
    await tester.open(cluster, "sql");
    const format = `WITH (KAFKA_TOPIC = '${topic}', VALUE_FORMAT = 'JSON')`;
    await runSql(tester, `CREATE STREAM baskets (item VARCHAR, qty INT) ${format};`);
    await tester.sees("Stream created");
    await tester.page.getByLabel("Where queries with EMIT CHANGES").selectOption("earliest");
    // An invalid record would fail the query.
    const skipping = "SET 'ksql.fail.on.deserialization.error' = 'false';";
    await runSql(tester, `${skipping} SELECT item, SUM(qty) FROM baskets GROUP BY item EMIT CHANGES;`);
    await shows("tea 1");
    await add("not JSON", `{"item": "tea", "qty": 2}`);
    await tester.sees("offset 1 of baskets-0 was skipped");
    await add(`{"item": "tea", "qty": 4}`);
    await shows("tea 7");
    assert.deepEqual(await tester.page.getByRole("alert").allInnerTexts(), []);
    await tester.look("sql warning");
    await tester.press("Stop");
    await tester.page.getByLabel("Where queries with EMIT CHANGES").selectOption("latest");
  });
}

export async function checkStreamedResponses(tester: Tester, cluster: Cluster): Promise<void> {
  const { page } = tester;
  const alert = page.getByRole("alert");
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => page.unrouteAll());
  /** Replaces the server's responses to a route. The last body is repeated. */
  const respond = async (name: string, ...bodies: string[]) => {
    await page.unroute(`**/api/${name}`);
    await page.route(`**/api/${name}`, (route) =>
      route.fulfill({ body: bodies.length > 1 ? bodies.shift() : bodies[0] }),
    );
  };
  const statement: ScriptEvent = { type: "statement", at: { start: 0, end: 6 } };
  const columns: ScriptEvent = { type: "columns", kind: "list", columns: [{ name: "A" }] };
  await cluster.admin.createTopic({ name: "replaced", partitions: 1 });

  await tester.check("a script's parts are shown in every order", async () => {
    await tester.open(cluster, "sql");
    for (const [i, order] of permutationsOf(["columns", "rows", "warning", "heartbeat"] as const).entries()) {
      const parts = {
        columns,
        rows: { type: "rows", rows: [{ id: "0", cells: [`row ${i}`] }], count: 1 },
        warning: { type: "warning", text: `warning ${i}.` },
        heartbeat: { type: "heartbeat" },
      };
      await respond("sql", linesOf([statement, ...order.map((name) => parts[name]), { type: "end" }]));
      await runSql(tester, "SELECT 1;");
      await tester.sees(`warning ${i}.`);
      await tester.sees(/^Finished in/);
      assert.deepEqual([await cellsOf(tester), await alert.count()], [[`row ${i}`], 0], order.join());
    }
  });

  await tester.check("a script that fails names the real cause", async () => {
    const begun = linesOf([statement, columns]);
    const causes = [
      [begun, "the connection to the console was lost."],
      ["<html>\n", "the response is not JSON"],
      [`${begun}{"type":"ro`, "the connection to the console was lost."],
      [begun + linesOf([{ type: "error", text: "The topic was deleted." }]), "The topic was deleted."],
    ] as const;
    for (const [body, cause] of causes) {
      await respond("sql", body);
      await runSql(tester, "SELECT 1;");
      await tester.sees(cause, alert);
    }
    // The first part breaks the script's state, and the second one its display.
    for (const broken of [{ type: "rows" }, { type: "warning" }]) {
      await respond("sql", begun + linesOf([broken, { type: "end" }]));
      await tester.open(cluster, "sql");
      await tester.expectsError(/TypeError/, async () => {
        await runSql(tester, "SELECT 1;");
        await tester.sees("this page has a defect", alert);
      });
    }
    await page.getByRole("link", { name: "Topics" }).click();
    await tester.sees("Create topic");
  });

  await tester.check("a search's parts are shown in every order", async () => {
    const progress = (more: Partial<SearchProgress>) => ({ records: [], passed: 1, rest: [], offline: [], ...more });
    const parts = {
      first: progress({ records: [rowOf(1, "first")], ends: [[0, 2]] }),
      second: progress({ records: [rowOf(0, "second")] }),
      offline: progress({ offline: [7] }),
      failure: { message: "the broker has failed" },
    };
    for (const order of permutationsOf(["first", "second", "offline", "failure"] as const)) {
      await respond("search", linesOf(order.map((name) => parts[name])));
      await tester.open(cluster, "topics/replaced");
      await tester.sees("the broker has failed.", alert);
      const shown = (await page.locator(".records :is(tbody, .notice)").allInnerTexts()).join();
      const sent = order.slice(0, order.indexOf("failure"));
      assert.deepEqual(
        [/first/.test(shown), /second/.test(shown), /without a leader/.test(shown)],
        [sent.includes("first"), sent.includes("second"), sent.includes("offline")],
        order.join(),
      );
    }
    await respond("search", `${linesOf([parts.first])}{"records":`);
    await tester.open(cluster, "topics/replaced");
    await tester.sees("the connection to the console was lost.", alert);
    await page.unroute("**/api/search");
  });

  await tester.check("a tail's responses are shown in every order", async () => {
    const tail = (more: Partial<TailResponse>) => JSON.stringify({ records: [], skipped: 0, positions: [], ...more });
    const parts = [tail({ records: [rowOf(0, "early")] }), tail({ skipped: 1234 }), "<html>"];
    for (const order of permutationsOf(parts)) {
      await respond("tail", ...order, tail({ records: [rowOf(1, "late")] }), tail({}));
      await tester.open(cluster, "topics/replaced?live=true");
      await tester.sees("late", tester.rows);
      await tester.sees("1,234");
      assert.deepEqual([await tester.rows.count(), await alert.count()], [2, 0]);
      await tester.leave();
    }
  });
}
