// The incidents of PostgreSQL capture and of the JDBC connectors. Each is provoked, and ended by the repair that it prints.
// An acknowledgement ends any incident, so where a repair changes a setting, the scenario also repeats the cause.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { type Admin, createAdmin } from "@moldau/client";
import { freePort, openIncidents, remedied, until } from "@moldau/e2e-support";
import { type LocalCluster, startLocalCluster } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";

type Keys = Record<string, string | number | boolean>;

describeUnless(!findPostgres() && "PostgreSQL is not installed")("incidents", () => {
  let cluster: LocalCluster;
  let postgres: PostgresServer;
  let api: ConnectApi;
  let admin: Admin;

  beforeAll(async () => {
    const port = await freePort();
    api = new ConnectApi(`http://127.0.0.1:${port}`);
    [cluster, postgres] = await Promise.all([
      startLocalCluster({ args: ["--connect-port", String(port)], config: { "group.initial.rebalance.delay.ms": 0 } }),
      PostgresServer.start(),
    ]);
    admin = createAdmin({ bootstrap: cluster.bootstrap });
  });
  afterAll(() => Promise.all([admin.close(), cluster.stop("SIGKILL"), postgres.stop()]));

  /** A database, the capture of its schema `public`, and a sink that writes the table `t` to `copy.t`. */
  async function scene(name: string, sql: string) {
    await postgres.query(`CREATE DATABASE ${name}`);
    const client = (await postgres.connect(name)).on("error", () => undefined);
    await client.query(`CREATE SCHEMA copy; ${sql}`);
    const { host, port, user, password } = postgres;
    const login = {
      "connection.url": `jdbc:postgresql://${host}:${port}/${name}`,
      "connection.user": user,
      "connection.password": password,
    };
    const [source, sink] = [`${name}-source`, `${name}-sink`];
    /** The new tasks have the new keys when this resolves. */
    async function configure(connector: string, keys: Keys): Promise<void> {
      if (await api.healthyStatus(connector)) await api.stop(connector);
      await api.put(connector, keys);
      await api.call("PUT", `/connectors/${connector}/resume`);
      await api.untilRunning(connector);
    }
    return {
      source,
      sink,
      login,
      configure,
      query: (text: string) => client.query(text),
      capture: (keys: Keys = {}) =>
        configure(source, {
          "connector.class": "PostgresConnector",
          "database.hostname": host,
          "database.port": port,
          "database.user": user,
          "database.password": password,
          "database.dbname": name,
          "topic.prefix": name,
          "slot.name": name,
          "schema.include.list": "public",
          "publication.autocreate.mode": "filtered",
          "status.update.interval.ms": 300,
          ...keys,
        }),
      copy: (keys: Keys = {}) =>
        configure(sink, {
          "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
          topics: `${name}.public.t`,
          "table.name.format": "copy.t",
          "insert.mode": "upsert",
          "pk.mode": "record_key",
          ...login,
          ...keys,
        }),
      async untilCopied(column: string, values: string[]): Promise<void> {
        let found: unknown[] = [];
        await until(
          () => `the copy has ${values.join()} instead of ${found.join()}`,
          async () => {
            found = (await client.query(`SELECT ${column}::text AS x FROM copy.t ORDER BY id`)).rows.map(({ x }) => x);
            return isDeepStrictEqual(found, values);
          },
        );
      },
      async [Symbol.asyncDispose]() {
        for (const connector of [source, sink]) await api.request("DELETE", `/connectors/${connector}`);
        await client.end();
      },
    };
  }

  const incidentsOf = (name: string) => openIncidents(admin, name);
  const tables = (columns: string, ofCopy = columns) =>
    `CREATE TABLE t (id int PRIMARY KEY, ${columns}); CREATE TABLE copy.t (id int PRIMARY KEY, ${ofCopy});`;

  async function acknowledge(name: string, id: string): Promise<void> {
    const workload = (await admin.describeWorkloads())!.workloads.find((each) => each.name === name)!;
    const { key } = workload.incidents.find((each) => each.key.split(":")[0] === id)!;
    await admin.changeWorkload({ action: "acknowledge", workload, key });
  }

  test("deletes and truncations that the sink skips", async () => {
    await using db = await scene("skips", `${tables("n int")} INSERT INTO t VALUES (1), (2)`);
    await db.capture({ "skipped.operations": "none" });
    await db.copy();
    await db.untilCopied("id", ["1", "2"]);
    await db.query("DELETE FROM t WHERE id = 1");
    await remedied("skipped-deletes", incidentsOf(db.sink), async () => {
      await db.copy({ "delete.enabled": true });
      await db.query("DELETE FROM copy.t WHERE id = 1; DELETE FROM t; INSERT INTO t VALUES (3)");
      await acknowledge(db.sink, "skipped-deletes");
      await db.untilCopied("id", ["3"]);
    });
    await db.query("TRUNCATE t");
    await remedied("skipped-truncations", incidentsOf(db.sink), async () => {
      await db.copy({ "delete.enabled": true, "truncate.enabled": true });
      await db.query("DELETE FROM copy.t; INSERT INTO t VALUES (4); TRUNCATE t; INSERT INTO t VALUES (5)");
      await acknowledge(db.sink, "skipped-truncations");
      await db.untilCopied("id", ["5"]);
    });
  });

  test("an update without a row, and a value that the copy rounds", async () => {
    await using db = await scene("lossy", `${tables("tod time(3)", "tod time(0)")} INSERT INTO t VALUES (1)`);
    await db.capture();
    await db.copy({ "insert.mode": "update" });
    await remedied("skipped-updates", incidentsOf(db.sink), async () => {
      await db.copy();
      await acknowledge(db.sink, "skipped-updates");
      await db.query("UPDATE t SET tod = '10:00:00'");
      await db.untilCopied("tod", ["10:00:00"]);
    });
    await db.query("UPDATE t SET tod = '10:00:00.125'");
    await remedied("rounded-values", incidentsOf(db.sink), async () => {
      await db.query("ALTER TABLE copy.t ALTER tod TYPE time(3)");
      await acknowledge(db.sink, "rounded-values");
      await db.query("UPDATE t SET tod = tod");
      await db.untilCopied("tod", ["10:00:00.125"]);
    });
  });

  test("a truncation without an event", async () => {
    await using db = await scene("surplus", `${tables("n int")} INSERT INTO t VALUES (1)`);
    await db.capture();
    await db.copy();
    await db.untilCopied("id", ["1"]);
    await db.query("TRUNCATE t");
    await remedied("surplus-rows", incidentsOf(db.source), async () => {
      await db.query("DELETE FROM copy.t");
      await acknowledge(db.source, "surplus-rows");
    });
  });

  test("a table without a key, and a column without a mapping", async () => {
    const sql = `${tables("lsn pg_lsn", "lsn bytea")} CREATE TABLE log (id int); INSERT INTO t VALUES (1, '0/1');
      CREATE PUBLICATION dbz_publication FOR TABLE t, log`;
    await using db = await scene("unusual", sql);
    await db.capture();
    await remedied("rejected-updates", incidentsOf(db.source), async () => {
      await assert.rejects(db.query("UPDATE log SET id = 1"));
      await db.query("ALTER TABLE log ADD PRIMARY KEY (id); UPDATE log SET id = 1");
    });
    await remedied("omitted-columns", incidentsOf(db.source), async () => {
      await db.capture({ "include.unknown.datatypes": true });
      await api.call("POST", `/connectors/${db.source}/snapshot`, { tables: ["public.t"] });
      await acknowledge(db.source, "omitted-columns");
      await db.copy();
      await db.untilCopied("(lsn IS NOT NULL)", ["true"]);
    });
  });

  test("a slot that was dropped", async () => {
    await using db = await scene("dropped", `${tables("n int")} INSERT INTO t VALUES (1)`);
    const keys = { "snapshot.mode": "when_needed" };
    await db.capture(keys);
    await db.copy();
    await db.query("INSERT INTO t VALUES (2)");
    await db.untilCopied("id", ["1", "2"]);
    await api.stop(db.source);
    await until("the slot is dropped", () => db.query("SELECT pg_drop_replication_slot('dropped')").catch(() => false));
    await db.query("DELETE FROM t WHERE id = 1");
    await db.capture(keys);
    await remedied("missed-changes", incidentsOf(db.source), async () => {
      await db.query("DELETE FROM copy.t WHERE id = 1");
      await acknowledge(db.source, "missed-changes");
    });
  });

  test("a row that violates a unique index of the copy", async () => {
    await using db = await scene("waiting", `${tables("n int", "n int UNIQUE")} INSERT INTO t VALUES (1, 0), (2, 0)`);
    await db.capture();
    await db.copy({ "constraint.handling.mode": "source" });
    await remedied("waiting-rows", incidentsOf(db.sink), () => db.query("ALTER TABLE copy.t DROP CONSTRAINT t_n_key"));
    await db.untilCopied("id", ["1", "2"]);
  });
});
