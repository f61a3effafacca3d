// The incidents of MySQL capture, and those of a JDBC sink that repeats the actions of its foreign keys.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { remedied, until } from "@moldau/e2e-support";
import { MysqlServer } from "../../../support/connect/mysql-server";
import { type Keys, sinkOffset, type Worker } from "./worker";

const FAMILY = `CREATE TABLE p (id int PRIMARY KEY);
  CREATE TABLE t (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES p (id) ON DELETE CASCADE);
  INSERT INTO p VALUES (1), (2), (3); INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)`;
const CASCADES = { "provide.cascade.metadata": true };

export function mysqlIncidents(worker: Worker): void {
  let mariadb: MysqlServer;
  beforeAll(async () => void (mariadb = await MysqlServer.start("mariadb", ["--binlog-row-metadata=FULL"])));
  afterAll(() => mariadb.stop());

  /** A database, its capture, and a sink that writes its tables to the database `NAME_copy`. */
  async function scene(name: string, sql: string) {
    await mariadb.query(`CREATE DATABASE ${name}; CREATE DATABASE ${name}_copy; USE ${name}; ${sql}`);
    const client = await mariadb.connect({ database: name });
    const { host, port, user, password } = mariadb;
    const [source, sink] = [`${name}-source`, `${name}-sink`];
    const rowsOf = async (text: string) => (await client.query({ sql: text, rowsAsArray: true }))[0] as unknown[][];
    return {
      source,
      sink,
      query: (text: string) => client.query(text),
      rowsOf,
      capture: (keys: Keys = {}) =>
        worker.configure(source, {
          "connector.class": "MySqlConnector",
          "database.hostname": host,
          "database.port": port,
          "database.user": user,
          "database.password": password,
          "database.include.list": name,
          "topic.prefix": name,
          ...keys,
        }),
      copy: (keys: Keys = {}, offsets?: Parameters<Worker["configure"]>[2]) =>
        worker.configure(
          sink,
          {
            "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
            "connection.url": `jdbc:mariadb://${host}:${port}/${name}_copy`,
            "connection.user": user,
            "connection.password": password,
            "topics.regex": `${name}\\.${name}\\..*`,
            "table.name.format": "${source.table}",
            "insert.mode": "upsert",
            "pk.mode": "record_key",
            "auto.create": true,
            "delete.enabled": true,
            "constraint.handling.mode": "source",
            ...keys,
          },
          offsets,
        ),
      async untilCopied(column: string, values: string[], table = "t"): Promise<void> {
        let found: unknown;
        await until(
          () => `the copy has ${values.join()} instead of ${String(found)}`,
          async () => {
            await worker.api.healthyStatus(sink);
            const rows = rowsOf(`SELECT ${column} FROM ${name}_copy.${table} ORDER BY id`);
            found = await rows.then((all) => all.map(String), String);
            return isDeepStrictEqual(found, values);
          },
        );
      },
      /** Corrects the copy of `t` as the report of `moldau connect verify` suggests. */
      async removeExtraRows(): Promise<void> {
        assert.match((await worker.verify({ source, sink }, `${name}.t`)).output, /\d extra/);
        await client.query(`DELETE FROM ${name}_copy.t WHERE id NOT IN (SELECT id FROM ${name}.t)`);
        const { isEqual, output } = await worker.verify({ source, sink }, `${name}.t`);
        assert.ok(isEqual, output);
      },
      async [Symbol.asyncDispose]() {
        for (const connector of [source, sink]) await worker.api.request("DELETE", `/connectors/${connector}`);
        await client.end();
      },
    };
  }

  /** One topic has the events of all tables, in their order. */
  const oneTopic = (topic: string) => ({
    transforms: "route",
    "transforms.route.type": "RegexRouter",
    "transforms.route.regex": ".*\\..*\\..*",
    "transforms.route.replacement": topic,
  });

  test("a zero date in a column that cannot be null", async () => {
    const sql = "CREATE TABLE t (id int PRIMARY KEY, due date NOT NULL); INSERT INTO t VALUES (1, '0000-00-00')";
    await using db = await scene("zero", sql);
    await assert.rejects(async () => {
      await db.capture();
      await until("the task fails", async () => !(await worker.api.healthyStatus(db.source)));
    }, /zero\.date\.handling\.mode to substitute/);
    await worker.api.call("DELETE", `/connectors/${db.source}`);
    await db.capture({ "zero.date.handling.mode": "substitute" });
    await db.copy();
    await db.untilCopied("due", ["1970-01-01"]);
  });

  test("a cascade and a truncation get delete events", async () => {
    await using db = await scene("repaired", FAMILY);
    await db.capture();
    await db.copy();
    await db.untilCopied("id", ["1", "2", "3"]);
    await db.query("DELETE FROM p WHERE id = 1");
    await db.untilCopied("id", ["2", "3"]);
    await db.query("TRUNCATE t; INSERT INTO t VALUES (4, 2)");
    await db.untilCopied("id", ["4"]);
    await until("no incident is open", async () => (await worker.incidentsOf(db.source)()).length === 0);
  });

  test("without a snapshot, a cascade is repaired in the rows that the topic has", async () => {
    await using db = await scene("partial", FAMILY);
    await db.capture({ "snapshot.mode": "no_data" });
    await db.copy();
    await until("the source has started", async () => (await worker.api.offsets(db.source)).length > 0);
    await db.query("INSERT INTO t VALUES (4, 1), (5, 2)");
    await db.untilCopied("id", ["4", "5"]);
    await db.query("DELETE FROM p WHERE id = 1");
    await db.untilCopied("id", ["5"]);
  });

  test("a cascade that several tasks cannot order", async () => {
    await using db = await scene("unordered", FAMILY);
    await db.capture(CASCADES);
    await db.copy({ "tasks.max": 2 });
    await db.untilCopied("id", ["1", "2", "3"]);
    await db.query("DELETE FROM p WHERE id = 1");
    await remedied("unordered-cascade", worker.incidentsOf(db.sink), async () => {
      await db.capture({ ...CASCADES, ...oneTopic("unordered.unordered.all") });
      await db.copy({ "tasks.max": 1 });
      const { isEqual, output } = await worker.verify(db, "unordered.t");
      assert.ok(isEqual, output);
      await worker.acknowledge(db.sink, "unordered-cascade");
      await db.query("INSERT INTO t VALUES (4, 2); DELETE FROM p WHERE id = 2; INSERT INTO t VALUES (5, 3)");
      await db.untilCopied("id", ["3", "5"]);
    });
  });

  test("a sink that is moved back to before a cascade", async () => {
    await using db = await scene(
      "rewound",
      `CREATE TABLE t (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE);
      INSERT INTO t VALUES (1, NULL), (2, 1), (3, 2), (4, NULL)`,
    );
    // As in a topic of Debezium, no repair follows the cascade.
    await db.capture({
      ...CASCADES,
      transforms: "plain",
      "transforms.plain.type": "io.confluent.connect.transforms.Filter$Value",
      "transforms.plain.filter.condition": "$.source[?(@.snapshot == 'incremental')]",
      "transforms.plain.filter.type": "exclude",
      "transforms.plain.missing.or.null.behavior": "include",
    });
    await db.copy();
    await db.untilCopied("id", ["1", "2", "3", "4"]);
    await db.query("DELETE FROM t WHERE id = 1");
    await db.untilCopied("id", ["4"]);
    await db.copy({}, sinkOffset("rewound.rewound.t", 2));
    await remedied("rewound-cascade", worker.incidentsOf(db.sink), async () => {
      await db.capture(CASCADES);
      await db.removeExtraRows();
      await worker.acknowledge(db.sink, "rewound-cascade");
    });
  });

  test("a table without a key or a read view that changes during its snapshot", async () => {
    await using db = await scene(
      "repeated",
      "CREATE TABLE a (id int PRIMARY KEY); INSERT INTO a VALUES (1); CREATE TABLE t (id int) ENGINE = MyISAM",
    );
    // The snapshot of the first table waits for this lock, after the view has been opened.
    const blocker = await mariadb.connect({ database: "repeated" });
    await blocker.query("SELECT GET_LOCK('snapshot', 0)");
    await db.capture({
      "snapshot.select.statement.overrides": "repeated.a",
      "snapshot.select.statement.overrides.repeated.a": "SELECT * FROM repeated.a WHERE GET_LOCK('snapshot', 600)",
    });
    const waiting = "SELECT 1 FROM information_schema.processlist WHERE state = 'User lock'";
    await until("the snapshot waits", async () => (await db.rowsOf(waiting)).length > 0);
    await db.query("INSERT INTO t VALUES (1)");
    await blocker.end();
    const appending = { "insert.mode": "insert", "pk.mode": "none", "delete.enabled": false };
    await db.copy({ ...appending, "constraint.handling.mode": "target" });
    await remedied("repeated-rows", worker.incidentsOf(db.source), async () => {
      await db.untilCopied("id", ["1", "1"]);
      await db.query("DELETE FROM repeated_copy.t LIMIT 1; INSERT INTO t VALUES (2)");
      await worker.acknowledge(db.source, "repeated-rows");
      await db.untilCopied("id", ["1", "2"]);
    });
  });

  test("a system-versioned table", async () => {
    await using db = await scene(
      "versioned",
      "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE h (id int PRIMARY KEY, n int) WITH SYSTEM VERSIONING",
    );
    await db.capture();
    await db.copy({ "topics.regex": "versioned\\.versioned\\.t" });
    await db.query("INSERT INTO t VALUES (1)");
    await db.untilCopied("id", ["1"]);
    await db.query("INSERT INTO h VALUES (1, 1)");
    await remedied("versioned-table", worker.incidentsOf(db.source), async () => {
      await db.capture({ "table.exclude.list": "versioned.h" });
      await worker.acknowledge(db.source, "versioned-table");
      await db.query("UPDATE h SET n = 2; INSERT INTO t VALUES (2)");
      await db.untilCopied("id", ["1", "2"]);
    });
  });
}
