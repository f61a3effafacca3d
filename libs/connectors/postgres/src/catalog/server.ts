import { ConfigError } from "@moldau/connect";
import type { PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { type Lsn, parseLsn } from "../lsn";

export interface Server {
  /** The version as `server_version_num`, such as 150004. */
  readonly version: number;
  readonly walLevel: string;
  /** The end of the WAL. */
  readonly lsn: Lsn;
  readonly freeSlots: number;
  /** The number of fractional digits of `money`, which depends on `lc_monetary`. */
  readonly moneyScale: number;
}

/** @throws ConfigError if the server cannot do what the configuration needs */
export async function checkServer(connection: Connection, config: PostgresConfig): Promise<Server> {
  const [row] = await connection.query<Omit<Server, "lsn"> & { lsn: string }>(`
    SELECT current_setting('server_version_num')::int AS version, current_setting('wal_level') AS "walLevel",
      CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END AS lsn,
      current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots)::int AS "freeSlots",
      scale(0::money::numeric) AS "moneyScale"`);
  const server = { ...row!, lsn: parseLsn(row!.lsn) };
  const major = Math.floor(server.version / 10_000);
  const key = "database.hostname";
  if (major < 14)
    throw new ConfigError(`The server runs PostgreSQL ${major}. The connector needs 14 or later.`, { key });
  if (config["slot.failover"] && major < 17) {
    const message = `slot.failover needs PostgreSQL 17, but the server runs ${major}. Remove the key.`;
    throw new ConfigError(message, { key: "slot.failover" });
  }
  if (server.walLevel !== "logical" && config["snapshot.mode"] !== "initial_only") {
    const remedy = "Run ALTER SYSTEM SET wal_level = logical, and restart the server.";
    throw new ConfigError(`The server's wal_level is ${server.walLevel}. ${remedy}`, { key });
  }
  return server;
}
