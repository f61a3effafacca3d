// What a sink leaves in its session between two transactions, where a pool would give that session to another client.
import assert from "node:assert/strict";
import { Schemas, testSink } from "@moldau/connect";
import { debeziumSink } from "@moldau/connectors-jdbc";
import type { Checks } from "../../../support/suites";
import { recordOf, rowsOf, type Subject } from "./subject";

const LEFTOVERS = `SELECT variable_name FROM performance_schema.variables_by_thread
    JOIN performance_schema.threads USING (thread_id) JOIN performance_schema.global_variables g USING (variable_name)
    WHERE processlist_user = 'pooled' AND variables_by_thread.variable_value <> g.variable_value
      AND variable_name NOT RLIKE '^(character_set|collation)_'
  UNION ALL SELECT 'a prepared statement' FROM performance_schema.prepared_statements_instances
  UNION ALL SELECT 'a lock' FROM performance_schema.metadata_locks WHERE object_type = 'USER LEVEL LOCK'`;

export const sessionChecks: Checks<Subject> = {
  async "the sink depends on no setting of the server, and leaves none in its session"(db) {
    if (db.isPostgres) return "the model test of change capture checks this behind PgBouncer";
    const [found] = await db.query(
      "SELECT @@GLOBAL.sql_mode AS mode, @@GLOBAL.time_zone AS zone, version() AS version",
    );
    await db.query("CREATE TABLE pooled (id bigint PRIMARY KEY, at timestamp(3) NULL, note varchar(4))");
    await db.query("CREATE USER pooled@'127.0.0.1' IDENTIFIED BY 'secret'");
    await db.query("GRANT ALL ON test.* TO pooled@'127.0.0.1'");
    await db.query("SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES', GLOBAL time_zone = '+05:00'");
    const account = { "connection.user": "pooled", "connection.password": "secret" };
    const keys = { "insert.mode": "upsert", "pk.mode": "record_key", "constraint.handling.mode": "source" };
    const config = { ...db.config, ...account, ...keys, "auto.evolve": true };
    const sink = await testSink(debeziumSink, { config });
    try {
      const time: [ReturnType<typeof Schemas.timestamp>, number] = [Schemas.timestamp(), 86_400_000];
      await sink.put([recordOf("pooled", 1, { at: time, note: [Schemas.string(), "é\\'"] })]);
      // The column must be widened, and another one added.
      await sink.put([
        recordOf("pooled", 2, { at: time, note: [Schemas.string(), "longer"], n: [Schemas.int32(), 1] }),
      ]);
      const rows = await rowsOf(db, "SELECT FLOOR(UNIX_TIMESTAMP(at)), note FROM pooled ORDER BY id");
      assert.deepEqual(rows, ["86400|é\\'", "86400|longer"]);
      // MariaDB does not show the variables of other sessions.
      if (!String(found!.version).includes("MariaDB")) assert.deepEqual(await rowsOf(db, LEFTOVERS), []);
    } finally {
      await sink.close();
      await db.query(`SET GLOBAL sql_mode = '${String(found!.mode)}', GLOBAL time_zone = '${String(found!.zone)}'`);
    }
    return undefined;
  },
};
