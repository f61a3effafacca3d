// `moldau capture`, the states of tables, and the topics of a capture.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { createAdmin } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { readTopic } from "../model/life/new-reader";
import { database, moldau, ROWS, SCHEMA, type Site, WAIT } from "./site";

export function captureTests(site: Site): void {
  const { copy, incidentsOf, statesOf } = site;

  test("with Avro, a migration that has changed rows is repaired", async () => {
    const from = await database(site.postgres, "app");
    await from.query(`${SCHEMA}; ${ROWS}`);
    await site.api.put("app", {
      "connector.class": "PostgresConnector",
      "database.hostname": site.postgres.host,
      "database.port": site.postgres.port,
      "database.user": site.postgres.user,
      "database.password": site.postgres.password,
      "database.dbname": "app",
      "topic.prefix": "app",
      "status.update.interval.ms": 300,
      "key.converter": "AvroConverter",
      "value.converter": "AvroConverter",
      "incompatible.schema.handling.mode": "relax",
      "publication.autocreate.mode": "all_tables",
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
    const verify = () => moldau(0, "connect", "verify", "app", "public.users", "--url", site.url).catch(() => false);
    await until("the topic is repaired", verify, WAIT);
    await untilUsersAre("IN_SYNC");
    await until("the incident is resolved", async () => (await incidentsOf("app")).length === 0, WAIT);

    // The snapshot's events remain, so the comparison does not need the deleted ones.
    const admin = createAdmin({ bootstrap: site.cluster.bootstrap });
    await admin
      .deleteRecords([{ topic: "app.public.users", partition: 0, beforeOffset: 1 }])
      .finally(() => admin.close());
    for (const [sql, incidents] of [
      ["ALTER TABLE users ALTER zip TYPE numeric(9); CREATE TABLE log (line text)", ["rejected-updates"]],
      ["DROP TABLE log", []],
    ] as const) {
      await from.query(sql);
      await site.api.call("POST", "/connectors/app/tasks/0/restart");
      await until(
        `the incidents are [${incidents.join()}]`,
        async () => isDeepStrictEqual(await incidentsOf("app"), incidents),
        WAIT,
      );
    }
    await untilUsersAre("IN_SYNC");
  });

  test("a capture is created, changed, declared in SQL and removed", async () => {
    const from = await database(site.postgres, "store_front");
    await from.query(`${SCHEMA}; ${ROWS}; ALTER TABLE users ADD "größe in cm" int`);
    const capture = (status: number, ...words: string[]) => moldau(status, "capture", ...words, "--url", site.url);
    const sql = async (text: string) => moldau(0, "sql", "--server", await site.cluster.serviceUrl("sql"), "-e", text);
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
    const [from, to] = [await database(site.postgres, "keyed"), await database(site.postgres, "rekeyed")];
    await from.query(`CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2);
      CREATE TABLE заказы (id int PRIMARY KEY); CREATE TABLE товары (id int PRIMARY KEY)`);
    assert.match(await copy(1, from.url, to.url), /stale: .* share the topic.*Equal: 1 of 3 tables/s);
    await from.query("ALTER TABLE t DROP CONSTRAINT t_pkey, REPLICA IDENTITY FULL; DELETE FROM t WHERE id = 1");
    await until("it is left out", async () => (await statesOf("keyed-to-rekeyed-source")).t === "SKIPPED", WAIT);
    await from.query("ALTER TABLE t ADD PRIMARY KEY (id)");
    await until("it is repaired", async () => isDeepStrictEqual(await to.query("SELECT id FROM t"), [{ id: 2 }]), WAIT);
    await moldau(0, "capture", "remove", "keyed-to-rekeyed", "--url", site.url);
  });

  test("a copy keeps names that Avro rejects, and a sink that is far behind deletes with tombstones alone", async () => {
    const [from, to] = [await database(site.postgres, "odd"), await database(site.postgres, "even")];
    await from.query(`CREATE TABLE "a-b" ("é 1" int PRIMARY KEY); INSERT INTO "a-b" VALUES (1), (2), (3)`);
    await copy(0, from.url, to.url, "--format", "avro");
    await site.api.stop("odd-to-even-sink");
    const [admin, name] = [createAdmin({ bootstrap: site.cluster.bootstrap }), "odd-to-even.public.a-b"];
    try {
      const retentionMs = async () => Number((await admin.topicConfigValues([name], "delete.retention.ms")).get(name));
      assert.ok((await retentionMs()) > 10 * 365 * 86_400_000, "a sink can be paused for longer than tombstones last");
      const eager = { "min.compaction.lag.ms": "0", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
      await admin.alterConfigs({ type: "topic", name }, { ...eager, "delete.retention.ms": "0" });
      await until("the capture keeps its tombstones again", async () => (await retentionMs()) > 0, WAIT);
      await from.query(`DELETE FROM "a-b" WHERE "é 1" = 2`);
      const records = () => readTopic({ bootstrap: site.cluster.bootstrap, admin }, name);
      const offsets = async () => (await records()).map(({ offset }) => offset);
      const tombstone = await until("the tombstone", async () => (await records()).find(({ value }) => !value), WAIT);
      // The first round removes the delete event, and the second would remove an expired tombstone.
      for (let round = 0; round < 2; round++) {
        const last = round === 0 ? tombstone.offset - 1 : (await offsets()).at(-1)!;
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
    await site.api.call("PUT", "/connectors/odd-to-even-sink/resume");
    await site.api.untilRunning("odd-to-even-sink");
    assert.match(await copy(0, from.url, to.url), /public\.a-b +2 +equal/);
    assert.deepEqual(await to.query(`SELECT * FROM "a-b" ORDER BY 1`), [{ "é 1": 1 }, { "é 1": 3 }]);
    assert.match(
      await moldau(0, "capture", "remove", "odd-to-even", "--url", site.url),
      /the connector odd-to-even-sink/,
    );
  });
}
