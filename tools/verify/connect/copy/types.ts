// Columns and values on their way through a copy.
import assert from "node:assert/strict";
import { eventually, until } from "@moldau/e2e-support";
import { database, SCHEMA, type Site, WAIT } from "./site";

export function typeTests(site: Site): void {
  const { copy, incidentsOf, statesOf } = site;

  test("values that a type of the same name would change are copied, while other verifications run", async () => {
    const [bits, times] = [await database(site.postgres, "bits"), await database(site.mariadb, "times")];
    const to = await database(site.postgres, "exact");
    await bits.query("CREATE TABLE flags (id int PRIMARY KEY, v varbit); INSERT INTO flags VALUES (1, '0010')");
    await times.query("CREATE TABLE laps (id int PRIMARY KEY, v time); INSERT INTO laps VALUES (1, '-30:00:01')");
    await Promise.all([bits, times].map(({ url }) => copy(0, url, to.url)));
    await Promise.all([1, 2, 3].map(() => copy(0, bits.url, to.url)));
    assert.deepEqual(await to.query("SELECT concat(flags.v, ' ', laps.v) AS v FROM flags, laps"), [
      { v: "0010 -30:00:01" },
    ]);
  });

  test("columns keep their types through migrations, and a rejected row stops only its table", async () => {
    const [from, to] = [await database(site.postgres, "typed"), await database(site.postgres, "same")];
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

  test("a time keeps its offset, and a table without events is not called equal", async () => {
    const [from, to] = [await database(site.postgres, "clocks"), await database(site.postgres, "zoneless")];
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
    const [from, to] = [await database(site.mariadb, "gauges"), await database(site.mariadb, "dials")];
    const schema = `${SCHEMA}; ALTER TABLE orders ADD f float(7, 3), ADD d double(7, 2), ADD state enum('new')`;
    await to.query(`${schema}, ADD coarse double(7, 1)`);
    await from.query(
      `${schema}, ADD coarse double; INSERT INTO orders (id, f, d, coarse) VALUES (1, 1234.567, 1.14, 0.25)`,
    );
    // Without its source's name, the sink cannot leave a row to a repair.
    const copyPlainly = (status: number) => copy(status, from.url, to.url, "--sink-config", "source.connector=");
    await copyPlainly(0);
    await from.query("INSERT INTO orders (id, f, d) SELECT seq, seq / -7, seq / 7 FROM seq_2_to_99");
    await copyPlainly(0);
    const definition = JSON.stringify(await to.query("SHOW CREATE TABLE orders; USE dials"));
    assert.match(definition, /`f` float\(7,3\).*`d` double\(7,2\).*`coarse` double DEFAULT/);

    const migration = "ALTER TABLE orders MODIFY state enum('new', 'paid')";
    await from.query(`${migration}; UPDATE orders SET state = 'paid' WHERE id = 1`);
    assert.match(await copyPlainly(1), /The table orders rejects .* offset \d+ of .*column 'state'/);
    await to.query(migration);
    await site.api.call("POST", "/connectors/gauges-to-dials-sink/tasks/0/restart");
    await site.api.untilRunning("gauges-to-dials-sink");
    await copyPlainly(0);

    await from.query(`ALTER TABLE tags ADD SYSTEM VERSIONING; SET GLOBAL binlog_row_metadata = FULL;
      INSERT INTO tags VALUES (1); SET GLOBAL binlog_row_metadata = MINIMAL`);
    await until(
      "a table with its history is stale",
      async () => (await statesOf("gauges-to-dials-source")).tags === "STALE",
      WAIT,
    );
    await from.query("INSERT INTO tags VALUES (2)");
    const failure = () => site.api.healthyStatus("gauges-to-dials-source").then(() => undefined, String);
    assert.match(await until("the task fails without the names of columns", failure, WAIT), /tags is system-versioned/);
    for (const side of ["source", "sink"]) await site.api.call("DELETE", `/connectors/gauges-to-dials-${side}`);
  });
}
