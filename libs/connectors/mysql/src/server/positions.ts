// Where the server's binlog starts and ends.
import { ConfigError } from "@moldau/connect";
import type { DumpStart } from "../binlog/dump";
import type { Connection } from "./connection";
import { Errno, hasErrno } from "./packets";
import type { ServerSettings } from "./server-settings";

/** A binlog file begins with a magic number of four bytes. */
const FIRST_EVENT_POS = 4;

export async function binlogStatus(connection: Connection, settings: ServerSettings): Promise<Record<string, string>> {
  const underFormerName = () => show(connection, "MASTER STATUS");
  // MySQL has renamed the statement.
  const [status] = await (settings.flavor === "mariadb"
    ? underFormerName()
    : show(connection, "BINARY LOG STATUS").catch((error: unknown) => {
        if (hasErrno(error, Errno.syntax)) return underFormerName();
        throw error;
      }));
  return status!;
}

export async function endOfBinlog(connection: Connection, settings: ServerSettings): Promise<DumpStart> {
  const status = await binlogStatus(connection, settings);
  const position = { file: status.File!, pos: Number(status.Position) };
  if (settings.flavor === "mariadb") return withMariadbGtids(connection, position);
  return { ...position, gtids: settings.usesGtids ? status.Executed_Gtid_Set!.replace(/\s/g, "") : undefined };
}

export async function startOfBinlog(connection: Connection, settings: ServerSettings): Promise<DumpStart> {
  const [oldest] = await show(connection, "BINARY LOGS");
  const position = { file: oldest!.Log_name!, pos: FIRST_EVENT_POS };
  if (settings.flavor === "mariadb") return withMariadbGtids(connection, position);
  const [purged] = settings.usesGtids ? await connection.query("SELECT @@GLOBAL.gtid_purged AS gtids") : [];
  return { ...position, gtids: purged?.gtids!.replace(/\s/g, "") };
}

/** MariaDB reports the position that belongs to the read view of a transaction. */
export async function positionOfReadView(connection: Connection): Promise<DumpStart> {
  return withMariadbGtids(connection, await filePositionOfReadView(connection));
}

/** Returns the position without GTIDs, because the server would have to read the binlog file to find them. */
export async function filePositionOfReadView(connection: Connection): Promise<DumpStart> {
  const rows = await connection.query("SHOW STATUS LIKE 'binlog_snapshot_%'");
  const status = (name: string): string => rows.find((row) => row.Variable_name!.endsWith(name))!.Value!;
  return { file: status("_file"), pos: Number(status("_position")) };
}

async function withMariadbGtids(connection: Connection, position: DumpStart): Promise<DumpStart> {
  const sql = "SELECT BINLOG_GTID_POS(?, ?) AS gtids";
  const [row] = await connection.query<{ gtids: string | null }>(sql, [position.file, position.pos]);
  return { ...position, gtids: row?.gtids ?? undefined };
}

async function show(connection: Connection, what: string): Promise<Record<string, string>[]> {
  try {
    return await connection.query(`SHOW ${what}`);
  } catch (cause) {
    if (!hasErrno(cause, Errno.specificAccessDenied)) throw cause;
    const message = "The account may not read the binlog's position. Grant it REPLICATION CLIENT on *.*.";
    throw new ConfigError(message, { key: "database.user", cause });
  }
}
