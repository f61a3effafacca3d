// What other sessions are doing. Every role may read these columns, and none of these statements takes a lock on a table.
import type { TableId } from "@moldau/connectors-change-capture";
import type { Connection } from "../connection/connection";
import type { TaskScope } from "../events/task-scope";

/** A script is idle between its statements, so one observation does not show that it has ended. */
const QUIET_OBSERVATIONS = 10;
const OBSERVATION_PAUSE_MS = 100;

/** SQL for whether a session holds or awaits the lock that excludes readers from a table. */
export function isLockedSql(oid: string): string {
  return `${oid} IN (SELECT relation FROM pg_locks WHERE mode = 'AccessExclusiveLock' AND locktype = 'relation'
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))`;
}

/** Whether a reader of the table, or of one of its partitions, would have to wait. */
export async function isLocked(connection: Connection, { namespace, name }: TableId): Promise<boolean> {
  const rows = await connection.query(
    `WITH RECURSIVE tree (oid) AS (
       SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = $1 AND relname = $2
       UNION ALL SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = tree.oid
     ) SELECT FROM tree WHERE ${isLockedSql("tree.oid")} LIMIT 1`,
    [namespace, name],
  );
  return rows.length > 0;
}

/**
 * Whether a dump is being restored. A dump contains the publication and its tables, and its restore fails if the capture has
 * recreated either.
 */
export async function isRestoring(connection: Connection, { includesScripts = false } = {}): Promise<boolean> {
  const sessions = await connection.query(
    `SELECT FROM pg_stat_activity WHERE datname = current_database() AND (application_name = 'pg_restore'
       OR $1 AND application_name = 'psql' AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'transactionid'))`,
    [includesScripts],
  );
  return sessions.length > 0;
}

/** Waits until neither pg_restore nor psql is writing to the database. */
export async function untilRestored({ context, warnOnce }: TaskScope, connection: Connection): Promise<void> {
  for (let quiet = 0; quiet < QUIET_OBSERVATIONS; quiet++) {
    if (await isRestoring(connection, { includesScripts: true })) {
      warnOnce("The capture waits until pg_restore or psql has finished writing to the database.");
      quiet = 0;
    }
    await context.sleep(OBSERVATION_PAUSE_MS);
  }
}
