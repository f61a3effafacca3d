import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { eventually } from "@moldau/e2e-support";
import type { QueryGraph, RunningSqlServer } from "@moldau/sql-server";
import { type Entity, Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({ registry: true });
const functionsDir = join(fixture.folder, "functions");
let server: RunningSqlServer;
let sql: SqlCaller;

const SHOUT = `import { defineFunction } from "moldau/sql";
export const shout = defineFunction({
  name: "SHOUT", parameters: ["text STRING"], returns: "STRING", evaluate: (text: string) => text.toUpperCase(),
});`;

beforeAll(async () => {
  mkdirSync(functionsDir);
  writeFileSync(join(functionsDir, "shout.ts"), SHOUT);
  server = await fixture.start("a", { functionsDir });
  sql = new SqlCaller(server.url);
  await sql.run(`
    CREATE STREAM orders (id INT KEY, item STRING, amount BIGINT)
      WITH (kafka_topic='orders', partitions=2, value_format='JSON');
    CREATE TABLE totals WITH (value_format='AVRO') AS
      SELECT SHOUT(item) AS item, SUM(amount) AS total FROM orders GROUP BY SHOUT(item);
    INSERT INTO orders VALUES (1, 'tea', 2);
    INSERT INTO orders VALUES (2, 'Tea', 3);`);
});

const expectTotal = (item: string, total: number) =>
  eventually(async () => expect(await sql.rows(`SELECT total FROM totals WHERE item = '${item}';`)).toEqual([[total]]));

it("runs a persistent query with an operator's function, and writes its result with a registered schema", async () => {
  await expectTotal("TEA", 5);
  await sql.run(`CREATE STREAM changes (item STRING KEY) WITH (kafka_topic='TOTALS', value_format='AVRO');`);
  expect(await sql.rows("SELECT * FROM changes WHERE total = 5 EMIT CHANGES LIMIT 1;")).toEqual([["TEA", 5]]);
});

it.each<[string, number, unknown]>([
  ["/info", 200, { KsqlServerInfo: { ksqlServiceId: "default_", serverStatus: "RUNNING" } }],
  ["/healthcheck", 200, { isHealthy: true }],
  ["/status", 200, { commandStatuses: { "table/`TOTALS`/create": "SUCCESS" } }],
  ["/status/stream/ORDERS/create", 200, { status: "SUCCESS" }],
  ["/status/stream/NONE/create", 404, { error_code: 40400 }],
  ["/v1/metadata/id", 200, { scope: { clusters: { "ksql-cluster": "default_" } } }],
  ["/is_valid_property/bootstrap.servers", 400, { "@type": "generic_error" }],
])("responds to GET %s with %i", async (path, status, body) => {
  expect(await sql.request(`GET ${path}`)).toMatchObject({ status, body });
});

const having = (part: object) => expect.arrayContaining([expect.objectContaining(part)]) as unknown;

it.each<[string, Entity]>([
  ["SHOW STREAMS;", { streams: having({ name: "ORDERS", topic: "orders", valueFormat: "JSON" }) }],
  ["SHOW TABLES EXTENDED;", { sourceDescriptions: having({ name: "TOTALS", partitions: 2 }) }],
  ["SHOW TOPICS EXTENDED;", { topics: having({ name: "orders", replicaInfo: [1, 1] }) }],
  ["SHOW QUERIES EXTENDED;", { queryDescriptions: having({ sinks: ["TOTALS"], state: "RUNNING" }) }],
  ["SHOW FUNCTIONS;", { functions: having({ name: "SHOUT", type: "SCALAR" }) }],
  ["SHOW PROPERTIES;", { properties: having({ value: "exactly_once_v2" }) }],
  ["DESCRIBE orders;", { sourceDescription: { fields: having({ name: "ID", type: "KEY" }) } }],
  ["DESCRIBE FUNCTION shout;", { functions: having({ returnType: "STRING" }) }],
  ["EXPLAIN SELECT item FROM orders EMIT CHANGES;", { queryDescription: { sources: ["ORDERS"] } }],
  ["EXPLAIN CREATE STREAM unmade AS SELECT * FROM orders;", { queryDescription: { sinks: ["UNMADE"] } }],
  ["DEFINE t = 'orders'; ASSERT TOPIC '${t}' WITH (partitions=2);", { topicName: "orders", exists: true }],
  ["ASSERT SCHEMA SUBJECT 'TOTALS-value';", { "@type": "assert_schema" }],
  ["SET 'max.poll.records' = '1'; SHOW TYPES;", { warnings: [{ message: expect.stringContaining("no effect") }] }],
])("runs %s", async (statement, entity) => {
  expect(await sql.run(statement)).toMatchObject([entity]);
});

it.each<[string, number, RegExp]>([
  ["CREATE STREAM s AS SELECT amont FROM orders;", 40001, /AMOUNT/],
  ["SELECT * FROM orders;", 40002, /query-stream/],
  ["DROP STREAM orders;", 40001, /Terminate/],
  ["SET 'bootstrap.servers' = 'elsewhere'; SHOW TOPICS;", 40000, /server's configuration/],
  ["RUN SCRIPT 'file.sql';", 40001, /does not read files/],
  ["ASSERT TOPIC unmade TIMEOUT 1 MILLISECONDS;", 41700, /does not exist/],
  ["CREATE STREAM s WITH (kafka_topic='_moldau-sql-default_-commands') AS SELECT * FROM orders;", 40301, /internal/],
])("rejects %s", async (statement, code, message) => {
  expect((await sql.send(statement)).body).toMatchObject({ error_code: code, message: expect.stringMatching(message) });
});

it("rejects requests from other sites", async () => {
  expect((await sql.request("GET /info", undefined, { host: "other.example" })).status).toBe(403);
  const body = { ksql: "SHOW STREAMS;" };
  expect((await sql.request("POST /ksql", body, { origin: "http://other.example" })).status).toBe(403);
});

it("serves HTTP/2 on the same port", async () => {
  const session = connect(server.url);
  const stream = session.request({ ":method": "POST", ":path": "/ksql", "content-type": "application/json" });
  await once(stream.end(JSON.stringify({ ksql: "SHOW TABLES;" })), "response");
  expect(await json(stream)).toMatchObject([{ tables: [{ name: "TOTALS" }] }]);
  session.close();
});

it("logs the records that cannot be read or written, and continues on request", async () => {
  await fixture.admin.createTopic({ name: "small", configs: { "max.message.bytes": "1000" } });
  await sql.run(`
    SET 'ksql.fail.on.deserialization.error' = 'false';
    SET 'moldau.fail.on.expression.error' = 'false';
    CREATE STREAM notes (text STRING, sent BIGINT) WITH (kafka_topic='notes', partitions=1, value_format='JSON');
    CREATE STREAM copies WITH (kafka_topic='small', timestamp='sent') AS SELECT * FROM notes;`);
  const notes = [
    { text: "x".repeat(2_000), sent: 1 },
    { text: "early", sent: 9e12 },
    { text: "fine", sent: 1 },
  ];
  const values = ["{", ...notes.map((note) => JSON.stringify(note))];
  await fixture.producer.send(values.map((value) => ({ topic: "notes", value })));
  expect(await sql.rows("SELECT text FROM copies EMIT CHANGES LIMIT 1;")).toEqual([["fine"]]);
  const logged = await sql.rows(`
    SELECT source_offset, message->type, message->serializationError->errorMessage FROM ksql_processing_log
    WHERE source_topic = 'notes' EMIT CHANGES LIMIT 3;`);
  expect(logged).toEqual([
    [0, 0, null],
    [1, 3, expect.stringContaining("max.message.bytes")],
    [2, 3, expect.stringContaining("future")],
  ]);
  const { queries } = (await sql.request<QueryGraph>("GET /graph")).body;
  expect(queries).toContainEqual(expect.objectContaining({ reads: ["NOTES"], writes: "COPIES", failedRecords: 3 }));
  expect((await sql.request("GET /metrics")).text).toMatch(
    /moldau_sql_query_errors_total\{query="CSAS_COPIES_\d+"\} 3/,
  );
});

it("does not log the errors of queries on the log, or on a copy of it", async () => {
  const logged = () => sql.rows("SELECT COUNT(*) FROM ksql_processing_log WHERE query_id != 'transient';");
  const before = await logged();
  await sql.run(`
    SET 'moldau.fail.on.expression.error' = 'false';
    CREATE STREAM entries AS SELECT source_offset FROM ksql_processing_log;
    CREATE STREAM failing AS SELECT source_offset / 0 FROM entries;`);
  await sql.rows("SELECT * FROM failing EMIT CHANGES LIMIT 3;");
  await sql.run("DROP STREAM failing; DROP STREAM entries;");
  expect(await logged()).toEqual(before);
});

it.each(["SELECT text FROM notes;", "SELECT text FROM notes EMIT CHANGES LIMIT 1;"])(
  "fails %s at an invalid record on request",
  async (ksql) => {
    const properties = { "auto.offset.reset": "earliest", "ksql.fail.on.deserialization.error": true };
    expect((await sql.request("POST /query", { ksql, properties })).text).toMatch(/"error_code":4000/);
  },
);

it("runs statements while another server joins and leaves", async () => {
  let hasLeft = false;
  const visit = async () => {
    const other = await fixture.start("b", { functionsDir });
    await new SqlCaller(other.url).run("CREATE TYPE visitor AS INT;");
    await other.close();
  };
  const visited = visit().finally(() => (hasLeft = true));
  while (!hasLeft) await sql.run("CREATE TYPE t AS INT; DROP TYPE t;".repeat(20));
  await visited;
});

it("starts a query at the end of its stream on request, and pauses and resumes it", async () => {
  await sql.run("SET 'auto.offset.reset' = 'latest'; CREATE STREAM recent AS SELECT * FROM orders;");
  const { id } = await sql.writerOf("RECENT");
  await sql.run(`PAUSE ${id}; INSERT INTO orders VALUES (3, 'rice', 1);`);
  await expectTotal("RICE", 1);
  expect(await sql.writerOf("RECENT")).toMatchObject({ state: "PAUSED" });
  expect(await sql.rows("SELECT item FROM recent;")).toEqual([]);
  await sql.run(`RESUME ${id};`);
  await eventually(async () => expect(await sql.rows("SELECT item FROM recent;")).toEqual([["rice"]]));
});

it("runs the other queries while one has lost its topic, and restarts that query", async () => {
  await fixture.admin.deleteTopic("RECENT");
  await sql.run("INSERT INTO orders VALUES (4, 'rice', 1);");
  const committed = "SELECT total FROM changes WHERE item = 'RICE' AND total = 2;";
  await eventually(async () => expect(await sql.rows(committed)).toEqual([[2]]));
  await eventually(async () => expect(await sql.writerOf("RECENT")).toMatchObject({ state: "ERROR" }));
  await fixture.admin.createTopic({ name: "RECENT", partitions: 2 });
  expect(await sql.rows("SELECT id FROM recent EMIT CHANGES LIMIT 1;")).toEqual([[4]]);
});

it("keeps the state of a replaced query, also over a restart", async () => {
  await sql.run(`
    CREATE OR REPLACE TABLE totals WITH (value_format='AVRO') AS
      SELECT SHOUT(item) AS item, SUM(amount) AS total FROM orders WHERE amount < 100 GROUP BY SHOUT(item);
    INSERT INTO orders VALUES (1, 'tea', 100);
    INSERT INTO orders VALUES (1, 'tea', 1);`);
  await expectTotal("TEA", 6);
  await server.close();
  server = await fixture.start("a", { functionsDir });
  sql = new SqlCaller(server.url);
  await sql.run("INSERT INTO orders VALUES (1, 'tea', 1);");
  await expectTotal("TEA", 7);
});

it("deletes the topics and the group of a dropped query", async () => {
  const leftOver = async () =>
    [...(await fixture.topics()), ...(await fixture.admin.listGroups()).map(({ groupId }) => groupId)].filter((name) =>
      name.includes("TOTALS"),
    );
  expect(await leftOver()).toHaveLength(4);
  await sql.run("DROP STREAM changes; DROP TABLE totals DELETE TOPIC;");
  await eventually(async () => expect(await leftOver()).toEqual([]));
});

it("drops everything at /ksql/terminate", async () => {
  expect((await sql.request("POST /ksql/terminate", { deleteTopicList: ["REC.*"] })).status).toBe(200);
  expect(await sql.run("SHOW STREAMS; SHOW QUERIES;")).toMatchObject([{ streams: [] }, { queries: [] }]);
  expect(await fixture.topics()).not.toContain("RECENT");
});
