// A capture as its users see it: exact values in copies and views, changes of a primary key, and resource files.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type Admin, createAdmin } from "@moldau/client";
import { freePort, openIncidents, remedied, until } from "@moldau/e2e-support";
import { launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless, temporaryFolder } from "../../../support/suites";

const WAIT = { timeoutMs: 90_000, intervalMs: 300 };

describeUnless(!findPostgres() && "PostgreSQL is not installed")("captures", () => {
  let cluster: LocalCluster;
  let postgres: PostgresServer;
  let admin: Admin;
  let [connectUrl, sqlUrl] = ["", ""];

  beforeAll(async () => {
    const port = await freePort();
    const args = ["--connect-port", String(port), "--registry-port", String(await freePort()), "--sql-port", "0"];
    [cluster, postgres] = await Promise.all([
      startLocalCluster({ args, config: { "group.initial.rebalance.delay.ms": 0 } }),
      PostgresServer.start(),
    ]);
    [connectUrl, sqlUrl] = [`http://127.0.0.1:${port}`, await cluster.serviceUrl("sql")];
    admin = createAdmin({ bootstrap: cluster.bootstrap });
  });
  afterAll(() => Promise.all([admin.close(), cluster.stop("SIGKILL"), postgres.stop()]));

  async function database(name: string, statements?: string) {
    await postgres.query(`CREATE DATABASE ${name}`);
    const query = (text: string) => postgres.query(text, name);
    if (statements) await query(statements);
    const { user, password, host, port } = postgres;
    return { query, url: `postgresql://${user}:${encodeURIComponent(password)}@${host}:${port}/${name}` };
  }

  async function moldau(status: number, ...words: string[]): Promise<string> {
    const program = Program.node([launcher, ...words]);
    assert.equal(await program.ended, status, program.output);
    return program.output;
  }

  const connect = (status: number, ...words: string[]) => moldau(status, ...words, "--url", connectUrl);
  const sql = (text: string) => moldau(0, "sql", "--server", sqlUrl, "-e", text);
  const untilResult = (query: string, pattern: RegExp) =>
    until(`${query} gives ${pattern}`, async () => pattern.test(await sql(query)), WAIT);

  const incidents = () => openIncidents(admin, "")();
  const untilIncidents = (...ids: string[]) => {
    let open: unknown[] = [];
    const holds = async () => isDeepStrictEqual((open = (await incidents()).map(({ id }) => id)), ids);
    return until(() => `the incidents [${open.join()}] are [${ids.join()}]`, holds, WAIT);
  };

  test.each(["json", "avro"])("a copy in %s has generated columns, and numerics with their scales", async (format) => {
    const from = await database(
      `${format}_from`,
      `CREATE DOMAIN amount AS numeric;
       CREATE TABLE t (id numeric PRIMARY KEY, price amount, prices numeric[], total numeric GENERATED ALWAYS AS (price * 2) STORED);
       INSERT INTO t VALUES (1.0, 1.50, '{0.10,NULL,NaN}'), (2, 'NaN', NULL), (3.00, '-Infinity', '{Infinity}')`,
    );
    const to = await database(`${format}_to`, "CREATE DOMAIN amount AS numeric");
    const copy = (status: number) => connect(status, "connect", "copy", from.url, to.url, "--format", format);
    const name = `${format}_from-to-${format}_to`;
    const rows = "SELECT to_jsonb(t)::text FROM t ORDER BY id";
    const isEqual = async () => isDeepStrictEqual(await to.query(rows), await from.query(rows));
    assert.match(await copy(0), /Equal: 1 of 1 table/);
    assert.deepEqual(await to.query(rows), await from.query(rows));

    await from.query(`UPDATE t SET price = 1.500, id = 1.000 WHERE id = 1; INSERT INTO t VALUES (4.10, 0.00, '{1.0}');
      DELETE FROM t WHERE id = 3; ALTER TABLE t ADD half numeric GENERATED ALWAYS AS (id * 0.50) STORED`);
    await until("the copy has the changes and the new column", isEqual, WAIT);
    await to.query("UPDATE t SET price = 1.5 WHERE id = 1");
    const verification = await connect(1, "connect", "verify", `${name}-source`, "public.t", "--sink", `${name}-sink`);
    assert.match(verification, /different +\{"id":"1"\} +price\n.*Rows: 2 equal, 1 different/s);

    // The repair deletes the earlier keys, which the target takes for the new ones unless their scales are the same.
    await from.query("TRUNCATE t; INSERT INTO t VALUES (1, 7.0, NULL), (2.0, 8, NULL)");
    const values = "SELECT id::int, price::text, total::text FROM t ORDER BY id";
    await until(
      "it is repaired",
      async () => isDeepStrictEqual(await to.query(values), await from.query(values)),
      WAIT,
    );
    await connect(0, "capture", "remove", name);
  });

  test("a new primary key is an incident only for what was declared before, and a lost one rejects no update", async () => {
    const from = await database(
      "keys",
      `CREATE TABLE t (id int PRIMARY KEY, code text NOT NULL, n int, twice int GENERATED ALWAYS AS (n * 2) STORED);
       INSERT INTO t VALUES (1, 'a', 100), (2, 'b', 20)`,
    );
    const declare = "CREATE TABLES FROM CAPTURE keys; CREATE VIEW v AS SELECT SUM(twice) AS total FROM t;";
    await connect(0, "capture", "create", "keys", from.url);
    await sql(declare);
    await untilResult("SELECT * FROM v;", /\b240\b/);
    let total = 240;
    for (const key of ["code", "id"]) {
      await from.query(
        `ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (${key}); UPDATE t SET n = n + 1 WHERE id = 1`,
      );
      await untilIncidents("changed_key");
      assert.match(await sql("SELECT * FROM v;"), /primary key of a captured table has changed/);
      await remedied("changed_key", incidents, () => sql(`DROP TABLE t CASCADE; ${declare}`));
      await untilResult("SELECT * FROM v;", new RegExp(`^(?!.*warning).*\\b${(total += 2)}\\b`, "is"));
      assert.doesNotMatch(await sql("SELECT * FROM t;"), /warning/i);
      await untilIncidents();
    }

    await from.query("ALTER TABLE t DROP CONSTRAINT t_pkey");
    await remedied("withdrawn-tables", incidents, async (message) => {
      assert.match(message, /public\.t has no primary key/);
      await from.query("DELETE FROM t WHERE id = 2; UPDATE t SET n = 4");
      await from.query("ALTER TABLE t ADD PRIMARY KEY (id)");
    });
    await untilResult("SELECT * FROM v;", /^(?!.*warning).*\b8\b/is);
    await untilIncidents();
    await sql("DROP TABLE t CASCADE;");
    await connect(0, "capture", "remove", "keys");
  });

  test.each(["json", "avro"])("files declare a capture in %s, its tables and their views", async (format) => {
    const name = `shop_${format}`;
    const from = await database(
      name,
      `CREATE TABLE orders (id int PRIMARY KEY, total int); INSERT INTO orders VALUES (1, 30), (2, 12);
       CREATE TABLE notes (id int PRIMARY KEY); CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (77)`,
    );
    const folder = temporaryFolder(name);
    const write = (tables: string, statements: string): void => {
      const spec = `{ source: "${from.url}", format: ${format}, tables: [${tables}] }`;
      const capture = `{ apiVersion: moldau/v1, kind: KafkaCapture, metadata: { name: ${name} }, spec: ${spec} }`;
      writeFileSync(join(folder, "capture.yaml"), capture);
      writeFileSync(join(folder, "views.sql"), statements);
    };
    const services = ["--bootstrap", cluster.bootstrap.join(), "--connect", connectUrl, "--sql-server", sqlUrl];
    const run = (status: number, ...words: string[]) => moldau(status, ...words, ...services, "--owner", name);
    const apply = (status: number, ...words: string[]) => run(status, "apply", "-f", folder, "--yes", ...words);
    const first = `CREATE VIEW revenue AS SELECT SUM(total) AS total FROM orders; CREATE TABLES FROM CAPTURE ${name};`;

    write("orders, notes", "CREATE TABLES FROM CAPTURE other;");
    assert.match(await apply(1), /There is no capture OTHER.*Nothing was changed/s);
    write("orders, notes", first);
    assert.match(await apply(0), /created connector.*created sql TABLES FROM CAPTURE.*created sql REVENUE/s);
    await untilResult("SELECT * FROM revenue;", /\b42\b/);
    // With JSON, the columns of an empty table are unknown.
    assert.equal(/NOTES/.test(await sql("SHOW TABLES;")), format === "avro");
    assert.match(await apply(0), /No changes/);
    assert.doesNotMatch(await run(0, "export", "sql"), /KAFKA_TOPIC/);

    await from.query("INSERT INTO notes VALUES (1)");
    write("orders, notes", `${first} CREATE VIEW stock AS SELECT MAX(id) AS id FROM items;`);
    assert.match(await apply(1), /ITEMS.*Nothing was changed/s);
    write("orders, notes, items", `${first} CREATE VIEW stock AS SELECT MAX(id) AS id FROM items;`);
    assert.match(await apply(0), /-> ITEMS, NOTES, ORDERS.*Applied 3 changes/s);
    await untilResult("SELECT * FROM stock;", /\b77\b/);
    await run(0, "diff", "-f", folder);

    writeFileSync(join(folder, "capture.yaml"), "{ apiVersion: v1, kind: List, items: [] }");
    writeFileSync(join(folder, "views.sql"), `CREATE TYPE ${name} AS INT;`);
    assert.match(await apply(0, "--owner", "default", "--prune", "--allow-data-loss"), /Applied 5 changes/);
    assert.doesNotMatch(await sql("SHOW TABLES;"), /ORDERS|ITEMS|NOTES/);
  });
});
