// The applications of both databases go on while a copy reads or swaps their tables.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { eventually, openIncidents, remedied, until } from "@moldau/e2e-support";
import { MysqlServer } from "../../../support/connect/mysql-server";
import { moldau, type Site, WAIT } from "../copy/site";
import { readTopic } from "../model/life/new-reader";
import { place, remove, rowsOf, untilEqual } from "./places";

const ROWS = 2000;

interface Event {
  readonly payload: { readonly source: { readonly snapshot: string } };
}

export function swapWaitTests(site: Site): void {
  test("in PostgreSQL, a swap gives way to a writer, and succeeds later", async () => {
    const [from, to] = [await place(site.postgres, "slow"), await place(site.postgres, "slow_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 5)");
    await site.copy(0, from.url, to.url, "--name", "slow", "--sink-config", "swap.blocking.timeout.ms=300");
    // The check stands for a large table.
    await to.query(`CREATE FUNCTION slowly(id int) RETURNS boolean LANGUAGE sql AS 'SELECT pg_sleep(greatest(0, id) * 600) IS NOT NULL';
      ALTER TABLE t ADD CONSTRAINT slow CHECK (slowly(id)) NOT VALID`);
    await from.query("ALTER TABLE t ALTER v TYPE boolean USING v <> 0");
    const isSwapping = async () =>
      ((await to.select("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")) as unknown[]).length > 0;
    await until("the swap fills the table", isSwapping, WAIT);
    await to.query("SET lock_timeout = '60s'; INSERT INTO t VALUES (-1, NULL)");

    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    await remedied("outdated-columns", openIncidents(admin, "slow-sink"), async (message) => {
      assert.match(message, /has waited 300 ms for the swap/);
      await to.query("ALTER TABLE t DROP CONSTRAINT slow");
      await untilEqual(from, to, "SELECT * FROM t WHERE id > 0");
    });
    assert.deepEqual(await to.select("SELECT id FROM t WHERE id < 0"), [{ id: -1 }]);
    await remove(site, "slow");
  });

  test("in MariaDB, a swap locks none of the rows that it reads", async () => {
    const [from, to] = [await place(site.postgres, "free"), await place(site.mariadb, "free_copy")];
    await from.query("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)");
    await site.copy(0, from.url, to.url, "--name", "free");
    await to.query("ALTER TABLE t ADD note int");
    // A locking read would keep the first row locked while it waits for the second.
    const application = await site.mariadb.connect({ database: to.name });
    await application.query("SET innodb_lock_wait_timeout = 1; BEGIN; UPDATE t SET note = 2 WHERE id = 2");
    const renames = "SELECT id FROM information_schema.processlist WHERE info LIKE 'RENAME%'";
    const isRenaming = async () => ((await to.select(renames)) as unknown[]).length > 0;
    async function write(): Promise<void> {
      await until("the rename waits", isRenaming, { ...WAIT, intervalMs: 50 });
      await application.query("UPDATE t SET note = 1 WHERE id = 1; COMMIT");
    }
    const resync = moldau(0, "capture", "resync", "free", "public.t", "--url", site.url);
    await Promise.all([resync, write().finally(() => application.end())]);
    assert.deepEqual(await to.select("SELECT note FROM t ORDER BY id"), [{ note: 1 }, { note: 2 }]);
    await remove(site, "free");
  });
}

/** The table `b` has several chunks, so the paused snapshot stops within it. */
export async function checkFirstSnapshot(site: Site, server: MysqlServer): Promise<void> {
  const name = `first${server.flavor}`;
  const [from, to] = [await place(server, name), await place(site.postgres, `${name}_copy`)];
  for (const table of ["a", "b", "c", "d"]) await from.query(`CREATE TABLE ${table} (id int PRIMARY KEY, v text)`);
  await from.query(`INSERT INTO a VALUES (1, 'a'), (2, 'a'); INSERT INTO c VALUES (1, 'c'), (2, 'c'); INSERT INTO d VALUES (1, 'd');
    INSERT INTO b SELECT n, 'b' FROM ${rowsOf(ROWS)}`);
  const source = `${name}-source`;
  // The snapshot waits for this lock, and is paused before it can go on.
  const application = await server.connect({ database: name });
  await application.query("SET lock_wait_timeout = 1; LOCK TABLES b WRITE");
  const options = ["--name", name, "--source-config", "snapshot.lock.timeout.ms=600000"];
  await site.copy(0, from.url, to.url, ...options, "--no-wait");
  const waits =
    "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for table metadata%' AND time > 0";
  await until("the snapshot waits", async () => ((await from.select(waits)) as unknown[]).length > 0, WAIT);
  await site.api.call("PUT", `/connectors/${source}/pause`);
  const isPaused = async () => (await site.api.healthyStatus(source))?.tasks[0]?.state === "PAUSED";
  await until("the capture is paused", isPaused, WAIT);
  await application.query("UNLOCK TABLES");
  await application
    .query(
      `ALTER TABLE a ADD n int; ALTER TABLE b ADD n int; DELETE FROM b WHERE id IN (1, ${ROWS});
      ALTER TABLE c MODIFY id bigint; DROP TABLE d; UPDATE a SET n = 1; UPDATE b SET n = 1 WHERE id = 2`,
    )
    .finally(() => application.end());
  assert.equal((await site.statesOf(source)).b, "SNAPSHOTTING");
  await site.api.call("PUT", `/connectors/${source}/resume`);

  await site.copy(0, from.url, to.url, ...options);
  await eventually(async () => assert.deepEqual(await site.incidentsOf(name), []), WAIT);
  await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
  const markers = (await readTopic({ bootstrap: site.cluster.bootstrap, admin }, `${name}.changes`)).flatMap(
    ({ value }) => (value ? (JSON.parse(Buffer.from(value).toString()) as Event).payload.source.snapshot : []),
  );
  const snapshot = markers.slice(0, markers.indexOf("last") + 1);
  assert.deepEqual([snapshot[0], snapshot.includes("incremental")], ["first", false]);
  assert(snapshot.length > ROWS && markers.lastIndexOf("last") === snapshot.length - 1);
  await remove(site, name);
}

export async function checkLockedTables(site: Site, server: MysqlServer): Promise<void> {
  const name = `locked${server.flavor}`;
  const [from, to] = [await place(server, name), await place(site.postgres, `${name}_copy`)];
  for (const table of ["a", "b", "c", "d"])
    await from.query(`CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1), (2)`);
  const options = ["--name", name, "--source-config", "snapshot.lock.timeout.ms=1000"];
  const application = await server.connect({ database: name });
  try {
    await application.query("LOCK TABLES b WRITE, d WRITE");
    await site.copy(0, from.url, to.url, ...options, "--no-wait");
    for (const table of ["a", "c"]) {
      await untilEqual(from, to, `SELECT id FROM ${table} ORDER BY id`);
      await from.query(`DELETE FROM ${table} WHERE id = 1`);
      await untilEqual(from, to, `SELECT id FROM ${table} ORDER BY id`);
    }
    await from.query("CREATE TABLE e (id int PRIMARY KEY)");
    await untilEqual(from, to, "SELECT id FROM e");
    // The next task must still know of the tables that the snapshot has passed over.
    await site.api.call("POST", `/connectors/${name}-source/tasks/0/restart`);
    const states = { a: "IN_SYNC", b: "SNAPSHOTTING", c: "IN_SYNC", d: "SNAPSHOTTING", e: "IN_SYNC" };
    await eventually(async () => assert.deepEqual(await site.statesOf(`${name}-source`), states), WAIT);
    await application.query("UPDATE b SET id = 3 WHERE id = 1");
  } finally {
    await application.end();
  }
  for (const table of ["b", "d"]) await untilEqual(from, to, `SELECT id FROM ${table} ORDER BY id`);
  assert.match(await site.copy(0, from.url, to.url, ...options), /Equal: 5 of 5 tables/);
  await eventually(async () => assert.deepEqual(await site.incidentsOf(name), []), WAIT);
  await remove(site, name);
}
