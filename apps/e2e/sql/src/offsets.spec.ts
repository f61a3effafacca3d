// The groups of queries with at-least-once and while no server runs, and the warnings that outlive a server.
import { KafkaError } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import type { RunningSqlServer } from "@moldau/sql-server";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});
const SALES = { topic: "sales", partition: 0 };
let server: RunningSqlServer;
let sql: SqlCaller;
let groupId: string;

const expectTotal = (n: number) =>
  eventually(async () => expect(await sql.rows("SELECT n FROM totals;")).toEqual([[n]]));
const expectWarning = (text: string) =>
  eventually(async () => expect(await sql.warningOf("SELECT n FROM totals;")).toContain(text));

it("protects the group of a query without state with at-least-once", async () => {
  const { admin } = fixture;
  server = await fixture.start("a", {
    nodeName: "a",
    runtime: { processingGuarantee: "at_least_once", commitIntervalMs: 20 },
  });
  sql = new SqlCaller(server.url);
  await sql.run(`
    CREATE STREAM sales (shop STRING, n INT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');
    CREATE STREAM copied AS SELECT * FROM sales;`);
  ({ groupId } = (await admin.listGroups()).find((group) => group.groupId.includes("COPIED"))!);
  await eventually(async () => expect(await admin.describeGroups([groupId])).toMatchObject([{ state: "Stable" }]));
  await sql.run("INSERT INTO sales VALUES ('a', 10);");
  await eventually(async () => expect(await admin.committedOffsets(groupId)).toMatchObject([{ offset: 1 }]));
  await expect(admin.deleteGroup(groupId)).rejects.toMatchObject({ code: KafkaError.NON_EMPTY_GROUP });
  await expect(admin.commitOffsets(groupId, [{ ...SALES, offset: 0 }])).rejects.toThrow();
  expect(await admin.deleteOffsets(groupId, [SALES])).toMatchObject([
    { error: { code: KafkaError.GROUP_SUBSCRIBED_TO_TOPIC } },
  ]);
  await sql.run("CREATE TABLE totals AS SELECT shop, SUM(n) AS n FROM copied GROUP BY shop;");
  await expectTotal(10);
});

it("stops a query without state whose group was deleted, and continues with a warning once its offsets are set", async () => {
  const { admin } = fixture;
  await server.close();
  await admin.deleteGroup(groupId);
  server = await fixture.start("b", { retryMaxMs: 200, aclCheckIntervalMs: 200 });
  sql = new SqlCaller(server.url);
  await sql.run("INSERT INTO sales VALUES ('a', 5);");
  await expectWarning("has failed");
  expect(fixture.warnings.join()).toContain(`--group ${groupId} --reset-offsets --topic sales`);
  await expectTotal(10);
  await eventually(() => admin.commitOffsets(groupId, [{ ...SALES, offset: 1 }]));
  await expectTotal(15);
  await expectWarning("may disagree with its topics");
});

it("keeps its warnings on another server, until RESUME of the running query", async () => {
  await sql.run(
    "CREATE SOURCE TABLE stock (k STRING PRIMARY KEY, n INT) WITH (kafka_topic='stock', partitions=2, value_format='JSON');",
  );
  const row = { topic: "stock", key: "a" };
  const expectStock = (n: number) =>
    eventually(async () => expect(await sql.rows("SELECT n FROM stock;")).toEqual([[n]]));
  await fixture.producer.send({ ...row, partition: 0, value: '{"n":0}' });
  await expectStock(0);
  await fixture.producer.send({ ...row, partition: 1, value: '{"n":1}', timestampMs: 1 });
  await expectStock(1);
  expect(await sql.warningOf("SELECT n FROM stock;")).toContain("may disagree with its topics");
  const expectInvalid = () => eventually(() => expect(sql.rows("SELECT n FROM stock;")).rejects.toThrow("stock-0"));
  await fixture.producer.send({ ...row, key: "b", partition: 0, value: '{"n":"x"}' });
  await expectInvalid();
  await server.close();
  server = await fixture.start("c", { logsRecords: true });
  sql = new SqlCaller(server.url);
  await expectWarning("may disagree with its topics");
  await expectInvalid();

  const { id } = await sql.writerOf("COPIED");
  expect(JSON.stringify(await sql.run(`PAUSE ${id}; RESUME ${id}; EXPLAIN ${id};`))).toContain("by another program");
  await sql.run(`RESUME ${id};`);
  expect(await sql.warningOf("SELECT n FROM totals;")).toBeUndefined();
});

it("reports a field that INSERT omits, and logs a record whose invalid field a query reads", async () => {
  await sql.run(
    "CREATE STREAM nested (s STRUCT<a INT, b INT>) WITH (kafka_topic='nested', partitions=1, value_format='JSON');",
  );
  expect(await sql.run("INSERT INTO nested VALUES (STRUCT(a := 1, z := 2));")).toMatchObject([
    { message: expect.stringContaining("no field Z") as unknown },
  ]);
  const value = '{"s":{"a":2,"b":"x"}}';
  await fixture.producer.send({ topic: "nested", value });
  expect(await sql.rows("SELECT s->a FROM nested;")).toEqual([[1], [2]]);
  await expect(sql.rows("SELECT s->b FROM nested;")).rejects.toThrow("offset 1 of nested-0");
  const logged =
    "SELECT message->deserializationError->recordB64 FROM ksql_processing_log WHERE source_topic = 'nested';";
  await eventually(async () => expect(await sql.rows(logged)).toEqual([[btoa(value)]]));
});

it("shares incidents with the cluster in both directions, until they are acknowledged", async () => {
  const { admin, producer } = fixture;
  await sql.run(`
    CREATE STREAM visits (page STRING) WITH (kafka_topic='visits', partitions=1, value_format='JSON');
    SET 'ksql.fail.on.deserialization.error' = 'false';
    CREATE TABLE views AS SELECT page, COUNT(*) AS n FROM visits GROUP BY page;`);
  const warning = async () => (await sql.warningOf("SELECT n FROM views;")) ?? "";
  const record = async () => (await admin.describeWorkloads())!.workloads.find(({ name }) => name.includes("VIEWS"))!;
  await producer.send({ topic: "visits", value: "{" });
  await eventually(async () =>
    expect(await record()).toMatchObject({
      inputs: ["visits"],
      outputs: ["VIEWS"],
      incidents: [{ key: "invalid_row" }],
    }),
  );
  expect(await warning()).toContain("has met invalid records");
  await admin.changeWorkload({ action: "acknowledge", workload: await record() });
  const incident = { key: "k", message: "", repair: "", topics: ["visits"], atMs: 0 };
  await admin.changeWorkload({ action: "open-incident", workload: { kind: "streams", name: "tracker" }, incident });
  await eventually(async () => expect(await warning()).not.toContain("has met invalid records"));
  await eventually(async () => expect(await warning()).toContain("the topic visits may have wrong or missing records"));
  await sql.run("DROP TABLE views;");
  await eventually(async () => expect(await record()).toBeUndefined());
});

it("does not report a recreated topic again after RESUME and a restart, until it is recreated once more", async () => {
  const { admin, producer } = fixture;
  const restartWith = async (n: number, { isRecreated }: { isRecreated: boolean }) => {
    await server.close();
    if (isRecreated) {
      await admin.deleteTopic("TOTALS");
      await admin.createTopic({ name: "TOTALS", partitions: 1 });
    }
    server = await fixture.start("c");
    sql = new SqlCaller(server.url);
    await producer.send({ topic: "sales", value: '{"shop":"a","n":1}' });
    await expectTotal(n);
    return sql.warningOf("SELECT n FROM totals;");
  };
  expect(await restartWith(16, { isRecreated: true })).toContain("may disagree with its topics");
  await sql.run(`RESUME ${(await sql.writerOf("TOTALS")).id};`);
  expect(await restartWith(17, { isRecreated: false })).toBeUndefined();
  expect(await restartWith(18, { isRecreated: true })).toContain("may disagree with its topics");
});
