// Tests the connection, the server's settings and the account's privileges. It takes no lock and changes nothing.
import { ConfigError } from "@moldau/connect";
import { dumpBinlog } from "./binlog/dump";
import { createSelection } from "./capture/selection";
import { type ConnectorContext, type Flavor, takesSnapshot } from "./config";
import { Catalog } from "./server/catalog";
import { connect, UnreachableError } from "./server/connect";
import type { Connection } from "./server/connection";
import { Errno, hasErrno } from "./server/packets";
import { endOfBinlog } from "./server/positions";
import { checkSettings, readSettings } from "./server/server-settings";
import { unloggedChanges } from "./server/unlogged-changes";
import { missingSelectPrivilege } from "./snapshot/read-snapshot";
import { missingLockPrivilege, needsLock } from "./snapshot/read-view";

/** Validation must stay quick on a server with thousands of tables. */
const CHECKED_TABLES_MAX = 100;

/** @throws ConfigError */
export async function validate(context: ConnectorContext, connector: Flavor): Promise<void> {
  const { config } = context;
  const selection = createSelection(context, connector);
  if (config["snapshot.initial.incremental"] && config["snapshot.mode"] === "initial_only") {
    const key = "snapshot.initial.incremental";
    throw new ConfigError(`${key} needs the binlog, which initial_only does not read. Remove the key.`, { key });
  }
  const connection = await connect(context).catch((cause: unknown) => {
    if (!(cause instanceof UnreachableError)) throw cause;
    const message = `${cause.message} Check database.hostname and database.port, and that the server is running.`;
    throw new ConfigError(message, { key: "database.hostname", cause });
  });
  try {
    const settings = await readSettings(connection);
    checkSettings(settings);
    if (config["database.server.id"] === Number(settings.variables.server_id)) {
      const key = "database.server.id";
      throw new ConfigError(`${key} is the server's own id. Change or remove the key.`, { key });
    }
    const { file, pos } = await endOfBinlog(connection, settings);
    for await (const events of dumpBinlog(context, { start: { file, pos }, settings, follows: false })) {
      // The first packet is an event or the server's rejection.
      events[Symbol.iterator]().next();
      break;
    }

    const catalog = new Catalog(connection, settings.flavor);
    const tables = (await catalog.tables()).filter((id) => selection.hasTable(id));
    if (tables.length === 0) {
      context.log.warn("No table is captured yet. Check the include lists, and the account's SELECT privilege.");
    }
    for (const warning of await unloggedChanges({ connection, settings, selection }, tables)) context.log.warn(warning);
    // Building a table's events shows whether its masks can apply.
    for (const id of tables
      .filter((each) => selection.capture.hiddenColumns.hasHidden(each))
      .slice(0, CHECKED_TABLES_MAX)) {
      const definition = await catalog.table(id);
      if (definition) selection.table(definition, "binlog");
    }
    if (!takesSnapshot(config)) return;
    for (const table of tables.filter((id) => selection.capture.snapshots(id)).slice(0, CHECKED_TABLES_MAX)) {
      await catalog.holdTable(table).catch((cause: unknown) => {
        if (hasErrno(cause, Errno.tableAccessDenied)) throw missingSelectPrivilege(table, cause);
        if (!hasErrno(cause, Errno.noSuchTable)) throw cause;
      });
    }
    if (settings.flavor === "mysql" && (await needsLock({ context, catalog, selection })))
      await checkLockPrivilege(connection);
  } finally {
    connection.close();
  }
}

/** SHOW GRANTS includes the privileges of the active roles. */
async function checkLockPrivilege(connection: Connection): Promise<void> {
  const grants = (await connection.query("SHOW GRANTS")).flatMap((row) => Object.values(row));
  if (!grants.some((grant) => /\b(ALL PRIVILEGES|RELOAD|FLUSH_TABLES|LOCK TABLES)\b/.test(grant))) {
    throw missingLockPrivilege();
  }
}
