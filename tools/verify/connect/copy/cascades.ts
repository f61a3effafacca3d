// The actions of foreign keys, which MariaDB does not log.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { until } from "@moldau/e2e-support";
import { database, ROWS, SCHEMA, type Site, WAIT } from "./site";

export function cascadeTests(site: Site): void {
  const { copy, incidentsOf } = site;

  test("cascades and statements of MariaDB reach a copy in PostgreSQL that has no foreign keys", async () => {
    const [from, to] = [await database(site.mariadb, "store"), await database(site.postgres, "lake")];
    await from.query(`${SCHEMA}; ${ROWS}`);
    assert.doesNotMatch(await copy(0, from.url, to.url), /warning/);
    assert.deepEqual(await to.query("SELECT id FROM tags"), []);
    await from.query(`DELETE FROM users WHERE id = 2; ALTER TABLE orders ADD note int DEFAULT 7; INSERT INTO tags VALUES (1), (2);
      SET binlog_format = STATEMENT; DELETE FROM tags WHERE id = 1; INSERT INTO tags VALUES (3); SET binlog_format = ROW`);
    const isRepaired = async () =>
      (await site.api.healthyStatus("store-to-lake-sink")) &&
      isDeepStrictEqual(await to.query("SELECT id FROM tags ORDER BY 1").catch(String), [{ id: 2 }, { id: 3 }]);
    await until("the statements are repaired", isRepaired, WAIT);
    assert.match(await copy(0, from.url, to.url), /store\.orders +1 +equal/);
    assert.deepEqual(await incidentsOf("store"), []);
  });

  test("a cascade compares text as the source does", async () => {
    const from = await database(site.mariadb, "codes");
    const targets = [await database(site.postgres, "exact_codes"), await database(site.mariadb, "loose_codes")];
    await from.query(`CREATE TABLE codes (exact char(1) COLLATE utf8mb4_bin PRIMARY KEY, loose char(1) UNIQUE);
      CREATE TABLE uses (id int PRIMARY KEY, exact char(1) COLLATE utf8mb4_bin REFERENCES codes (exact) ON DELETE CASCADE, loose char(1) REFERENCES codes (loose) ON DELETE CASCADE);
      INSERT INTO codes VALUES ('a', 'x'), ('A', 'y'); INSERT INTO uses VALUES (1, 'a', NULL), (2, 'A', NULL), (3, NULL, 'X')`);
    await Promise.all(targets.map(({ url }) => copy(0, from.url, url)));
    await from.query("DELETE FROM codes WHERE exact = 'a'");
    for (const { url } of targets) assert.match(await copy(0, from.url, url), /codes\.uses +1 +equal/);
  });

  test("a rewind to before a cascade is an incident, unless it repeats the whole topic", async () => {
    const [from, to, sink] = [
      await database(site.mariadb, "tree"),
      await database(site.mariadb, "twin"),
      "tree-to-twin-sink",
    ];
    await from.query(`CREATE TABLE nodes (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES nodes (id) ON DELETE CASCADE);
      INSERT INTO nodes VALUES (1, NULL), (2, 1), (3, 2), (4, NULL)`);
    const copyPlainly = (status: number) => copy(status, from.url, to.url, "--source-config", "capture=false");
    await copyPlainly(0);
    await from.query("DELETE FROM nodes WHERE id = 1");
    await copyPlainly(0);
    const rewindTo = async (offset: number): Promise<void> => {
      await site.api.stop(sink);
      const offsets = (await site.api.offsets(sink)).map(({ partition }) => ({
        partition,
        offset: { kafka_offset: offset },
      }));
      await site.api.call("PATCH", `/connectors/${sink}/offsets`, { offsets });
      await site.api.call("PUT", `/connectors/${sink}/resume`);
      await site.api.untilRunning(sink);
    };
    await rewindTo(0);
    await copyPlainly(0);
    assert.deepEqual(await incidentsOf("tree"), []);
    await rewindTo(2);
    // The topic has the deletes that the cascade has made, but the sink cannot know that.
    await copyPlainly(0);
    assert.deepEqual(await incidentsOf("tree"), ["rewound-cascade:nodes"]);
    assert.deepEqual(await to.select("SELECT id FROM nodes"), [{ id: 4 }]);
  });
}
