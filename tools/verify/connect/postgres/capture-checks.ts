// What the task of a capture does beyond Debezium: it supplies generated columns, and does not let its publication reject updates.
import assert from "node:assert/strict";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { RunningTask } from "./running-task";
import { type Check, prepare } from "./setup";

const CAPTURE = { capture: "true", "publication.autocreate.mode": "filtered", "skip.tables.without.key": "true" };

async function kindsOf(server: PostgresServer): Promise<string[]> {
  const [row] = await server.query<{ server_version: string }>("SHOW server_version");
  return parseInt(row!.server_version) >= 18 ? ["STORED", "VIRTUAL"] : ["STORED"];
}

export const captureChecks: Record<string, Check> = {
  async "each event of a capture has the generated values of its own time, even in a backlog"(server) {
    for (const kind of await kindsOf(server)) {
      const { config, sql } = await prepare(
        server,
        `CREATE TABLE t (id int PRIMARY KEY, twice int NOT NULL GENERATED ALWAYS AS (n * 2) ${kind}, n int, place varchar(9),
           label text GENERATED ALWAYS AS (upper(place) || '-' || n::text) ${kind}, one int GENERATED ALWAYS AS (1) ${kind});
         INSERT INTO t (id, n, place) VALUES (1, 1, 'a')`,
      );
      const task = await RunningTask.start({ config: { ...config, ...CAPTURE } });
      await sql(`INSERT INTO t (id, n, place) VALUES (2, 2, 'b"''\\'); UPDATE t SET n = 3, place = NULL WHERE id = 2;
        DELETE FROM t WHERE id = 2`);
      const events = await task.untilEvents(4);
      await task.stop();
      assert.deepEqual(
        events.map(({ after }) => after && Object.values(after)),
        [[1, 2, 1, "a", "A-1", 1], [2, 4, 2, `b"'\\`, `B"'\\-2`, 1], [2, 6, 3, null, null, 1], null],
      );
      const schemas = task.records.flatMap(({ valueSchema }) => valueSchema ?? []);
      for (const schema of schemas) assert.deepEqual(schema, schemas[0]);
      assert.doesNotMatch(task.log.join("\n"), /generated/);
    }
  },

  async "a generated value is read if it needs a user's function or an unchanged large value"(server) {
    const { config, sql } = await prepare(
      server,
      `CREATE FUNCTION session() RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN current_setting('application_name'); END $$;
       CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, body text, size int GENERATED ALWAYS AS (length(body) + id) STORED,
         writer text GENERATED ALWAYS AS (session() || id::text) STORED);
       CREATE TABLE u (id int PRIMARY KEY, n int, body text, size int GENERATED ALWAYS AS (length(body) + n) STORED);
       ALTER TABLE t REPLICA IDENTITY FULL; ALTER TABLE u ALTER body SET STORAGE EXTERNAL;
       INSERT INTO t (id, body) VALUES (1, 'ab'); INSERT INTO u VALUES (1, 0, repeat('x', 3000))`,
    );
    const task = await RunningTask.start({ config: { ...config, ...CAPTURE, "column.exclude.list": ".*body" } });
    await sql("SET LOCAL application_name = 'app'; UPDATE t SET id = 2; UPDATE u SET n = 7");
    const events = await task.untilEvents(5);
    await task.stop();
    assert.deepEqual(
      events.slice(3).map(({ after }) => after),
      [
        { id: 2, size: 4, writer: "app2" },
        { id: 1, n: 7, size: 3007 },
      ],
    );
  },

  async "a row that is older than a generated column, and outside its domain, does not stop a capture"(server) {
    const { config, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY, n int)");
    const task = await RunningTask.start({ config: { ...config, ...CAPTURE } });
    await sql(`INSERT INTO t VALUES (1, 0); UPDATE t SET n = 4; ALTER TABLE t ADD part int GENERATED ALWAYS AS (8 / n) STORED;
      INSERT INTO t VALUES (2, 8)`);
    const events = await task.untilEvents(3);
    await task.stop();
    assert.deepEqual(events[2]!.after, { id: 2, n: 8, part: 1 });
  },

  async "a table that loses its key leaves a capture's publication before the next review, and returns with it"(
    server,
  ) {
    const { config, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)");
    const task = await RunningTask.start({ config: { ...config, ...CAPTURE, "status.update.interval.ms": 3_600_000 } });
    await sql("ALTER TABLE t DROP CONSTRAINT t_pkey");
    const canUpdate = () => sql("UPDATE t SET id = 2").then(Boolean, () => false);
    await task.until("the application can update the table", canUpdate);
    await sql("ALTER TABLE t ADD PRIMARY KEY (id)");
    const events = await task.untilEvents(2);
    await task.stop();
    assert.deepEqual(events[1]!.after, { id: 2 });
  },
};
