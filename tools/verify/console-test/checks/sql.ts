import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { createProducer } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { Tester } from "../browser";
import { type Cluster, post } from "../programs";

const MARKUP = `<img src=x onerror="alert(1)">`;
/** The admin port closes other responses after 30 s. */
const LONG_QUERY_MS = 35_000;

const PIPELINE = `CREATE STREAM orders (customer STRING, total DOUBLE, gift BOOLEAN, shipTo STRUCT<city STRING>)
  WITH (kafka_topic = 'orders', value_format = 'JSON');
CREATE STREAM large_orders AS SELECT * FROM orders WHERE total > 50;
CREATE TABLE spending AS SELECT customer, COUNT(*) AS orders FROM large_orders GROUP BY customer;`;

const MORE_QUERIES = `CREATE STREAM gifts AS SELECT * FROM orders WHERE gift;
CREATE STREAM regular_gifts AS SELECT g.customer, s.orders FROM gifts g JOIN spending s ON g.customer = s.customer;
CREATE STREAM invoices AS SELECT * FROM payments WHERE method = 'INVOICE';`;

export async function runSql({ page }: Tester, script: string): Promise<void> {
  await page.getByLabel("SQL script").fill(script);
  await page.keyboard.press("Control+Enter");
}

/** The cells of the results, with a string for each row. */
export async function cellsOf(tester: Tester): Promise<string[]> {
  return (await tester.rows.allInnerTexts()).map((row) => row.replace(/\s+/g, " ").trim());
}

export async function checkSql(tester: Tester, cluster: Cluster, { isBrief }: { isBrief: boolean }): Promise<void> {
  const { page } = tester;
  const editor = page.getByLabel("SQL script");
  const finished = async (script: string) => {
    await runSql(tester, script);
    await tester.sees(/^(Finished in|Failed)/, page.getByRole("status"));
    assert.deepEqual(await page.getByRole("alert").allInnerTexts(), []);
  };
  const pushQueryCount = async () =>
    Number(
      /^\w*push_queries (\d+)/m.exec(await (await fetch(`${await cluster.serviceUrl("sql")}/metrics`)).text())![1],
    );

  await tester.check("a topic is queried without a declaration", async () => {
    await tester.open(cluster, "sql");
    await page.getByRole("region", { name: "Sources" }).getByLabel("Filter sources").fill("shipm");
    await tester.press("shipments");
    assert.equal(await editor.inputValue(), "SELECT * FROM shipments LIMIT 10;");
    await tester.press("Run");
    await tester.sees("10 rows");
    await tester.sees("Praha");
    await page.getByLabel("Filter sources").fill("");
    await tester.look("sql");
  });

  await tester.check("an error is marked at its word", async () => {
    await runSql(tester, "SHOW TABLES;\n-- Where to?\nSHOW STREAMS; SELECT cty\nFROM shipments LIMIT 1;");
    await tester.sees(/line 3, column 22: .*Did you mean .?CITY/, page.getByRole("alert"));
    assert.equal(await page.locator(".editor mark").textContent(), "cty");
    await tester.look("sql error");
  });

  await tester.check("a push query shows new records as text, until it is stopped", async () => {
    await cluster.admin.createTopic({ name: "notes", partitions: 1, replicationFactor: 1 });
    await finished("CREATE STREAM notes (id BIGINT, body STRING) WITH (kafka_topic = 'notes', value_format = 'JSON');");
    await page.getByLabel("Where queries").selectOption("earliest");
    await runSql(tester, "SELECT * FROM notes EMIT CHANGES;");
    await tester.sees("Waiting for rows");
    if (!isBrief) await delay(LONG_QUERY_MS);
    const producer = createProducer(cluster.client);
    await producer.send({ topic: "notes", value: `{"id": 9223372036854775807, "body": ${JSON.stringify(MARKUP)}}` });
    await producer.close();
    await tester.sees("1 row, newest first");
    assert.deepEqual(await cellsOf(tester), [`9223372036854775807 ${MARKUP}`]);
    assert.equal(await pushQueryCount(), 1);
    await page.keyboard.press("Escape");
    await tester.sees("Stopped");
    await until("the server has ended the query", async () => (await pushQueryCount()) === 0);
  });
  if (isBrief) return;

  await tester.check("a script starts persistent queries, and a table changes in place", async () => {
    await finished(PIPELINE);
    await tester.look("sql script");
    await runSql(
      tester,
      "SELECT customer, COUNT(*) AS orders, MAX(total) AS largest\nFROM orders\nGROUP BY customer\nEMIT CHANGES;",
    );
    await tester.sees(/^7 rows, [\d,]{3,} updates/);
    await tester.press("Columns of ORDERS");
    await tester.look("sql table");
    await tester.press("Stop");
  });

  await tester.check("names are completed, and the history restores a script", async () => {
    await editor.fill("");
    await editor.pressSequentially("SELECT * FROM large");
    await page.keyboard.press("Tab");
    await editor.pressSequentially(" WHERE c");
    await page.getByRole("option", { name: "CUSTOMER" }).waitFor();
    await tester.look("sql completion");
    await page.keyboard.press("Tab");
    assert.equal(await editor.inputValue(), "SELECT * FROM LARGE_ORDERS WHERE CUSTOMER");
    await page.reload();
    assert.equal(await editor.inputValue(), "SELECT * FROM LARGE_ORDERS WHERE CUSTOMER");
    await tester.press("History");
    await tester.look("sql history");
    await tester.dialog.getByRole("button", { name: "CREATE TABLE spending" }).click();
    assert.equal(await editor.inputValue(), PIPELINE);
  });

  await tester.check("only the selected statement runs", async () => {
    await editor.fill("DROP STREAM notes;\nSELECT body FROM notes WHERE di = 1;");
    await page.keyboard.press("Shift+Home");
    await page.keyboard.press("Control+Enter");
    await tester.sees(/line 2, column 30/, page.getByRole("alert"));
    assert.equal(await page.locator(".editor mark").textContent(), "di");
  });

  await tester.check("listings, plans and PRINT are shown, and a long result is cut", async () => {
    await finished(`DEFINE t = 'notes'; SHOW VARIABLES; SHOW QUERIES; SHOW TOPICS EXTENDED; SHOW TYPES; SHOW PROPERTIES;
      DESCRIBE spending EXTENDED; DESCRIBE TABLES; DESCRIBE FUNCTION ucase; EXPLAIN SELECT * FROM \${t} EMIT CHANGES;
      SHOW QUERIES EXTENDED; INSERT INTO notes VALUES (2, NULL); PRINT notes FROM BEGINNING LIMIT 1;`);
    const shown = await page.locator("main").innerText();
    for (const text of ["CTAS_SPENDING", "UCASE(", "Inserted one row", "rowtime: "]) assert(shown.includes(text), text);
    assert.doesNotMatch(shown, /@type|\[object|undefined/);
    const producer = createProducer(cluster.client);
    await producer.sendAll(Array.from({ length: 600 }, (_, id) => ({ topic: "notes", value: `{"id": ${id}}` })));
    await producer.close();
    await finished("SELECT * FROM notes;");
    await tester.sees("more than 500 rows");
    assert.equal(await tester.rows.count(), 50);
  });

  await tester.check("the picture connects topics and queries", async () => {
    await finished(MORE_QUERIES);
    const [, id] = /(CSAS_INVOICES_\d+)/.exec(await page.locator("main").innerText())!;
    await finished(`PAUSE ${id};`);
    await page.getByRole("link", { name: "Queries" }).click();
    const picture = page.getByRole("group", { name: "How topics and queries connect" });
    await tester.sees(/^paused · lag \d/, picture);
    await tester.sees(/^[\d.]+K?\/s · lag \d/, picture);
    const boxes = await Promise.all(
      (await picture.getByRole("link").all()).map(async (box) => (await box.boundingBox())!),
    );
    assert.equal(boxes.length, 12);
    const overlapping = boxes.filter((a) =>
      boxes.some((b) => a !== b && Math.abs(a.x - b.x) < a.width && Math.abs(a.y - b.y) < a.height),
    );
    assert.deepEqual(overlapping, []);
    assert(
      boxes.every(({ x, width }) => x + width < page.viewportSize()!.width),
      "the picture is cut off",
    );
    await tester.look("sql queries");
    await picture.getByRole("link", { name: "CTAS_SPENDING" }).click();
    await tester.sees("GROUP BY", tester.dialog);
    await tester.look("sql query");
  });

  await tester.check("another site cannot run a script", async () => {
    const body = { script: "SHOW STREAMS;", offsetReset: "latest" };
    const tried = [{}, { origin: "http://127.0.0.1:1" }, { "content-type": "text/plain" }] as Record<string, string>[];
    const responses = await Promise.all(tried.map((headers) => post(`${cluster.url}api/sql`, body, headers)));
    assert.deepEqual(
      responses.map(({ status }) => status),
      [200, 403, 415],
    );
  });
}
