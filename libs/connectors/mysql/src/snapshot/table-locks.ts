// Keeps the metadata locks of a capture's snapshot from delaying migrations.
//
// A transaction keeps the lock of each table that it has read, so a migration, and every write that queues behind it, would wait
// for its end. In MySQL, a rollback to a savepoint releases the locks and keeps the read view, as mysqldump does between tables.
// MariaDB keeps them while its binlog is on (trans_rollback_to_savepoint), so there the transaction ends when a session waits.
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { TableId } from "@moldau/connectors-change-capture";
import type { Task } from "../capture/task";
import type { MysqlConfig } from "../config";
import { connect } from "../server/connect";
import type { Connection } from "../server/connection";
import { Errno, hasErrno } from "../server/packets";
import { quoteTable } from "../server/sql";

export interface TableLocks {
  /** Whether the transaction has been ended for the sake of another session. */
  readonly hasGivenWay: boolean;
  /**
   * Notes that the transaction has locked a table. If another transaction could not continue the table, this one does not give
   * way before `release`.
   */
  noteLocked(id: TableId, options: { readonly canContinue: boolean }): void;
  /** Call it when the connection has no statement running. */
  release(): Promise<void>;
  close(): void;
}

const CHECK_MS = 150;
const TABLES_PER_CHECK = 200;

/** Call it before the connection's transaction has read a table. */
export async function openTableLocks({ context, settings }: Task, connection: Connection): Promise<TableLocks> {
  await limitLockWaits(connection, context.config);
  if (settings.flavor === "mariadb") {
    const [session] = await connection.query<{ id: number }>("SELECT CONNECTION_ID() AS id");
    return new WatchedLocks(await connect(context), { connection, id: Number(session!.id) });
  }
  await connection.query("SAVEPOINT unlocked");
  return {
    hasGivenWay: false,
    noteLocked() {},
    release: async () => void (await connection.query("ROLLBACK TO SAVEPOINT unlocked")),
    close() {},
  };
}

/** Applies `snapshot.lock.timeout.ms` to the session, and returns it in seconds. */
export async function limitLockWaits(connection: Connection, config: MysqlConfig): Promise<number> {
  const seconds = Math.max(1, Math.ceil(config["snapshot.lock.timeout.ms"] / 1000));
  await connection.query(`SET lock_wait_timeout = ${seconds}`);
  return seconds;
}

/** The transaction keeps the metadata lock of this statement, so the definition cannot change afterwards. */
export async function lockTable(connection: Connection, id: TableId): Promise<void> {
  await connection.query(`SELECT 1 FROM ${quoteTable(id)} LIMIT 0`);
}

/**
 * Ends the transaction when another session waits for one of its tables. It has its own connection and timer, so it also works
 * while the task is paused or waits for Kafka.
 */
class WatchedLocks implements TableLocks {
  hasGivenWay = false;
  private mayGiveWay = true;
  private readonly tables: string[] = [];
  private readonly closing = new AbortController();

  constructor(
    private readonly watcher: Connection,
    private readonly watched: { readonly connection: Connection; readonly id: number },
  ) {
    // A snapshot that cannot be watched must end too. Its next statement then reports the lost connection.
    void this.watch()
      .catch(() => undefined)
      .then(() => [watched.connection, watcher].forEach((each) => each.close()));
  }

  noteLocked(id: TableId, { canContinue }: { canContinue: boolean }): void {
    this.tables.push(quoteTable(id));
    this.mayGiveWay = canContinue;
  }

  async release(): Promise<void> {
    this.mayGiveWay = true;
  }

  close(): void {
    this.closing.abort();
  }

  private async watch(): Promise<void> {
    for (let pauseMs = CHECK_MS; !this.hasGivenWay;) {
      await delay(timerMs(pauseMs), undefined, { signal: this.closing.signal });
      const beganMs = performance.now();
      this.hasGivenWay = (await this.hasWaiter()) && this.mayGiveWay;
      pauseMs = Math.max(CHECK_MS, performance.now() - beganMs);
    }
    this.watched.connection.close();
    // A session that waits for another table would notice the closed socket only after a second.
    await this.watcher.query(`KILL ${this.watched.id}`);
  }

  /** A new reader queues behind a session that waits for a table, which shows such sessions without the PROCESS privilege. */
  private async hasWaiter(): Promise<boolean> {
    try {
      for (let at = 0; at < this.tables.length; at += TABLES_PER_CHECK) {
        const selects = this.tables.slice(at, at + TABLES_PER_CHECK).map((name) => `SELECT 1 FROM ${name} WHERE FALSE`);
        await this.watcher.query(`SET STATEMENT lock_wait_timeout = 0 FOR ${selects.join(" UNION ALL ")}`);
      }
      return false;
    } catch (error) {
      if (hasErrno(error, Errno.lockWaitTimeout, Errno.deadlock)) return true;
      throw error;
    }
  }
}
