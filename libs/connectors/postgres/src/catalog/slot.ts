import { randomBytes } from "node:crypto";
import { ConfigError } from "@moldau/connect";
import type { PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { identifier } from "../connection/sql";
import { type Lsn, parseLsn } from "../lsn";

export interface Slot {
  /** The server has discarded the transactions that committed before this position. */
  readonly confirmedLsn: Lsn;
  /** The server has deleted WAL that the slot needs. */
  readonly isInvalidated: boolean;
}

/** A snapshot that contains exactly the transactions that committed before `lsn`. */
export interface ExportedSnapshot {
  readonly lsn: Lsn;
  /** Valid until the next command on the connection that exported it. */
  readonly name: string;
}

/** @throws ConfigError if the slot serves another database or plug-in */
export async function findSlot(connection: Connection, config: PostgresConfig): Promise<Slot | undefined> {
  const name = config["slot.name"];
  const [row] = await connection.query<{
    plugin: string | null;
    isHere: boolean | null;
    lsn: string | null;
    status: string | null;
  }>(
    `SELECT plugin, database = current_database() AS "isHere", confirmed_flush_lsn AS lsn, wal_status AS status
     FROM pg_replication_slots WHERE slot_name = $1`,
    [name],
  );
  if (row === undefined) return undefined;
  if (row.plugin !== "pgoutput" || !row.isHere) {
    let use = "belongs to another database";
    if (row.plugin === null) use = "is physical";
    else if (row.isHere) use = `uses ${row.plugin}, not pgoutput`;
    throw new ConfigError(`The replication slot ${name} ${use}. Choose another slot.name.`, { key: "slot.name" });
  }
  if (row.lsn === null) {
    throw new Error(
      `The replication slot ${name} is still being created. It waits for the running transactions to end.`,
    );
  }
  return { confirmedLsn: parseLsn(row.lsn), isInvalidated: row.status === "lost" };
}

/** Describes the conflict if a client other than this connector is reading the slot. */
export async function slotConflict(connection: Connection, config: PostgresConfig): Promise<string | undefined> {
  const name = config["slot.name"];
  const [reader] = await connection.query<{ client: string }>(
    `SELECT application_name AS client FROM pg_replication_slots JOIN pg_stat_activity ON pid = active_pid
     WHERE slot_name = $1 AND application_name <> current_setting('application_name')`,
    [name],
  );
  return (
    reader && `The replication slot ${name} is in use by "${reader.client}". Give each connector its own slot.name.`
  );
}

/** Creates the slot. The server first waits until the transactions that are writing have ended. */
export function createSlot(replication: Connection, config: PostgresConfig): Promise<ExportedSnapshot> {
  const options = config["slot.failover"] ? "(SNAPSHOT 'export', FAILOVER)" : "EXPORT_SNAPSHOT";
  return create(replication, `${identifier(config["slot.name"])} LOGICAL pgoutput ${options}`);
}

/** Creates a slot that ends with the connection. It is needed because only a new slot ties a snapshot to an exact position. */
export function createTemporarySlot(replication: Connection): Promise<ExportedSnapshot> {
  return create(replication, `moldau_${randomBytes(8).toString("hex")} TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT`);
}

async function create(replication: Connection, definition: string): Promise<ExportedSnapshot> {
  const [row] = await replication.query<{ consistent_point: string; snapshot_name: string }>(
    `CREATE_REPLICATION_SLOT ${definition}`,
  );
  return { lsn: parseLsn(row!.consistent_point), name: row!.snapshot_name };
}

/** Returns whether the slot has existed in this database. An active slot causes an error. */
export async function dropUnusedSlot(connection: Connection, config: PostgresConfig): Promise<boolean> {
  const dropped = await connection.query(
    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1 AND database = current_database()",
    [config["slot.name"]],
  );
  return dropped.length > 0;
}

/** With `waits`, it waits until the slot is inactive. Otherwise, an active slot causes an error. */
export async function dropSlot(replication: Connection, config: PostgresConfig, { waits = false } = {}): Promise<void> {
  await replication.query(`DROP_REPLICATION_SLOT ${identifier(config["slot.name"])}${waits ? " WAIT" : ""}`);
}
