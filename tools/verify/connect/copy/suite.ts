// `moldau connect copy` between real databases, the states of tables through migrations, and what capture must not do to its source.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { createAdmin, optionsFromProperties } from "@moldau/client";
import { testSink, type WritingCluster } from "@moldau/connect";
import { jdbcSink } from "@moldau/connectors-jdbc";
import { eventually, freePort, until } from "@moldau/e2e-support";
import { launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless, temporaryFolder } from "../../../support/suites";
import { readTopic } from "../model/life/new-reader";

const SCHEMA = `CREATE TABLE users (id int PRIMARY KEY, login varchar(9) UNIQUE, zip int, note varchar(9) NOT NULL);
  CREATE TABLE orders (id int PRIMARY KEY, owner int, total decimal(6, 2), due date, FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE);
  CREATE TABLE tags (id int PRIMARY KEY)`;
const ROWS = `INSERT INTO users VALUES (1, 'ada', 1234, ''), (2, 'bob', 99999, '');
  INSERT INTO orders VALUES (1, 1, 12.50, '2026-03-04'), (2, 2, 1, NULL)`;
const WAIT = { timeoutMs: 90_000, intervalMs: 300 };

describeUnless(!(findPostgres() && findMysql("mariadb")) && "PostgreSQL or MariaDB is not installed")("copy", () => {
  let cluster: LocalCluster;
  let postgres: PostgresServer;
  let mariadb: MysqlServer;
  let api: ConnectApi;
  let url: string;
  let lake: string;

  beforeAll(async () => {
    const port = await freePort();
    api = new ConnectApi((url = `http://127.0.0.1:${port}`));
    const args = ["--connect-port", String(port), "--registry-port", String(await freePort()), "--sql-port", "0"];
    args.push("--connect-allow", (lake = temporaryFolder("lake")));
    [cluster, postgres, mariadb] = await Promise.all([
      startLocalCluster({ args, config: { "group.initial.rebalance.delay.ms": 0, "log.cleaner.backoff.ms": 500 } }),
      PostgresServer.start(),
      MysqlServer.start("mariadb", ["--binlog-row-metadata=MINIMAL"]),
    ]);
  });
  afterAll(() => Promise.all([cluster.stop("SIGKILL"), postgres.stop(), mariadb.stop()]));

  async function database(server: PostgresServer | MysqlServer, name: string) {
    await server.query(`CREATE DATABASE ${name}`);
    const client =
      server instanceof PostgresServer ? (await server.connect(name)).on("error", () => undefined) : undefined;
    return {
      url: `${client ? "postgresql" : "mariadb"}://${server.user}:${encodeURIComponent(server.password)}@${server.host}:${server.port}/${name}`,
      query: async (sql: string): Promise<unknown> =>
        client ? (await client.query(sql)).rows : server.query(`USE ${name}; ${sql}`),
    };
  }

  const copy = (status: number, ...words: string[]) => moldau(status, "connect", "copy", ...words, "--url", url);

  async function moldau(status: number, ...words: string[]): Promise<string> {
    const program = Program.node([launcher, ...words]);
    assert.equal(await program.ended, status, program.output);
    return program.output;
  }

  async function statesOf(name: string): Promise<Record<string, string>> {
    const status = (await api.healthyStatus(name)) as { tables?: { name: string; state: string }[] } | undefined;
    return Object.fromEntries(status?.tables?.map(({ name, state }) => [name.split(".")[1]!, state]) ?? []);
  }

  async function incidentsOf(prefix: string): Promise<string[]> {
    const admin = createAdmin({ bootstrap: cluster.bootstrap });
    const { workloads } = (await admin.describeWorkloads().finally(() => admin.close()))!;
    return workloads.flatMap(({ name, incidents }) => (name.startsWith(prefix) ? incidents.map(({ key }) => key) : []));
  }

  test("a copy with the source's constraints fills, and repairs itself after migrations", async () => {
    const [from, to] = [await database(postgres, "shop"), await database(postgres, "reports")];
    await to.query(SCHEMA);
    await from.query(`${SCHEMA}; ${ROWS}; CREATE TABLE log (line text); INSERT INTO log VALUES ('a')`);
    assert.match(await copy(1, from.url, `${to.url}x`), /the target cannot be used.*reportsx/);
    assert.match(await copy(1, from.url, to.url), /public\.log .*not copied: It has no key.*Equal: 3 of 4 tables/s);
    await from.query(
      `UPDATE log SET line = 'b'; ALTER TABLE log ADD id serial PRIMARY KEY; DELETE FROM users WHERE id = 2`,
    );
    await from.query(`ALTER TABLE users DROP note, ALTER zip TYPE text USING '0' || zip, ADD tier text DEFAULT 'basic';
      ALTER TABLE users ALTER tier DROP DEFAULT; ALTER TABLE orders RENAME id TO number; ALTER TABLE orders ALTER due TYPE timestamp;
      INSERT INTO users VALUES (3, 'bob'); INSERT INTO orders VALUES (3, 3, 2, '2026-03-04 17:30')`);
    for (const sql of ["id, zip, tier FROM users", "number, due FROM orders", "id, line FROM log"].map(
      (each) => `SELECT ${each} ORDER BY 1`,
    )) {
      const isEqual = async () =>
        (await api.healthyStatus("shop-to-reports-sink")) &&
        isDeepStrictEqual(await to.query(sql).catch(String), await from.query(sql));
      await until(`the copy has the result of ${sql}`, isEqual, WAIT);
    }
    assert.match(await copy(0, from.url, to.url), /Equal: 4 of 4 tables/);
    assert.deepEqual(await incidentsOf("shop"), []);
  });

  test("a copy keeps the format of release 0.5, and the effect of the keys that it is given", async () => {
    const [from, to] = [await database(postgres, "plain"), await database(postgres, "former")];
    await from.query(`${SCHEMA}; ${ROWS}`);
    const configOf = (name: string) => api.call("GET", `/connectors/${name}/config`);
    const json = "org.apache.kafka.connect.json.JsonConverter";
    assert.match(await copy(0, from.url, to.url), /--format avro is smaller/);
    for (const side of ["source", "sink"])
      expect(await configOf(`plain-to-former-${side}`)).toMatchObject({
        "key.converter": json,
        "value.converter": json,
      });
    assert.doesNotMatch(await copy(0, from.url, to.url, "--no-wait"), /avro/);
    await moldau(0, "capture", "remove", "plain-to-former", "--url", url);

    const keys = ["name=brief", "topic.creation.default.retention.ms=60000"].flatMap((key) => ["--source-config", key]);
    assert.match(await copy(0, from.url, to.url, ...keys, "--no-wait"), /retention\.ms, the source is not a capture/);
    await copy(0, from.url, to.url, ...keys, "--no-wait");
    for (const name of ["brief", "plain-to-former-sink"]) await api.call("DELETE", `/connectors/${name}`);
  });

  test.each([["producer"], ["producer", "consumer", "admin"]].map((clients) => ({ clients })))(
    "a copy runs with the ACLs that sufficed in release 0.5, for $clients",
    async ({ clients }) => {
      const [from, to] = [
        await database(postgres, `narrow${clients.length}`),
        await database(postgres, `granted${clients.length}`),
      ];
      await from.query(`${SCHEMA}; ${ROWS}`);
      const secured = await startLocalCluster({ args: ["--secure", "--connect-port", "0", "--no-sql", "--no-rest"] });
      try {
        const properties = join(secured.data, "security/admin/client.properties");
        const asAdmin = ["--bootstrap", secured.bootstrap.join(), "--command-config", properties];
        await using admin = createAdmin({
          ...(await optionsFromProperties(readFileSync(properties, "utf8"))),
          bootstrap: secured.bootstrap,
        });
        await admin.alterUserScramCredentials([
          { user: "copier", mechanism: "SCRAM-SHA-512", password: "copier-secret" },
        ]);
        const rule = {
          principal: "User:copier",
          host: "*",
          permission: "allow",
          resourceType: "topic",
          patternType: "prefixed",
        } as const;
        await admin.createAcls(
          (["create", "read", "write"] as const).map((operation) => ({
            ...rule,
            operation,
            resourceName: `own${clients.length}.`,
          })),
        );
        const login = `override.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="copier" password="copier-secret";`;
        const words = [
          from.url,
          to.url,
          "--name",
          `own${clients.length}`,
          ...clients.flatMap((client) => ["--source-config", `${client}.${login}`]),
          "--url",
          await secured.serviceUrl("connect"),
        ];
        assert.match(await moldau(0, ...asAdmin, "connect", "copy", ...words), /Equal: 3 of 3 tables/);
        const logs = readdirSync(join(secured.data, "log")).map((name) =>
          readFileSync(join(secured.data, "log", name), "utf8"),
        );
        assert.match(logs.join(""), /may not use the topic own\d-commits/);
      } finally {
        await secured.stop("SIGKILL");
      }
    },
  );

  test("partitions that leave between two reviews are repaired, and one that stays attached in the copy is an incident", async () => {
    const [from, to] = [await database(postgres, "parts"), await database(postgres, "whole")];
    const schema = (name: string) => `CREATE TABLE ${name} (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE ${name}_1 PARTITION OF ${name} FOR VALUES FROM (0) TO (10)`;
    const names = ["returns", "passes", "stays"];
    await to.query(schema("stays"));
    for (const name of names) await from.query(`${schema(name)}; INSERT INTO ${name} VALUES (1), (2)`);
    await copy(0, from.url, to.url);
    await from.query(`ALTER TABLE returns DETACH PARTITION returns_1; UPDATE returns_1 SET id = 3 WHERE id = 1;
      ALTER TABLE returns ATTACH PARTITION returns_1 FOR VALUES FROM (0) TO (10);
      CREATE TABLE passes_2 PARTITION OF passes DEFAULT; INSERT INTO passes VALUES (3), (11); DROP TABLE passes_2;
      ALTER TABLE stays DETACH PARTITION stays_1`);
    for (const sql of ["returns", "passes"].map((name) => `SELECT id FROM ${name} ORDER BY 1`))
      await until(sql, async () => isDeepStrictEqual(await to.query(sql), await from.query(sql)), WAIT);
    const expected = ["attached-partition:public.stays_1"];
    await until("the incident", async () => isDeepStrictEqual(await incidentsOf("parts"), expected), WAIT);
    await to.query("ALTER TABLE stays DETACH PARTITION stays_1");
    await api.call("POST", "/connectors/parts-to-whole-source/snapshot", { tables: ["public.stays_1"] });
    await until("its rows", async () => ((await to.query("SELECT FROM stays_1")) as []).length > 0, WAIT);
    assert.match(await copy(0, from.url, to.url), /Equal: 4 of 4 tables/);
  });

  test("cascades and statements of MariaDB reach a copy in PostgreSQL that has no foreign keys", async () => {
    const [from, to] = [await database(mariadb, "store"), await database(postgres, "lake")];
    await from.query(`${SCHEMA}; ${ROWS}`);
    assert.doesNotMatch(await copy(0, from.url, to.url), /warning/);
    assert.deepEqual(await to.query("SELECT id FROM tags"), []);
    await from.query(`DELETE FROM users WHERE id = 2; ALTER TABLE orders ADD note int DEFAULT 7; INSERT INTO tags VALUES (1), (2);
      SET binlog_format = STATEMENT; DELETE FROM tags WHERE id = 1; INSERT INTO tags VALUES (3); SET binlog_format = ROW`);
    const isRepaired = async () =>
      (await api.healthyStatus("store-to-lake-sink")) &&
      isDeepStrictEqual(await to.query("SELECT id FROM tags ORDER BY 1").catch(String), [{ id: 2 }, { id: 3 }]);
    await until("the statements are repaired", isRepaired, WAIT);
    assert.match(await copy(0, from.url, to.url), /store\.orders +1 +equal/);
    assert.deepEqual(await incidentsOf("store"), []);
  });

  test("values that a type of the same name would change are copied, while other verifications run", async () => {
    const [bits, times] = [await database(postgres, "bits"), await database(mariadb, "times")];
    const to = await database(postgres, "exact");
    await bits.query("CREATE TABLE flags (id int PRIMARY KEY, v varbit); INSERT INTO flags VALUES (1, '0010')");
    await times.query("CREATE TABLE laps (id int PRIMARY KEY, v time); INSERT INTO laps VALUES (1, '-30:00:01')");
    await Promise.all([bits, times].map(({ url }) => copy(0, url, to.url)));
    await Promise.all([1, 2, 3].map(() => copy(0, bits.url, to.url)));
    assert.deepEqual(await to.query("SELECT concat(flags.v, ' ', laps.v) AS v FROM flags, laps"), [
      { v: "0010 -30:00:01" },
    ]);
  });

  test("columns keep their types through migrations, and a rejected row stops only its table", async () => {
    const [from, to] = [await database(postgres, "typed"), await database(postgres, "same")];
    await from.query(`CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TYPE address AS (street text, zip int);
      CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE TABLE others (id int PRIMARY KEY, home address);
      CREATE TABLE things (code varchar(4) PRIMARY KEY, tags jsonb, items jsonb[], open int4multirange, place point, host inet,
        price numeric(6, 2), pad char(3), at timestamptz(3), flags bit(3), feeling mood, moods mood[], mail citext, pairs hstore);
      INSERT INTO things VALUES ('a', '{"vip": true}', ARRAY['{"sku": 7}'::jsonb], '{[9,12)}', '(1,2)', '::1',
        1.5, 'x', now(), '010', 'sad', '{glad}', 'Ada@x', 'a=>b');
      INSERT INTO others VALUES (1, ('Main', 5))`);
    const types =
      "SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'things'::regclass ORDER BY attnum";
    const queries = [
      types,
      "SELECT t::text FROM things t ORDER BY feeling, code",
      "SELECT home::text FROM others ORDER BY id",
    ];
    const expectSame = () =>
      eventually(async () => {
        for (const sql of queries) assert.deepEqual(await to.query(sql), await from.query(sql));
      }, WAIT);
    await copy(0, from.url, to.url);
    await expectSame();
    await from.query("ALTER TYPE mood ADD VALUE 'calm' BEFORE 'glad'");
    await from.query(`ALTER TABLE things ALTER code TYPE varchar(9), ALTER price TYPE numeric(9, 3), ALTER host TYPE text,
        ALTER flags TYPE bit(5) USING flags::bit(5), ADD extra jsonb DEFAULT '{}';
      INSERT INTO things (code, host, price, flags, feeling) VALUES ('longer', 'none', 123456.789, '10101', 'calm'), ('b', NULL, 1, NULL, 'glad')`);
    await expectSame();

    await to.query("ALTER TABLE others ADD CONSTRAINT small CHECK (id < 2)");
    await from.query("INSERT INTO others VALUES (2); UPDATE things SET price = 7");
    assert.match(await copy(1, from.url, to.url), /public\.others .*check constraint "small".*Equal: 1 of 2 tables/s);
    await to.query("ALTER TABLE others DROP CONSTRAINT small");
    await expectSame();
    await until("the incident is resolved", async () => (await incidentsOf("typed")).length === 0, WAIT);
  });

  test.each(["postgresql", "mariadb"])("Parquet files give the tables of %s with the manual's query", async (kind) => {
    const from = await database(kind === "mariadb" ? mariadb : postgres, `parquet_${kind}`);
    const folder = join(lake, kind);
    await from.query(`${SCHEMA}; ${ROWS}`);
    await copy(0, from.url, pathToFileURL(folder).href, "--no-wait");
    await until("the first file", () => existsSync(folder), WAIT);
    await from.query(
      "DELETE FROM users WHERE id = 2; UPDATE orders SET total = 3.25; ALTER TABLE orders ADD note int DEFAULT 7",
    );
    const manual = readFileSync(join(__dirname, "../../../../docs/connect/copies.md"), "utf8");
    const query = /```sql\n(SELECT \* EXCLUDE[^`]+)/
      .exec(manual)![1]!
      .replace("/srv/lake/public", join(folder, kind === "mariadb" ? "parquet_mariadb" : "public"));
    const duckdb = await (await DuckDBInstance.create()).connect();
    await eventually(async () => {
      const rows = await duckdb.runAndReadAll(`SELECT concat_ws(' ', id, total, due, note) FROM (${query})`);
      assert.deepEqual(rows.getRows(), [["1 3.25 2026-03-04 7"]]);
    }, WAIT).finally(() => duckdb.closeSync());
    assert.match(await copy(0, from.url, pathToFileURL(folder).href), /Equal: 3 of 3 tables/);
  });

  test.each(["postgresql", "mariadb"])(
    "a sink that has moved to another cluster fences the former one in %s",
    async (kind) => {
      const server = kind === "mariadb" ? mariadb : postgres;
      const to = await database(server, `fenced_${kind}`);
      const config = {
        "connection.url": `jdbc:${kind}://${server.host}:${server.port}/fenced_${kind}`,
        "connection.user": server.user,
        "connection.password": server.password,
        ...{ "insert.mode": "upsert", "pk.mode": "record_value", "pk.fields": "id", "table.name.format": "t" },
        ...{ "auto.create": true, "constraint.handling.mode": "source" },
      };
      const sinkAt = (writer: WritingCluster) =>
        testSink(
          { ...jdbcSink, start: (context) => jdbcSink.start({ ...context, writingCluster: async () => writer }) },
          { config },
        );
      const primary = { clusterId: "a", sinceMs: 0, replaces: [] as string[] };
      const [a, b] = [await sinkAt(primary), await sinkAt({ clusterId: "b", sinceMs: 1, replaces: ["a"] })];
      const write = (sink: typeof a, id: number) => sink.put([{ value: { id } }]);
      await write(a, 1);
      await write(b, 2);
      // The second attempt has a new connection.
      for (const id of [3, 4]) await assert.rejects(write(a, id), /The cluster b has taken this connector over/);
      Object.assign(primary, { sinceMs: 2, replaces: ["b"] });
      await write(a, 5);
      await assert.rejects(write(b, 6), /The cluster a has taken/);
      await Promise.all([a.close(), b.close()]);
      assert.match(JSON.stringify(await to.query("SELECT sum(id) AS total FROM t")), /"total":"?8\b/);
    },
  );

  test("a time keeps its offset, and a table without events is not called equal", async () => {
    const [from, to] = [await database(postgres, "clocks"), await database(postgres, "zoneless")];
    await from.query(`CREATE TABLE alarms (at timetz PRIMARY KEY); INSERT INTO alarms VALUES ('12:00+01'), ('11:00+00');
      CREATE UNLOGGED TABLE cache (id int PRIMARY KEY); INSERT INTO cache VALUES (1)`);
    const output = await copy(1, from.url, to.url);
    assert.match(output, /public\.cache .*not copied: It is unlogged.*Equal: 1 of 2 tables/s);
    assert.deepEqual(await to.query("SELECT at::text FROM alarms ORDER BY 1"), [
      { at: "11:00:00+00" },
      { at: "12:00:00+01" },
    ]);
    await from.query("DROP TABLE cache");
    await to.query("UPDATE alarms SET at = '13:00+02' WHERE at = '12:00+01'");
    assert.match(await copy(1, from.url, to.url), /public\.alarms .*1 missing, 1 extra/);
  });

  test("a copy keeps FLOAT(M,D) unless it would round, and names the table that rejects a kept record", async () => {
    const [from, to] = [await database(mariadb, "gauges"), await database(mariadb, "dials")];
    const schema = `${SCHEMA}; ALTER TABLE orders ADD f float(7, 3), ADD d double(7, 2), ADD state enum('new')`;
    await to.query(`${schema}, ADD coarse double(7, 1)`);
    await from.query(
      `${schema}, ADD coarse double; INSERT INTO orders (id, f, d, coarse) VALUES (1, 1234.567, 1.14, 0.25)`,
    );
    await copy(0, from.url, to.url);
    await from.query("INSERT INTO orders (id, f, d) SELECT seq, seq / -7, seq / 7 FROM seq_2_to_99");
    await copy(0, from.url, to.url);
    const definition = JSON.stringify(await to.query("SHOW CREATE TABLE orders; USE dials"));
    assert.match(definition, /`f` float\(7,3\).*`d` double\(7,2\).*`coarse` double DEFAULT/);

    const migration = "ALTER TABLE orders MODIFY state enum('new', 'paid')";
    await from.query(`${migration}; UPDATE orders SET state = 'paid' WHERE id = 1`);
    assert.match(await copy(1, from.url, to.url), /The table orders rejects .* offset \d+ of .*column 'state'/);
    await to.query(migration);
    await api.call("POST", "/connectors/gauges-to-dials-sink/tasks/0/restart");
    await api.untilRunning("gauges-to-dials-sink");
    await copy(0, from.url, to.url);

    await from.query(`ALTER TABLE tags ADD SYSTEM VERSIONING; SET GLOBAL binlog_row_metadata = FULL;
      INSERT INTO tags VALUES (1); SET GLOBAL binlog_row_metadata = MINIMAL`);
    await until(
      "a table with its history is stale",
      async () => (await statesOf("gauges-to-dials-source")).tags === "STALE",
      WAIT,
    );
    await from.query("INSERT INTO tags VALUES (2)");
    const failure = () => api.healthyStatus("gauges-to-dials-source").then(() => undefined, String);
    assert.match(await until("the task fails without the names of columns", failure, WAIT), /tags is system-versioned/);
    for (const side of ["source", "sink"]) await api.call("DELETE", `/connectors/gauges-to-dials-${side}`);
  });

  test("a cascade compares text as the source does", async () => {
    const from = await database(mariadb, "codes");
    const targets = [await database(postgres, "exact_codes"), await database(mariadb, "loose_codes")];
    await from.query(`CREATE TABLE codes (exact char(1) COLLATE utf8mb4_bin PRIMARY KEY, loose char(1) UNIQUE);
      CREATE TABLE uses (id int PRIMARY KEY, exact char(1) COLLATE utf8mb4_bin REFERENCES codes (exact) ON DELETE CASCADE, loose char(1) REFERENCES codes (loose) ON DELETE CASCADE);
      INSERT INTO codes VALUES ('a', 'x'), ('A', 'y'); INSERT INTO uses VALUES (1, 'a', NULL), (2, 'A', NULL), (3, NULL, 'X')`);
    await Promise.all(targets.map(({ url }) => copy(0, from.url, url)));
    await from.query("DELETE FROM codes WHERE exact = 'a'");
    for (const { url } of targets) assert.match(await copy(0, from.url, url), /codes\.uses +1 +equal/);
  });

  test("a rewind to before a cascade is an incident, unless it repeats the whole topic", async () => {
    const [from, to, sink] = [await database(mariadb, "tree"), await database(mariadb, "twin"), "tree-to-twin-sink"];
    await from.query(`CREATE TABLE nodes (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES nodes (id) ON DELETE CASCADE);
      INSERT INTO nodes VALUES (1, NULL), (2, 1), (3, 2), (4, NULL)`);
    // A capture's topic has the deletes that the cascade has made.
    const copyPlainly = (status: number) => copy(status, from.url, to.url, "--source-config", "capture=false");
    await copyPlainly(0);
    await from.query("DELETE FROM nodes WHERE id = 1");
    await copyPlainly(0);
    const rewindTo = async (offset: number): Promise<void> => {
      await api.stop(sink);
      const offsets = (await api.offsets(sink)).map(({ partition }) => ({
        partition,
        offset: { kafka_offset: offset },
      }));
      await api.call("PATCH", `/connectors/${sink}/offsets`, { offsets });
      await api.call("PUT", `/connectors/${sink}/resume`);
      await api.untilRunning(sink);
    };
    await rewindTo(0);
    await copyPlainly(0);
    assert.deepEqual(await incidentsOf("tree"), []);
    await rewindTo(2);
    assert.match(await copyPlainly(1), /1 extra/);
    assert.deepEqual(await incidentsOf("tree"), ["rewound-cascade:nodes"]);
  });

  test("a snapshot does not wait for an application's locks", async () => {
    const application = await mariadb.connect({ database: "store" });
    const copied = await postgres.connect("lake");
    await copied.query("DELETE FROM tags");
    await application.query("BEGIN; SELECT * FROM tags WHERE id = 3 FOR UPDATE");
    await api.call("POST", "/connectors/store-to-lake-source/snapshot", { tables: ["store.tags"] });
    await until("the rows are read", async () => (await copied.query("SELECT FROM tags")).rowCount === 2, WAIT);
    await Promise.all([application.end(), copied.end()]);
  });

  test("with Avro, only the migration that has changed rows is an incident", async () => {
    const from = await database(postgres, "app");
    await from.query(`${SCHEMA}; ${ROWS}`);
    await api.put("app", {
      "connector.class": "PostgresConnector",
      "database.hostname": postgres.host,
      "database.port": postgres.port,
      "database.user": postgres.user,
      "database.password": postgres.password,
      "database.dbname": "app",
      "topic.prefix": "app",
      "status.update.interval.ms": 300,
      "key.converter": "AvroConverter",
      "value.converter": "AvroConverter",
      "incompatible.schema.handling.mode": "relax",
    });
    const untilUsersAre = (users: string) =>
      until(
        `users is ${users}`,
        async () => isDeepStrictEqual(await statesOf("app"), { users, orders: "IN_SYNC", tags: "IN_SYNC" }),
        WAIT,
      );
    await untilUsersAre("IN_SYNC");
    await from.query(`ALTER TABLE orders ALTER id TYPE bigint, ALTER total TYPE numeric(9, 3), ALTER due TYPE timestamp, ALTER owner SET NOT NULL;
      INSERT INTO orders VALUES (3, 1); ALTER TABLE tags RENAME id TO name; ALTER TABLE users ALTER zip TYPE bigint USING zip + 1`);
    await untilUsersAre("STALE");
    assert.deepEqual(await incidentsOf("app"), ["stale-rows:public.users"]);
    await api.call("POST", "/connectors/app/snapshot", { tables: ["public.users"] });
    await untilUsersAre("IN_SYNC");
    await until("the incident is resolved", async () => (await incidentsOf("app")).length === 0, WAIT);

    // The snapshot's events remain, so the comparison does not need the deleted ones.
    const admin = createAdmin({ bootstrap: cluster.bootstrap });
    await admin
      .deleteRecords([{ topic: "app.public.users", partition: 0, beforeOffset: 1 }])
      .finally(() => admin.close());
    for (const [sql, incidents] of [
      ["ALTER TABLE users ALTER zip TYPE numeric(9); CREATE TABLE log (line text)", ["rejected-updates"]],
      ["DROP TABLE log", []],
    ] as const) {
      await from.query(sql);
      await api.call("POST", "/connectors/app/tasks/0/restart");
      await until(
        `the incidents are [${incidents.join()}]`,
        async () => isDeepStrictEqual(await incidentsOf("app"), incidents),
        WAIT,
      );
    }
    await untilUsersAre("IN_SYNC");

    await from.query(`CREATE TABLE notes (id int PRIMARY KEY, lsn pg_lsn GENERATED ALWAYS AS ('0/0'::pg_lsn + id) STORED);
      CREATE TABLE marks (id int PRIMARY KEY, lsn pg_lsn); INSERT INTO notes VALUES (1); INSERT INTO marks VALUES (1, '0/1')`);
    await until("a column without a mapping is an incident", async () => (await incidentsOf("app")).length > 0, WAIT);
    assert.deepEqual(await incidentsOf("app"), ["omitted-columns:public.marks"]);
  });

  test("a capture is created, changed, declared in SQL and removed", async () => {
    const from = await database(postgres, "store_front");
    await from.query(`${SCHEMA}; ${ROWS}; ALTER TABLE users ADD "größe in cm" int`);
    const capture = (status: number, ...words: string[]) => moldau(status, "capture", ...words, "--url", url);
    const sql = async (text: string) => moldau(0, "sql", "--server", await cluster.serviceUrl("sql"), "-e", text);
    assert.match(await capture(0, "create", "front", from.url, "--table", "orders"), /public\.orders +in sync/);
    assert.match(await capture(1, "create", "front", from.url), /exists with another table\.include\.list/);
    assert.match(await capture(1, "alter", "front", "-c", "skipped.operations=d"), /would not equal its table/);
    const shortened = ["-c", "topic.creation.default.delete.retention.ms=86400000"];
    assert.match(
      await capture(0, "alter", "front", "--all-tables", ...shortened),
      /warning: A sink .* misses deletes.*public\.users +in sync/s,
    );
    assert.match(await capture(0, "show", "front"), /Slot:? +moldau_front.*Format:? +Avro/s);
    await capture(0, "restart", "front");
    assert.match(await sql("CREATE TABLES FROM CAPTURE front;"), /Declared the tables ORDERS, TAGS, USERS/);
    await from.query("TRUNCATE orders; ALTER TABLE users ADD tier int NOT NULL DEFAULT 7");
    const hasRepaired = async () =>
      /\b14\b/.test(
        await sql("CREATE OR REPLACE TABLES FROM CAPTURE front; SELECT SUM(tier) FROM users;").catch(String),
      );
    await until("the older rows have the default", hasRepaired, WAIT);
    await from.query("INSERT INTO orders (id, total) VALUES (5, 'NaN'); INSERT INTO tags VALUES (77)");
    await until("a bad row makes its table stale", async () => (await statesOf("front")).orders === "STALE", WAIT);
    await until("the other tables go on", async () => /77/.test(await sql("SELECT id FROM tags;")), WAIT);
    assert.deepEqual(await incidentsOf("front"), ["stale-rows:public.orders"]);
    await from.query("UPDATE orders SET total = 1");
    await capture(0, "restart", "front");
    await until("the incident ends", async () => (await incidentsOf("front")).length === 0, WAIT);
    assert.match(
      await capture(0, "remove", "front"),
      /replication slot moldau_front, the publication moldau_front.* 4 topics/,
    );
    assert.match(await capture(1, "show", "front"), /there is no capture front/);
  });

  test("an idle table returns with its key, and tables that share a topic are not called equal", async () => {
    const [from, to] = [await database(postgres, "keyed"), await database(postgres, "rekeyed")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2);
      CREATE TABLE заказы (id int PRIMARY KEY); CREATE TABLE товары (id int PRIMARY KEY)`);
    assert.match(await copy(1, from.url, to.url), /stale: .* share the topic.*Equal: 1 of 3 tables/s);
    await from.query("ALTER TABLE t DROP CONSTRAINT t_pkey, REPLICA IDENTITY FULL; DELETE FROM t WHERE id = 1");
    await until("it is left out", async () => (await statesOf("keyed-to-rekeyed-source")).t === "SKIPPED", WAIT);
    await from.query("ALTER TABLE t ADD PRIMARY KEY (id)");
    await until("it is repaired", async () => isDeepStrictEqual(await to.query("SELECT id FROM t"), [{ id: 2 }]), WAIT);
    await moldau(0, "capture", "remove", "keyed-to-rekeyed", "--url", url);
  });

  test("a copy keeps names that Avro rejects, and a sink that is far behind deletes with tombstones alone", async () => {
    const [from, to] = [await database(postgres, "odd"), await database(postgres, "even")];
    await from.query(`CREATE TABLE "a-b" ("é 1" int PRIMARY KEY); INSERT INTO "a-b" VALUES (1), (2), (3)`);
    await copy(0, from.url, to.url, "--format", "avro");
    await api.stop("odd-to-even-sink");
    const [admin, name] = [createAdmin({ bootstrap: cluster.bootstrap }), "odd-to-even.public.a-b"];
    try {
      const retentionMs = async () => Number((await admin.topicConfigValues([name], "delete.retention.ms")).get(name));
      assert.ok((await retentionMs()) > 10 * 365 * 86_400_000, "a sink can be paused for longer than tombstones last");
      const eager = { "min.compaction.lag.ms": "0", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
      await admin.alterConfigs({ type: "topic", name }, { ...eager, "delete.retention.ms": "0" });
      await until("the capture keeps its tombstones again", async () => (await retentionMs()) > 0, WAIT);
      await from.query(`DELETE FROM "a-b" WHERE "é 1" = 2`);
      const offsets = async () =>
        (await readTopic({ bootstrap: cluster.bootstrap, admin }, name)).map(({ offset }) => offset);
      // The first round removes the delete event, and the second would remove an expired tombstone.
      for (let round = 0; round < 2; round++) {
        const last = round === 0 ? 3 : (await offsets()).at(-1)!;
        const isCompacted = async () => {
          await from.query(`UPDATE "a-b" SET "é 1" = 3 WHERE "é 1" = 3`);
          const left = await offsets();
          return left.at(-1)! > last && !left.includes(last);
        };
        await until(`offset ${last} is gone`, isCompacted, WAIT);
      }
    } finally {
      await admin.close();
    }
    await api.call("PUT", "/connectors/odd-to-even-sink/resume");
    await api.untilRunning("odd-to-even-sink");
    assert.match(await copy(0, from.url, to.url), /public\.a-b +2 +equal/);
    assert.deepEqual(await to.query(`SELECT * FROM "a-b" ORDER BY 1`), [{ "é 1": 1 }, { "é 1": 3 }]);
    assert.match(await moldau(0, "capture", "remove", "odd-to-even", "--url", url), /the connector odd-to-even-sink/);
  });

  test("paused connectors let their databases shut down", async () => {
    for (const name of ["shop-to-reports-source", "store-to-lake-source"]) {
      await api.call("PUT", `/connectors/${name}/pause`);
      await until("the task pauses", async () => (await api.healthyStatus(name))?.tasks[0]?.state === "PAUSED", WAIT);
    }
    const shop = await postgres.connect("shop");
    await shop
      .query("INSERT INTO log SELECT repeat('x', 1000) FROM generate_series(1, 20000)")
      .finally(() => shop.end());
    await mariadb.query(
      "USE store; CREATE TABLE filler (id int PRIMARY KEY, line text) SELECT seq AS id, repeat('x', 1000) AS line FROM seq_1_to_20000",
    );
    await Promise.all([postgres.shutDown(), mariadb.shutDown()]);
  });
});
