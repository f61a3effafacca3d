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
 * Returns whether the offset is from another server, and only its GTIDs say where to continue. The dump then rejects a server
 * that lacks any of them.
 * @throws PositionLostError if the offset means nothing on this server
 */
export async function hasFailedOver(server: Server, offset: Offset): Promise<boolean> {
  const { connection, settings } = server;
  const { file, pos, fileId, gtids } = offset;
  if (fileId === undefined || fileId === (await fileIdAt(server, offset))) return false;
  const isSameServer = fileId.startsWith(`${settings.variables.server_id}-`);
  if (!isSameServer && settings.usesGtids && gtids) return true;
  // The file has only been purged. The dump tells whether it had unread changes.
  if (
    isSameServer &&
    comparePositions({ file, pos: 0 }, { ...(await startOfBinlog(connection, settings)), pos: 0 }) < 0
  )
    return false;
  throw new PositionLostError(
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
