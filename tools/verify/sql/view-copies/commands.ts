// What a user does with a copy of views, in order: its types, real tools, views that stand still, a dead database, and its removal.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { openIncidents, remedied } from "@moldau/e2e-support";
import { until } from "../../../support/cluster";
import { findPostgres } from "../../../support/connect/postgres-server";
import type { Checks } from "../../../support/suites";
import { type Site, urlOf, WAIT } from "./site";

/** For each column: its type in the source, its type in the copy, and two values. */
const COLUMNS = {
  small: ["smallint", "integer", "-32768", "0"],
  big: ["bigint", "bigint", "9223372036854775807", "-9223372036854775808"],
  money: ["numeric(12,2)", "numeric(12,2)", "-0.01", "9999999999.99"],
  exact: ["numeric", "numeric", "0.000000000000000001", "123456789012345678901234567890.5"],
  single: ["real", "real", "0.1", "'NaN'"],
  double: ["float8", "double precision", "1e-300", "'-Infinity'"],
  flag: ["boolean", "boolean", "true", "false"],
  note: ["varchar(20)", "text", "E'a\\tb\\\\''🌊'", "''"],
  country: ["char(2)", "character(2)", "'CZ'", "'X'"],
  uid: ["uuid", "uuid", "gen_random_uuid()", "gen_random_uuid()"],
  bytes: ["bytea", "bytea", "'\\x00ff5c'", "''"],
  day: ["date", "date", "'0044-03-15 BC'", "'infinity'"],
  clock: ["time", "time without time zone", "'23:59:59.999999'", "'00:00'"],
  naive: ["timestamp", "timestamp without time zone", "'1969-12-31 23:59:59.000001'", "'2026-03-29 02:30'"],
  instant: ["timestamptz", "timestamp with time zone", "'2026-01-01 00:00:00.123456+05'", "'-infinity'"],
  doc: ["jsonb", "jsonb", `'{"a": [1, null, "\\""]}'`, "'1.50'"],
  tags: ["text[]", "text[]", `ARRAY['a,b', NULL, 'NULL', '"']`, "'{}'"],
  sizes: ["int[]", "integer[]", "'{1,NULL}'", "'{}'"],
} as const;
const NAMES = Object.keys(COLUMNS);
const valuesAt = (index: 2 | 3) => Object.values(COLUMNS).map((column) => column[index]);

/** pg_dump must have the server's version, and the server's program on PATH can be a link. */
const tool = (name: string, ...args: string[]) =>
  promisify(execFile)(join(dirname(realpathSync(join(findPostgres()!, "postgres"))), name), args);
const statusOf = async ({ target }: Site) =>
  Object.fromEntries(
    (await target.query<Record<string, string>>("SELECT * FROM moldau_views.moldau_view_status")).map(
      ({ table_name, state, problem }) => [table_name!, [state, problem].filter(Boolean).join(": ")],
    ),
  );
const untilStatus = (site: Site, table: string, pattern: RegExp) =>
  until(`${table} is ${pattern}`, async () => pattern.test((await statusOf(site))[table] ?? ""), WAIT);
const countOf = async ({ target }: Site) =>
  (await target.query<{ n: number }>("SELECT sum(n)::int AS n FROM moldau_views.counts"))[0]!.n;

export const commandChecks: Checks<Site> = {
  async "columns have PostgreSQL's types and values, also in a key"(site) {
    const definitions = Object.entries(COLUMNS).map(([name, [type]]) => `"${name}" ${type}`);
    await site.source.query(`CREATE TABLE things (id int PRIMARY KEY, ${definitions.join()});
      INSERT INTO things VALUES (1, ${valuesAt(2).join()}), (2, ${valuesAt(3).join()}); INSERT INTO things VALUES (3)`);
    await site.moldau(0, "capture", "create", "shop", urlOf(site.source));
    const keys = "id, flag, note, uid, bytes, day, instant, tags, exact, country";
    await site.sql(`CREATE TABLE things WITH (KAFKA_TOPIC='shop.public.things', CHANGE_FORMAT='debezium');
      CREATE VIEW typed AS SELECT * FROM things;
      CREATE VIEW counts AS SELECT ${keys.replace("id,", "small,")}, count(*) AS n FROM things GROUP BY ${keys.replace("id,", "small,")};
      CREATE VIEW spread WITH (PARTITIONS=2) AS SELECT flag, count(*) AS n FROM things GROUP BY flag;`);
    await site.target.query("ALTER DATABASE postgres SET array_nulls = off");
    const output = await site.moldau(0, "view-copy", "create", "reports", urlOf(site.target));
    assert.match(output, /do not follow commits, and are left out: spread[^]*Current: 2 of 2 tables/);
    const types = await site.target.query<{
      type: string;
    }>(`SELECT format_type(atttypid, atttypmod) AS type FROM pg_attribute
      WHERE attrelid = 'moldau_views.typed'::regclass AND attnum > 1 ORDER BY attnum`);
    assert.deepEqual(
      types.map(({ type }) => type),
      Object.values(COLUMNS).map(([, type]) => type),
    );
    const texts = (table: string) =>
      `SELECT ${NAMES.map((name) => `"${name}"::text`).join()} FROM ${table} ORDER BY id`;
    assert.deepEqual(await site.target.query(texts("moldau_views.typed")), await site.source.query(texts("things")));
    await site.source.query("DELETE FROM things WHERE id < 3; INSERT INTO things VALUES (4)");
    await until("the keys are deleted", async () => (await countOf(site)) === 2, WAIT);
    assert.deepEqual(await site.target.query("SELECT n::int FROM moldau_views.counts"), [{ n: 2 }]);
  },

  async "psql, pg_dump and postgres_fdw read the tables, where the SQL server's port names the command"(site) {
    const [target, port] = [urlOf(site.target), `postgresql://any@127.0.0.1:${site.serverPort}/moldau`];
    assert.match((await tool("psql", target, "-c", "\\d+ moldau_views.counts")).stdout, /moldau_view_key_\w+" UNIQUE/);
    await assert.rejects(tool("psql", port, "-c", "SELECT * FROM pg_hba_file_rules"), /moldau view-copy create/);
    await assert.rejects(tool("pg_dump", port, "-t", "typed"));
    assert.match(
      (await tool("pg_dump", target, "-t", "moldau_views.typed")).stdout,
      /COPY moldau_views.typed .*\n[34]\t\\N/,
    );
    const { user, password } = site.target;
    const count = (name: string, options: string, schema: string) =>
      site.source.query(`CREATE EXTENSION IF NOT EXISTS postgres_fdw; CREATE SCHEMA ${name};
        CREATE SERVER ${name} FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', ${options});
        CREATE USER MAPPING FOR CURRENT_USER SERVER ${name} OPTIONS (user '${user}', password '${password}');
        IMPORT FOREIGN SCHEMA ${schema} FROM SERVER ${name} INTO ${name}; SELECT count(*)::int FROM ${name}.typed`);
    await assert.rejects(count("on_port", `port '${site.serverPort}'`, "public"));
    assert.deepEqual(await count("on_copy", `port '${site.target.port}', dbname 'postgres'`, "moldau_views"), [
      { count: 2 },
    ]);
  },

  async "unsuitable views and the tables of others are rejected"(site) {
    const create = (...words: string[]) =>
      site.moldau(1, "view-copy", "create", "second", urlOf(site.target), ...words);
    assert.match(await create("--view", "nothing"), /there is no view nothing/);
    assert.match(await create("--view", "spread"), /spread does not follow the commits/);
    assert.match(await create("--view", "typed"), /is written by the connector reports/);
    await site.sql("CREATE VIEW moldau_view_offsets AS SELECT id, flag FROM things;");
    assert.match(await create("--view", "moldau_view_offsets"), /needs the name moldau_view_offsets for itself/);
    await site.sql(
      `DROP VIEW moldau_view_offsets; CREATE VIEW wide AS SELECT id, flag AS ${"f".repeat(64)} FROM things;`,
    );
    assert.match(await create("--view", "wide", "--schema", "wide"), /Create the view again with a shorter one/);
    await site.moldau(0, "view-copy", "remove", "second");
    await site.target.query("CREATE TABLE public.typed (id int)");
    assert.match(await create("--view", "TYPED", "--schema", "public"), /public.typed exists, and is not the copy/);
  },

  async "the commands show a view's warning as the status table does, a wrong view stops its copy, and a removed copy leaves no incident"(
    site,
  ) {
    await site.sql(`CREATE VIEW parts AS SELECT id, flag FROM things;
      CREATE VIEW shares AS SELECT id, 1 / (id - 9) AS share FROM parts;`);
    await site.moldau(0, "view-copy", "create", "second", urlOf(site.target), "--view", "shares");
    const shown = await fetch(`${site.servers[0]!.url}/ksql`, { method: "POST", body: '{"ksql":"SHOW VIEWS;"}' });
    const [upstream] = /CVAS_PARTS_\d+/.exec(await shown.text())!;
    await site.sql(`PAUSE ${upstream};`);
    await untilStatus(site, "shares", /^outdated/);
    const show = () => site.moldau(0, "view-copy", "show", "second");
    await until("show has the state", async () => /State: +outdated[^]*shares +outdated/.test(await show()), WAIT);
    const incidents = openIncidents(site.admin, "second");
    await site.sql(`RESUME ${upstream}; CREATE OR REPLACE VIEW shares AS SELECT id, 1 / (id - 3) AS share FROM parts;`);
    await untilStatus(site, "shares", /^waiting: The view shares is not copied.*Cannot compute/);
    await site.sql("DROP VIEW shares; DROP VIEW parts;");
    await remedied("waiting-view-copy", incidents, () => site.moldau(0, "view-copy", "remove", "second"));
    await site.target.query("DELETE FROM moldau_views.moldau_view_offsets WHERE connector = 'second'");
  },

  async "all tables wait for a paused or dropped view, until the printed remedy is applied"(site) {
    const incidents = openIncidents(site.admin, "reports");
    await site.sql("PAUSE ALL;");
    await untilStatus(site, "typed", /waiting: The view \w+ stands still.*RESUME/);
    await site.sql("RESUME ALL; DROP VIEW typed;");
    await untilStatus(site, "counts", /waiting: The view typed does not exist/);
    await site.source.query("INSERT INTO things VALUES (5)");
    await remedied("waiting-view-copy", incidents, async (message) => {
      assert.match(message, /moldau view-copy alter reports --view/);
      assert.equal(await countOf(site), 2);
      // A task's status and its incidents travel separately.
      const show = () => site.moldau(0, "view-copy", "show", "reports");
      await until(
        "show has the cause",
        async () => /counts +waiting +The view typed does not/.test(await show()),
        WAIT,
      );
      assert.match(await site.moldau(0, "view-copy", "alter", "reports", "--view", "counts"), /Current: 1 of 1/);
    });
    assert.deepEqual([await countOf(site), await statusOf(site)], [3, { counts: "current", typed: "removed" }]);
  },

  async "a dead database reaches health, and a dropped table returns"(site) {
    await site.target.kill();
    const isRetrying = async () =>
      (await site.moldau("any", "cluster", "health", "--output", "json")).includes("workload-retrying");
    await until("health knows of the outage", isRetrying, { ...WAIT, intervalMs: 4000 });
    assert.match(
      await site.moldau(0, "view-copy", "list"),
      /reports +waiting +127.0.0.1:\d+\/postgres, schema moldau_views +1 +\d\d\.\d s/,
    );
    await site.target.restart();
    await site.target.query("DROP TABLE moldau_views.counts");
    await until("the table is back", async () => (await countOf(site).catch(() => 0)) === 3, WAIT);
  },

  async "a removed copy leaves its tables, and moldau apply takes them again"(site) {
    await site.moldau(0, "view-copy", "remove", "reports");
    assert.deepEqual([await countOf(site), (await statusOf(site)).counts], [3, "removed"]);
    assert.match(await site.moldau(1, "view-copy", "show", "reports"), /no copy of views named reports/);
    await site.source.query("INSERT INTO things VALUES (6)");
    const printed = await site.moldau(
      0,
      "view-copy",
      "create",
      "applied",
      urlOf(site.target),
      "--view",
      "counts",
      "--print",
    );
    const file = join(site.folder, "applied.yaml");
    writeFileSync(file, printed.replace(/^warning: .*\n/m, ""));
    await site.moldau(0, "apply", "-f", file, "--yes");
    await until("the copy continues", async () => (await countOf(site)) === 4, WAIT);
    await site.target.kill();
    assert.match(await site.moldau(1, "view-copy", "remove", "applied"), /pass --force/);
    await site.moldau(0, "view-copy", "remove", "applied", "--force");
  },
};
