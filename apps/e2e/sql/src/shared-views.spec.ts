// Views of compacted tables, which run in the shared graph. Each test has a service of its own.
import { eventually } from "@moldau/e2e-support";
import type { SqlServerOptions } from "@moldau/sql-server";
import { committedRecords, Database } from "./testing/database";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({ registry: true });
const configs = { "cleanup.policy": "compact" };

const returns = (sql: SqlCaller, query: string, rows: unknown[]) =>
  eventually(async () => expect(await sql.rows(query)).toEqual(rows));
const warns = (sql: SqlCaller, name: string, text: string | undefined) =>
  eventually(async () =>
    expect(await sql.warningOf(`SELECT * FROM ${name};`)).toEqual(text && expect.stringContaining(text)),
  );
const valuesOf = async (topic: string) => (await committedRecords(fixture, topic)).map(([, value]) => value);
const changelogsOf = async (serviceId: string) =>
  (await fixture.topics()).filter((name) => name.startsWith(`_moldau-sql-${serviceId}-query`));

async function open(serviceId: string, tables: string[], options: Partial<SqlServerOptions> = {}) {
  const start = async (name: string, own: Partial<SqlServerOptions> = {}) => {
    const server = await fixture.start(`${serviceId}-${name}`, { serviceId, ...options, ...own });
    return Object.assign(new SqlCaller(server.url), { close: () => server.close() });
  };
  const sql = await start("a");
  return { sql, start, database: await new Database(fixture, sql, serviceId).create(tables, { configs }) };
}

it("publishes views and their dependents at commits, and holds back only those of a stale table", async () => {
  const { sql, database } = await open("shop", ["orders", "lines"]);
  await sql.run(`
    CREATE VIEW total AS SELECT COUNT(*) AS n FROM orders;
    CREATE VIEW filled WITH (format='AVRO') AS SELECT n AS id, COUNT(*) AS size FROM lines GROUP BY n;
    CREATE VIEW unfilled AS SELECT o.id, 0 AS zero FROM orders o LEFT JOIN filled f ON f.id = o.id WHERE f.id IS NULL;`);
  await returns(sql, "SELECT * FROM total;", [[0]]);
  await database.write("orders", [1, 10], [2, 20]);
  await database.write("lines", [1, 1], [2, 2]);
  await database.commit();
  await returns(sql, "SELECT size FROM filled WHERE id = 2;", [[1]]);

  await database.write("lines", [2]);
  await database.write("orders", [3, 30]);
  await database.commit({ "shop.lines": "lines was truncated." });
  await returns(sql, "SELECT * FROM total;", [[3]]);
  expect(await sql.rows("SELECT * FROM unfilled;")).toEqual([]);
  await database.commit();
  await returns(sql, "SELECT id FROM unfilled ORDER BY id;", [[2], [3]]);
  expect([await valuesOf("TOTAL"), await valuesOf("UNFILLED")]).toEqual([
    ['{"N":0}', '{"N":2}', '{"N":3}'],
    ['{"ZERO":0}', '{"ZERO":0}'],
  ]);

  // The tables that are in use lack this column.
  await sql.run("CREATE VIEW worth AS SELECT SUM(n) AS n FROM orders;");
  expect(await sql.rows("SELECT * FROM worth;")).toEqual([[60]]);
  await sql.run(
    "CREATE OR REPLACE VIEW filled WITH (format='AVRO') AS SELECT n + 1 AS id, COUNT(*) AS size, 7 AS more FROM lines GROUP BY 1;",
  );
  await returns(sql, "SELECT more FROM filled;", [[7]]);
  await returns(sql, "SELECT * FROM filled;", [[2, 1, 7]]);
  await returns(sql, "SELECT id FROM unfilled ORDER BY id;", [[1], [3]]);
  expect([(await valuesOf("UNFILLED")).length, await changelogsOf("shop")]).toEqual([4, []]);
});

const rejects = (sql: SqlCaller, name: string, cause: RegExp) =>
  eventually(() => expect(sql.rows(`SELECT * FROM ${name};`)).rejects.toThrow(cause));

it("rejects reads while a row is invalid, also after RESUME, and follows a wider column by itself", async () => {
  const { sql, database } = await open("typed", ["meters"]);
  await sql.run(`
    CREATE VIEW listed AS SELECT id, n FROM meters;
    CREATE VIEW metered AS SELECT SUM(n) AS n FROM listed;
    CREATE VIEW counted AS SELECT COUNT(*) AS n FROM meters;`);
  await database.write("meters", [1, 5], [2, 5_000_000_000]);
  await database.commit();
  await returns(sql, "SELECT * FROM counted;", [[2]]);
  await sql.run(`RESUME ${(await sql.writerOf("LISTED")).id};`);
  await Promise.all(["listed", "metered"].map((name) => rejects(sql, name, /cannot be read.*the column METERS\.N\./)));

  await sql.run(
    "CREATE OR REPLACE TABLE meters (id INT PRIMARY KEY, n BIGINT) WITH (kafka_topic='typed.meters', change_format='debezium');",
  );
  await returns(sql, "SELECT * FROM metered;", [[5_000_000_005]]);
  await warns(sql, "metered", undefined);
  expect((await sql.writerOf("COUNTED")).id).toBe("CVAS_COUNTED_2");
});

it("pauses only the view that exceeds its budget, until it is replaced", async () => {
  // The budget is about 200,000 rows, and the join has 600 × 600 pairs.
  const { sql, database } = await open("costly", ["rentals", "payments"], { viewBudgetPercent: 1 });
  const rows = Array.from({ length: 600 }, (_, id): [number, number] => [id, 1]);
  for (const table of ["rentals", "payments"]) await database.write(table, ...rows);
  await database.commit();
  const spent = (column: string) =>
    sql.run(
      `CREATE OR REPLACE VIEW spent AS SELECT COUNT(*) AS n FROM rentals r JOIN payments p ON p.${column} = r.${column} AND p.id >= r.id;`,
    );
  await Promise.all([spent("n"), sql.run("CREATE VIEW rented AS SELECT COUNT(*) AS n FROM rentals;")]);
  await rejects(sql, "spent", /exceeded its budget.*moldau\.views\.budget\.percent/);
  await returns(sql, "SELECT * FROM rented;", [[600]]);
  await spent("id");
  await returns(sql, "SELECT * FROM spent;", [[600]]);
});

it("rejects a view that lacks the rows of an inheriting table, also if that appears later", async () => {
  const { sql, database } = await open("heirs", ["bills", "old_bills"]);
  await sql.run("CREATE VIEW billed AS SELECT COUNT(*) AS n FROM bills;");
  await database.commit({}, { "heirs.bills": ["heirs.old_bills"] });
  await rejects(sql, "billed", /heirs\.old_bills INHERITS/);
  await expect(sql.run("CREATE VIEW own_bills AS SELECT id, n FROM bills;")).rejects.toThrow("UNION ALL");
  await sql.run("CREATE VIEW all_bills AS SELECT id, n FROM bills UNION ALL SELECT id, n FROM old_bills;");
  await returns(sql, "SELECT * FROM all_bills;", []);
});

it("rejects FROM ONLY on a partitioned table", async () => {
  const { sql, database } = await open("parts", ["fees"]);
  await sql.run("CREATE VIEW own_fees AS SELECT COUNT(*) AS n FROM ONLY fees;");
  await database.commit({}, undefined, ["parts.fees"]);
  await rejects(sql, "own_fees", /parts\.fees is partitioned.*Remove ONLY/);
  const both = "SELECT id, n FROM fees UNION ALL SELECT id, n FROM ONLY fees";
  await expect(sql.run(`CREATE VIEW twice AS ${both};`)).rejects.toThrow("Remove ONLY");
  await sql.run("CREATE VIEW all_fees AS SELECT id, n FROM fees;");
  await returns(sql, "SELECT * FROM all_fees;", []);
});

it("continues beside a view that is paused or cannot be written, also with its state on disk", async () => {
  const { sql, database } = await open("faults", ["items"], { viewMemoryBytes: 0 });
  await fixture.admin.createTopic({
    name: "NARROW",
    partitions: 1,
    configs: { ...configs, "max.message.bytes": "300" },
  });
  await database.write("items", [1, 1]);
  await database.commit();
  await sql.run(`
    CREATE VIEW narrow AS SELECT id, REPEAT('x', n) AS text FROM items;
    CREATE VIEW longest AS SELECT MAX(LENGTH(text)) AS n FROM narrow;
    CREATE VIEW resting AS SELECT id, n FROM items;
    CREATE VIEW largest AS SELECT MAX(n) AS n FROM items;`);
  await returns(sql, "SELECT * FROM longest;", [[1]]);
  await returns(sql, "SELECT * FROM resting;", [[1, 1]]);
  const { id } = await sql.writerOf("RESTING");
  await sql.run(`PAUSE ${id};`);
  await database.write("items", [1], [2, 1000]);
  await database.commit();
  await returns(sql, "SELECT * FROM largest;", [[1000]]);
  await eventually(() => expect(sql.rows("SELECT * FROM narrow;")).rejects.toThrow(/NARROW.* has failed/));
  expect(JSON.stringify(await sql.run(`EXPLAIN ${(await sql.writerOf("NARROW")).id};`))).toContain("cannot be written");
  await expect(sql.rows("SELECT * FROM resting;")).rejects.toThrow(`is paused. Run RESUME ${id};`);
  expect(await valuesOf("LONGEST")).toEqual(['{"N":1}']);

  await database.write("items", [2, 5]);
  await database.commit();
  await sql.run(`RESUME ${id};`);
  await returns(sql, "SELECT * FROM resting;", [[2, 5]]);
  await returns(sql, "SELECT * FROM longest;", [[5]]);
  expect(await valuesOf("LONGEST")).toEqual(['{"N":1}', '{"N":5}']);
});

it("serves the last commit while a new owner waits for a mark, and then publishes only the differences", async () => {
  const { sql, start, database } = await open("failover", ["stock"]);
  await database.write("stock", [1, 1], [2, 2], [3, 3]);
  await database.commit();
  await sql.run("CREATE VIEW kept AS SELECT n FROM stock; CREATE VIEW none AS SELECT id, n FROM stock WHERE n > 9;");
  const other = await start("b");
  await returns(other, "SELECT * FROM kept ORDER BY n;", [[1], [2], [3]]);
  await returns(other, "SELECT * FROM none;", []);
  await database.write("stock", [2], [4, 4]);
  await sql.close();
  await warns(other, "kept", "has not caught up");
  expect([await other.rows("SELECT * FROM kept ORDER BY n;"), await other.rows("SELECT * FROM none;")]).toEqual([
    [[1], [2], [3]],
    [],
  ]);
  await database.commit();
  await returns(other, "SELECT * FROM kept ORDER BY n;", [[1], [3], [4]]);
  expect((await valuesOf("KEPT")).slice(3)).toEqual(['{"N":4}', null]);
});

it("warns each reader of a view that a new owner has yet to compute, on every server and from the first request", async () => {
  const { sql, start, database } = await open("warned", ["bins"]);
  await database.write("bins", [1, 1]);
  await database.commit();
  // The result does not fit into the first chunk of a response, after which no header can follow.
  await sql.run("CREATE VIEW wide AS SELECT id, REPEAT('x', 20000 * n) AS text FROM bins;");
  await database.write("bins", [2, 1], [3, 1]);
  await database.commit();
  const others = [await start("b"), await start("c")];
  for (const each of others) await returns(each, "SELECT COUNT(*) FROM wide;", [[3]]);
  await database.write("bins", [4, 1]);
  await sql.close();

  const queries = ["* FROM wide", "* FROM wide WHERE id = 1", "a.text FROM wide a JOIN wide b ON a.id = b.id"];
  const expectWarnings = async (servers: SqlCaller[]) => {
    const warnings = await Promise.all(
      servers.flatMap((each) => queries.map((query) => each.warningOf(`SELECT ${query};`))),
    );
    expect(warnings).toEqual(warnings.map(() => expect.stringContaining("WIDE may be out of date")));
    for (const each of servers) expect(await each.rows("SELECT COUNT(*) FROM wide;")).toEqual([[3]]);
  };
  await expectWarnings(others);
  await expectWarnings(others);
  await Promise.all(others.map((each) => each.close()));
  const restarted = await start("a");
  await expectWarnings([restarted]);
  await database.commit();
  await returns(restarted, "SELECT COUNT(*) FROM wide;", [[4]]);
  await warns(restarted, "wide", undefined);
});

it("moves a view with changelogs to the graph without a change of its topic, and back if a source gains partitions", async () => {
  const { sql, start, database } = await open("moving", ["parts"], { sharesViews: false });
  await database.write("parts", [1, 5], [2, 5]);
  await database.commit();
  await sql.run("CREATE VIEW copies AS SELECT n FROM parts; CREATE VIEW summed AS SELECT SUM(n) AS n FROM copies;");
  await returns(sql, "SELECT * FROM summed;", [[10]]);
  const before = [await committedRecords(fixture, "COPIES"), await sql.writerOf("COPIES").then(({ id }) => id)];
  expect(await changelogsOf("moving")).not.toEqual([]);
  await sql.close();

  const upgraded = await start("a", { sharesViews: undefined });
  await eventually(async () => expect(await changelogsOf("moving")).toEqual([]));
  expect([await committedRecords(fixture, "COPIES"), (await upgraded.writerOf("COPIES")).id]).toEqual(before);
  await fixture.admin.createPartitions("moving.parts", 2);
  const value = '{"op":"c","after":{"id":9,"n":1}}';
  await fixture.producer.send({ topic: "moving.parts", partition: 1, key: '{"id":9}', value });
  await returns(upgraded, "SELECT * FROM summed;", [[11]]);
});

it("computes a view of release 0.5 again with the current texts, once it is in the graph", async () => {
  const { sql, start, database } = await open("aged", ["bins"], { sharesViews: false });
  await sql.run(`
    CREATE VIEW bin_tags AS SELECT id, ARRAY[n, n]::TEXT AS label FROM bins;
    CREATE VIEW last_tag AS SELECT MAX(label) AS label FROM bin_tags;`);
  await sql.close();
  // The commands are stored again as release 0.5 wrote them, after a record that only releases 0.6 and 0.7 read.
  const topic = "_moldau-sql-aged-commands";
  const commands = (await committedRecords(fixture, topic)).filter(([key]) => key!.startsWith("command/"));
  await fixture.admin.deleteTopics([topic]);
  await eventually(() => fixture.cluster.createTopics({ [topic]: { partitions: 1, configs } }));
  const laterFields = /,"(?:viewVersion":2|hasExtendedForms":true|hasStrictTypes":true|followsCommits":true)/g;
  for (const [key, value] of commands)
    await fixture.producer.send({ topic, key, value: value!.replace(laterFields, "") });
  await fixture.producer.send({ topic, key: "origin", value: '{"version":1,"hasFormerMeanings":true}' });

  const logged = await start("a");
  await database.write("bins", [1, 5]);
  await database.commit();
  await returns(logged, "SELECT * FROM last_tag;", [["[5, 5]"]]);
  await logged.close();

  const shared = await start("a", { sharesViews: undefined });
  await returns(shared, "SELECT * FROM last_tag;", [["{5,5}"]]);
  await eventually(async () => expect(await changelogsOf("aged")).toEqual([]));
  expect(await valuesOf("BIN_TAGS")).toEqual(['{"LABEL":"[5, 5]"}', '{"LABEL":"{5,5}"}']);
  expect(fixture.warnings.filter((text) => text.includes("BIN_TAGS is computed again"))).toHaveLength(1);
});

it("computes a view without sources, and keeps it through a restart", async () => {
  const { sql, start, database } = await open("calendar", ["slots"]);
  await sql.run(`CREATE VIEW days AS SELECT day FROM GENERATE_SERIES(1, 3) day;
    CREATE VIEW free_days AS SELECT day FROM days EXCEPT SELECT n FROM slots;`);
  await database.write("slots", [1, 2]);
  await database.commit();
  await returns(sql, "SELECT * FROM free_days ORDER BY day;", [[1], [3]]);
  await sql.close();

  const restarted = await start("a");
  expect(await restarted.rows("SELECT COUNT(*) FROM days;")).toEqual([[3]]);
  await database.write("slots", [2, 3]);
  await database.commit();
  await returns(restarted, "SELECT * FROM free_days;", [[1]]);
  expect(await valuesOf("DAYS")).toHaveLength(3);
});

it("rejects the request of a server that reads columns with other types", async () => {
  const { sql } = await open("plain", ["mails"]);
  const body = { sql: "SELECT * FROM mails;", partition: 0, plainMeanings: ["citext"] };
  expect(await sql.request("POST /internal/table-rows", body)).toMatchObject({
    status: 400,
    text: expect.stringContaining("needs a cast of its citext columns"),
  });
});

it("returns no rows of an ordinary view whose first build a restart has interrupted", async () => {
  const { sql, start } = await open("first", []);
  const properties = "kafka_topic='clicks', partitions=1, format='JSON'";
  await sql.run(
    `CREATE STREAM clicks (n INT) WITH (${properties}); CREATE VIEW early AS SELECT COUNT(*) AS n FROM clicks;`,
  );
  await fixture.producer.send({ topic: "clicks", value: '{"n":1}' });
  await returns(sql, "SELECT * FROM early;", [[1]]);
  await sql.run(`PAUSE ${(await sql.writerOf("EARLY")).id};`);
  // The next view cannot get past this record, and its topic has the rows of a part of its input.
  await fixture.producer.send({ topic: "clicks", value: "invalid" });
  sql.properties["ksql.fail.on.deserialization.error"] = "true";
  await sql.run("CREATE VIEW late AS SELECT COUNT(*) AS n FROM clicks; PAUSE ALL;");
  await fixture.producer.send({ topic: "LATE", key: '{"ROWKEY":""}', value: '{"N":1}' });
  await sql.close();

  const restarted = await start("a");
  await expect(restarted.rows("SELECT * FROM late;")).rejects.toThrow("has no result");
  await restarted.run(`RESUME ${(await restarted.writerOf("EARLY")).id};`);
  await expect(restarted.rows("SELECT * FROM late;")).rejects.toThrow("has no result");
});
