// Asks the server whether its binlog is still the one that an offset refers to. Another server uses the same file positions for
// other changes. A restored server does so too, and also assigns the GTIDs of the lost transactions again.
import type { Offset } from "../capture/offset";
import type { ConnectorContext } from "../config";
import type { Connection } from "../server/connection";
import { startOfBinlog } from "../server/positions";
import type { ServerSettings } from "../server/server-settings";
import { dumpBinlog, type DumpStart, PositionLostError } from "./dump";
import { type BinlogPosition, comparePositions, EventType, fileIdOf } from "./events";

interface Server {
  readonly context: ConnectorContext;
  readonly settings: ServerSettings;
  readonly connection: Connection;
}

/** A dump cannot start later in a file. */
const POS_MAX = 2 ** 32 - 1;

export async function withFileId(server: Server, position: DumpStart): Promise<Offset> {
  return { ...position, fileId: await fileIdAt(server, position) };
}

/**
 * - `same`: the server has the binlog that the offset is from, or has only purged that file.
 * - `failed-over`: it is another server, which has a copy of that file, or GTIDs. The dump rejects it if it lacks one that was read.
 * - `replaced`: the offset means nothing on this server.
 */
export async function lineageOf(server: Server, offset: Offset): Promise<"same" | "failed-over" | "replaced"> {
  const { connection, settings } = server;
  const { file, fileId, gtids } = offset;
  if (fileId === undefined) return "same";
  const hasFile = fileId === (await fileIdAt(server, offset));
  if (!fileId.startsWith(`${settings.variables.server_id}-`))
    return hasFile || (settings.usesGtids && gtids) ? "failed-over" : "replaced";
  if (hasFile) return "same";
  const oldest = await startOfBinlog(connection, settings);
  return comparePositions({ file, pos: oldest.pos }, oldest) < 0 ? "same" : "replaced";
}

export function replacedBinlog({ file, pos }: BinlogPosition): PositionLostError {
  return new PositionLostError(
    `The server's binlog does not contain ${file}:${pos} as the connector has read it, because the server was restored or replaced. ` +
      "Delete the connector's offsets or set snapshot.mode to when_needed.",
  );
}

/** Undefined if the server has no such file, or if it ends before the position. */
async function fileIdAt({ context, settings }: Server, { file, pos }: BinlogPosition): Promise<string | undefined> {
  const start = { file, pos: Math.min(pos, POS_MAX) };
  try {
    for await (const events of dumpBinlog(context, { start, settings, follows: false }))
      for (const event of events) if (event.type === EventType.formatDescription) return fileIdOf(event);
  } catch (error) {
    if (!(error instanceof PositionLostError)) throw error;
  }
  return undefined;
}
