import assert from "node:assert/strict";
import { type SourceRecord, type StoredOffset, testSource } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { accountChanges, accountTables, Replica } from "./replica";
import { envelopeOf, RunningTask } from "./running-task";
import { type Check, prepare } from "./setup";

/** Stops the task again and again, during the snapshot and during the catch-up, while all tables change. */
async function interruptSnapshot(server: PostgresServer, isExactlyOnce: boolean): Promise<string> {
  const { config, database, sql } = await prepare(server, accountTables(3000));
  const replica = new Replica(isExactlyOnce);
  const deliver = (records: SourceRecord[]): void => {
    for (const record of records.splice(0)) if (record.value !== null) replica.apply(envelopeOf(record));
  };
  let offsets: StoredOffset[] = [];
  const isComplete = (): boolean => offsets.length > 0 && !offsets[0]!.offset.snapshot;
  let round = 0;
  while (!isComplete()) {
    const task = await testSource(postgresConnector, { config, offsets, isExactlyOnce });
    const uncommitted = await task.take(1);
    await sql(accountChanges(++round, 100));
    for (let wanted = round % 3 === 0 ? 20 : 2000; ; wanted--) {
      const latest = task.commit();
      if (latest[0]?.offset !== offsets[0]?.offset) deliver(uncommitted);
      offsets = latest;
      if (wanted === 0 || isComplete()) break;
      uncommitted.push(...(await task.take(1)));
    }
    // With exactly-once delivery, the records after the last offset are aborted. Otherwise they stay in the topic.
    if (!isExactlyOnce) deliver(uncommitted);
    await task.close();
  }

  const task = await RunningTask.start({ config, offsets, isExactlyOnce });
  await sql("INSERT INTO numbers (id) VALUES (0)");
  await task.until("the last row arrives", () => task.events.at(-1)?.after?.id === 0);
  await task.stop();
  deliver(task.records);
  await replica.assertEquals(server, database);
  assert.ok(round > 3, "the snapshot was interrupted");
  return `${round} interruptions, events ${JSON.stringify(replica.counts)}`;
}

export const snapshotChecks: Record<string, Check> = {
  "an interrupted snapshot repeats and loses no event": (server) => interruptSnapshot(server, true),

  "without exactly-once delivery, an interrupted snapshot leaves no stale row": (server) =>
    interruptSnapshot(server, false),

  async "initial_only creates nothing on the server, and reads the rows once"(server) {
    const { config, sql } = await prepare(
      server,
      "CREATE TABLE t (id int); INSERT INTO t VALUES (1), (2); CREATE TABLE u ()",
    );
    const options = { config: { ...config, "snapshot.mode": "initial_only" } };
    const first = await testSource(postgresConnector, options);
    assert.deepEqual(
      (await first.take(9)).map((record) => envelopeOf(record).source.snapshot),
      ["first", "last"],
    );
    assert.deepEqual(await (await testSource(postgresConnector, { ...options, offsets: first.commit() })).take(1), []);
    assert.deepEqual(
      await sql(
        "SELECT FROM pg_publication UNION SELECT FROM pg_replication_slots WHERE database = current_database()",
      ),
      [],
    );
  },

  async "always reads the missed changes and then all rows, and no_data reads none"(server) {
    const { config, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)");
    const first = await RunningTask.start({ config: { ...config, "snapshot.mode": "no_data" } });
    await sql("INSERT INTO t VALUES (3)");
    assert.equal((await first.untilEvents(1))[0]!.op, "c");
    const offsets = await first.stop();
    await sql("DELETE FROM t WHERE id = 1");
    const second = await RunningTask.start({ config: { ...config, "snapshot.mode": "always" }, offsets });
    await second.stop();
    assert.deepEqual(
      second.events.map(({ op }) => op),
      ["d", "r", "r"],
    );
  },

  async "partitions and inheriting tables are read once, whatever their names"(server) {
    const { config } = await prepare(
      server,
      `CREATE TABLE p (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE p1 PARTITION OF p DEFAULT;
       CREATE TABLE parent (id int); CREATE TABLE "a ""b""; c'" ("x""y" int PRIMARY KEY) INHERITS (parent);
       INSERT INTO p VALUES (1); INSERT INTO "a ""b""; c'" VALUES (1, 1)`,
    );
    for (const [index, table] of ["p1", "p"].entries()) {
      const name = `${config["slot.name"]}_${index}`;
      const own = { "slot.name": name, "publication.name": `"${name}'`, "publish.via.partition.root": table === "p" };
      const task = await RunningTask.start({
        config: { ...config, ...own, "publication.autocreate.mode": "filtered" },
      });
      await task.stop();
      assert.deepEqual(
        task.events.map(({ source }) => source.table),
        [table, `a "b"; c'`],
      );
    }
  },
};
