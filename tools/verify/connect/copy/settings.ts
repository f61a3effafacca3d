// A copy obeys explicit settings, keeps its form when it is printed again, and needs few permissions in its databases.
import assert from "node:assert/strict";
import { until } from "@moldau/e2e-support";
import { temporaryFolder } from "../../../support/suites";
import { type Database, database, moldau, type Site, WAIT } from "./site";

const TABLE = "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)";

async function idsOf(target: Database): Promise<number[]> {
  const rows = (await target.select("SELECT id FROM t ORDER BY id").catch(() => [])) as { id: number }[];
  return rows.map(({ id }) => id);
}

const untilCopied = (target: Database, id: number) =>
  until(`the row ${id} is copied`, async () => (await idsOf(target)).includes(id), WAIT);

export function settingTests(site: Site): void {
  const { copy } = site;
  const remove = async (name: string) =>
    assert.match(await moldau(0, "capture", "remove", name, "--url", site.url), new RegExp(`connector ${name}-sink`));

  test.each([
    { kind: "postgres", option: "--sink-config", key: "truncate.enabled=false" },
    { kind: "mariadb", option: "--source-config", key: "skipped.operations=t" },
  ] as const)("a copy from $kind with $key keeps the rows of a truncated table", async ({ kind, option, key }) => {
    const [from, to] = [await database(site[kind], `emptied_${kind}`), await database(site.postgres, `kept_${kind}`)];
    await from.query(TABLE);
    await copy(0, from.url, to.url, option, key);
    await from.query("TRUNCATE t; INSERT INTO t VALUES (3)");
    await untilCopied(to, 3);
    // The verification waits until the source has settled the table, and the sink has written all of its events.
    assert.match(await copy(1, from.url, to.url, option, key), /0 different, 0 missing, 2 extra/);
    await remove(`emptied_${kind}-to-kept_${kind}`);
  });

  test("only adopting makes a capture of a copy that is printed and applied again", async () => {
    const [from, to] = [await database(site.postgres, "filed"), await database(site.postgres, "applied")];
    const [name, folder] = ["filed-to-applied", temporaryFolder("resources")];
    const cluster = ["--bootstrap", site.cluster.bootstrap.join()];
    const deploy = async (status: number, ...keys: string[]) => {
      await copy(0, from.url, to.url, "--print", folder, ...keys.flatMap((key) => ["--source-config", key]));
      return moldau(status, ...cluster, "apply", "-f", folder, "--connect", site.url, "--yes");
    };
    await from.query(TABLE);
    assert.match(await deploy(0, "skipped.operations=t"), /database\.password: \[hidden\].*skipped\.operations: t\n/s);
    await untilCopied(to, 2);
    await from.query("TRUNCATE t; INSERT INTO t VALUES (3)");
    await untilCopied(to, 3);
    assert.match(await deploy(1, "capture=true"), /only moldau capture adopt/);
    assert.match(await moldau(1, "capture", "adopt", name, "--url", site.url), /--allow-data-loss/);
    assert.deepEqual(await idsOf(to), [1, 2, 3]);

    await moldau(0, "capture", "adopt", name, "--url", site.url, "--allow-data-loss");
    await until("the kept rows are deleted", async () => (await idsOf(to)).length === 1, WAIT);
    await deploy(0);

    // The upgrade guide ends a capture in this way.
    assert.match(await deploy(0, "skipped.operations=t"), /capture: true -> \(not set\)/);
    const keeping = [from.url, to.url, "--source-config", "skipped.operations=t"];
    await copy(0, ...keeping);
    await from.query("TRUNCATE t; INSERT INTO t VALUES (4)");
    await untilCopied(to, 4);
    assert.match(await copy(1, ...keeping), /0 different, 0 missing, 1 extra/);
    await remove(name);
  });

  test.each([
    { kind: "postgres", format: "avro" },
    { kind: "mariadb", format: "json" },
  ] as const)("an account that only writes rows fills a table of $kind without a generated column", async (each) => {
    const { kind, format } = each;
    const [from, to] = [await database(site.postgres, `taxed_${kind}`), await database(site[kind], `net_${kind}`)];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY, net numeric, gross numeric GENERATED ALWAYS AS (net * 2) STORED);
      INSERT INTO t VALUES (1, 5)`);
    const account = kind === "postgres" ? "loader LOGIN PASSWORD 'secret'" : "loader IDENTIFIED BY 'secret'";
    await to.query(`CREATE TABLE t (id int PRIMARY KEY, net decimal(6, 0)); CREATE USER ${account};
      GRANT SELECT, INSERT, UPDATE, DELETE ON t TO loader`);
    const words = [from.url, to.url.replace(/\/\/.*@/, "//loader:secret@"), "--format", format];
    assert.match(await copy(0, ...words), /Equal: 1 of 1 table/);
    await from.query("INSERT INTO t VALUES (2, 6); DELETE FROM t WHERE id = 1");
    await copy(0, ...words);
    assert.deepEqual(await to.select("SELECT * FROM t"), [{ id: 2, net: "6" }]);
    await moldau(0, "capture", "remove", `taxed_${kind}-to-net_${kind}`, "--url", site.url);
  });

  test("a capture leaves out a generated column that its role may not select", async () => {
    const [from, to] = [await database(site.postgres, "guarded"), await database(site.postgres, "partial")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED); INSERT INTO t VALUES (1);
      CREATE USER reader REPLICATION PASSWORD 'secret'; GRANT SELECT (id) ON t TO reader; CREATE PUBLICATION moldau_guarded FOR TABLE t`);
    await copy(0, from.url.replace(/\/\/.*@/, "//reader:secret@"), to.url, "--name", "guarded");
    assert.deepEqual(await to.select("SELECT * FROM t"), [{ id: 1 }]);
    await moldau(0, "capture", "remove", "guarded", "--url", site.url);
  });
}
