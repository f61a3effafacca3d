// Captures and copies from the installed package, on separate nodes with certificates, from the last release on.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePort, openIncidents, until } from "@moldau/e2e-support";
import type { Program } from "../../../support/cluster";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless, temporaryFolder } from "../../../support/suites";
import { ADMIN, Cluster, createCertificates } from "../../platform/cluster";
import { install, type Installation, pack } from "../../platform/installation";
import { Machine } from "../../platform/machine";
import { lacksRelease, releaseTarball, root } from "../../releases/releases";
import { type Place, place } from "../schemas/places";

const LOGS = join(root, ".reports/connect-installed-logs");
const WORKER = { username: "worker", password: "worker-secret" };
const WAIT = { timeoutMs: 180_000, intervalMs: 500 };
const TABLE = `CREATE TABLE t (id int PRIMARY KEY, v int, name varchar(9), total numeric(6, 2), at timestamptz);
  INSERT INTO t SELECT g, g % 3, 'n' || g, g / 4.0, now() FROM generate_series(1, 3000) g`;
const TYPES =
  "SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass ORDER BY attnum";
const ROWS = "SELECT t::text FROM t WHERE id > 0 ORDER BY id";

interface Event {
  readonly schema: unknown;
  readonly payload: { readonly op: string; readonly source: object };
}

const missing =
  (spawnSync("kcat", ["-V"]).error && "kcat is not on PATH") ||
  (!findPostgres() && "PostgreSQL is not installed") ||
  lacksRelease();

describeUnless(missing)("installed", () => {
  let machine: Machine;
  let cluster: Cluster;
  let postgres: PostgresServer;
  let newest: Installation;
  let url: string;
  let worker: Program;

  const moldau = (...words: string[]) => cluster.moldau(...words, "--url", url);
  const untilEqual = (from: Place, to: Place, sql: string) =>
    eventually(async () => assert.deepEqual(await to.select(sql), await from.select(sql)), WAIT);
  const incidentsOf = (name: string) => cluster.withAdmin((admin) => openIncidents(admin, name)());

  async function startWorker(): Promise<void> {
    const topics = ["config", "offset", "status"].map((kind) => `${kind}.storage.topic=connect-${kind}`);
    const keys = [`listeners=${url}`, "group.id=connect", ...topics, ...cluster.clientProperties(WORKER)];
    worker = machine.start("worker", ["moldau", "connect", "worker", machine.write("worker.properties", ...keys)]);
    await worker.printed(/ ready: /);
  }

  /** Its role owns it, and is no superuser. */
  async function database(name: string, attributes = ""): Promise<Place> {
    const created = await place(postgres, name);
    await created.query(`CREATE ROLE ${name} LOGIN ${attributes} PASSWORD 'secret-of-${name}';
      ALTER DATABASE ${name} OWNER TO ${name}; SET ROLE ${name}`);
    return { ...created, url: `postgresql://${name}:secret-of-${name}@${postgres.host}:${postgres.port}/${name}` };
  }

  async function copying(name: string): Promise<[Place, Place]> {
    const [from, to] = [await database(name, "REPLICATION"), await database(`${name}_copy`)];
    await from.query(TABLE);
    assert.match(await moldau("connect", "copy", from.url, to.url, "--name", name), /Equal: 1 of 1/);
    return [from, to];
  }

  /** The form of the events of an insert, an update and a delete. */
  async function formOfEvents(from: Place, to: Place, id: number): Promise<unknown> {
    const topic = `${from.name}.public.t`;
    const ends = await cluster.withAdmin((admin) => admin.listOffsets([{ topic, partition: 0 }], "latest"));
    await from.query(`INSERT INTO t VALUES (${id}, 1, 'a', 1.5, now()); UPDATE t SET v = 2 WHERE id = ${id}`);
    await from.query(`DELETE FROM t WHERE id = ${id}; INSERT INTO t (id) VALUES (${id + 1})`);
    await untilEqual(from, to, ROWS);
    const kcat = [...cluster.kcat(ADMIN), "-Cqe", "-t", topic, "-o", String(ends.get(`${topic}-0`)), "-f", "%s\\n"];
    return (await machine.run(kcat)).split("\n").map((line) => {
      const event = line ? (JSON.parse(line) as Event) : undefined;
      return event && [event.schema, event.payload.op, Object.keys(event.payload.source)];
    });
  }

  /** Returns while the swap of a migration checks the row -1, which the check then rejects. The result removes the check. */
  async function untilSwapping(to: Place, migrate: () => Promise<unknown>): Promise<() => Promise<unknown>> {
    await to.query(`CREATE FUNCTION slowly(id int) RETURNS boolean LANGUAGE sql
        AS 'SELECT pg_sleep(CASE WHEN id = -1 THEN 4 ELSE 0 END) IS NOT NULL';
      ALTER TABLE t ADD CONSTRAINT slow CHECK (slowly(id) AND id <> -1) NOT VALID`);
    await migrate();
    const sleeps = `SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND datname = '${to.name}'`;
    const isSwapping = async () => ((await to.select(sleeps)) as unknown[]).length > 0;
    await until("the swap fills the table", isSwapping, { ...WAIT, intervalMs: 100 });
    return () => to.query("DROP FUNCTION slowly CASCADE");
  }

  beforeAll(async () => {
    const folder = temporaryFolder("installed");
    newest = await install(await pack(), join(folder, "newest"));
    rmSync(LOGS, { recursive: true, force: true });
    machine = new Machine(folder, LOGS, await install(releaseTarball(), join(folder, "release")));
    await createCertificates(machine);
    [cluster, postgres] = await Promise.all([Cluster.create(machine, "main", [WORKER]), PostgresServer.start()]);
    const allow = (...words: string[]) => cluster.moldau("acl", "add", "--user", WORKER.username, ...words);
    await allow("--topic", "connect-*", "--allow", "create,read,write,describe-configs");
    await allow("--topic", "shop*", "--allow", "create,read,write,describe-configs,alter-configs");
    await allow("--group", "connect*", "--allow", "read,delete");
    url = `http://127.0.0.1:${await freePort()}`;
    await startWorker();
  });
  afterAll(() => Promise.all([machine.killAll(), postgres.stop()]));

  test("a copy of the last release continues with its permissions, events and column types", async () => {
    const [from, to] = await copying("shop_old");
    await to.query("ALTER TABLE t ALTER name TYPE text");
    const before = [await formOfEvents(from, to, 5000), await to.select(TYPES)];
    await machine.stop("worker");
    await cluster.stop("SIGTERM");
    machine.installation = newest;
    await cluster.start();
    await cluster.untilHealthy();
    await startWorker();
    assert.match(await moldau("connect", "copy", from.url, to.url, "--name", "shop_old"), /Equal: 1 of 1/);
    assert.deepEqual([await formOfEvents(from, to, 6000), await to.select(TYPES)], before);

    await from.query("ALTER TABLE t ALTER v TYPE boolean USING v <> 0; CREATE TABLE empty (id int PRIMARY KEY)");
    for (const sql of [ROWS, "SELECT * FROM empty"]) await untilEqual(from, to, sql);
    await cluster.untilHealthy();
  });

  test("a capture and a copy go through a migration, a kill of the worker in its swap, and a resync", async () => {
    const [from, to] = await copying("shop_new");
    await moldau("capture", "create", "shop_events", from.url);
    await to.query("INSERT INTO t (id) VALUES (-1)");
    const migration = "ALTER TABLE t ALTER v TYPE boolean USING v <> 0, ADD note text DEFAULT 'none'";
    const speedUp = await untilSwapping(to, () => from.query(migration));
    await machine.stop("worker", "SIGKILL");
    await from.query("DELETE FROM t WHERE id % 7 = 0; UPDATE t SET v = NOT v WHERE id < 100");
    await speedUp();
    await startWorker();
    for (const sql of [ROWS, TYPES]) await untilEqual(from, to, sql);
    await cluster.untilHealthy();
    assert.match(await moldau("connect", "verify", "shop_events", "public.t"), / 0 different, 0 missing, 0 extra/);

    await to.query("ALTER TABLE t ALTER total TYPE text; DELETE FROM t WHERE id BETWEEN 1 AND 9");
    assert.match(await moldau("capture", "resync", "shop_new", "public.t"), / 0 different, 0 missing, 0 extra/);
    for (const sql of [ROWS, TYPES]) assert.deepEqual(await to.select(sql), await from.select(sql));
    assert.deepEqual(await to.select("SELECT row_data->>'id' AS id FROM moldau_removed_rows"), [{ id: "-1" }]);
    assert.deepEqual(
      (await incidentsOf("shop_new-sink")).map(({ id }) => id),
      ["removed-rows"],
    );
    await cluster.moldau("workload", "acknowledge", "shop_new-sink");
    await cluster.untilHealthy();
  });

  test("rows that are saved while the controller is down get their incident, also after a kill of the worker", async () => {
    const [from, to] = await copying("shop_saved");
    await to.query("INSERT INTO t (id, v) VALUES (-1, 1)");
    const [controller] = cluster.members("controller") as [number];
    await untilSwapping(to, () => from.query("ALTER TABLE t ALTER v TYPE boolean USING v <> 0"));
    await cluster.stopNode(controller, "SIGKILL");
    await until("the worker has tried", async () => worker.output.includes("has not stored the incident"), WAIT);
    await machine.stop("worker", "SIGKILL");
    await cluster.startNode(controller);
    await startWorker();
    const ids = async () => (await incidentsOf("shop_saved-sink")).map(({ id }) => id);
    await eventually(async () => assert.deepEqual(await ids(), ["unconverted-rows"]), WAIT);
    await untilEqual(from, to, ROWS);
  });
});
