// The changes of captured tables that the server's binlog will lack, although the snapshot has their rows.
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { Selection } from "../capture/selection";
import { SYSTEM_DATABASES } from "./catalog";
import type { Connection } from "./connection";
import { isRejection } from "./packets";
import { binlogStatus } from "./positions";
import type { ServerSettings } from "./server-settings";

const NAMES_MAX = 10;

/** Returns warnings. `tables` are the captured ones. */
export async function unloggedChanges(
  { connection, settings, selection }: { connection: Connection; settings: ServerSettings; selection: Selection },
  tables: readonly TableId[],
): Promise<string[]> {
  const warnings = [...selection.capture.warningsFor(tables), ...(await checkPatterns(connection, selection))];
  const warnAbout = (names: readonly string[], text: string): void => {
    if (names.length > 0) warnings.push(`${text}: ${[...new Set(names)].slice(0, NAMES_MAX).join(", ")}.`);
  };

  const { Binlog_Do_DB: included, Binlog_Ignore_DB: ignored = "" } = await binlogStatus(connection, settings);
  const isLogged = (name: string): boolean =>
    included ? included.split(",").includes(name) : !ignored.split(",").includes(name);
  warnAbout(
    tables.map(({ namespace }) => namespace).filter((name) => !isLogged(name)),
    `Because of the server's option ${included ? "binlog-do-db" : "binlog-ignore-db"}, no change of these databases is captured`,
  );

  const option = settings.variables.log_replica_updates ? "log_replica_updates" : "log_slave_updates";
  if (settings.variables[option] === "OFF" && (await isReplica(connection, settings))) {
    warnings.push(
      `The server is a replica with ${option}=OFF, so no replicated change is captured. Restart it with ${option}=ON, or connect to its source.`,
    );
  }

  if (settings.flavor === "mariadb") {
    const versioned = await connection.query<TableId>(
      "SELECT TABLE_SCHEMA AS namespace, TABLE_NAME AS name FROM information_schema.TABLES WHERE TABLE_TYPE = 'SYSTEM VERSIONED'",
    );
    warnAbout(
      versioned.filter((id) => selection.hasTable(id)).map(qualifiedName),
      "System-versioned tables are not supported: their first change fails the task, or their history appears as rows. Add them to table.exclude.list",
    );
  }

  return warnings;
}

function checkPatterns(connection: Connection, selection: Selection): Promise<string[]> {
  const describe = async () => {
    const columns = await connection.query<TableId & { field: string }>(
      "SELECT TABLE_SCHEMA AS namespace, TABLE_NAME AS name, COLUMN_NAME AS field FROM information_schema.COLUMNS WHERE TABLE_SCHEMA NOT IN (?)",
      [SYSTEM_DATABASES],
    );
    return Array.from(Map.groupBy(columns, qualifiedName).values(), (rows) => {
      const table = { namespace: rows[0]!.namespace, name: rows[0]!.name };
      return { ...table, capturedColumns: selection.hasTable(table) ? rows.map(({ field }) => field) : [] };
    });
  };
  return selection.capture.checkPatterns(describe, SYSTEM_DATABASES);
}

async function isReplica(connection: Connection, { flavor }: ServerSettings): Promise<boolean> {
  // MariaDB needs a further privilege for the first statement, and MySQL before 8.0.22 has only the second.
  const statements =
    flavor === "mariadb"
      ? ["SHOW ALL REPLICAS STATUS", "SHOW GLOBAL STATUS WHERE Variable_name = 'Slaves_running' AND Value > 0"]
      : ["SHOW REPLICA STATUS", "SHOW SLAVE STATUS"];
  const rows = await connection.query(statements[0]!).catch((error: unknown) => {
    if (isRejection(error)) return connection.query(statements[1]!);
    throw error;
  });
  return rows.length > 0;
}
