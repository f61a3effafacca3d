// Each incident of a query is provoked, and ended by the repair that it prints.
import { eventually, openIncidents, remedied } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});
let sql: SqlCaller;

beforeAll(async () => void (sql = new SqlCaller((await fixture.start("a")).url)));

const incidentsOf = (result: string) => openIncidents(fixture.admin, result);
const runPrinted = (message: string) => sql.run(`${/moldau sql -e '(.*)'`/.exec(message)![1]!};`);

it("a record that cannot be read", async () => {
  await sql.run(`
    CREATE STREAM visits (page STRING) WITH (kafka_topic='visits', partitions=1, value_format='JSON');
    SET 'ksql.fail.on.deserialization.error' = 'false';
    CREATE STREAM pages AS SELECT page FROM visits;`);
  await fixture.producer.send({ topic: "visits", value: "{" });
  await remedied("invalid_row", incidentsOf("PAGES"), runPrinted);
});

it("a sum that overflows in ksqlDB's dialect", async () => {
  const create = (amount: string) => `CREATE TABLE sums AS SELECT id, SUM(${amount}) AS total FROM sales GROUP BY id;`;
  await sql.run(`
    CREATE STREAM sales (id STRING KEY, amount INT) WITH (kafka_topic='sales', partitions=1, value_format='JSON');
    SET 'moldau.sql.dialect' = 'ksql';
    ${create("amount")}
    INSERT INTO sales VALUES ('a', 2000000000);
    INSERT INTO sales VALUES ('a', 2000000000);`);
  await remedied("inexact_value", incidentsOf("SUMS"), async () => {
    await sql.run(`DROP TABLE sums DELETE TOPIC; ${create("CAST(amount AS BIGINT)")}`);
    await eventually(async () => expect(await sql.rows("SELECT total FROM sums;")).toEqual([[4_000_000_000]]));
  });
});

it("a group whose key is NULL, among the records that the topic had before", async () => {
  const create = (key: string) =>
    `CREATE TABLE lands AS SELECT ${key} AS land, COUNT(*) AS n FROM guests GROUP BY ${key};`;
  await sql.run(`
    UNSET 'auto.offset.reset';
    CREATE STREAM guests (land STRING, age INT) WITH (kafka_topic='guests', partitions=1, value_format='JSON');
    INSERT INTO guests (age) VALUES (1);
    ${create("land")}`);
  await remedied("null_group", incidentsOf("LANDS"), async () => {
    await eventually(async () => expect(await sql.rows("SELECT * FROM lands;")).toEqual([[null, 1]]));
    await sql.run(`DROP TABLE lands DELETE TOPIC; ${create("COALESCE(land, '')")}`);
  });
});

it("a record after the grace period", async () => {
  await sql.run(`
    CREATE STREAM ticks (k STRING) WITH (kafka_topic='ticks', partitions=1, value_format='JSON');
    CREATE TABLE seconds AS SELECT k, COUNT(*) FROM ticks WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k;
    INSERT INTO ticks (k, ROWTIME) VALUES ('a', ${Date.now() - 10_000});
    INSERT INTO ticks (k, ROWTIME) VALUES ('a', ${Date.now()});`);
  await eventually(async () => expect((await sql.rows("SELECT * FROM seconds;")).length).toBeGreaterThan(0));
  await sql.run(`INSERT INTO ticks (k, ROWTIME) VALUES ('a', ${Date.now() - 60_000});`);
  await remedied("late_row", incidentsOf("SECONDS"), runPrinted);
});

it("an input that was deleted and created again", async () => {
  const create = "CREATE TABLE uses AS SELECT word, COUNT(*) AS n FROM words GROUP BY word;";
  await sql.run(`
    CREATE STREAM words (word STRING) WITH (kafka_topic='words', partitions=1, value_format='JSON');
    ${create}
    INSERT INTO words VALUES ('a');`);
  await fixture.cluster.waitForRecords("USES", 1, { timeoutMs: 80_000 });
  await fixture.admin.deleteTopic("words");
  await fixture.admin.createTopic({ name: "words" });
  await remedied("lost_input", incidentsOf("USES"), () => sql.run(`DROP TABLE uses DELETE TOPIC; ${create}`));
});

it("a key in two partitions of a topic that is declared to be partitioned by key", async () => {
  const create = "CREATE TABLE counts AS SELECT id, COUNT(*) AS n FROM clicks GROUP BY id;";
  await sql.run(
    "CREATE STREAM clicks (id STRING KEY, page STRING) WITH (kafka_topic='clicks', partitions=2, value_format='JSON');",
  );
  await sql.run(`SET 'moldau.key.placement' = 'murmur2'; SET 'moldau.sql.dialect' = 'ksql'; ${create}`);
  await fixture.producer.send([0, 1].map((partition) => ({ topic: "clicks", partition, key: "a", value: "{}" })));
  await remedied("misplaced_key", incidentsOf("COUNTS"), async () => {
    await sql.run(`DROP TABLE counts DELETE TOPIC; ${create}`);
    await eventually(async () => expect(await sql.rows("SELECT n FROM counts;")).toEqual([[2]]));
  });
});

it("a column of a captured table that was renamed", async () => {
  const write = (after: object) =>
    fixture.producer.send({ topic: "products", key: '{"id":1}', value: JSON.stringify({ op: "u", after }) });
  const declare = (column: string, added = "") => `
    CREATE OR REPLACE TABLE products (id INT PRIMARY KEY, cat STRING${added}) WITH (kafka_topic='products', change_format='debezium');
    CREATE OR REPLACE VIEW kinds AS SELECT ${column} AS cat, COUNT(*) AS n FROM products GROUP BY ${column};`;
  await fixture.admin.createTopic({ name: "products", partitions: 1 });
  await write({ id: 1, cat: "tea" });
  await sql.run(declare("cat"));
  await write({ id: 1, category: "tea" });
  await remedied("missing_column", incidentsOf("KINDS"), async () => {
    await expect(sql.rows("SELECT * FROM kinds;")).rejects.toThrow("PRODUCTS no longer have the column CAT");
    // An incident stays with the topics that its query has declared.
    await eventually(async () => {
      const { workloads } = (await fixture.admin.describeWorkloads())!;
      expect(workloads.find(({ name }) => name.includes("KINDS"))?.outputs).toEqual(["KINDS"]);
    });
    await sql.run(declare("category", ", category STRING"));
  });
  await eventually(async () => expect(await sql.rows("SELECT * FROM kinds;")).toEqual([["tea", 1]]));
  await eventually(async () => expect((await sql.warningOf("SELECT * FROM kinds;")) ?? "").not.toContain("no longer"));
});
