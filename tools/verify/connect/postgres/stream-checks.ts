import assert from "node:assert/strict";
import { type StoredOffset, testSource } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import { quietPeriod } from "@moldau/e2e-support";
import { until } from "../../../support/cluster";
import type { Envelope } from "./replica";
import { envelopeOf, RunningTask } from "./running-task";
import { type Check, prepare } from "./setup";

const TABLE = "CREATE TABLE t (id int PRIMARY KEY, note text)";

export const streamChecks: Record<string, Check> = {
  async "a task continues within a transaction, also between rows that share an LSN"(server) {
    const { config: base, sql } = await prepare(server, TABLE);
    const config = { ...base, "provide.transaction.metadata": true };
    let offsets: StoredOffset[] = await (await RunningTask.start({ config })).stop();
    const file = server.writeFile("rows.txt", Array.from({ length: 50 }, (_, index) => `${index + 1}\n`).join(""));
    await sql(`COPY t (id) FROM '${file}'; INSERT INTO t SELECT generate_series(51, 60)`);
    const seen: unknown[] = [];
    for (const count of [8, 1, 45, 8]) {
      const task = await testSource(postgresConnector, { config, offsets });
      for (const record of await task.take(count)) {
        const { status, after, transaction } = envelopeOf(record) as Envelope & { status?: string };
        seen.push(status ?? [after!.id, transaction!.total_order]);
      }
      offsets = task.commit();
      await task.close();
    }
    assert.deepEqual(seen, ["BEGIN", ...Array.from({ length: 60 }, (_, index) => [index + 1, index + 1]), "END"]);
  },

  async "changes keep the columns of their time"(server) {
    const { config: base, sql } = await prepare(server, TABLE);
    const config = { ...base, "publication.autocreate.mode": "all_tables" };
    const offsets = await (await RunningTask.start({ config })).stop();
    await sql(`INSERT INTO t VALUES (1, NULL); UPDATE t SET note = 'a'; ALTER TABLE t ALTER note SET NOT NULL;
      ALTER TABLE t RENAME id TO number; INSERT INTO t VALUES (2, 'b');
      CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE gone (id int PRIMARY KEY, m mood); INSERT INTO gone VALUES (3, 'sad');
      DROP TABLE gone; DROP TYPE mood`);
    const task = await RunningTask.start({ config, offsets });
    await task.untilEvents(4);
    await task.stop();
    assert.deepEqual(
      task.records.map((record) => [record.key, envelopeOf(record).after]),
      [
        [{ id: 1 }, { id: 1, note: null }],
        [{ id: 1 }, { id: 1, note: "a" }],
        [{ number: 2 }, { number: 2, note: "b" }],
        [{ id: 3 }, { id: 3, m: "sad" }],
      ],
    );
  },

  async "a value without a representation is rejected, and masked columns stay hidden"(server) {
    const { config, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY, n numeric(5), card text)");
    const task = await RunningTask.start({
      config: { ...config, "column.mask.with.1.chars": ".*card" },
      tolerateErrors: true,
    });
    await sql("INSERT INTO t VALUES (1, 'NaN', '4111'), (2, 2, '4111')");
    assert.equal((await task.untilEvents(1))[0]!.after!.id, 2);
    await task.stop();
    assert.equal(task.harness.rejected[0]!.value, '{"id":"1","n":"NaN"}');
    assert.match(task.harness.rejected[0]!.error.message, /column n of public.t.*decimal.handling.mode/);
  },

  async "the slot follows the WAL of other databases, but only after a commit"(server) {
    const { config, sql } = await prepare(server, TABLE);
    const task = await RunningTask.start({ config: { ...config, "status.update.interval.ms": 50 } });
    const [written] = await server.query<{ lsn: string }>(
      "CREATE TABLE other AS SELECT 1; COMMIT; SELECT pg_current_wal_lsn() AS lsn",
    );
    const slot = `SELECT FROM pg_replication_slots WHERE slot_name = '${config["slot.name"]}'`;
    const hasPassed = async () => (await sql(`${slot} AND confirmed_flush_lsn >= '${written!.lsn}'`)).length > 0;
    await quietPeriod(300);
    assert.equal(await hasPassed(), false);
    await task.until("the slot advances", () => task.harness.commit().length > 0 && hasPassed());
    await task.stop();
    assert.deepEqual(task.records, []);
  },

  async "a paused task holds a large transaction back in the server, and outlasts wal_sender_timeout"(server) {
    const { config, database, sql } = await prepare(server, TABLE);
    await sql(`ALTER DATABASE ${database} SET wal_sender_timeout = '2s'`);
    const offsets = await (await RunningTask.start({ config })).stop();
    await sql("INSERT INTO t SELECT n, repeat('x', 50000) FROM generate_series(1, 4000) n");
    const task = await testSource(postgresConnector, { config, offsets });
    await task.take(1);
    const usedBytes = (): number => process.memoryUsage().heapUsed + process.memoryUsage().external;
    const before = usedBytes();
    await quietPeriod(2500);
    const grownMb = (usedBytes() - before) / 2 ** 20;
    assert.ok(grownMb < 20, `the memory grew by ${grownMb} MiB`);
    for (let id = 2; id <= 4000; id++) assert.equal(envelopeOf((await task.take(1))[0]!).after!.id, id);
    await task.close();
    return `200 MB in one transaction, memory grew by ${Math.max(0, grownMb).toFixed(1)} MiB`;
  },

  async "a recreated slot fails the task, unless the configuration says how to go on"(server) {
    const { config, sql } = await prepare(server, TABLE);
    const offsets = await (await RunningTask.start({ config: { ...config, "slot.drop.on.stop": true } })).stop();
    await assert.rejects(RunningTask.start({ config, offsets }), /slot \w+ does not exist.*when_needed/);
    await sql("INSERT INTO t VALUES (1)");
    await sql(`SELECT pg_create_logical_replication_slot('${config["slot.name"]}', 'pgoutput')`);
    await assert.rejects(RunningTask.start({ config, offsets }), /it was recreated/);
    const task = await RunningTask.start({ config: { ...config, "snapshot.mode": "when_needed" }, offsets });
    await task.stop();
    assert.deepEqual(
      task.events.map(({ op }) => op),
      ["r"],
    );
  },

  async "the server can shut down or crash, and no change is lost"(server) {
    const { config, sql } = await prepare(server, TABLE);
    let offsets: StoredOffset[] = [];
    for (const [id, end] of [() => server.shutDown(), () => server.kill(), undefined].entries()) {
      const task = await RunningTask.start({ config, offsets });
      await sql(`INSERT INTO t VALUES (${id})`);
      assert.deepEqual(
        (await task.untilEvents(1)).map(({ after }) => after!.id),
        [id],
      );
      if (end) {
        // Nothing has been committed, and the shutdown must not wait for that.
        await end();
        assert.match((await until("the task fails", () => task.error)).message, /connection to PostgreSQL/);
        await server.restart();
      }
      offsets = await task.stop();
    }
  },
};
