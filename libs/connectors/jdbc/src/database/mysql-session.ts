// A pool can give a session to another client after each transaction, and MySQL has no settings that end with one. So each
// transaction begins by changing the session's settings, and restores them before it ends. A statement outside a transaction gets
// one of its own, in the same message, because DDL commits by itself.
import mysql from "mysql2";
import type { StatementOptions } from "./database";

type Settings = Readonly<Record<string, string | number>>;

export interface Message {
  readonly text: string;
  /** The position of the caller's statement, if the text has several. */
  readonly index?: number;
  /** What to send if the message fails, because the server then skips the rest of it. */
  readonly cleanup?: string;
}

const SECONDS_MAX = 2_147_483;

/** The variables that are restored. Their names are those of `settings`. */
export const VARIABLES = [
  "collation_connection",
  "time_zone",
  "sql_mode",
  "net_write_timeout",
  "wait_timeout",
  "lock_wait_timeout",
] as const;

function assignments(settings: Settings): string {
  const list = Object.entries(settings).map(([name, value]) => `${name} = ${mysql.escape(value)}`);
  return `SET SESSION ${list.join(", ")}`;
}

export class MysqlSession {
  options: StatementOptions = {};
  private isInTransaction = false;
  private readonly restore: string;

  /** `found` has the session's values of `VARIABLES`, and `collation` is the server's default for utf8mb4. */
  constructor(
    private readonly found: Settings,
    private readonly collation: string,
  ) {
    this.restore = assignments(found);
  }

  /** Returns the message that runs a statement with the connector's settings. */
  messageOf(sql: string): Message {
    // It applies only to the next transaction, and is rejected within one.
    if (sql.startsWith("SET TRANSACTION ")) return { text: sql };
    const cleanup = `${this.restore}; ROLLBACK`;
    if (/^(BEGIN|START TRANSACTION( READ ONLY)?)$/.test(sql)) {
      const start = this.start(sql);
      this.isInTransaction = true;
      return { text: start.join("; "), index: start.length - 2 };
    }
    if (sql === "COMMIT" || sql === "ROLLBACK") {
      this.isInTransaction = false;
      return { text: `${this.restore}; ${sql}`, index: 1 };
    }
    if (this.isInTransaction) return { text: sql };
    const start = this.start("BEGIN");
    // The line break ends a comment.
    return { text: [...start, `${sql}\n`, this.restore, "COMMIT"].join("; "), index: start.length, cleanup };
  }

  /**
   * Strict mode rejects values that would be cut. NO_BACKSLASH_ESCAPES must be off, because literals use backslashes. The timeouts
   * are raised, because a paused source reads nothing, and the holder of a lock sends nothing.
   */
  private start(begin: string): string[] {
    const { lockWaitSeconds = this.found.lock_wait_timeout!, readsCommitted } = this.options;
    const settings: Record<(typeof VARIABLES)[number], string | number> = {
      collation_connection: this.collation,
      time_zone: "+00:00",
      sql_mode: "STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO",
      net_write_timeout: SECONDS_MAX,
      wait_timeout: SECONDS_MAX,
      lock_wait_timeout: lockWaitSeconds,
    };
    const isolation = readsCommitted && !this.isInTransaction ? ["SET TRANSACTION ISOLATION LEVEL READ COMMITTED"] : [];
    // MariaDB's Oracle mode reads BEGIN as the start of a block.
    return [...isolation, begin === "BEGIN" ? "START TRANSACTION" : begin, assignments(settings)];
  }
}
