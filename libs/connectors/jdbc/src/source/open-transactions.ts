// A transaction takes its id or its timestamp before it commits, so its row can appear before rows that are already visible.
// The source therefore reads a range of rows only when the transactions that were open at its end have finished. Neither
// method needs a privilege or takes a lock.
import type { Database } from "../database/database";

export interface Watched {
  /** What follows FROM in a query for the range, with its condition. */
  readonly range: string;
  /** Whether a transaction that has not written yet can still add a row, as with PostgreSQL's `now()`, which is its start. */
  readonly includesReaders: boolean;
}

/** Describes what may still add rows to the range. It resolves with undefined when nothing can. */
export type Obstacle = () => Promise<string | undefined>;

/** Call it after the range's last row was seen. */
export async function watchTransactions(database: Database, { range, includesReaders }: Watched): Promise<Obstacle> {
  if (database.dialect === "mysql") return () => uncommittedRows(database, range);
  const open = await openInPostgresql(database, includesReaders);
  return async () => {
    if (open.size === 0) return undefined;
    const pid = [...(await openInPostgresql(database, includesReaders))].find(([id]) => open.has(id))?.[1];
    return pid && `the open transaction of ${pid}`;
  };
}

/**
 * Each transaction has a lock on its virtual id, and `nextval` and each write take a RowExclusiveLock until its end. A vacuum
 * also takes that lock, but adds no rows. A prepared transaction has no process.
 */
async function openInPostgresql(database: Database, includesReaders: boolean): Promise<Map<string, string>> {
  const rows = await database.rows(`
    SELECT DISTINCT virtualtransaction, coalesce('the process ' || l.pid, 'a two-phase commit')
    FROM pg_locks l LEFT JOIN pg_stat_activity a USING (pid), pg_database d
    WHERE d.datname = current_database() AND l.pid IS DISTINCT FROM pg_backend_pid()
      AND (l.pid IS NULL OR a.usesysid IS NOT NULL AND l.pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum))
      AND (mode = 'RowExclusiveLock' AND l.database = d.oid OR ${includesReaders} AND locktype = 'virtualxid' AND a.datid = d.oid)`);
  return new Map(rows as [string, string][]);
}

/** MySQL lists transactions only with the PROCESS privilege, but shows their rows to any reader who asks. */
async function uncommittedRows(database: Database, range: string): Promise<string | undefined> {
  const count = async (isolation: string): Promise<number> => {
    await database.execute(`SET TRANSACTION ISOLATION LEVEL ${isolation}`);
    let rows = 0;
    for await (const result of database.select(`SELECT COUNT(*) FROM ${range}`, 2)) rows = Number(result.rows[0]![0]);
    return rows;
  };
  const all = await count("READ UNCOMMITTED");
  return all > (await count("READ COMMITTED")) ? "an open transaction with uncommitted rows" : undefined;
}
