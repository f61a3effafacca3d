// The command `moldau connect copy`: its checks, formats and permissions, and its targets through migrations.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { DuckDBInstance } from "@duckdb/node-api";
import { createAdmin, optionsFromProperties } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { startLocalCluster } from "../../../support/cluster";
import { database, moldau, ROWS, SCHEMA, type Site, WAIT } from "./site";

export function copyTests(site: Site): void {
  const { copy, incidentsOf } = site;

  test("a copy with the source's constraints fills, and repairs itself after migrations", async () => {
    const [from, to] = [await database(site.postgres, "shop"), await database(site.postgres, "reports")];
    await to.query(SCHEMA);
    await from.query(`${SCHEMA}; ${ROWS}; CREATE TABLE log (line text); INSERT INTO log VALUES ('a')`);
    assert.match(await copy(1, from.url, `${to.url}x`), /the target cannot be used.*reportsx/);
    assert.match(await copy(1, from.url, to.url), /public\.log .*not copied: It has no key.*Equal: 3 of 4 tables/s);
    await from.query(
      `UPDATE log SET line = 'b'; ALTER TABLE log ADD id serial PRIMARY KEY; DELETE FROM users WHERE id = 2`,
    );
    await from.query(`ALTER TABLE users DROP note, ALTER zip TYPE text USING '0' || zip, ADD tier text DEFAULT 'basic';
      ALTER TABLE users ALTER tier DROP DEFAULT; ALTER TABLE orders RENAME id TO number; ALTER TABLE orders ALTER due TYPE timestamp;
      INSERT INTO users VALUES (3, 'bob'); INSERT INTO orders VALUES (3, 3, 2, '2026-03-04 17:30')`);
    for (const sql of ["id, zip, tier FROM users", "number, due FROM orders", "id, line FROM log"].map(
      (each) => `SELECT ${each} ORDER BY 1`,
    )) {
      const isEqual = async () =>
        (await site.api.healthyStatus("shop-to-reports-sink")) &&
        isDeepStrictEqual(await to.query(sql).catch(String), await from.query(sql));
      await until(`the copy has the result of ${sql}`, isEqual, WAIT);
    }
    assert.match(await copy(0, from.url, to.url), /Equal: 4 of 4 tables/);
    assert.deepEqual(await incidentsOf("shop"), []);
  });

  test("a copy has JSON by default, and keeps the effect of the keys that it is given", async () => {
    const [from, to] = [await database(site.postgres, "plain"), await database(site.postgres, "former")];
    await from.query(`${SCHEMA}; ${ROWS}`);
    const configOf = (name: string) => site.api.call("GET", `/connectors/${name}/config`);
    const json = "org.apache.kafka.connect.json.JsonConverter";
    assert.match(await copy(0, from.url, to.url), /--format avro is smaller/);
    for (const side of ["source", "sink"])
      expect(await configOf(`plain-to-former-${side}`)).toMatchObject({
        "key.converter": json,
        "value.converter": json,
      });
    assert.doesNotMatch(await copy(0, from.url, to.url, "--no-wait"), /avro/);
    await moldau(0, "capture", "remove", "plain-to-former", "--url", site.url);

    const keys = ["name=brief", "topic.creation.default.retention.ms=60000"].flatMap((key) => ["--source-config", key]);
    assert.match(await copy(0, from.url, to.url, ...keys, "--no-wait"), /retention\.ms, the source is not a capture/);
    await copy(0, from.url, to.url, ...keys, "--no-wait");
    for (const name of ["brief", "plain-to-former-sink"]) await site.api.call("DELETE", `/connectors/${name}`);
  });

  test.each([["producer"], ["producer", "consumer", "admin"]].map((clients) => ({ clients })))(
    "a copy runs with ACLs for its table topics only, for $clients",
    async ({ clients }) => {
      const [from, to] = [
        await database(site.postgres, `narrow${clients.length}`),
        await database(site.postgres, `granted${clients.length}`),
      ];
      await from.query(`${SCHEMA}; ${ROWS}`);
      const secured = await startLocalCluster({ args: ["--secure", "--connect-port", "0", "--no-sql", "--no-rest"] });
      try {
        const properties = join(secured.data, "security/admin/client.properties");
        const asAdmin = ["--bootstrap", secured.bootstrap.join(), "--command-config", properties];
        await using admin = createAdmin({
          ...(await optionsFromProperties(readFileSync(properties, "utf8"))),
          bootstrap: secured.bootstrap,
        });
        await admin.alterUserScramCredentials([
          { user: "copier", mechanism: "SCRAM-SHA-512", password: "copier-secret" },
        ]);
        const rule = {
          principal: "User:copier",
          host: "*",
          permission: "allow",
          resourceType: "topic",
          patternType: "prefixed",
        } as const;
        await admin.createAcls(
          (["create", "read", "write"] as const).map((operation) => ({
            ...rule,
            operation,
            resourceName: `own${clients.length}.`,
          })),
        );
        const group = `connect-own${clients.length}-sink`;
        await admin.createAcls([{ ...rule, resourceType: "group", operation: "read", resourceName: group }]);
        // An earlier copy has left a topic that the principal may not alter, and offsets that it may not delete.
        const topic = `own${clients.length}.public.users`;
        await admin.createTopic({ name: topic, partitions: 1 });
        await admin.commitOffsets(group, [{ topic, partition: 0, offset: 1 }]);
        const login = `override.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="copier" password="copier-secret";`;
        const words = [
          from.url,
          to.url,
          "--name",
          `own${clients.length}`,
          ...clients.flatMap((client) => ["--source-config", `${client}.${login}`]),
          ...clients.flatMap((client) => ["--sink-config", `${client}.${login}`]),
          "--url",
          await secured.serviceUrl("connect"),
        ];
        assert.match(await moldau(0, ...asAdmin, "connect", "copy", ...words), /Equal: 3 of 3 tables/);
        const logs = readdirSync(join(secured.data, "log")).map((name) =>
          readFileSync(join(secured.data, "log", name), "utf8"),
        );
        assert.match(logs.join(""), /may not use the topic own\d-commits/);
        assert.equal(/may not change the settings of the topic/.test(logs.join("")), clients.includes("admin"));
      } finally {
        await secured.stop("SIGKILL");
      }
    },
  );

  test("partitions that leave between two reviews are repaired, and one that stays attached in the copy is an incident", async () => {
    const [from, to] = [await database(site.postgres, "parts"), await database(site.postgres, "whole")];
    const schema = (name: string) => `CREATE TABLE ${name} (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE ${name}_1 PARTITION OF ${name} FOR VALUES FROM (0) TO (10)`;
    const names = ["returns", "passes", "stays"];
    await to.query(schema("stays"));
    for (const name of names) await from.query(`${schema(name)}; INSERT INTO ${name} VALUES (1), (2)`);
    await copy(0, from.url, to.url);
    await from.query(`ALTER TABLE returns DETACH PARTITION returns_1; UPDATE returns_1 SET id = 3 WHERE id = 1;
      ALTER TABLE returns ATTACH PARTITION returns_1 FOR VALUES FROM (0) TO (10);
      CREATE TABLE passes_2 PARTITION OF passes DEFAULT; INSERT INTO passes VALUES (3), (11); DROP TABLE passes_2;
      ALTER TABLE stays DETACH PARTITION stays_1`);
    for (const sql of ["returns", "passes"].map((name) => `SELECT id FROM ${name} ORDER BY 1`))
      await until(sql, async () => isDeepStrictEqual(await to.query(sql), await from.query(sql)), WAIT);
    const expected = ["attached-partition:public.stays_1"];
    await until("the incident", async () => isDeepStrictEqual(await incidentsOf("parts"), expected), WAIT);
    await to.query("ALTER TABLE stays DETACH PARTITION stays_1");
    await site.api.call("POST", "/connectors/parts-to-whole-source/snapshot", { tables: ["public.stays_1"] });
    await until("its rows", async () => ((await to.query("SELECT FROM stays_1")) as []).length > 0, WAIT);
    assert.match(await copy(0, from.url, to.url), /Equal: 4 of 4 tables/);
  });

  test.each(["postgresql", "mariadb"])("Parquet files give the tables of %s with the manual's query", async (kind) => {
    const from = await database(kind === "mariadb" ? site.mariadb : site.postgres, `parquet_${kind}`);
    const folder = join(site.lake, kind);
    await from.query(`${SCHEMA}; ${ROWS}`);
    await copy(0, from.url, pathToFileURL(folder).href, "--no-wait");
    await until("the first file", () => existsSync(folder), WAIT);
    await from.query(
      "DELETE FROM users WHERE id = 2; UPDATE orders SET total = 3.25; ALTER TABLE orders ADD note int DEFAULT 7",
    );
    const manual = readFileSync(join(__dirname, "../../../../docs/connect/copies.md"), "utf8");
    const query = /```sql\n(SELECT \* EXCLUDE[^`]+)/
      .exec(manual)![1]!
      .replace("/srv/lake/public", join(folder, kind === "mariadb" ? "parquet_mariadb" : "public"));
    const duckdb = await (await DuckDBInstance.create()).connect();
    await eventually(async () => {
      const rows = await duckdb.runAndReadAll(`SELECT concat_ws(' ', id, total, due, note) FROM (${query})`);
      assert.deepEqual(rows.getRows(), [["1 3.25 2026-03-04 7"]]);
    }, WAIT).finally(() => duckdb.closeSync());
    assert.match(await copy(0, from.url, pathToFileURL(folder).href), /Equal: 3 of 3 tables/);
  });
}
