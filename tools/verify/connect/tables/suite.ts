// `moldau connect snapshot`, signals and `moldau connect verify` in a running cluster, under live writes.
import assert from "node:assert/strict";
import { createProducer } from "@moldau/client";
import { testSink } from "@moldau/connect";
import { debeziumSink } from "@moldau/connectors-jdbc";
import { until } from "@moldau/e2e-support";
import { launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import type { ConnectApi } from "../../../support/connect/connect-api";
import { type MoldauWorker, startMoldauWorker } from "../../../support/connect/moldau-worker";
import { findMysql } from "../../../support/connect/mysql-server";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { startMysql } from "../model/mysql";
import { startPostgres } from "../model/postgres";
import type { Dialect } from "../model/schema";

const ROWS = 3000;

let cluster: LocalCluster;
beforeAll(
  async () =>
    (cluster = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0, "num.partitions": 2 } })),
);
afterAll(() => cluster.stop("SIGKILL"));

for (const name of ["postgresql", "mysql"] as const) {
  const isPostgres = name === "postgresql";

  describeUnless(!(isPostgres ? findPostgres() : findMysql("mysql")) && "the server is not installed")(name, () => {
    let server: Dialect;
    let worker: MoldauWorker;
    let api: ConnectApi;
    const [namespace, sink] = [isPostgres ? "public" : "shop", `${name}-copy`];
    const table = `${namespace}.t`;

    async function moldau(status: number, ...words: string[]): Promise<string> {
      const program = Program.node([launcher, "connect", ...words, "--url", worker.url]);
      assert.equal(await program.ended, status, program.output);
      return program.output;
    }
    const copied = (count: number) =>
      until(
        `the copy has ${count} rows`,
        async () => {
          for (const each of [name, sink]) await api.healthyStatus(each);
          return Number((await server.query("copy", "SELECT count(*) AS n FROM t"))[0]!.n) === count;
        },
        { timeoutMs: 60_000, intervalMs: 200 },
      );

    async function underWrites<T>(work: Promise<T>): Promise<T> {
      let isDone = false;
      const write = () => server.query("shop", "UPDATE t SET n = n + 1 WHERE id % 500 = 0").then(() => isDone);
      return (
        await Promise.all([work.finally(() => (isDone = true)), until("the work ends", write, { intervalMs: 50 })])
      )[0];
    }

    beforeAll(async () => {
      const properties = {
        "group.id": name,
        "offset.flush.interval.ms": 200,
        "exactly.once.source.support": isPostgres ? "enabled" : "disabled",
      };
      ({ api } = worker = await startMoldauWorker({ bootstrap: cluster.bootstrap.join(), properties }));
      server = await (isPostgres ? startPostgres() : startMysql("mysql"));
      await server.reset();
      for (const database of ["shop", "copy"] as const)
        await server.query(
          database,
          "CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, flag int DEFAULT 1, doc json, at timestamp(3))",
        );
      const rows = Array.from({ length: ROWS }, (_, id) => `(${id}, 0, NULL, '{"a": 1}', '2025-01-13 01:02:03.4')`);
      await server.query(
        "shop",
        `CREATE TABLE signals (id text, type text, data text); INSERT INTO t VALUES ${rows.join()}`,
      );
      await api.put(name, {
        ...server.sourceConfig,
        ...(isPostgres && { "status.update.interval.ms": 500 }),
        "connector.class": isPostgres ? "PostgresConnector" : "MySqlConnector",
        "topic.prefix": name,
        "snapshot.mode": "no_data",
        "table.include.list": table,
        "signal.enabled.channels": "source,kafka",
        "signal.data.collection": `${namespace}.signals`,
      });
      await until(
        "the source streams",
        async () => (await api.healthyStatus(name)) && (await api.offsets(name)).length > 0,
        { intervalMs: 500 },
      );
      await server.query("shop", "UPDATE t SET n = 1 WHERE id = 7");
      await api.put(sink, {
        ...server.sinkConfig,
        "connector.class": "io.debezium.connector.jdbc.JdbcSinkConnector",
        topics: `${name}.${table}`,
        "table.name.format": "t",
        "insert.mode": "upsert",
        "pk.mode": "record_key",
      });
      await copied(1);
    });
    afterAll(() => Promise.all([worker.stop("SIGKILL"), server.stop()]));

    test("verify finds missing rows, and a snapshot adds them", async () => {
      assert.match(await moldau(1, "verify", name, table), /Rows: 1 equal, 0 different, 2999 missing, 0 extra/);
      assert.match(await moldau(1, "snapshot", name, "t"), new RegExp(`Did you mean ${table}`));
      await underWrites(moldau(0, "snapshot", name, table).then(() => copied(ROWS)));
      assert.match(await underWrites(moldau(0, "verify", name, table)), /Rows: (299[4-9]|3000) equal/);
      assert.deepEqual(await server.query("copy", "SELECT id FROM t WHERE flag IS NOT NULL"), []);
    });

    test("verify names the rows of a copy that differ", async () => {
      await server.query("copy", "UPDATE t SET flag = 2 WHERE id = 1; UPDATE t SET id = 9999 WHERE id = 2");
      const output = await underWrites(moldau(1, "verify", name, table, "--sink", sink));
      assert.match(output, /different +\{"id":"1"\} +flag\nmissing +\{"id":"2"\}.*\nextra +\{"id":"9999"\}.*\n\n/);
    });

    test("signals arrive through a table, through a topic, and while the connector is stopped", async () => {
      const data = (filter: string) => ({
        "data-collections": [table],
        "additional-conditions": [{ "data-collection": table, filter }],
      });
      // It returns only when the sink has the earlier writes.
      await moldau(1, "verify", name, table, "--sink", sink);
      await server.query("copy", "DELETE FROM t");
      await server.query(
        "shop",
        `INSERT INTO signals VALUES ('1', 'execute-snapshot', '${JSON.stringify(data("id < 5"))}')`,
      );
      await copied(5);
      const producer = createProducer({ bootstrap: cluster.bootstrap });
      await producer
        .sendAll([
          {
            topic: `${name}-signal`,
            key: name,
            value: JSON.stringify({ type: "execute-snapshot", data: data("id < 9") }),
          },
        ])
        .finally(() => producer.close());
      await copied(9);
      await api.stop(name);
      await moldau(0, "snapshot", name, table);
      await api.call("PUT", `/connectors/${name}/resume`);
      await copied(ROWS);
      await api.call("POST", `/connectors/${name}/tasks/0/restart`);
      assert.match(await moldau(0, "verify", name, table, "--sink", sink), /Rows: 3000 equal/);
      assert.equal(worker.program.output.match(/snapshot of \S+ is requested/g)!.length, 4);
      assert.deepEqual(
        (await api.offsets(name)).map(({ partition }) => partition),
        [{ server: name }],
      );
    });

    test("verify finds the digits that a column of the copy lacks", async () => {
      await server.query("copy", `ALTER TABLE t ${isPostgres ? "ALTER at TYPE" : "MODIFY at"} timestamp(0)`);
      assert.match(await moldau(1, "verify", name, table, "--sink", sink), /Rows: 0 equal, 3000 different/);
    });

    test("a truncation among several partitions, an adjusted year and keys that collide cause warnings", async () => {
      const warned = (words: string) =>
        until(words, () => worker.program.output.includes(words), { timeoutMs: 60_000 });
      await server.query(
        "shop",
        "CREATE TABLE u (k varchar(9) PRIMARY KEY, day date); INSERT INTO u VALUES ('a', '0001-01-01')",
      );
      await api.put("other", {
        ...server.sourceConfig,
        ...(isPostgres && { "slot.name": "other" }),
        "connector.class": isPostgres ? "PostgresConnector" : "MySqlConnector",
        "topic.prefix": `${name}-other`,
        "table.include.list": `${namespace}.u`,
        ...(!isPostgres && { "enable.time.adjuster": true }),
        "skipped.operations": "none",
        "topic.creation.default.partitions": 2,
        "topic.creation.default.replication.factor": 1,
      });
      await until(
        "the snapshot has ended",
        async () => (await api.offsets("other")).some(({ offset }) => !offset?.snapshot),
        { intervalMs: 200 },
      );
      await server.query("shop", "TRUNCATE u");
      await warned("was truncated, and that topic has 2 partitions");
      if (isPostgres) return;
      await warned("enable.time.adjuster=false");
      await server.query("copy", "CREATE TABLE test (k varchar(9) PRIMARY KEY, u int UNIQUE)");
      const lines: string[] = [];
      const config = { ...server.sinkConfig, "insert.mode": "upsert", "pk.mode": "record_value", "pk.fields": "k" };
      const direct = await testSink(debeziumSink, { config, onLog: (_, line) => lines.push(line) });
      await direct.put([{ value: { k: "a", u: 1 } }]).finally(() => direct.close());
      assert.match(lines.join(), /keys that differ only in case.*through the unique index u/);
    });
  });
}
