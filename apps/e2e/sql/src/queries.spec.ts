import { connect } from "node:http2";
import { eventually, story } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

// Push queries, pull queries, PRINT and inserts on one server. secured.spec.ts covers forwarding and ACLs.

const fixture = new Fixture({ direct: true });
const limits = {
  "ksql.max.push.queries": "2",
  "moldau.sql.transient.query.max.bytes": "100000",
  "moldau.sql.transient.table.cache.max.bytes": "10000",
};
const START_MS = Date.now();
let url: string;
let sql: SqlCaller;

function post(path: string, body: object | string, more = {}): Promise<Response> {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return fetch(url + path, { method: "POST", headers: { "content-type": "application/json", ...more }, body: text });
}

async function itemsOf(response: Response): Promise<unknown[]> {
  const lines = (await response.text()).trim().split("\n");
  return lines.map((line): unknown => JSON.parse(line));
}

async function metric(name: string): Promise<number> {
  return Number(new RegExp(`^moldau_sql_${name} (.*)`, "m").exec(await (await fetch(`${url}/metrics`)).text())![1]);
}

/** The rows of a query, and the number of records that it has fetched. */
async function measure(query: string): Promise<[rows: unknown[], fetched: number]> {
  const before = await metric("fetched_records_total");
  return [await sql.rows(query), (await metric("fetched_records_total")) - before];
}

beforeAll(async () => {
  ({ url } = await fixture.start("a", { limits }));
  sql = new SqlCaller(url);
  await fixture.admin.createTopic({ name: "page-views", partitions: 2 });
  const records = Array.from({ length: 2000 }, (_, n) => ({
    topic: "page-views",
    partition: n % 2,
    key: `k${n}`,
    value: JSON.stringify({ n, page: `p${n % 3}` }),
    timestampMs: START_MS + n,
  }));
  await Promise.all(records.map((record) => fixture.producer.send(record)));
  await sql.run(`
    CREATE TABLE prices (item STRING PRIMARY KEY, price INT) WITH (kafka_topic='prices', partitions=1, format='KAFKA');
    CREATE STREAM sales (item STRING KEY, n BIGINT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');`);
});

it("groups, sorts and limits a topic that has no declaration", async () => {
  expect(
    await sql.rows("SELECT page, COUNT(*) AS c FROM `page-views` GROUP BY page ORDER BY c, page DESC LIMIT 2;"),
  ).toEqual([
    ["p2", 666],
    ["p1", 667],
  ]);
});

describe("a record that cannot be read", () => {
  const skipped = "The record at offset 0 of mixed-0 was skipped";

  beforeAll(async () => {
    await sql.run("CREATE STREAM mixed (n INT) WITH (kafka_topic='mixed', partitions=1, value_format='JSON');");
    for (const value of ["no JSON", '{"n":"x"}', '{"n":1}']) await fixture.producer.send({ topic: "mixed", value });
  });

  it("is reported in a header, without changing ksqlDB's format", async () => {
    const properties = { "ksql.fail.on.deserialization.error": false };
    const response = await post("/query-stream", { sql: "SELECT COUNT(n) FROM mixed;", properties });
    expect(response.headers.get("moldau-warning")).toMatch(new RegExp(`^${skipped}.* all 2 errors`));
    expect((await itemsOf(response)).slice(1)).toEqual([[1]]);
  });

  it("is reported among the rows on request, at once in a push query", async () => {
    const properties = { "auto.offset.reset": "earliest", "ksql.fail.on.deserialization.error": false };
    const body = { sql: "SELECT n FROM mixed EMIT CHANGES LIMIT 1;", properties };
    const items = await itemsOf(await post("/query-stream", body, { "moldau-inline-warnings": "true" }));
    const warningWith = (text: string) => ({ warning: expect.stringContaining(text) as string });
    expect(items.slice(1)).toEqual([warningWith(skipped), [1], warningWith("all 2 errors")]);
  });

  it("includes a record without a key in a table", async () => {
    await sql.run("CREATE TABLE keyless (k INT PRIMARY KEY, n INT) WITH (kafka_topic='mixed', value_format='JSON');");
    const response = await post("/query-stream", { sql: "SELECT * FROM keyless;" });
    expect(response.headers.get("moldau-warning")).toContain("all 3 errors");
  });

  it("ends the query if a property demands it", async () => {
    const properties = { "ksql.fail.on.deserialization.error": "true" };
    const response = await post("/query-stream", { sql: "SELECT n FROM mixed;", properties });
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining("JSON")]);
  });
});

it("tells how to see the columns of a topic that has no declaration", async () => {
  await expect(sql.run("DESCRIBE `page-views`;")).rejects.toThrow("EXPLAIN SELECT * FROM `page-views`");
});

it("seeks by time, partition and offset", async () => {
  expect(await measure(`SELECT n FROM \`page-views\` WHERE ROWTIME >= ${START_MS + 1998};`)).toEqual([
    [[1998], [1999]],
    2,
  ]);
  expect(await measure("SELECT n FROM `page-views` WHERE ROWPARTITION = 1 AND ROWOFFSET >= 999;")).toEqual([
    [[1999]],
    1,
  ]);
});

it("rejects a sort that exceeds the memory limit, and returns its memory", async () => {
  const { status, text } = await sql.query("SELECT * FROM `page-views` ORDER BY n;");
  expect([status, text]).toEqual([400, expect.stringContaining("moldau.sql.transient.query.max.bytes")]);
  expect(await metric("transient_bytes")).toBe(0);
});

const step = story("queries of tables and streams that change");

step("reads only the new records of a declared table, and all records of one that is too large to copy", async () => {
  await sql.run("INSERT INTO prices VALUES ('tea', 3); INSERT INTO prices VALUES ('gin', 9);");
  expect(await sql.rows("SELECT item FROM prices ORDER BY price DESC LIMIT 1;")).toEqual([["gin"]]);
  await fixture.producer.send({ topic: "prices", key: "gin", value: null });
  expect(await measure("SELECT * FROM prices;")).toEqual([[["tea", 3]], 1]);

  await sql.run(
    "CREATE TABLE views (k STRING PRIMARY KEY, n INT) WITH (kafka_topic='page-views', value_format='JSON');",
  );
  await sql.rows("SELECT n FROM views WHERE k = 'k1';");
  expect(await measure("SELECT n FROM views WHERE k = 'k7';")).toEqual([[[7]], 2000]);
});

step("joins new records with the whole of a table, and stops inserting at the first invalid row", async () => {
  await sql.run("INSERT INTO prices VALUES ('rum', 1);");
  const join = "SELECT n * price FROM sales s JOIN prices p ON s.item = p.item EMIT CHANGES LIMIT 1;";
  const result = await post("/query-stream", { sql: join });
  const rows =
    '{"target":"sales"}\r\n{"item":"rum","n":9007199254740993}\r\n{"itme":"rum"}\r\n{"item":"rum","n":1}\r\n';
  expect(await itemsOf(await post("/inserts-stream", rows))).toEqual([
    { status: "ok", seq: 0 },
    expect.objectContaining({ status: "error", seq: 1, message: expect.stringContaining("no column itme") }),
  ]);
  expect(await result.text()).toMatch(/\n\[9007199254740993\]\n$/);
  expect(await sql.rows("SELECT COUNT(*) FROM sales;")).toEqual([[1]]);
});

step("rejects an inserted number that would lose its fraction", async () => {
  expect(await itemsOf(await post("/inserts-stream", '{"target":"sales"}\n{"item":"tea","n":1.5}\n'))).toMatchObject([
    { status: "error", seq: 0, message: expect.stringContaining("is not an integer") as string },
  ]);
});

step("sends a tombstone when a row leaves the result of a push query", async () => {
  const result = await post("/query", { ksql: "SELECT * FROM prices WHERE price > 5 EMIT CHANGES LIMIT 2;" });
  await sql.run([1, 6, 2].map((price) => `INSERT INTO prices VALUES ('ale', ${price});`).join(""));
  expect(((await result.json()) as unknown[]).slice(1)).toEqual([
    { row: { columns: ["ale", 6] } },
    { row: { columns: ["ale", null], tombstone: true } },
    { finalMessage: "Limit Reached" },
  ]);
});

step("names the window in a tombstone", async () => {
  const query = `SELECT WINDOWEND - WINDOWSTART, WINDOWSTART, SUM(n) FROM sales WINDOW TUMBLING (SIZE 1 SECOND)
    GROUP BY item HAVING SUM(n) > 0 EMIT CHANGES LIMIT 2;`;
  const result = await post("/query", { ksql: query });
  await sql.run([1, -1].map((n) => `INSERT INTO sales (ROWTIME, item, n) VALUES (5500, 'ale', ${n});`).join(""));
  expect(((await result.json()) as unknown[]).slice(1, 3)).toEqual([
    { row: { columns: [1000, 5000, 1] } },
    { row: { columns: [null, 5000, null], tombstone: true } },
  ]);
});

step("limits the number of push queries, which end on request and when their client leaves", async () => {
  const start = () => post("/query-stream", { sql: "SELECT * FROM sales EMIT CHANGES;" });
  const [closed, abandoned] = [await start(), await start()];
  expect((await start()).status).toBe(429);
  const reader = closed.body!.getReader();
  const { queryId } = JSON.parse(Buffer.from((await reader.read()).value).toString()) as { queryId: string };
  expect((await post("/close-query", { queryId })).status).toBe(200);
  expect((await reader.read()).done).toBe(true);
  await abandoned.body!.cancel();
  await eventually(async () => expect(await metric("push_queries")).toBe(0));
});

step("sends each row in its own HTTP/2 frame", async () => {
  const session = connect(url);
  const frames: string[] = [];
  const request = session.request({ ":method": "POST", ":path": "/query-stream" }).setEncoding("utf8");
  request.on("data", (frame: string) => frames.push(frame));
  await new Promise((resolve) => request.on("end", resolve).end('{"sql":"SELECT n FROM `page-views` LIMIT 3;"}'));
  session.close();
  expect(frames.slice(1)).toEqual(["[0]\n", "[1]\n", "[2]\n"]);
});

step("prints a topic", async () => {
  const text = await (await post("/query", { ksql: "PRINT 'page-views' FROM BEGINNING INTERVAL 5 LIMIT 2;" })).text();
  expect(text.replace(/rowtime: [^,]*, /g, "").split("\n")).toEqual([
    "Key format: KAFKA_STRING",
    "Value format: JSON",
    'key: k0, value: {"n":0,"page":"p0"}, partition: 0',
    'key: k5, value: {"n":5,"page":"p2"}, partition: 1',
    "",
  ]);
});
