// Asks the server whether its WAL is still the one that an offset refers to. After a failover or a restore, the server uses the
// same positions for other changes.
import type { Context } from "@moldau/connect";
import type { PostgresConfig } from "../config";
import { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier } from "../connection/sql";
import { formatLsn, type Lsn, parseLsn } from "../lsn";
import type { Commit, Offset, Timeline } from "../offsets";
import { EPOCH_MICROS } from "../stream/pgoutput";
import type { Slot } from "./slot";

const OBJECT_IN_USE = "55006";
const UNDEFINED_FILE = "58P01";

export interface ServerHistory {
  readonly timeline: Timeline;
  /** Where each earlier timeline ends, by its number. It lacks those that the server does not descend from. */
  readonly forks: ReadonlyMap<number, Lsn>;
}

export function readHistory(context: Context<PostgresConfig>): Promise<ServerHistory> {
  return Connection.use(context, "replication", async (replication) => {
    const [[systemId, number]] = (await replication.texts(["IDENTIFY_SYSTEM"]))[0] as [[string, string]];
    const timeline = { systemId, number: Number(number) };
    const results = await (
      timeline.number > 1 ? replication.texts([`TIMELINE_HISTORY ${number}`]) : Promise.resolve([])
    )
      // A restore can omit the file.
      .catch((error: unknown) => (codeOf(error) === UNDEFINED_FILE ? [] : Promise.reject(error as Error)));
    return { timeline, forks: parseForks(results[0]?.[0]?.[1] ?? "") };
  });
}

/** Each line of a history file has a timeline, the position at which it ends, and a reason. */
function parseForks(file: string): Map<number, Lsn> {
  const lines = [...file.matchAll(/^\s*(\d+)\s+([\dA-F]+\/[\dA-F]+)/gim)];
  return new Map(lines.map(([, timeline, lsn]) => [Number(timeline), parseLsn(lsn!)]));
}

/**
 * Whether the slot has other commits before the offset than the stream has delivered. That reveals a server that was restored
 * from a snapshot of its disk, which keeps its timeline and its slot.
 */
export async function hasOtherCommits(
  connection: Connection,
  config: PostgresConfig,
  { stored: { lsn, lastCommit }, slot }: { stored: Offset; slot: Slot },
): Promise<boolean> {
  if (lastCommit === undefined || slot.isInvalidated || slot.confirmedLsn >= lsn) return false;
  // The question costs as much as opening the stream, and only a server that has restarted can have been restored.
  const restarts = await connection.query("SELECT WHERE pg_postmaster_start_time() > to_timestamp($1)", [
    (lastCommit.timeMicros ?? 0) / 1e6,
  ]);
  if (restarts.length === 0) return false;
  try {
    const found = await lastCommitInSlot(connection, config, lsn);
    if (lastCommit.timeMicros === undefined) return found !== undefined && found.lsn > lastCommit.lsn;
    if (found === undefined) return lastCommit.lsn > slot.confirmedLsn;
    return found.lsn !== lastCommit.lsn || found.timeMicros !== lastCommit.timeMicros;
  } catch (error) {
    // The previous task is still connected, and it has made this test.
    if (codeOf(error) === OBJECT_IN_USE) return false;
    throw error;
  }
}

async function lastCommitInSlot(connection: Connection, config: PostgresConfig, end: Lsn): Promise<Commit | undefined> {
  const [row] = await connection.query<{ lsn: string; data: Buffer }>(
    `SELECT lsn, data FROM pg_logical_slot_peek_binary_changes($1, $2, NULL, 'proto_version', '1', 'publication_names', $3, 'messages', 'true')
     WHERE get_byte(data, 0) = ascii('C') ORDER BY lsn DESC LIMIT 1`,
    [config["slot.name"], formatLsn(end), identifier(config["publication.name"])],
  );
  // The message ends with the time of the commit.
  return (
    row && { lsn: parseLsn(row.lsn), timeMicros: Number(row.data.readBigInt64BE(row.data.length - 8)) + EPOCH_MICROS }
  );
}
