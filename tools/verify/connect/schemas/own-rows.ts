// The rows that applications keep in a copy's tables, or in tables that refer to them.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { eventually, openIncidents, until } from "@moldau/e2e-support";
import { moldau, type Site, WAIT } from "../copy/site";
import { type Place, place, remove, untilEqual } from "./places";

const untilRows = (at: Place, sql: string, rows: unknown) =>
  eventually(async () => assert.deepEqual(await at.select(sql), rows), WAIT);

export function ownRowTests(site: Site): void {
  const resync = (status: number, name: string, table: string) =>
    moldau(status, "capture", "resync", name, table, "--url", site.url);

  test("in PostgreSQL, no row of an application is cut, deleted by a cascade, or removed unsaved", async () => {
    const [from, to] = [await place(site.postgres, "own"), await place(site.postgres, "own_copy")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1);
      CREATE TABLE p (id int PRIMARY KEY, f float8); INSERT INTO p VALUES (1, '-0')`);
    await to.query(`CREATE TABLE p (id int PRIMARY KEY, f float8) PARTITION BY RANGE (id); CREATE TABLE p1 PARTITION OF p DEFAULT;
      CREATE TABLE notes (id int REFERENCES p1 ON DELETE CASCADE)`);
    await site.copy(0, from.url, to.url, "--name", "own");
    await to.query("INSERT INTO t VALUES (-1, 123456); INSERT INTO p VALUES (-1, 7); INSERT INTO notes VALUES (1)");
    await from.query("ALTER TABLE t ALTER v TYPE varchar(3); INSERT INTO t VALUES (2, 'abc')");

    await resync(0, "own", "public.p");
    assert.deepEqual(await to.select("SELECT id, f::text FROM notes FULL JOIN p USING (id) WHERE notes.id = 1"), [
      { id: 1, f: "-0" },
    ]);
    assert.deepEqual(await to.select("SELECT row_data FROM moldau_removed_rows"), [{ row_data: { id: -1, f: 7 } }]);
    await to.query("UPDATE p SET f = 0");
    const verify = ["connect", "verify", "own-source", "public.p", "--sink", "own-sink", "--url", site.url];
    assert.match(await moldau(1, ...verify), /1 different/);
    await to.query(`CREATE TRIGGER audit BEFORE UPDATE ON p1 FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
      ALTER TABLE p1 ENABLE ALWAYS TRIGGER audit`);
    assert.match(await resync(1, "own", "public.p"), /would set off the trigger audit/);

    await untilRows(to, "SELECT v FROM t ORDER BY id", [{ v: "1" }, { v: "abc" }]);
    const [saved] = (await to.select("SELECT tablename FROM pg_tables WHERE tablename ~ 'rebuild_saved'")) as [
      { tablename: string },
    ];
    assert.deepEqual(await to.select(`SELECT * FROM ${saved.tablename}`), [{ id: -1, v: 123456 }]);
    await remove(site, "own");
  });

  /** Returns the table that the incident names. */
  async function untilUnconverted(name: string): Promise<string> {
    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    const find = async () => (await openIncidents(admin, `${name}-sink`)()).find(({ id }) => id === "unconverted-rows");
    await until("the saved rows have an incident", async () => (await find()) !== undefined, WAIT);
    return /table (\S+)\./.exec((await find())!.message)![1]!;
  }

  for (const kind of ["postgres", "mariadb"] as const)
    test(`in ${kind}, values that a new key, a new column or a narrower type replaces are saved`, async () => {
      const name = `lost${kind}`;
      const [from, to] = [await place(site.postgres, name), await place(site[kind], `${name}_copy`)];
      for (const table of ["k", "c", "r"])
        await from.query(
          `CREATE TABLE ${table} (id int PRIMARY KEY, v timestamp); INSERT INTO ${table} VALUES (1, now()), (2, now())`,
        );
      await site.copy(0, from.url, to.url, "--name", name);
      for (const table of ["k", "c"])
        await to.query(`ALTER TABLE ${table} ADD note text; UPDATE ${table} SET note = 'of ${table}' WHERE id = 1`);
      await to.query("INSERT INTO r VALUES (-1, '2026-01-02 03:04:05'), (-2, NULL)");
      await from.query(`ALTER TABLE k ALTER id TYPE uuid USING md5(id::text)::uuid;
        ALTER TABLE c ADD note text; UPDATE c SET note = 'new'; ALTER TABLE r ALTER v TYPE date`);

      await untilRows(to, "SELECT note FROM c", [{ note: "new" }, { note: "new" }]);
      await untilRows(to, "SELECT note FROM k WHERE length(concat(id)) = 36", [{ note: null }, { note: null }]);
      const saved = await untilUnconverted(name);
      assert.deepEqual(await to.select(`SELECT id FROM ${saved} WHERE v = '2026-01-02 03:04:05' OR id <> -1`), [
        { id: -1 },
      ]);
      const removed = (await to.select("SELECT concat(row_data) AS text FROM moldau_removed_rows")) as {
        text: string;
      }[];
      assert.deepEqual(removed.map(({ text }) => (JSON.parse(text) as { note: string }).note).sort(), ["of c", "of k"]);
      const expected = ["removed-rows:public.c", "removed-rows:public.k", "unconverted-rows:public.r"];
      await eventually(async () => assert.deepEqual((await site.incidentsOf(name)).sort(), expected), WAIT);
      await remove(site, name);
    });

  for (const kind of ["postgres", "mariadb"] as const)
    test(`in ${kind}, a key with other columns saves the values of applications once, and no others`, async () => {
      const name = `keyed${kind}`;
      const [from, to] = [await place(site.postgres, name), await place(site[kind], `${name}_copy`)];
      const rename = () => "RENAME id TO number";
      const replace = (table: string) => `DROP CONSTRAINT ${table}_pkey, ADD PRIMARY KEY (code)`;
      // In an idle table, the deletes of the former key are the first events after the migration.
      const migrations = {
        renamed_idle: rename,
        renamed_busy: rename,
        replaced_idle: replace,
        replaced_busy: replace,
        plain_idle: rename,
        plain_busy: rename,
      };
      const tables = Object.keys(migrations);
      const annotated = tables.filter((table) => !table.startsWith("plain")).sort();
      for (const table of tables)
        await from.query(`CREATE TABLE ${table} (id int PRIMARY KEY, code int NOT NULL);
          INSERT INTO ${table} VALUES (1, 11), (2, 12)`);
      await site.copy(0, from.url, to.url, "--name", name);
      for (const table of annotated)
        await to.query(`ALTER TABLE ${table} ADD note text; UPDATE ${table} SET note = '${table}' WHERE id = 1`);
      for (const [table, migration] of Object.entries(migrations)) {
        const write = table.endsWith("busy") ? `INSERT INTO ${table} VALUES (3, 13)` : "";
        await from.query(`ALTER TABLE ${table} ${migration(table)}; ${write}`);
      }

      for (const table of annotated) await untilRows(to, `SELECT note FROM ${table} WHERE code = 11`, [{ note: null }]);
      for (const table of ["plain_idle", "plain_busy"])
        await untilEqual(from, to, `SELECT number, code FROM ${table} ORDER BY code`);
      assert.match(await site.copy(0, from.url, to.url, "--name", name), /Equal: 6 of 6 tables/);
      const removed = (await to.select("SELECT concat(row_data) AS text FROM moldau_removed_rows")) as {
        text: string;
      }[];
      assert.deepEqual(removed.map(({ text }) => (JSON.parse(text) as { note: string }).note).sort(), annotated);
      const expected = annotated.map((table) => `removed-rows:public.${table}`);
      await eventually(async () => assert.deepEqual((await site.incidentsOf(name)).sort(), expected), WAIT);
      await remove(site, name);
    });

  test("saved rows get their incident although the worker's session is killed just after the swap", async () => {
    const [from, to] = [await place(site.postgres, "killed"), await place(site.postgres, "killed_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 5)");
    await site.copy(0, from.url, to.url, "--name", "killed");
    await to.query(`INSERT INTO t VALUES (-1, 9); CREATE SEQUENCE kills;
      CREATE FUNCTION kill_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF NEW.connector LIKE '%columns' AND EXISTS (SELECT FROM pg_tables WHERE tablename ~ 'rebuild_saved') THEN
          IF nextval('kills') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()); END IF;
        END IF;
        RETURN NEW;
      END $$;
      CREATE TRIGGER kill_once BEFORE INSERT ON moldau_copies FOR EACH ROW EXECUTE FUNCTION kill_once()`);
    await from.query("ALTER TABLE t ALTER v TYPE boolean USING v <> 0");
    assert.deepEqual(await to.select(`SELECT * FROM ${await untilUnconverted("killed")}`), [{ id: -1, v: 9 }]);
    assert.deepEqual(await to.select("SELECT is_called FROM kills"), [{ is_called: true }]);
    await remove(site, "killed");
  });

  test("in MariaDB, the new table gets what an application writes during the swap", async () => {
    const [from, to] = [await place(site.postgres, "busy"), await place(site.mariadb, "busy_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1)");
    await to.query("CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, v longtext, note varchar(9))");
    await site.copy(0, from.url, to.url, "--name", "busy");
    await from.query("ALTER TABLE t ALTER id TYPE bigint; INSERT INTO t VALUES (3, 1)");
    const key =
      "SELECT data_type, extra FROM information_schema.columns WHERE table_schema = database() AND column_name = 'id'";
    await untilRows(to, key, [{ data_type: "bigint", extra: "auto_increment" }]);
    await untilRows(to, "SELECT v FROM t WHERE id = 3", [{ v: "1" }]);
    await to.query("UPDATE t SET note = 'a'; INSERT INTO t VALUES (11, '1', 'a'), (12, '1', 'a')");

    // The open transaction keeps the rename waiting.
    const application = await site.mariadb.connect({ database: to.name });
    await application.query("BEGIN; DELETE FROM t WHERE FALSE");
    const renames = "SELECT id FROM information_schema.processlist WHERE info LIKE 'RENAME%'";
    const isRenaming = async () => ((await to.select(renames)) as unknown[]).length > 0;
    async function write(): Promise<void> {
      await until("the rename waits", isRenaming, { ...WAIT, intervalMs: 50 });
      await application.query(`UPDATE t SET note = 'A' WHERE id = 1; UPDATE t SET v = '5' WHERE id = 11;
        DELETE FROM t WHERE id = 12; INSERT INTO t VALUES (13, '6', 'b'); COMMIT`);
    }
    await Promise.all([resync(0, "busy", "public.t"), write().finally(() => application.end())]);
    assert.deepEqual(await to.select("SELECT v, note FROM t WHERE id < 3 ORDER BY id"), [
      { v: 1, note: "A" },
      { v: 1, note: "a" },
    ]);
    const removed = (await to.select("SELECT row_data FROM moldau_removed_rows ORDER BY 1")) as { row_data: string }[];
    assert.deepEqual(
      removed.map(({ row_data }) => JSON.parse(row_data) as unknown),
      [
        { id: "11", v: "5", note: "a" },
        { id: "13", v: "6", note: "b" },
      ],
    );
    await remove(site, "busy");
  });
}
