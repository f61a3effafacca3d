import { useStallFreeTime } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

useStallFreeTime();

// The queries that an analyst types first, on a JSON topic without a declaration. Each has PostgreSQL's result, or names the remedy.

const fixture = new Fixture({ direct: true });
const DAY_MS = 86_400_000;
let url: string;
let sql: SqlCaller;

const ORDERS = [
  { id: 1, buyer: "Ada Byron", isPaid: true, total: 10.5, coupon: null, placed: "2024-01-31T10:15:00Z" },
  { id: 2, buyer: "Ada Byron", isPaid: false, total: 20, coupon: "x", placed: "2024-02-04T23:00:00Z" },
  { id: 3, buyer: "Bob", isPaid: true, total: 30, coupon: "y", placed: "2024-02-05T00:30:00Z" },
  { id: 4, buyer: "alan", isPaid: null, total: null, coupon: null, placed: "2024-03-01T08:00:00Z" },
].map((order) => ({ ...order, shipTo: { zipCode: order.id < 3 ? "A1" : "B2" }, tags: ["new", `t${order.id % 2}`] }));

async function send(topic: string, records: readonly { key?: string; value: unknown; timestampMs?: number }[]) {
  const encoded = (value: unknown) => (value === null || typeof value === "string" ? value : JSON.stringify(value));
  await Promise.all(records.map((record) => fixture.producer.send({ ...record, topic, value: encoded(record.value) })));
}

/** The rows and the warnings of a query, or its error. */
async function select(text: string, properties: object = { "auto.offset.reset": "earliest" }) {
  const headers = { accept: "application/vnd.ksqlapi.delimited.v1", "moldau-inline-warnings": "true" };
  const response = await sql.request("POST /query-stream", { sql: `${text};`, properties }, headers);
  const items = response.text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as { warning?: string; message?: string });
  return {
    rows: items.filter((item) => Array.isArray(item)),
    warning: items.flatMap(({ warning }) => warning ?? []).join(" "),
    error: items.find(({ message }) => message)?.message,
  };
}

/** Splits lines of the form `query  ==>  expected`. */
function examples(table: string): [string, string][] {
  return table
    .trim()
    .split("\n")
    .map((line) => line.split("==>").map((part) => part.trim()) as [string, string]);
}

beforeAll(async () => {
  ({ url } = await fixture.start("a"));
  sql = new SqlCaller(url);
  await fixture.admin.createTopic({ name: "orders", partitions: 1 });
  await send(
    "orders",
    ORDERS.map((value) => ({ value })),
  );
});

it.each(
  examples(`
    SELECT 1 + 1, 'a' AS b                                                        ==> [[2,"a"]]
    SELECT NOW() > '2024-01-01', NOW() = CURRENT_TIMESTAMP, CURRENT_DATE - NOW()::date ==> [[true,true,0]]
    SELECT COUNT(*), COUNT(coupon), COUNT(DISTINCT buyer) FROM orders             ==> [[4,2,3]]
    SELECT DISTINCT buyer FROM orders ORDER BY 1                                  ==> [["Ada Byron"],["Bob"],["alan"]]
    SELECT DISTINCT coupon FROM orders LIMIT 2                                    ==> [[null],["x"]]
    SELECT id FROM orders ORDER BY id DESC LIMIT 2 OFFSET 1                       ==> [[3],[2]]
    SELECT id FROM orders OFFSET 3                                                ==> [[4]]
    SELECT id FROM orders WHERE buyer ILIKE 'a%' AND buyer NOT ILIKE '%BYRON'     ==> [[4]]
    SELECT id FROM orders WHERE "isPaid"                                          ==> [[1],[3]]
    SELECT id FROM orders WHERE isPaid IS NOT TRUE                                ==> [[2],[4]]
    SELECT id FROM orders WHERE isPaid IS FALSE OR (total > 25) IS UNKNOWN        ==> [[2],[4]]
    SELECT id FROM orders WHERE coupon NOT IN ('x')                               ==> [[3]]
    SELECT id FROM orders WHERE id NOT IN (1, NULL)                               ==> []
    SELECT id FROM orders WHERE NOT total > 15                                    ==> [[1]]
    SELECT id FROM orders WHERE total NOT BETWEEN 15 AND 25                       ==> [[1],[3]]
    SELECT total > 15 FROM orders WHERE id IN (3, 4)                              ==> [[true],[null]]
    SELECT o."shipTo"->"zipCode" AS zip, COUNT(*) FROM orders o GROUP BY zip      ==> [["A1",2],["B2",2]]
    SELECT buyer, SUM(total) AS spent FROM orders GROUP BY 1 HAVING spent > 30    ==> [["Ada Byron",30.5]]
    SELECT buyer, AVG(total) FROM orders GROUP BY buyer ORDER BY 2 DESC NULLS LAST ==> [["Bob",30],["Ada Byron",15.25],["alan",null]]
    SELECT SUM(id), AVG(id), MIN(id), COUNT(*) FROM orders WHERE id > 9           ==> [[null,null,null,0]]
    SELECT COUNT(*) FILTER (WHERE isPaid), SUM(total) FILTER (WHERE NOT isPaid) FROM orders ==> [[2,20]]
    SELECT SUM(DISTINCT id / 2), STDDEV_SAMP(id * 2) FILTER (WHERE id < 4), STDDEV(id) FILTER (WHERE id = 1) FROM orders ==> [[3,2,null]]
    SELECT STRING_AGG(coupon, ', '), ARRAY_AGG(DISTINCT buyer), BOOL_OR(isPaid) FROM orders ==> [["x, y",["Ada Byron","Bob","alan"],true]]
    SELECT SUM(CASE WHEN isPaid THEN 1 ELSE 0 END) * 100 / COUNT(*) FROM orders   ==> [[50]]
    SELECT ROUND(-2.5), ROUND(-2.5e0), ROUND(-0.1e0), ROUND(-15, -1)              ==> [[-3,-2,-0,-20]]
    SELECT ROUND(AVG(total)::numeric, 2), MAX(total)::numeric(4, 1) FROM orders   ==> [[20.17,30]]
    SELECT id::text, '7'::int8, id::double precision / 2 FROM orders WHERE id = 1 ==> [["1",7,0.5]]
    SELECT LOWER(buyer), UPPER(buyer), LENGTH(buyer) FROM orders WHERE id = 3     ==> [["bob","BOB",3]]
    SELECT SPLIT_PART(buyer, ' ', 2), LEFT(buyer, 2), RIGHT(buyer, 2), POSITION('B' IN buyer) FROM orders LIMIT 1 ==> [["Byron","Ad","on",5]]
    SELECT '#' || id, buyer || coupon, COALESCE(coupon, 'none') FROM orders LIMIT 1 ==> [["#1",null,"none"]]
    SELECT date_trunc('month', placed::timestamp) AS m, COUNT(*) FROM orders GROUP BY m ORDER BY 2 DESC LIMIT 1 ==> [["2024-02-01T00:00:00.000",2]]
    SELECT DISTINCT date_trunc('week', placed)::date FROM orders WHERE id < 4     ==> [["2024-01-29"],["2024-02-05"]]
    SELECT EXTRACT(YEAR FROM placed), EXTRACT(dow FROM placed), date_part('hour', placed) FROM orders WHERE id = 2 ==> [[2024,0,23]]
    SELECT placed::timestamptz + INTERVAL '1 month' FROM orders LIMIT 1           ==> [["2024-02-29T10:15:00.000000"]]
    SELECT COUNT(*) FROM orders WHERE placed < now() - INTERVAL '7' DAY           ==> [[4]]
    SELECT COUNT(*) FROM orders WHERE placed::date BETWEEN '2024-02-01' AND DATE '2024-02-01' + 4 ==> [[2]]
    SELECT COUNT(*) FROM orders WHERE ROWTIME > NOW() - INTERVAL '1 hour'         ==> [[4]]
    SELECT COUNT(*) FROM orders WHERE ROWTIME >= CURRENT_DATE + 1                 ==> [[0]]
    SELECT COUNT(*) FROM orders WHERE ROWTIME > UNIX_TIMESTAMP() - 30 * 24 * 60 * 60 * 1000 ==> [[4]]
    SELECT COUNT(*) FROM orders WHERE date_trunc('day', ROWTIME) = ROWTIME::date  ==> [[4]]
    SELECT EXPLODE(tags) AS tag, COUNT(*) FROM orders GROUP BY tag ORDER BY tag   ==> [["new",4],["t0",2],["t1",2]]
  `),
)("%s is %s", async (text, rows) => {
  expect(await select(text)).toEqual({ rows: JSON.parse(rows) as unknown, warning: "", error: undefined });
});

it.each([
  "SELECT * FROM orders a JOIN orders b ON a.id = b.id",
  "SELECT * FROM orders a JOIN orders b USING (id)",
  "SELECT * FROM orders a, orders b",
  "SELECT * FROM orders CROSS JOIN orders",
  "SELECT COUNT(*) FROM (SELECT buyer FROM orders) t",
  "SELECT id FROM orders WHERE total > (SELECT AVG(total) FROM orders)",
  "SELECT id FROM orders WHERE id IN (SELECT id FROM orders)",
  "SELECT id FROM orders WHERE NOT EXISTS (SELECT 1)",
  "WITH paid AS (SELECT * FROM orders) SELECT * FROM paid",
  "SELECT id, ROW_NUMBER() OVER (ORDER BY total) FROM orders",
  "SELECT id FROM orders UNION ALL SELECT id FROM orders",
  "SELECT id FROM orders WHERE id = 1 EXCEPT SELECT id FROM orders",
  "SELECT 1 UNION SELECT 2",
  "SELECT DISTINCT ON (buyer) id FROM orders",
  "SELECT MEDIAN(total) FROM orders",
  "SELECT PERCENTILE_CONT(0.5) WITHIN GROUP (ORDER BY total) FROM orders",
])("%s points to moldau query", async (text) => {
  expect((await select(text)).error).toContain('moldau query "SELECT …"');
});

it.each(
  examples(`
    SELECT total::int FROM orders LIMIT 1                              ==> [[10]]    ==> drops the fraction
    SELECT id FROM orders WHERE coupon NOT IN ('x') EMIT CHANGES LIMIT 1 ==> [[1]]   ==> true for NULL
    SELECT 65536 * 65536 FROM orders EMIT CHANGES LIMIT 1              ==> [[0]]     ==> overflows INTEGER
    SELECT buyer || coupon FROM orders EMIT CHANGES LIMIT 1            ==> [["Ada Byron"]] ==> skips NULL
    SELECT AVG(total) FROM orders WHERE id = 4 EMIT CHANGES LIMIT 1    ==> [[0]]     ==> AVG is 0
  `) as string[][],
)("%s is %s in ksqlDB's dialect, and warns: %s", async (text, rows, warning) => {
  const result = await select(text, { "auto.offset.reset": "earliest", "moldau.sql.dialect": "ksql" });
  expect([result.error, result.rows]).toEqual([undefined, JSON.parse(rows)]);
  expect(result.warning).toContain(warning);
});

it.each(
  examples(`
    SELECT 9223372036854775807 + id FROM orders LIMIT 1               ==> overflows BIGINT
    SELECT COUNT((id + 4294967296)::int) FROM orders                  ==> overflows INTEGER
    SELECT 9223372036854775807 + id FROM orders EMIT CHANGES LIMIT 1  ==> overflows BIGINT
    SELECT SUM(9223372036854775807 + id) FROM orders EMIT CHANGES     ==> overflows BIGINT
    SELECT id FROM orders WHERE 1 / (id - id) > 0                     ==> division by zero
  `),
)("%s fails: %s", async (text, error) => {
  expect(await select(text)).toMatchObject({ rows: [], error: expect.stringContaining(error) as string });
});

it("widens the inferred types for a record that the sample has missed, or fails", async () => {
  await fixture.admin.createTopic({ name: "prices", partitions: 1 });
  const prices = Array.from({ length: 2100 }, (_, index) => ({ value: { price: index === 1040 ? 0.5 : 1 } }));
  await send("prices", prices);
  expect(await select("SELECT SUM(price) FROM prices")).toEqual({ rows: [[2099.5]], warning: "" });
  await send("prices", [{ value: "{" }]);
  expect((await select("SELECT SUM(price) FROM prices")).error).toContain("offset 2100 of prices-0");
});

describe("push and persistent queries", () => {
  const GROUPS = `SELECT "shipTo"->"zipCode" AS zip, COUNT(DISTINCT buyer) AS buyers, COUNT(*) FILTER (WHERE "isPaid" IS TRUE) AS paid
    FROM orders WHERE buyer ILIKE '%' AND EXTRACT(YEAR FROM placed::timestamp + INTERVAL '1 day') = 2024 GROUP BY 1`;
  const ROWS = [
    ["A1", 1, 1],
    ["B2", 2, 1],
  ];

  it("return the latest update of each row if they have a cache", async () => {
    const properties = { "auto.offset.reset": "earliest", "ksql.streams.cache.max.bytes.buffering": "10000000" };
    expect(await select(`${GROUPS} EMIT CHANGES LIMIT 2`, properties)).toEqual({ rows: ROWS, warning: "" });
  });

  it("store such a query, and start with the rows of a table", async () => {
    await sql.run(`CREATE TABLE zips WITH (format='JSON') AS ${GROUPS};`);
    await select("SELECT * FROM zips WHERE buyers = 2 EMIT CHANGES LIMIT 1");
    expect((await select("SELECT * FROM zips EMIT CHANGES LIMIT 2", {})).rows.sort()).toEqual(ROWS);
  });

  it("start without the earlier values and the deleted rows of a table", async () => {
    await sql.run(
      "CREATE TABLE stock (item STRING PRIMARY KEY, n INT) WITH (kafka_topic='stock', partitions=1, value_format='JSON');",
    );
    await send(
      "stock",
      [
        ["jam", { n: 1 }],
        ["tea", { n: 2 }],
        ["jam", null],
        ["tea", { n: 3 }],
      ].map(([key, value]) => ({ key: key as string, value })),
    );
    expect((await select("SELECT * FROM stock EMIT CHANGES LIMIT 1", {})).rows).toEqual([["tea", 3]]);
    expect((await select("SELECT COUNT(*), MAX(n) FROM stock")).rows).toEqual([[1, 3]]);
  });

  it("have DISTINCT on a stream, and explain what they lack", async () => {
    expect((await select("SELECT DISTINCT buyer FROM orders EMIT CHANGES LIMIT 2")).rows).toEqual([
      ["Ada Byron"],
      ["Bob"],
    ]);
    expect((await select("SELECT id FROM orders EMIT CHANGES LIMIT 1 OFFSET 1")).error).toContain(
      "only to a pull query",
    );
    expect((await select("SELECT 1 WHERE TRUE EMIT CHANGES")).error).toContain("without FROM");
    expect((await sql.send("CREATE STREAM s AS SELECT DISTINCT buyer FROM orders;")).text).toContain("Use GROUP BY");
  });
});

it("counts a late record in a pull query, and reports that a push query drops it", async () => {
  await fixture.admin.createTopic({ name: "sales", partitions: 1 });
  const firstMs = (Math.floor(Date.now() / DAY_MS) - 5) * DAY_MS;
  await send(
    "sales",
    [0, 4, 0, 4].map((day) => ({ value: { shop: "a" }, timestampMs: firstMs + day * DAY_MS })),
  );
  const daily = "SELECT COUNT(*) FROM sales WINDOW TUMBLING (SIZE 1 DAY) GROUP BY shop";
  expect(await select(daily)).toEqual({ rows: [[2], [2]], warning: "" });
  expect(await select(`${daily} EMIT CHANGES LIMIT 3`)).toEqual({
    rows: [[1], [1], [2]],
    warning: expect.stringContaining("its window has closed") as string,
  });
});

it("merges the partitions of a push query by the timestamp column", async () => {
  await sql.run(
    "CREATE STREAM loaded (k INT, ts BIGINT) WITH (kafka_topic='loaded', partitions=2, value_format='JSON', timestamp='ts');",
  );
  for (const [partition, ts] of [9_000, 1_000].entries())
    await fixture.producer.send({ topic: "loaded", partition, value: JSON.stringify({ k: 1, ts }) });
  const query = "SELECT MAX(ts) FROM loaded WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k";
  expect((await select(`${query} EMIT CHANGES LIMIT 1`)).rows).toEqual([[1_000]]);
});

it("joins with each version of a derived table, and reports the rows that the join drops", async () => {
  await sql.run(`
    CREATE TABLE rates (k INT PRIMARY KEY, rate INT) WITH (kafka_topic='rates', partitions=1, value_format='JSON');
    CREATE STREAM trades (k INT, n INT) WITH (kafka_topic='trades', partitions=1, value_format='JSON');
    INSERT INTO rates (ROWTIME, k, rate) VALUES (1, 1, 10);
    INSERT INTO rates (ROWTIME, k, rate) VALUES (3, 1, 30);
    INSERT INTO trades (ROWTIME, n) VALUES (2, 1);
    INSERT INTO trades (ROWTIME, k) VALUES (2, 1);
    INSERT INTO trades (ROWTIME, k) VALUES (4, 1);
    CREATE TABLE copied_rates AS SELECT * FROM rates;`);
  const { rows, warning } = await select(
    "SELECT rate FROM trades t JOIN copied_rates r ON t.k = r.k EMIT CHANGES LIMIT 2",
  );
  expect(rows).toEqual([[10], [30]]);
  expect(warning).toContain("its key is NULL");
});

it("identifies the rows of a windowed push query also by bounds with aliases", async () => {
  const query =
    "SELECT COUNT(*), buyer, WINDOWSTART AS s, WINDOWEND AS e FROM orders WINDOW SESSION (1 MINUTE) GROUP BY buyer EMIT CHANGES LIMIT 1;";
  const body = JSON.stringify({ sql: query, properties: { "auto.offset.reset": "earliest" } });
  const response = await fetch(`${url}/query`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body,
  });
  await response.text();
  expect(response.headers.get("moldau-key-columns")).toBe("[1,2,3]");
});

it("warns that a pull query on final results also returns open windows", async () => {
  await sql.run(
    "CREATE TABLE daily AS SELECT buyer, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 DAY, GRACE PERIOD 1 HOUR) GROUP BY buyer EMIT FINAL;",
  );
  expect((await select("SELECT n FROM daily WHERE buyer = 'Bob'")).warning).toContain("still open");
});

it.each([
  ["STREAM", "KEY", "JSON", ['{"bad": 1, "n": 1}', '{"bad": "x", "n": 2}']],
  ["STREAM", "KEY", "DELIMITED", ["1,1", "x,2"]],
  ["TABLE", "PRIMARY KEY", "JSON", ['{"bad": 1, "n": 1}', '{"bad": "x", "n": 2}']],
])("loses no row of a %s with a %s in %s to a column that it does not use", async (kind, key, format, values) => {
  const name = `${kind}_${format}`;
  const keyType = kind === "STREAM" ? "BIGINT" : "STRING";
  await sql.run(
    `CREATE ${kind} ${name} (k ${keyType} ${key}, bad INT, n INT) WITH (kafka_topic='${name}', partitions=1, value_format='${format}');`,
  );
  await send(
    name,
    values.map((value, index) => ({ key: `k${index}`, value })),
  );
  expect(await select(`SELECT COUNT(*) FROM ${name}`)).toEqual({ rows: [[2]], warning: "" });
  expect(await select(`SELECT n FROM ${name} EMIT CHANGES LIMIT 2`)).toEqual({ rows: [[1], [2]], warning: "" });
  if (kind === "STREAM") expect((await select(`SELECT SUM(bad) FROM ${name}`)).error).toContain("offset 1");
  // The second query on a table reads its copy, which must remember the error.
  for (let count = 0; count < 2; count++) {
    expect(await select(`SELECT SUM(bad) FROM ${name}`, { "ksql.fail.on.deserialization.error": "false" })).toEqual({
      rows: [[1]],
      warning: expect.stringContaining("was skipped") as string,
    });
  }
});

it("warns if an older row of another partition follows the deletion of its key", async () => {
  await sql.run(
    "CREATE TABLE spread (k STRING PRIMARY KEY, n INT) WITH (kafka_topic='spread', partitions=2, value_format='JSON');",
  );
  const [topic, nowMs] = ["spread", Date.now()];
  await fixture.producer.send([
    { topic, partition: 0, key: "y", value: null, timestampMs: nowMs - 3 },
    { topic, partition: 1, key: "x", value: '{"n":1}', timestampMs: nowMs - 1 },
    { topic, partition: 1, key: "y", value: '{"n":2}', timestampMs: nowMs - 7 },
  ]);
  for (const query of [
    "SELECT * FROM spread",
    "SELECT * FROM spread WHERE n = 2 EMIT CHANGES LIMIT 1",
    "SELECT n, COUNT(*) FROM spread WHERE n = 2 GROUP BY n EMIT CHANGES LIMIT 1",
  ]) {
    expect((await select(query)).warning).toContain("an older row has replaced a newer one");
  }
});

describe("the watermark of a push query", () => {
  const MINUTE_MS = 60_000;
  const startMs = (Math.floor(Date.now() / MINUTE_MS) - 600) * MINUTE_MS;

  /** The first final counts of errors. Each row is a level and its minute. */
  async function errorCounts(topic: string, rows: [string, number][], limit: number, properties = {}) {
    await sql.run(
      `CREATE STREAM ${topic} (level STRING) WITH (kafka_topic='${topic}', partitions=1, value_format='JSON');`,
    );
    await send(
      topic,
      rows.map(([level, minute]) => ({ value: { level }, timestampMs: startMs + minute * MINUTE_MS })),
    );
    const window = "WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 0 SECONDS)";
    return select(
      `SELECT COUNT(*) FROM ${topic} ${window} WHERE level = 'error' GROUP BY level EMIT FINAL LIMIT ${limit}`,
      { "auto.offset.reset": "earliest", ...properties },
    );
  }
  const errorsAt = (...minutes: number[]) => minutes.map((minute): [string, number] => ["error", minute]);

  it("passes a filter and a repartition", async () => {
    expect(await errorCounts("filtered", [...errorsAt(0, 0), ["info", 1]], 1)).toEqual({ rows: [[2]], warning: "" });
  });

  it.each([50, 603, 630])("ignores a batch from a clock that is %d minutes ahead of a backlog", async (ahead) => {
    const { rows, warning } = await errorCounts(`ahead_${ahead}`, errorsAt(0, ahead, ahead, 0, 0, 0, 1), 1);
    expect(rows).toEqual([[4]]);
    expect(warning).toContain("in the future");
  });

  it("follows a last row that is far in the future with Java's stream time", async () => {
    expect((await errorCounts("closing", errorsAt(0, 0, 630), 1, { "moldau.stream.time": "java" })).rows).toEqual([
      [2],
    ]);
  });

  it("follows the clock on idle input, if that is requested", async () => {
    const { rows } = await errorCounts("quiet", errorsAt(0, 1, 1), 2, { "moldau.close.windows.after.idle.ms": 100 });
    expect(rows).toEqual([[1], [2]]);
  });
});
