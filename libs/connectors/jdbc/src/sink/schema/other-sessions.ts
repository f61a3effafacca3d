// Limits how long the applications of a target wait for the swap of a rebuilt table (see swap.ts).
import { setTimeout as delay } from "node:timers/promises";
import { ConfigError } from "@moldau/connect";
import type { Database } from "../../database/database";

const CHECK_MS = 100;
/** The last events are read from the cluster within the transaction. */
const IDLE_MS_MIN = 5_000;

export interface BlockingLimit {
  readonly timeoutMs: number;
  /** Opens another connection with the same account. */
  connect(this: void): Promise<Database>;
}

/**
 * Runs `work`, and cancels it if an application waits too long. Call it in a PostgreSQL transaction. The work may take any time
 * while no application waits for its locks.
 * @throws ConfigError if the work has been canceled
 */
export async function givingWay(database: Database, limit: BlockingLimit, work: () => Promise<void>): Promise<void> {
  const { timeoutMs } = limit;
  // The server ends the session if the worker is frozen, or waits for its cluster, while it holds the locks.
  await database.execute(`SET LOCAL idle_in_transaction_session_timeout = ${Math.max(timeoutMs, IDLE_MS_MIN)}`);
  const pid = Number((await database.rows("SELECT pg_backend_pid()"))[0]![0]);
  const watcher = await limit.connect();
  // The sink's own sessions do not count as waiting, because they would also have to wait for the next attempt.
  const waiters = `SELECT FROM pg_locks JOIN pg_stat_activity USING (pid)
    WHERE CASE WHEN NOT granted AND application_name <> 'moldau-connect' THEN ${pid} = ANY (pg_blocking_pids(pid)) END`;
  const state = { isWorking: true, hasGivenWay: false };
  async function watch(): Promise<void> {
    for (let freeMs = performance.now(); state.isWorking; await delay(CHECK_MS)) {
      if (!state.hasGivenWay && (await watcher.execute(waiters)) === 0) freeMs = performance.now();
      else state.hasGivenWay ||= performance.now() - freeMs >= timeoutMs;
      // A session ignores this between two statements, so it is repeated.
      if (state.hasGivenWay && state.isWorking) await watcher.execute(`SELECT pg_cancel_backend(${pid})`);
    }
  }
  // The swap continues if the watcher fails, because a lost connection usually ends both.
  const watching = watch().catch(() => undefined);
  try {
    await work();
  } catch (cause) {
    if (!state.hasGivenWay) throw cause;
    throw new ConfigError(
      `Another session of the target has waited ${timeoutMs} ms for the swap. Use the table less for a while, or raise the sink's swap.blocking.timeout.ms.`,
      { cause },
    );
  } finally {
    state.isWorking = false;
    await watching;
    watcher.close();
  }
}

/** For MySQL, in which a statement that copies rows would otherwise lock all rows that it reads. Call it outside a transaction. */
export async function withoutReadLocks(database: Database, work: () => Promise<void>): Promise<void> {
  const [format] = await database.rows("SHOW VARIABLES LIKE 'binlog_format'");
  // A server that logs statements needs those locks, and rejects writes at the lower level.
  await database.withOptions!({ readsCommitted: format?.[1] !== "STATEMENT" }, work);
}
