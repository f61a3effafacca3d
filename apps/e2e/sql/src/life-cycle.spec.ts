// Routine operations on the cluster beside running queries, and what the queries report.
import { createTransactionalProducer, KafkaError } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({ config: { "auto.create.topics.enable": "true" } });
let sql: SqlCaller;

beforeAll(async () => {
  sql = new SqlCaller((await fixture.start("a")).url);
  await sql.run(`
    CREATE STREAM sales (shop STRING, n INT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');
    CREATE STREAM copied AS SELECT * FROM sales;
    CREATE TABLE totals AS SELECT shop, SUM(n) AS n FROM copied GROUP BY shop;
    CREATE TABLE direct AS SELECT shop, SUM(n) AS n FROM sales GROUP BY shop;
    INSERT INTO sales VALUES ('a', 10);`);
});

const expectTotal = (table: string, n: number) =>
  eventually(async () => expect(await sql.rows(`SELECT n FROM ${table};`)).toEqual([[n]]));
const warningOf = (query: string) => sql.warningOf(query);

it("follows added partitions", async () => {
  await expectTotal("direct", 10);
  await fixture.admin.createPartitions("sales", 2);
  await eventually(() => fixture.producer.send({ topic: "sales", partition: 1, value: '{"shop":"a","n":5}' }));
  await expectTotal("direct", 15);
  await expectTotal("totals", 15);
});

it("keeps the cluster from deleting or changing the offsets of a query", async () => {
  const { admin } = fixture;
  const { groupId } = (await admin.listGroups()).find((group) => group.groupId.includes("DIRECT"))!;
  await eventually(async () => expect(await admin.describeGroups([groupId])).toMatchObject([{ state: "Stable" }]));
  await expect(admin.deleteGroup(groupId)).rejects.toMatchObject({ code: KafkaError.NON_EMPTY_GROUP });
  const offsets = await admin.committedOffsets(groupId);
  expect(new Set(offsets.map(({ topic }) => topic)).size).toBe(2);
  for (const { topic, partition } of offsets) {
    await expect(admin.commitOffsets(groupId, [{ topic, partition, offset: 0 }])).rejects.toThrow();
    expect(await admin.deleteOffsets(groupId, [{ topic, partition }])).toMatchObject([
      { error: { code: KafkaError.GROUP_SUBSCRIBED_TO_TOPIC } },
    ]);
  }
});

it("warns of a table whose query, or a query before it, is paused or terminated", async () => {
  expect(await warningOf("SELECT * FROM totals;")).toBeUndefined();
  const { id } = await sql.writerOf("COPIED");
  await sql.run(`PAUSE ${id};`);
  expect(await warningOf("SELECT * FROM totals;")).toContain(`TOTALS may be out of date: the query ${id} is paused.`);
  await sql.run(`RESUME ${id};`);
  expect(await warningOf("SELECT * FROM totals;")).toBeUndefined();
  await sql.run(`TERMINATE ${id};`);
  expect(await warningOf("SELECT * FROM totals;")).toContain(`${id} was terminated`);
});

it("warns of a new table until its query has caught up, however small the backlog is", async () => {
  await sql.run(
    "CREATE STREAM taps (k STRING KEY, n INT) WITH (kafka_topic='taps', partitions=1, value_format='JSON');",
  );
  const tap = () => fixture.producer.send({ topic: "taps", key: "k", value: '{"n":1}' });
  await Promise.all(Array.from({ length: 500 }, tap));
  await sql.run("CREATE TABLE tap_counts AS SELECT k, COUNT(*) AS n FROM taps GROUP BY k;");
  const unwarned = await eventually(
    async () => {
      const response = await fetch(`${sql.url}/query-stream`, {
        method: "POST",
        body: '{"sql":"SELECT n FROM tap_counts;"}',
      });
      const text = await response.text();
      expect([response.status, response.headers.get("moldau-warning")]).toEqual([200, null]);
      return text;
    },
    { intervalMs: 1 },
  );
  expect(unwarned).toContain("[500]");
});

it("does not recreate a deleted output topic, and warns of the failed query", async () => {
  await sql.run("CREATE STREAM relay AS SELECT * FROM sales; CREATE STREAM onward AS SELECT * FROM relay;");
  await sql.rows("SELECT * FROM onward EMIT CHANGES LIMIT 2;");
  await fixture.admin.deleteTopic("RELAY");
  await sql.run("INSERT INTO sales VALUES ('a', 1);");
  const { id } = await sql.writerOf("RELAY");
  await eventually(async () => expect(await warningOf("SELECT * FROM onward;")).toContain(`${id} has failed`));
  expect((await sql.send("INSERT INTO relay VALUES ('a', 1);")).status).not.toBe(200);
  await expectTotal("direct", 16);
  expect(await fixture.topics()).not.toContain("RELAY");
  await sql.run("DROP STREAM onward; DROP STREAM relay;");
});

it("orders a key in several partitions by time, and warns when its topic is replaced", async () => {
  await sql.run(
    "CREATE TABLE moved (k STRING PRIMARY KEY, n INT) WITH (kafka_topic='moved', partitions=2, value_format='JSON');",
  );
  const startMs = Date.now() - 10;
  const record = (partition: number, key: string, n: number) => ({
    topic: "moved",
    partition,
    key,
    value: `{"n":${n}}`,
    timestampMs: startMs + n,
  });
  await fixture.producer.send([
    record(0, "a", 2),
    record(1, "a", 1),
    record(1, "b", 5),
    record(1, "c", 3),
    record(0, "c", 4),
  ]);
  expect(await sql.rows("SELECT n FROM moved;")).toEqual([[2], [5], [4]]);
  await sql.run(`
    CREATE STREAM moves (k STRING KEY, n INT) WITH (kafka_topic='moved', value_format='JSON');
    CREATE TABLE newest AS SELECT k, LATEST_BY_OFFSET(n) AS n, COUNT(*) AS c FROM moves WHERE k = 'a' GROUP BY k;`);
  await expectTotal("newest WHERE c = 2", 2);
  await fixture.admin.deleteTopic("moved");
  await eventually(() => fixture.admin.createTopic({ name: "moved", partitions: 2 }));
  await eventually(async () =>
    expect(await warningOf("SELECT * FROM newest;")).toContain("may disagree with its topics"),
  );
});

it("inserts into a topic that was created again with fewer partitions", async () => {
  const create = (partitions: number) => `
    CREATE STREAM shrunk (k STRING KEY, n INT) WITH (kafka_topic='shrunk', partitions=${partitions}, value_format='JSON');
    INSERT INTO shrunk VALUES ('a', ${partitions});`;
  await sql.run(create(6));
  await sql.run("DROP STREAM shrunk DELETE TOPIC;");
  await sql.run(create(1));
  expect(await sql.rows("SELECT n FROM shrunk;")).toEqual([[1]]);
});

it("warns of an open transaction that hides records from a pull query", async () => {
  await sql.run("CREATE STREAM pending (n INT) WITH (kafka_topic='pending', partitions=1, value_format='JSON');");
  const producer = createTransactionalProducer({ ...fixture.client, transactionalId: "pending" });
  try {
    await producer.transaction(async (transaction) => {
      await transaction.send({ topic: "pending", value: '{"n":1}' });
      expect(await warningOf("SELECT * FROM pending;")).toContain("pending-0 has an open transaction");
    });
  } finally {
    await producer.close();
  }
});

it("warns when it creates a query that departs from standard SQL", async () => {
  const script =
    "SET 'moldau.sql.dialect' = 'ksql'; CREATE TABLE means AS SELECT shop, AVG(n) FROM sales GROUP BY shop;";
  expect((await sql.run(script)).at(-1)).toMatchObject({ warnings: [{ message: expect.stringContaining("AVG") }] });
});

it("reports each dropped record in the status, the processing log and a metric", async () => {
  await sql.run(`
    SET 'moldau.sql.dialect' = 'ksql';
    CREATE STREAM clicks (page STRING KEY, ts BIGINT, n INT)
      WITH (kafka_topic='clicks', partitions=1, value_format='JSON', timestamp='ts');
    CREATE TABLE views AS SELECT page, SUM(10 / n) AS total FROM clicks
      WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY page;`);
  const click = (key: string | null, ts: number, n = 1) => ({ topic: "clicks", key, value: JSON.stringify({ ts, n }) });
  const undecodable = { topic: "clicks", key: "a", value: "{" };
  await fixture.producer.send([
    click("a", 9_000),
    click("a", 1_000),
    click(null, 9_000),
    undecodable,
    click("a", 9_000, 0),
  ]);
  const droppedRecords = { late: 1, null_key: 1, undecodable: 1, expression: 1 };
  await eventually(async () => expect(await sql.writerOf("VIEWS")).toMatchObject({ droppedRecords }));
  const { id } = await sql.writerOf("VIEWS");
  const logged = await sql.rows(
    `SELECT reason FROM ksql_processing_log WHERE query_id = '${id}' EMIT CHANGES LIMIT 4;`,
  );
  expect(logged.flat().sort()).toEqual(Object.keys(droppedRecords).sort());
  expect((await sql.request("GET /metrics")).text).toContain(
    `moldau_sql_query_dropped_total{query="${id}",reason="null_key"} 1`,
  );
});
