// What keeps a copy cheap must not change its results: COPY, checksums, and checks that read only a part of a table.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { readCommitted } from "../../sql/deployment/read-committed";
import { type Database, database, moldau, type Site, WAIT } from "./site";

const ROWS = 3000;

const untilEqual = (from: Database, to: Database, sql: string) =>
  eventually(async () => assert.deepEqual(await to.select(sql), await from.select(sql)), WAIT);

export function costTests(site: Site): void {
  const { copy } = site;
  const serverOf = (kind: string) => (kind === "mariadb" ? site.mariadb : site.postgres);
  const remove = (name: string) => moldau(0, "capture", "remove", name, "--url", site.url);
  const rowsSentDuring = async (work: () => Promise<unknown>): Promise<number> => {
    const read = async () =>
      Number(((await site.mariadb.query("SHOW GLOBAL STATUS LIKE 'Rows_sent'")) as { Value: string }[])[0]!.Value);
    const before = await read();
    await work();
    return (await read()) - before;
  };

  test.each([
    ["mariadb", "postgresql"],
    ["postgresql", "mariadb"],
  ])("checksums of %s and %s agree, and hide no difference", async (source, target) => {
    const [from, to] = [await database(serverOf(source), "summed"), await database(serverOf(target), "summed_copy")];
    const [series, bytes, time] =
      source === "mariadb"
        ? [`seq_1_to_${ROWS}`, "blob", "datetime(6)"]
        : [`generate_series(1, ${ROWS}) seq`, "bytea", "timestamptz"];
    await from.query(`CREATE TABLE t (code varchar(9), id int, a text, b text, price decimal(9, 2), ratio real, data ${bytes},
        seen ${time}, due date, is_new boolean, PRIMARY KEY (code, id));
      INSERT INTO t SELECT concat('k''', seq % 7), seq, 'Ž,', 'x', seq / 4.0, 0.5, 'ab', '2026-03-04 05:06:10.50', '2026-03-04', seq % 2 = 0
      FROM ${series}`);
    await copy(0, from.url, to.url, "--name", `summed-${source}`);
    const table = `${source === "mariadb" ? "summed" : "public"}.t`;
    const names = [`summed-${source}-source`, table, "--sink", `summed-${source}-sink`];
    const verify = (status: number, ...words: string[]) =>
      moldau(status, "connect", "verify", ...names, ...words, "--url", site.url);
    const sent = await rowsSentDuring(() => verify(0));
    assert.ok(sent < ROWS / 2, `${sent} rows were sent`);

    const changes = [
      "a = 'Ž', b = ',x'",
      "b = 'X'",
      "b = 'x '",
      "b = NULL",
      "price = price + 0.01",
      "ratio = 0.5000001",
    ];
    changes.push("data = 'aB'", "seen = '2026-03-04 05:06:10.500001'", "due = '2026-03-05'", "is_new = NULL");
    await to.query(changes.map((change, at) => `UPDATE t SET ${change} WHERE id = ${7 * at + 6}`).join(";"));
    await to.query("DELETE FROM t WHERE id = 2995; UPDATE t SET id = 0 WHERE id = 7");
    assert.match(await verify(1), new RegExp(`${ROWS - 12} equal, 10 different, 2 missing, 1 extra`));
    assert.match(await verify(0, "--repair"), /12 written, 1 deleted/);
    await remove(`summed-${source}`);
  });

  test("COPY keeps every character, yields to existing rows, and a new default writes each row once", async () => {
    const [from, to] = [await database(site.postgres, "bulk"), await database(site.postgres, "loaded")];
    const tables = "CREATE TABLE t (id int PRIMARY KEY, v text, data bytea); CREATE TABLE u (LIKE t INCLUDING ALL)";
    await to.query(`${tables}; INSERT INTO u VALUES (150, 'old')`);
    await from.query(String.raw`${tables};
      INSERT INTO t SELECT g, (ARRAY[E'a\tb\r\n\\.\n', '\N', '', NULL, '😀'])[1 + g % 5], '\x5c0a00' FROM generate_series(1, 300) g;
      INSERT INTO u TABLE t`);
    await copy(0, from.url, to.url);
    await from.query("ALTER TABLE t ADD n int NOT NULL DEFAULT 7; ALTER TABLE t ALTER n DROP DEFAULT");
    for (const table of ["t", "u"]) await untilEqual(from, to, `SELECT * FROM ${table} ORDER BY id`);
    await copy(0, from.url, to.url);
    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    assert.equal((await readCommitted(admin, "bulk-to-loaded.public.t")).length, 600);
    await remove("bulk-to-loaded");
  });

  test("a deleted parent reads only its own descendants", async () => {
    const from = await database(site.mariadb, "family");
    await from.query(`CREATE TABLE users (id int PRIMARY KEY); INSERT INTO users SELECT seq FROM seq_1_to_200;
      CREATE TABLE orders (id int PRIMARY KEY, u int REFERENCES users (id) ON DELETE CASCADE, up int REFERENCES orders (id) ON DELETE CASCADE);
      CREATE TABLE notes (code varchar(9), id int, o int REFERENCES orders (id) ON DELETE SET NULL, PRIMARY KEY (code, id));
      INSERT INTO orders SELECT seq, seq % 100 + 1, IF(seq = 2, 1, NULL) FROM seq_1_to_${ROWS};
      INSERT INTO notes SELECT 'n', seq, seq FROM seq_1_to_${ROWS}`);
    await moldau(0, "capture", "create", "family", from.url, "--format", "json", "--url", site.url);
    await using admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    const hasSettledAfter = (records: number) => async () =>
      (await readCommitted(admin, "family.family.notes")).length > records &&
      Object.values(await site.statesOf("family")).every((state) => state === "IN_SYNC");
    // The first change makes the capture read the server's collations.
    await from.query("INSERT INTO notes VALUES ('first', 1, NULL)");
    await until("the first change", hasSettledAfter(ROWS), WAIT);
    const sent = await rowsSentDuring(async () => {
      // The order 101 is deleted with its user and inserted again, and its note loses it nevertheless.
      await from.query(
        "BEGIN; DELETE FROM users WHERE id IN (2, 150); INSERT INTO orders VALUES (101, 3, NULL); COMMIT",
      );
      await until("the capture has repaired its topics", hasSettledAfter(ROWS + 1), WAIT);
    });
    assert.ok(sent < ROWS / 2, `${sent} rows were sent`);
    for (const table of ["family.orders", "family.notes"])
      await eventually(() => moldau(0, "connect", "verify", "family", table, "--url", site.url), WAIT);
    await remove("family");
  });
}
