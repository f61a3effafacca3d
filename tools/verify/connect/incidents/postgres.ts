// The incidents of PostgreSQL capture and of the JDBC connectors.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { remedied, until } from "@moldau/e2e-support";
import { PostgresServer } from "../../../support/connect/postgres-server";
import type { Keys, Worker } from "./worker";

export function postgresIncidents(worker: Worker): void {
  let postgres: PostgresServer;
  beforeAll(async () => void (postgres = await PostgresServer.start()));
  afterAll(() => postgres.stop());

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
    return {
      source,
      sink,
      login,
      query: (text: string) => client.query(text),
      capture: (keys: Keys = {}) =>
        worker.configure(source, {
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
        worker.configure(sink, {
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
        for (const connector of [source, sink]) await worker.api.request("DELETE", `/connectors/${connector}`);
        await client.end();
      },
    };
  }

  const tables = (columns: string, ofCopy = columns) =>
    `CREATE TABLE t (id int PRIMARY KEY, ${columns}); CREATE TABLE copy.t (id int PRIMARY KEY, ${ofCopy});`;

  test("an update without a row, in a sink that deletes", async () => {
    await using db = await scene("lossy", `${tables("tod time(3)")} INSERT INTO t VALUES (1)`);
    await db.capture();
    await db.copy({ "insert.mode": "update", "delete.enabled": true });
    await remedied("skipped-updates", worker.incidentsOf(db.sink), async () => {
      await db.copy();
      await worker.acknowledge(db.sink, "skipped-updates");
      await db.query("UPDATE t SET tod = '10:00:00'");
      await db.untilCopied("tod", ["10:00:00"]);
    });
  });

  const FLATTENED = {
    transforms: "rows",
    "transforms.rows.type": "io.debezium.transforms.ExtractNewRecordState",
    "transforms.rows.delete.tombstone.handling.mode": "tombstone",
  };

  test.each([
    ["events", {}],
    ["rows", FLATTENED],
    ["tolerant", { "errors.tolerance": "all" }],
    ["rekeyed", { "message.key.columns": "public.t:id" }],
    ["marked", { transforms: "a", "transforms.a.type": "InsertField$Value", "transforms.a.topic.field": "topic" }],
  ])("a truncation and a migration are repaired: %s", async (name, keys) => {
    await using db = await scene(name, `${tables("n int")} INSERT INTO t VALUES (1, 1), (2, 2)`);
    await db.capture(keys);
    await db.copy({ "delete.enabled": true });
    await db.untilCopied("n", ["1", "2"]);
    await db.query("TRUNCATE t; INSERT INTO t VALUES (2, 20), (3, 30)");
    await db.untilCopied("n", ["20", "30"]);
    await db.query("ALTER TABLE t ALTER n TYPE int USING n + 1");
    await db.untilCopied("n", ["21", "31"]);
    await until("no incident is open", async () => (await worker.incidentsOf(db.source)()).length === 0);
  });

  test.each([
    ["nodata", { "snapshot.mode": "no_data" }, [["20", "30"], ["21"]]],
    [
      "noupdates",
      { "skipped.operations": "u" },
      [
        ["1", "20", "30"],
        ["1", "20"],
      ],
    ],
  ])("a repair leaves out what the keys leave out: %s", async (name, keys, [before, after]) => {
    await using db = await scene(name, `${tables("n int")} INSERT INTO t VALUES (1, 1)`);
    await db.capture({ ...keys, "publication.autocreate.mode": "all_tables" });
    await db.copy({ "delete.enabled": true });
    await until("the source has started", async () => (await worker.api.offsets(db.source)).length > 0);
    await db.query("INSERT INTO t VALUES (2, 20), (3, 30)");
    await db.untilCopied("n", before!);
    await db.query(`ALTER TABLE t SET UNLOGGED; DELETE FROM t WHERE id = 3; UPDATE t SET n = n + 1;
      ALTER TABLE t SET LOGGED`);
    await db.untilCopied("n", after!);
  });

  test("with the fewest keys, a new table gets scales, NaN, generated values and the text of other types", async () => {
    await using db = await scene(
      "exact",
      `CREATE TYPE pair AS (a int, b text);
      CREATE TABLE t (id int PRIMARY KEY, n numeric, twice int GENERATED ALWAYS AS (id * 2) STORED, q tsquery, p pair);
      INSERT INTO t (id, n, q, p) VALUES (1, 1.50, 'a & b', (1, 'x'))`,
    );
    await db.capture();
    await db.copy({ "auto.create": true });
    await db.query("INSERT INTO t (id, n) VALUES (2, 'NaN')");
    await until("the table is created", () => db.query("SELECT FROM copy.t").catch(() => false));
    await db.untilCopied("concat_ws(' ', n, twice, q, p)", ["1.50 2 'a' & 'b' (1,x)", "NaN 4"]);
  });

  test("a mask whose predicate matches no table's topic is rejected", async () => {
    await using db = await scene("masked", `${tables("ssn text")} INSERT INTO t VALUES (1, '123')`);
    const masking = (pattern: string) =>
      db.capture({
        ...FLATTENED,
        transforms: "rows,mask",
        "transforms.mask.type": "MaskField$Value",
        "transforms.mask.fields": "ssn",
        "transforms.mask.predicate": "p",
        predicates: "p",
        "predicates.p.type": "TopicNameMatches",
        "predicates.p.pattern": pattern,
      });
    await assert.rejects(masking("public.t"), /would hide nothing.*masked\.public\.t/);
    await masking("masked.public.t");
    await db.copy();
    await db.untilCopied("ssn", [""]);
  });

  test("a truncation deletes no row of another connector in the same topic", async () => {
    await using db = await scene("shard1", `${tables("n int")} INSERT INTO t VALUES (1)`);
    await using other = await scene("shard2", `${tables("n int")} INSERT INTO t VALUES (2)`);
    await db.capture();
    await other.capture({ "topic.prefix": "shard1" });
    await db.copy({ "delete.enabled": true });
    await db.untilCopied("id", ["1", "2"]);
    await until("both connectors have declared the topic", async () => {
      const { workloads } = (await worker.admin.describeWorkloads())!;
      return workloads.filter(({ outputs }) => outputs.includes("shard1.public.t")).length === 2;
    });
    await db.query("TRUNCATE t");
    await remedied("surplus-rows", worker.incidentsOf(db.source), async () => {
      await db.query("DELETE FROM copy.t WHERE id = 1; INSERT INTO t VALUES (3)");
      await worker.acknowledge(db.source, "surplus-rows");
    });
    await db.untilCopied("id", ["2", "3"]);
  });

  test("a truncation of rows whose events have expired", async () => {
    await using db = await scene("surplus", `${tables("n int")} INSERT INTO t VALUES (1)`);
    await db.capture();
    await db.copy();
    await db.untilCopied("id", ["1"]);
    await worker.admin.deleteRecords([{ topic: "surplus.public.t", partition: 0, beforeOffset: 1 }]);
    await db.query("TRUNCATE t");
    await remedied("surplus-rows", worker.incidentsOf(db.source), async () => {
      await db.query("DELETE FROM copy.t");
      await worker.acknowledge(db.source, "surplus-rows");
    });
  });

  test("a table without a key, and a column without a mapping", async () => {
    const sql = `${tables("lsn pg_lsn")} CREATE TABLE log (id int); INSERT INTO t VALUES (1, '0/1');
      CREATE PUBLICATION dbz_publication FOR TABLE t, log`;
    await using db = await scene("unusual", sql);
    await db.capture();
    await remedied("rejected-updates", worker.incidentsOf(db.source), async () => {
      await assert.rejects(db.query("UPDATE log SET id = 1"));
      await db.query("ALTER TABLE log ADD PRIMARY KEY (id); UPDATE log SET id = 1");
    });
    await db.copy();
    await db.untilCopied("lsn", ["0/1"]);
  });

  test("a slot that was dropped or advanced", async () => {
    await using db = await scene("dropped", `${tables("n int")} INSERT INTO t VALUES (1)`);
    const keys = { "snapshot.mode": "when_needed" };
    await db.capture(keys);
    await db.copy({ "delete.enabled": true });
    await db.query("INSERT INTO t VALUES (2)");
    await db.untilCopied("id", ["1", "2"]);
    await worker.api.stop(db.source);
    await until("the slot is dropped", () => db.query("SELECT pg_drop_replication_slot('dropped')").catch(() => false));
    await db.query("DELETE FROM t WHERE id = 1");
    await db.capture(keys);
    await db.untilCopied("id", ["2"]);

    await worker.api.stop(db.source);
    await db.query("DELETE FROM t");
    const skip = "SELECT pg_replication_slot_advance('dropped', pg_current_wal_lsn())";
    await until("the slot is advanced", () => db.query(skip).catch(() => false));
    await db.capture({ "offset.mismatch.strategy": "trust_slot" });
    await remedied("missed-changes", worker.incidentsOf(db.source), async () => {
      await db.query("DELETE FROM copy.t");
      await worker.acknowledge(db.source, "missed-changes");
    });
  });

  test("a row that violates a unique index of the copy", async () => {
    await using db = await scene("waiting", `${tables("n int", "n int UNIQUE")} INSERT INTO t VALUES (1, 0), (2, 0)`);
    await db.capture();
    await db.copy({ "constraint.handling.mode": "source" });
    await remedied("waiting-rows", worker.incidentsOf(db.sink), () =>
      db.query("ALTER TABLE copy.t DROP CONSTRAINT t_n_key"),
    );
    await db.untilCopied("id", ["1", "2"]);
  });

  test("an update without the large value of a row that the copy lacks", async () => {
    const sql = `${tables("n int, body text")} ALTER TABLE t ALTER body SET STORAGE EXTERNAL;
      INSERT INTO t VALUES (1, 0, repeat('x', 9000))`;
    await using db = await scene("toasted", sql);
    await db.capture();
    await db.copy();
    await db.untilCopied("length(body)", ["9000"]);
    await worker.api.stop(db.source);
    await db.query("DELETE FROM copy.t; UPDATE t SET n = 1");
    // The task cannot read the value from a locked table.
    await db.query("BEGIN; LOCK t");
    await worker.api.call("PUT", `/connectors/${db.source}/resume`);
    await remedied("incomplete-rows", worker.incidentsOf(db.sink), async () => {
      await db.query("ALTER TABLE t REPLICA IDENTITY FULL; COMMIT");
      await worker.api.call("POST", `/connectors/${db.source}/snapshot`, { tables: ["public.t"] });
      await db.untilCopied("length(body)", ["9000"]);
      await worker.acknowledge(db.sink, "incomplete-rows");
      await db.query("DELETE FROM copy.t; UPDATE t SET n = 2");
      await db.untilCopied("(n + length(body))", ["9002"]);
    });
  });

  test("a partition that only the source has detached", async () => {
    const partitioned = (schema: string) => `CREATE TABLE ${schema}.t (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE ${schema}.t_1 PARTITION OF ${schema}.t FOR VALUES FROM (0) TO (10);`;
    await using db = await scene(
      "detached",
      `${partitioned("public")} ${partitioned("copy")} INSERT INTO t VALUES (1)`,
    );
    await db.capture({ "publish.via.partition.root": true });
    await db.copy({
      topics: "detached.public.t,detached.public.t_1",
      "table.name.format": "copy.${source.table}",
      "delete.enabled": true,
      "truncate.enabled": true,
    });
    await db.untilCopied("id", ["1"]);
    await db.query("ALTER TABLE t DETACH PARTITION t_1");
    await remedied("attached-partition", worker.incidentsOf(db.sink), async () => {
      await db.query("ALTER TABLE copy.t DETACH PARTITION copy.t_1");
      await worker.api.call("POST", `/connectors/${db.source}/snapshot`, { tables: ["public.t_1"] });
      await worker.acknowledge(db.sink, "attached-partition");
      await db.query("INSERT INTO t_1 VALUES (2)");
      await until("its rows", async () => (await db.query("SELECT FROM copy.t_1")).rowCount === 2);
      await db.untilCopied("id", []);
    });
  });
}
