// What a copy's user has attached to a table, through migrations and `moldau capture resync`.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { eventually, openIncidents, remedied, until } from "@moldau/e2e-support";
import { moldau, type Site, WAIT } from "../copy/site";
import { differencesOf } from "../model/types/contents";
import { type Place, place, remove, rowsOf, untilEqual, untilFollowed } from "./places";

/** Inserts, updates and deletes until the result is called. */
function keepWriting(from: Place, valueOf: (id: number) => string): () => Promise<void> {
  let isStopped = false;
  const done = (async () => {
    for (let id = 1; !isStopped; id++)
      await from.query(`INSERT INTO t (id, v) VALUES (${5000 + id}, ${valueOf(id)}); DELETE FROM t WHERE id IN (${3 * id}, ${4990 + id});
        UPDATE t SET v = ${valueOf(id)} WHERE id = ${3 * id + 1}; SELECT ${from.family === "mysql" ? "SLEEP" : "pg_sleep"}(0.05)`);
  })();
  return () => ((isStopped = true), done);
}

export function rebuildTests(site: Site): void {
  const resync = (status: number, name: string, table: string) =>
    moldau(status, "capture", "resync", name, table, "--url", site.url);
  const untilQuiet = (name: string) => eventually(async () => assert.deepEqual(await site.incidentsOf(name), []), WAIT);

  test("a rebuild in PostgreSQL keeps indexes, grants, views and own columns, while the source is written", async () => {
    const [from, to] = [await place(site.postgres, "kept"), await place(site.postgres, "kept_copy")];
    await from.query(
      `CREATE TABLE t (id int PRIMARY KEY, v text, n int); INSERT INTO t SELECT g, 'a,b', g FROM generate_series(1, 2000) g`,
    );
    await site.copy(0, from.url, to.url, "--name", "kept");
    await to.query(`CREATE ROLE analyst; GRANT SELECT ON t TO analyst; CREATE INDEX by_v ON t (v); ALTER TABLE t ADD note text DEFAULT 'none';
      UPDATE t SET note = 'mine' WHERE id = 2; INSERT INTO t VALUES (-1, '{own}', 0);
      CREATE VIEW report WITH (security_barrier) AS SELECT id, v, n FROM t; GRANT SELECT (v) ON report TO analyst; COMMENT ON VIEW report IS 'it''s';
      CREATE MATERIALIZED VIEW summary AS SELECT count(v) FROM report; CREATE INDEX by_count ON summary (count); GRANT SELECT ON summary TO PUBLIC`);
    const attached = `SELECT relname, reloptions, obj_description(oid), ARRAY(SELECT unnest(relacl)::text ORDER BY 1) AS grants,
      ARRAY(SELECT attacl::text FROM pg_attribute WHERE attrelid = c.oid AND attacl IS NOT NULL) AS columns
      FROM pg_class c WHERE relnamespace = 'public'::regnamespace AND relname <> 'report' ORDER BY 1`;
    const view = `SELECT reloptions, obj_description(oid), has_column_privilege('analyst', oid, 'v', 'SELECT') AS v,
      has_column_privilege('analyst', oid, 'n', 'SELECT') AS n FROM pg_class WHERE relname = 'report'`;
    const before = [await to.select(attached), await to.select(view)];

    await from.query("ALTER TABLE t ALTER v TYPE text[] USING string_to_array(v, ','), ALTER n TYPE bigint");
    const stop = keepWriting(from, (id) => `'{x,${id}}'`);
    const type = "SELECT pg_typeof(v)::text AS v, pg_typeof(n)::text AS n FROM t LIMIT 1";
    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    await remedied("rebuilding-copy", openIncidents(admin, "kept-sink"), () => untilEqual(from, to, type)).finally(
      stop,
    );
    await untilEqual(from, to, "SELECT id, v, n FROM t WHERE id > 0 ORDER BY id");
    await untilQuiet("kept");
    assert.deepEqual([await to.select(attached), await to.select(view)], before);
    assert.deepEqual(await to.select("SELECT v, note FROM t WHERE id IN (-1, 2) ORDER BY id"), [
      { v: ["own"], note: "none" },
      { v: ["a", "b"], note: "mine" },
    ]);

    await to.query("DROP VIEW report CASCADE; DELETE FROM t WHERE id < 9; ALTER TABLE t ALTER n TYPE text");
    assert.match(
      await resync(0, "kept", "public.t"),
      /Rebuilt the copy of public\.t.* 0 different, 0 missing, 0 extra/s,
    );
    await untilEqual(from, to, type);
    assert.match(await resync(1, "kept", "public.u"), /captures no table public\.u/);
    await remove(site, "kept");
  });

  test("a view that the new type breaks is named, and rows that it cannot hold are saved", async () => {
    const [from, to] = [await place(site.postgres, "named"), await place(site.postgres, "named_copy")];
    await from.query(
      "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 5); CREATE TABLE other (id int PRIMARY KEY)",
    );
    await site.copy(0, from.url, to.url, "--name", "named");
    await to.query("CREATE VIEW sums AS SELECT sum(v) FROM t; INSERT INTO t VALUES (-1, 9)");
    await from.query(
      "ALTER TABLE t ALTER v TYPE boolean USING v <> 0; INSERT INTO t VALUES (2, false); INSERT INTO other VALUES (1)",
    );
    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    const incidents = openIncidents(admin, "named-sink");
    const isNamed = async () => (await incidents()).some(({ message }) => /view public\.sums depends/.test(message));
    await until("the view is named", isNamed, WAIT);
    await untilEqual(from, to, "SELECT * FROM other");
    await remedied("outdated-columns", incidents, async () => {
      await to.query("DROP VIEW sums");
      await untilEqual(from, to, "SELECT * FROM t ORDER BY id");
    });
    await remedied("unconverted-rows", incidents, async (message) => {
      assert.deepEqual(await to.select(`SELECT * FROM ${/table (\S+)\./.exec(message)![1]}`), [{ id: -1, v: 9 }]);
      await moldau(0, "workload", "acknowledge", "named-sink", "--bootstrap", String(site.cluster.bootstrap));
    });
    await remove(site, "named");
  });

  test("a rebuild in MariaDB keeps indexes and views, follows a new type of the key, and names a trigger", async () => {
    const [from, to] = [await place(site.postgres, "moved"), await place(site.mariadb, "moved_copy")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY, v text, n int); INSERT INTO t SELECT g, 'x', g FROM generate_series(1, 500) g;
      CREATE TABLE k (id text PRIMARY KEY); INSERT INTO k VALUES ('a'), ('bb')`);
    await site.copy(0, from.url, to.url, "--name", "moved");
    await to.query(
      "CREATE INDEX by_n ON t (n); CREATE VIEW report AS SELECT id, v FROM t; ALTER TABLE t ADD note int; UPDATE t SET note = 7 WHERE id = 2",
    );
    await from.query(`ALTER TABLE t ALTER v TYPE int USING length(v);
      ALTER TABLE k ALTER id TYPE int USING length(id); INSERT INTO k VALUES (3), (4); DELETE FROM k WHERE id = 3`);
    const stop = keepWriting(from, String);
    await untilEqual(from, to, "SELECT v FROM t WHERE id = 2").finally(stop);
    for (const sql of ["SELECT id, v, n FROM t ORDER BY id", "SELECT * FROM k ORDER BY id"])
      await untilEqual(from, to, sql);
    await untilQuiet("moved");
    assert.deepEqual(
      await to.select("SELECT report.v, note FROM report JOIN t USE INDEX (by_n) USING (id) WHERE id = 2"),
      [{ v: 1, note: 7 }],
    );
    await from.query("ALTER TABLE t ALTER v TYPE date USING date '2026-01-01' + v");
    await from.query("UPDATE t SET n = 0 WHERE id = 2");
    await site.copy(0, from.url, to.url, "--name", "moved");
    await to.query("CREATE TRIGGER stamp BEFORE INSERT ON t FOR EACH ROW SET NEW.note = 1");
    assert.match(await resync(1, "moved", "public.t"), /would lack the trigger stamp/);
    await remove(site, "moved");
  });

  test("tables with the longest names are rebuilt, and one whose name is too long stops no other", async () => {
    const [longest, tooLong] = ["n".repeat(63), "é".repeat(64)];
    const from = await place(site.mariadb, "long_names");
    for (const table of [longest, tooLong])
      await from.query(`CREATE TABLE ${table} (id int PRIMARY KEY, v int); INSERT INTO ${table} VALUES (1, 20260102)`);
    const [postgres, mariadb] = [await place(site.postgres, "long_copy"), await place(site.mariadb, "long_copy")];
    await site.copy(0, from.url, mariadb.url, "--name", "longest");
    assert.match(await site.copy(1, from.url, postgres.url, "--name", "too-long"), /1 to 63 bytes.*Equal: 1 of 2/s);
    for (const table of [longest, tooLong])
      await from.query(`ALTER TABLE ${table} MODIFY v date; INSERT INTO ${table} VALUES (2, '2026-03-04')`);
    await untilEqual(from, postgres, `SELECT concat(v) AS v FROM ${longest} ORDER BY id`);
    await resync(0, "too-long", `long_names.${longest}`);
    await resync(0, "longest", `long_names.${tooLong}`);
    for (const table of [longest, tooLong]) await untilEqual(from, mariadb, `SELECT * FROM ${table} ORDER BY id`);
    await untilQuiet("longest");
    assert.deepEqual(await site.incidentsOf("too-long"), [`pending-repair:long_names.${tooLong}`]);
    for (const name of ["longest", "too-long"]) await remove(site, name);
  });

  test("tables with a float, an enum, a set or bits in their key are read in parts, verified and rebuilt", async () => {
    const [from, to] = [await place(site.mariadb, "odd"), await place(site.mariadb, "odd_copy")];
    const keys = {
      f: ["float", "n / 10"],
      d: ["double", "pow(-10, n)"],
      e: ["enum('z', 'a', 'm')", "1 + n % 3"],
      b: ["bit(9)", "n * 20"],
      unclear: ["enum('z', '?', '', 'a')", "1 + n % 4"],
      s: ["set('z', 'a', 'm')", "n % 8"],
      wide: [`set(${Array.from({ length: 64 }, (_, n) => `'m${n}'`).join()})`, "(n % 4) << 62 | n % 3"],
    };
    for (const [table, [type, value]] of Object.entries(keys))
      await from.query(`CREATE TABLE ${table} (k ${type}, id int, v int, PRIMARY KEY (k, id));
        INSERT INTO ${table} SELECT ${value}, n, 20260102 FROM ${rowsOf(25)}`);
    const copy = () =>
      site.copy(0, from.url, to.url, "--name", "odd", "--source-config", "incremental.snapshot.chunk.size=4");
    assert.equal((await copy()).match(/ 25 {2}equal/g)?.length, Object.keys(keys).length);
    for (const table of Object.keys(keys))
      await from.query(`DELETE FROM ${table} WHERE id = 3; ALTER TABLE ${table} MODIFY v date`);
    for (const table of Object.keys(keys)) await untilEqual(from, to, `SELECT id, v FROM ${table} ORDER BY id`);
    assert.equal((await copy()).match(/ 24 {2}equal/g)?.length, Object.keys(keys).length);
    await untilQuiet("odd");
    await remove(site, "odd");
  });

  test("a copy keeps the error value of an enum", async () => {
    const [from, to] = [await place(site.mariadb, "lax"), await place(site.mariadb, "lax_copy")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY, e enum('a', 'b'), labelled enum('a', ''), v int);
      INSERT IGNORE INTO t VALUES (1, 'a', '', 1), (2, 'unknown', 'a', 2), (3, NULL, NULL, 3), (4, 'b', '', 4)`);
    await site.copy(0, from.url, to.url, "--name", "lax");
    await from.query("UPDATE IGNORE t SET e = 'unknown' WHERE id = 1; ALTER TABLE t MODIFY v varchar(9)");
    await untilFollowed(site, { name: "lax", expected: await from.contents(), copy: to });
    await untilEqual(from, to, "SELECT id, e + 0 AS e, labelled + 0 AS labelled FROM t ORDER BY id");
    await remove(site, "lax");
  });

  test("an empty text of PostgreSQL does not become the error value of an enum", async () => {
    const [from, to] = [await place(site.postgres, "blank"), await place(site.mariadb, "blank_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY, e text); INSERT INTO t VALUES (1, 'a')");
    await to.query("CREATE TABLE t (id int PRIMARY KEY, e enum('a', 'b'))");
    await site.copy(0, from.url, to.url, "--name", "blank");
    await from.query("INSERT INTO t VALUES (2, '')");
    await until("the row is reported", async () => (await site.incidentsOf("blank")).length > 0, WAIT);
    assert.deepEqual(await to.select("SELECT id FROM t WHERE id = 2"), []);
    await remove(site, "blank");
  });

  test("a delete reaches the copy although the replica identity lacks the new primary key", async () => {
    const [from, to] = [await place(site.postgres, "rekeyed"), await place(site.postgres, "rekeyed_copy")];
    await from.query("CREATE TABLE t (code int NOT NULL UNIQUE); INSERT INTO t VALUES (7), (8), (9)");
    await site.copy(0, from.url, to.url, "--name", "rekeyed", "--source-config", "use.unique.index=true");
    await from.query("ALTER TABLE t ADD id serial PRIMARY KEY; DELETE FROM t WHERE code = 8");
    await untilEqual(from, to, "SELECT id, code FROM t ORDER BY id");
    await untilQuiet("rekeyed");
    await remove(site, "rekeyed");
  });

  for (const kind of ["postgres", "mariadb"] as const)
    test(`in ${kind}, dropped columns go, unless the copy is an archive`, async () => {
      const from = await place(site[kind], "dropped");
      const [keeping, exact] = [await place(site[kind], "dropped_kept"), await place(site[kind], "dropped_exact")];
      await from.query(`CREATE TABLE busy (id int PRIMARY KEY, a int NOT NULL, b int); INSERT INTO busy VALUES (1, 2, 3);
        CREATE TABLE idle (id int PRIMARY KEY, a int); INSERT INTO idle VALUES (1, 2); CREATE TABLE unused (id int PRIMARY KEY, a int)`);
      await Promise.all([
        site.copy(0, from.url, keeping.url, "--name", `keeping-${kind}`, "--sink-config", "exact.schema.enabled=false"),
        site.copy(0, from.url, exact.url, "--name", `exact-${kind}`),
      ]);
      await exact.query("ALTER TABLE idle ADD note int DEFAULT 7");
      for (const table of ["busy", "idle", "unused"]) await from.query(`ALTER TABLE ${table} DROP a`);
      await from.query("INSERT INTO busy VALUES (4, 5)");

      await untilEqual(from, keeping, "SELECT id, b FROM busy ORDER BY id");
      const source = await from.contents();
      const idle = { types: { ...source.idle!.types, note: source.idle!.types.id! }, rows: [{ id: "1", note: "7" }] };
      await eventually(
        async () => assert.deepEqual(differencesOf({ ...source, idle }, await exact.contents()), []),
        WAIT,
      );
      assert.deepEqual(await keeping.select("SELECT * FROM idle"), [{ id: 1, a: 2 }]);
      for (const name of [`keeping-${kind}`, `exact-${kind}`]) await untilQuiet(name).then(() => remove(site, name));
    });

  test("verification fails while the copy has a column that its source has dropped", async () => {
    const [from, to] = [await place(site.postgres, "cards"), await place(site.postgres, "cards_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY, card text); INSERT INTO t VALUES (1, '4111')");
    await site.copy(0, from.url, to.url, "--name", "cards");
    await to.query("ALTER TABLE t ADD note text; CREATE VIEW numbers AS SELECT card FROM t");
    await from.query("ALTER TABLE t DROP card");
    const words = ["connect", "verify", "cards-source", "public.t", "--sink", "cards-sink", "--url", site.url];
    assert.match(await moldau(1, ...words), /has these columns: note\..*the source has dropped: card\./s);
    await eventually(
      async () => assert.deepEqual(await site.incidentsOf("cards"), ["outdated-columns:public.t"]),
      WAIT,
    );
    await to.query("DROP VIEW numbers; ALTER TABLE t ALTER id TYPE bigint");
    await eventually(async () => assert.deepEqual(await site.incidentsOf("cards"), []), WAIT);
    assert.match(await moldau(0, ...words), /column id is bigint instead of integer/);
    await remove(site, "cards");
  });

  test("a long key is widened, and a table that the target cannot hold stops no other", async () => {
    const [from, to] = [await place(site.mariadb, "wide"), await place(site.mariadb, "wide_copy")];
    const columns = Array.from({ length: 450 }, (_, index) => `c${index} varchar(2)`);
    await from.query(`CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE pages (url varchar(512) PRIMARY KEY);
      CREATE TABLE codes (code varchar(2000) CHARACTER SET latin1 PRIMARY KEY); CREATE TABLE survey (id int PRIMARY KEY, ${columns.join()});
      INSERT INTO survey (id) VALUES (1); INSERT INTO codes VALUES (repeat('x', 1500)); INSERT INTO pages VALUES (repeat('x', 500))`);
    await site.copy(
      0,
      from.url,
      to.url,
      "--name",
      "wide",
      "--no-wait",
      "--source-config",
      "column.propagate.source.type=",
    );
    await untilEqual(from, to, "SELECT * FROM pages");
    await from.query("INSERT INTO survey (id) VALUES (2); INSERT INTO t VALUES (1)");
    await untilEqual(from, to, "SELECT * FROM t");
    const expected = ["pending-repair:wide.codes", "pending-repair:wide.survey"];
    await eventually(async () => assert.deepEqual((await site.incidentsOf("wide")).sort(), expected), WAIT);
    await remove(site, "wide");
  });
}
