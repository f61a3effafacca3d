// Removes what a capture has created on the server.
import { setTimeout as delay } from "node:timers/promises";
import { ConfigError, type Context, errorKindOf } from "@moldau/connect";
import { findPublication, isOwnPublication } from "./catalog/publication";
import { dropUnusedSlot, slotConflict } from "./catalog/slot";
import type { PostgresConfig } from "./config";
import { Connection } from "./connection/connection";
import { codeOf } from "./connection/remedies";
import { identifier } from "./connection/sql";

const OBJECT_IN_USE = "55006";
const DENIED = "42501";
const ATTEMPTS = 50;
const PAUSE_MS = 200;

/** @throws ConfigError */
export async function release(context: Context<PostgresConfig>): Promise<string[]> {
  const { config } = context;
  try {
    return await Connection.use(context, "sql", async (connection) => [
      ...((await dropSlotOfStoppedTask(connection, config)) ? [`the replication slot ${config["slot.name"]}`] : []),
      ...((await dropPublication(connection, config)) ? [`the publication ${config["publication.name"]}`] : []),
    ]);
  } catch (cause) {
    throw errorKindOf(cause) ? cause : new ConfigError((cause as Error).message, { cause });
  }
}

/** The server releases a slot only after it has noticed that the task's connection has ended. */
async function dropSlotOfStoppedTask(connection: Connection, config: PostgresConfig): Promise<boolean> {
  const conflict = await slotConflict(connection, config);
  if (conflict) throw new ConfigError(conflict, { key: "slot.name" });
  for (let attempt = 1; ; attempt++) {
    try {
      return await dropUnusedSlot(connection, config);
    } catch (error) {
      if (codeOf(error) !== OBJECT_IN_USE || attempt === ATTEMPTS) throw error;
      await delay(PAUSE_MS);
    }
  }
}

/** A publication stays if an administrator has provided it, or if the reader of another slot may use it. */
async function dropPublication(connection: Connection, config: PostgresConfig): Promise<boolean> {
  const name = config["publication.name"];
  const publication = await findPublication(connection, config);
  const isOwn = publication !== undefined && isOwnPublication(config, publication);
  if (!isOwn || config["publication.autocreate.mode"] === "disabled") return false;
  try {
    await connection.query(`DROP PUBLICATION IF EXISTS ${identifier(name)}`);
    return true;
  } catch (error) {
    if (codeOf(error) !== DENIED) throw error;
    return false;
  }
}
