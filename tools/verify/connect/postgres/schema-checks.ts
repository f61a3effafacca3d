// Tables and publications for which the server sends less than a copy needs.
import assert from "node:assert/strict";
import { testSource } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import { RunningTask } from "./running-task";
import { type Check, prepare } from "./setup";

export const schemaChecks: Record<string, Check> = {
  async "what the server does not send is reported, and no key is invented"(server) {
    const { config, sql, database } = await prepare(
      server,
      `CREATE TABLE generated (a int, b int GENERATED ALWAYS AS (a * 2) STORED, PRIMARY KEY (a, b));
       CREATE TABLE indexed (id int PRIMARY KEY, code int NOT NULL UNIQUE);
       ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_code_key;
       CREATE TABLE "订单" (id int PRIMARY KEY); CREATE TABLE "客户" (id int PRIMARY KEY); INSERT INTO generated VALUES (1)`,
    );
    await sql(`CREATE PUBLICATION ${database} FOR ALL TABLES WITH (publish = 'insert, delete')`);
    const task = await RunningTask.start({ config: { ...config, "message.key.columns": "public.indexed:id" } });
    await sql("INSERT INTO generated VALUES (2); INSERT INTO indexed VALUES (1, 1)");
    await task.untilEvents(3);
    await sql("DELETE FROM indexed");
    await assert.rejects(task.untilEvents(4), /lacks the key column id/);
    await task.stop();
    assert.deepEqual(
      task.records.map(({ key }) => key),
      [null, null, { id: 1 }],
    );
    for (const warning of [
      /leaves out every update/,
      /share the topic/,
      /generated have no key/,
      /lacks their primary key.*indexed/,
    ])
      assert.match(task.log.join("\n"), warning);
  },

  async "exclusions and masks cover partitions, and fail if they have no effect"(server) {
    const { config, sql } = await prepare(
      server,
      `CREATE TABLE pay (id int PRIMARY KEY, card text, name text) PARTITION BY LIST (id); CREATE TABLE pay_1 PARTITION OF pay FOR VALUES IN (1);
       CREATE TABLE audit (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE audit_1 PARTITION OF audit DEFAULT;
       INSERT INTO pay VALUES (1, 'c', 'n'); INSERT INTO audit VALUES (1)`,
    );
    const keys = {
      "table.exclude.list": "public.audit",
      "column.exclude.list": "public.pay.card",
      "column.mask.with.1.chars": "public.pay.name",
    };
    const validate = (own: Record<string, string>) => testSource(postgresConnector, { config: { ...config, ...own } });
    await assert.rejects(validate({ "column.exclude.list": "pay.name" }), /pay\.name in \S+ matches no column/);
    await assert.rejects(validate({ "column.mask.with.1.chars": ".*id" }), /no effect on public\.\w+\.id/);
    await assert.rejects(validate({ "column.exclude.list": "public.pay.id" }), /excluded, but the keys/);
    const task = await RunningTask.start({
      config: { ...config, ...keys, "publication.autocreate.mode": "all_tables" },
    });
    await task.untilEvents(1);
    await sql(
      "INSERT INTO audit VALUES (2); CREATE TABLE pay_2 PARTITION OF pay DEFAULT; INSERT INTO pay VALUES (2, 'c', 'n'); DROP TABLE pay_2",
    );
    await task.untilEvents(2);
    await sql("ALTER TABLE pay RENAME card TO pan; UPDATE pay SET name = 'm'");
    await assert.rejects(task.untilEvents(3), /pay_1\.pan may have the values of public\.pay_1\.card/);
    await task.stop();
    assert.deepEqual(
      task.records.map(({ value }) => (value as { after: unknown }).after),
      [1, 2].map((id) => ({ id, name: "*" })),
    );
  },

  async "a mask applies to a large value that is read again, and not to its placeholder"(server) {
    const { config, sql } = await prepare(
      server,
      `CREATE TABLE t (id int PRIMARY KEY, body text); ALTER TABLE t ALTER body SET STORAGE EXTERNAL;
       INSERT INTO t VALUES (1, repeat('x', 3000))`,
    );
    const task = await RunningTask.start({ config: { ...config, "column.truncate.to.3.chars": ".*body" } });
    await sql("UPDATE t SET id = 2; UPDATE t SET id = 3");
    const events = await task.untilEvents(5);
    await task.stop();
    assert.deepEqual(
      events.flatMap(({ after }) => after ?? []),
      [
        { id: 1, body: "xxx" },
        { id: 2, body: "__debezium_unavailable_value" },
        { id: 3, body: "xxx" },
      ],
    );
  },

  async "by default, a connector publishes only its tables, and changes only a publication that it has created"(
    server,
  ) {
    const { config, sql } = await prepare(
      server,
      `CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY); CREATE TABLE keyless (n int);
       INSERT INTO a VALUES (1); CREATE PUBLICATION given FOR TABLE a`,
    );
    const publishedBy = async (publication: string, tables: string): Promise<string> => {
      const own = { "publication.name": publication, "slot.name": publication, "table.include.list": tables };
      await (await RunningTask.start({ config: { ...config, ...own } })).stop();
      const rows = await sql(`SELECT tablename FROM pg_publication_tables WHERE pubname = '${publication}' ORDER BY 1`);
      return rows.flatMap((row) => Object.values(row)).join();
    };
    assert.equal(await publishedBy("own", "public.a"), "a");
    await sql("UPDATE keyless SET n = 1");
    assert.equal(await publishedBy("own", "public.(a|b)"), "a,b");
    assert.equal(await publishedBy("given", "public.(a|b)"), "a");
  },

  async "by default, a new table joins before the next review, even without snapshots"(server) {
    const { config, sql } = await prepare(server, "");
    const task = await RunningTask.start({
      config: { ...config, "snapshot.mode": "no_data", "status.update.interval.ms": 3_600_000 },
    });
    await sql("CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (7)");
    assert.deepEqual((await task.untilEvents(1))[0]!.after, { id: 7 });
    await task.stop();
  },

  async "a filtered publication receives a new table, and must not be dropped"(server) {
    const { config, sql, database } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY)");
    const task = await RunningTask.start({
      config: { ...config, "publication.autocreate.mode": "filtered", "status.update.interval.ms": 100 },
    });
    await sql("CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (7)");
    assert.deepEqual((await task.untilEvents(1))[0]!.after, { id: 7 });
    await sql(`DROP PUBLICATION ${database}`);
    await sql("INSERT INTO t VALUES (1)");
    await assert.rejects(task.untilEvents(2), /must be older than its slot/);
    await task.stop();
  },
};
