// Starts a transaction that sees the database exactly as it is at a known binlog position.
import { ConfigError } from "@moldau/connect";
import type { DumpStart } from "../binlog/dump";
import type { Task } from "../capture/task";
import type { ConnectorContext, ReadContext } from "../config";
import type { ListedTable } from "../server/catalog";
import { connect } from "../server/connect";
import type { Connection } from "../server/connection";
import { Errno, hasErrno } from "../server/packets";
import { endOfBinlog, positionOfReadView } from "../server/positions";
import type { ServerSettings } from "../server/server-settings";
import { quoteTable } from "../server/sql";
import { limitLockWaits } from "./table-locks";

export interface ReadView {
  readonly position: DumpStart;
  readonly tables: readonly ListedTable[];
}

export interface ReadViewOptions {
  readonly context: ReadContext;
  readonly settings: ServerSettings;
  listTables(this: void): Promise<ListedTable[]>;
  needsLock(this: void): Promise<boolean>;
}

/** MySQL writes a transaction to the binlog shortly before other sessions see it. */
const COMMIT_WAIT_MS = 1000;
const DENIED = [Errno.specificAccessDenied, Errno.accessDenied, Errno.databaseAccessDenied];

/**
 * Whether MySQL's snapshot blocks writes at its start. Without the lock, a change at that moment can appear twice, which does no
 * harm in a table with a key.
 */
export async function needsLock({
  context: { config, properties },
  catalog,
  selection,
}: Pick<Task, "catalog" | "selection"> & { context: ConnectorContext }): Promise<boolean> {
  const mode = config["snapshot.locking.mode"];
  if (config.capture || mode === "none") return false;
  if (mode !== undefined || properties["exactly.once.support"]?.trim() === "required") return true;
  for (const id of (await catalog.tables()).filter((each) => selection.hasTable(each))) {
    const definition = await catalog.table(id);
    if (definition?.primaryKey.length === 0 && !config["skip.tables.without.key"]) return true;
  }
  return false;
}

export async function openReadView(connection: Connection, options: ReadViewOptions): Promise<ReadView> {
  const { context, settings, listTables } = options;
  const begin = () => connection.query("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
  await connection.query("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
  await connection.query(`SET ${settings.flavor === "mysql" ? "max_execution_time" : "max_statement_time"} = 0`);

  if (settings.flavor === "mariadb") {
    await begin();
    return { tables: await listTables(), position: await positionOfReadView(connection) };
  }
  if (context.isDryRun || !(await options.needsLock())) {
    const position = await endOfBinlog(connection, settings);
    if (!context.isDryRun) await context.sleep(COMMIT_WAIT_MS);
    await begin();
    return { position, tables: await listTables() };
  }

  // Starting a transaction would release table locks, so another session holds the lock. Closing it releases the lock.
  const locker = await connect(context);
  let position: DumpStart;
  try {
    await blockWrites(locker, options);
    await begin();
    position = await endOfBinlog(connection, settings);
  } finally {
    locker.close();
  }
  return { position, tables: await listTables() };
}

async function blockWrites(locker: Connection, { context, listTables }: ReadViewOptions): Promise<void> {
  const timeoutSeconds = await limitLockWaits(locker, context.config);
  try {
    await locker.query("FLUSH TABLES WITH READ LOCK").catch(async (error: unknown) => {
      // Managed servers such as Amazon RDS do not allow the global lock.
      if (!hasErrno(error, ...DENIED)) throw error;
      const tables = await listTables();
      if (tables.length > 0)
        await locker.query(`LOCK TABLES ${tables.map((id) => `${quoteTable(id)} READ`).join(", ")}`);
    });
  } catch (cause) {
    if (hasErrno(cause, Errno.lockWaitTimeout)) {
      const message = `The snapshot got no lock within ${timeoutSeconds} s, because a long statement or transaction is running.`;
      throw new Error(`${message} Wait for it, or raise snapshot.lock.timeout.ms.`, { cause });
    }
    throw hasErrno(cause, ...DENIED) ? missingLockPrivilege(cause) : cause;
  }
}

export function missingLockPrivilege(cause?: unknown): Error {
  return new ConfigError(
    "The account may not lock tables, which a snapshot does for a moment if a table has no key. " +
      "Grant it RELOAD on *.* or LOCK TABLES on the captured databases, or set snapshot.locking.mode to none. To leave such tables out, set skip.tables.without.key=true.",
    { key: "database.user", cause },
  );
}
