// With default settings, a query returns the right result or an error, and wider values are followed.
import { eventually } from "@moldau/e2e-support";
import { committedRecords } from "./testing/database";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});
let sql: SqlCaller;

beforeAll(async () => void (sql = new SqlCaller((await fixture.start("a", { viewBudgetPercent: 1 })).url)));

const declare = (kind: string, name: string, columns: string, more = "") =>
  `CREATE ${kind} ${name} (${columns}) WITH (kafka_topic='${name}', partitions=1, format='JSON'${more});`;
const send = (topic: string, key: unknown, value: unknown) =>
  fixture.producer.send({ topic, key: JSON.stringify(key), value: value === null ? null : JSON.stringify(value) });
const returns = (query: string, rows: unknown[]) => eventually(async () => expect(await sql.rows(query)).toEqual(rows));
const fails = (query: string, text: string | RegExp) => eventually(() => expect(sql.rows(query)).rejects.toThrow(text));

it("stops at an invalid record, until the query is replaced as its error says", async () => {
  const totals = "TABLE totals AS SELECT k, SUM(n) AS n FROM sales GROUP BY k;";
  await sql.run(`${declare("STREAM", "sales", "k STRING KEY, n INT")} CREATE ${totals}`);
  for (const n of [1, "x", 2]) await send("sales", "a", { n });
  await fails("SELECT * FROM totals;", /TOTALS cannot be read.* has failed/);
  for (const select of ["n FROM sales", "SUM(n) FROM sales GROUP BY k"]) {
    const { text } = await sql.query(`SELECT ${select} EMIT CHANGES;`);
    expect(text).toContain("offset 1 of sales-0 does not fit");
  }
  const { id } = await sql.writerOf("TOTALS");
  const [skipping] = /SET '[\w.]+' = 'false';/.exec(JSON.stringify(await sql.run(`EXPLAIN ${id};`)))!;
  await sql.run(`${skipping} CREATE OR REPLACE ${totals}`);
  await returns("SELECT * FROM totals;", [["a", 3]]);
});

it.each(["TABLE", "SOURCE TABLE"])("reads a %s only as far as its present rows are valid", async (kind) => {
  const name = kind.toLowerCase().replace(" ", "_") + "s_of_stock";
  await sql.run(declare(kind, name, "id INT PRIMARY KEY, n INT, note STRING"));
  for (const [id, n] of [
    [1, 1],
    [2, 2],
    [2, "x"],
  ])
    await send(name, id, { n, note: "a" });
  await fails(`SELECT SUM(n) FROM ${name};`, `offset 2 of ${name}-0 does not fit`);
  await expect(sql.rows(`SELECT n FROM ${name} WHERE id = 2;`)).rejects.toThrow("does not fit");
  expect(await sql.rows(`SELECT n FROM ${name} WHERE id = 1;`)).toEqual([[1]]);
  expect(await sql.rows(`SELECT COUNT(note) FROM ${name};`)).toEqual([[2]]);
  await send(name, 2, { n: 5 });
  await send(name, "no number", { n: 5 });
  await expect(sql.rows(`SELECT SUM(n) FROM ${name};`)).rejects.toThrow("offset 4");
  await send(name, "no number", null);
  expect(await sql.rows(`SELECT SUM(n) FROM ${name};`)).toEqual([[6]]);
});

it("keeps a wrong view outside the graph unreadable after RESUME, unless its rows are accepted", async () => {
  await sql.run(`${declare("STREAM", "parts", "n INT")} CREATE VIEW shares AS SELECT SUM(6 / n) AS n FROM parts;`);
  for (const n of [2, 0]) await send("parts", null, { n });
  await fails("SELECT * FROM shares;", "create the view again");
  const { id } = await sql.writerOf("SHARES");
  await expect(sql.run(`RESUME ${id};`)).rejects.toThrow("RESUME does not repair SHARES");
  await fails("SELECT * FROM shares;", "create the view again");
  await sql.run(`SET 'moldau.fail.on.expression.error' = 'false'; RESUME ${id};`);
  await returns("SELECT * FROM shares;", [[3]]);
});

it("gives microseconds to a TIMESTAMP that was declared on an empty topic, and to its view", async () => {
  await sql.run(`${declare("STREAM", "beats", "t TIMESTAMP")} CREATE VIEW last_beat AS SELECT MAX(t) AS t FROM beats;`);
  await send("beats", null, { t: "2026-01-01T00:00:00.123456Z" });
  expect(await sql.rows("SELECT t FROM beats;")).toEqual([["2026-01-01T00:00:00.123456"]]);
  await returns("SELECT t FROM last_beat;", [["2026-01-01T00:00:00.123456"]]);
});

it.each([1, 2])("follows wider columns of a database in a view with %i partitions", async (partitions) => {
  const name = `visits${partitions}`;
  const write = (id: number, [n, unit, t]: [number, string, number]) => {
    const key = { type: "struct", fields: [{ field: "id", type: "int32" }] };
    const fields = [
      ...key.fields,
      { field: "n", type: n < 2 ** 31 ? "int32" : "int64" },
      { field: "t", type: "int64", name: `io.debezium.time.${unit}` },
    ];
    const after = { field: "after", type: "struct", optional: true, fields };
    const schema = { type: "struct", fields: [after, { field: "op", type: "string" }] };
    return send(name, { schema: key, payload: { id } }, { schema, payload: { op: "c", after: { id, n, t } } });
  };
  await fixture.admin.createTopic({ name, partitions: 1, configs: { "cleanup.policy": "compact" } });
  await write(1, [1, "Timestamp", 1]);
  await sql.run(`CREATE TABLE ${name} WITH (kafka_topic='${name}', change_format='debezium');
    CREATE VIEW latest_${name} WITH (partitions=${partitions}) AS SELECT MAX(n) AS n, MAX(t) AS t FROM ${name};`);
  await write(2, [2, "MicroTimestamp", 2_001]);
  await returns(`SELECT * FROM latest_${name};`, [[2, "1970-01-01T00:00:00.002001"]]);
  await write(3, [3e9, "MicroTimestamp", 0]);
  await returns(`SELECT * FROM latest_${name};`, [[3e9, "1970-01-01T00:00:00.002001"]]);
});

it("pauses a view outside the shared graph that exceeds its budget", async () => {
  await sql.run(declare("STREAM", "points", "k INT, n INT"));
  await Promise.all(Array.from({ length: 1000 }, (_, n) => send("points", n, { k: 1, n })));
  await sql.run("CREATE VIEW pairs AS SELECT COUNT(*) AS n FROM points a JOIN points b ON a.k = b.k AND a.n < b.n;");
  await fails("SELECT * FROM pairs;", "has exceeded its budget");
  await eventually(async () => expect(await sql.writerOf("PAIRS")).toMatchObject({ state: "ERROR" }));
  await sql.run("CREATE OR REPLACE VIEW pairs AS SELECT COUNT(*) AS n FROM points a JOIN points b ON a.n = b.n;");
  await returns("SELECT * FROM pairs;", [[1000]]);
});

it("finishes a transaction whose leader has failed after the commit", async () => {
  const start = () => fixture.start("redo", { serviceId: "redo" });
  const first = await start();
  const before = new SqlCaller(first.url);
  await before.run(`${declare("STREAM", "taps", "n INT")} CREATE VIEW tapped AS SELECT n, 0 AS zero FROM taps;`);
  await send("taps", null, { n: 7 });
  await eventually(async () => expect(await before.rows("SELECT * FROM tapped;")).toEqual([[7, 0]]));
  const ksql = "DROP VIEW tapped; CREATE VIEW tapped AS SELECT SUM(n) AS total FROM taps;";
  expect(await before.request("POST /ksql", { ksql, isTransaction: true })).toMatchObject({ status: 200 });
  await first.close();
  // The commands are stored again without the steps that follow the commit.
  const topic = "_moldau-sql-redo-commands";
  const commands = (await committedRecords(fixture, topic)).filter(([key]) => key!.startsWith("command/"));
  await fixture.admin.deleteTopics([topic]);
  const configs = { "cleanup.policy": "compact" };
  await eventually(() => fixture.cluster.createTopics({ [topic]: { partitions: 1, configs } }));
  for (const [key, value] of commands.slice(0, -2)) await fixture.producer.send({ topic, key, value: value! });

  const after = new SqlCaller((await start()).url);
  expect(await after.rows("SELECT * FROM tapped;")).toEqual([[7]]);
});
