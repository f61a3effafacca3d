// Reads the binlog as a replica does.
import { randomInt } from "node:crypto";
import { ConfigError } from "@moldau/connect";
import type { ConnectorContext, ReadContext } from "../config";
import { connect } from "../server/connect";
import type { Connection } from "../server/connection";
import { COM_BINLOG_DUMP, COM_BINLOG_DUMP_GTID, commandPacket, Errno, hasErrno, isEnd } from "../server/packets";
import type { ServerSettings } from "../server/server-settings";
import { type BinlogEvent, type BinlogPosition, EventDecoder, EventType, payloadEvents } from "./events";
import { MysqlGtidSet, parseGtidSet } from "./gtids";
import { markRollbacks } from "./rollbacks";

export interface DumpStart extends BinlogPosition {
  /**
   * If the server has GTIDs, they take precedence over the file position, because they are valid on every server of a replica
   * set.
   */
  readonly gtids?: string | undefined;
}

export interface DumpOptions {
  readonly start: DumpStart;
  readonly settings: ServerSettings;
  /** Whether to wait for new events at the end of the binlog. */
  readonly follows: boolean;
  /** The server ends an earlier dump with the same id. The default is random. */
  readonly serverId?: number | undefined;
}

/** The server does not have the changes after a position. */
export class PositionLostError extends ConfigError {}

/** A packet of a dump has a status byte, and then the event, whose type follows a timestamp. */
const EVENT_START = 1;
const EVENT_TYPE_AT = EVENT_START + 4;
/** A binlog file begins with a magic number of four bytes. */
const FIRST_EVENT_POS = 4;
const HEARTBEAT_NANOS = 1e9;
const Flag = { nonBlocking: 1, annotateRows: 2, throughGtids: 4 };
const MARIADB_CAPABILITY_GTID = 4;
const WARNING_INTERVAL_MS = 60_000;

/** Works like `dumpBinlog`, but the changes that were rolled back have `isUndone`. */
export function dumpTransactions(context: ReadContext, options: DumpOptions): AsyncIterable<BinlogEvent[]> {
  let warnedMs = 0;
  return markRollbacks(dumpBinlog(context, options), {
    readAhead: (start) => dumpBinlog(context, { start, settings: options.settings, follows: true }),
    onUnseenCommit(xid) {
      context.log.warn(
        `The XA transaction ${xid} was prepared before this task's position. ` +
          "If that was before the snapshot, its changes have no events. moldau connect verify finds such rows.",
      );
    },
    onWaiting(xid, prepared) {
      context.reportLag(Date.now() - prepared.seconds * 1000, { nextReportMs: 0 });
      if (Date.now() - warnedMs < WARNING_INTERVAL_MS) return;
      warnedMs = Date.now();
      context.log.warn(
        `Capture waits for the prepared XA transaction ${xid}. If it is abandoned, end it with XA COMMIT or XA ROLLBACK.`,
      );
    },
  });
}

/** Yields the events that have arrived. They are decoded while the caller iterates, so it must finish each batch. */
export async function* dumpBinlog(
  context: ConnectorContext,
  options: DumpOptions,
): AsyncGenerator<Iterable<BinlogEvent>> {
  const connection = await connect(context);
  const decoder = new EventDecoder();
  let decompress: Parameters<typeof payloadEvents>[1] | undefined;
  let [hasEnded, hasStarted] = [false, false];

  function* eventsOf(packets: readonly Buffer[]): Generator<BinlogEvent> {
    try {
      for (const packet of packets) {
        hasEnded = isEnd(packet);
        if (hasEnded) return;
        const event = decoder.decode(packet, EVENT_START);
        hasStarted ||= event.type === EventType.tableMap || event.type === EventType.heartbeat;
        if (event.type === EventType.transactionPayload) yield* payloadEvents(event, decompress!);
        else yield event;
      }
    } catch (error) {
      throw explain(error, { context, start: options.start, hasStarted });
    }
  }

  try {
    const command = await prepareDump(connection, options, context.config["include.query"]);
    for await (const packets of connection.stream(command, context.config["connect.keep.alive.interval.ms"])) {
      if (!decompress && packets.some((packet) => packet[EVENT_TYPE_AT] === EventType.transactionPayload)) {
        const codecs = await import("@moldau/compression");
        decompress = (bytes, bytesMax) => codecs.decompress(codecs.compressionId("zstd")!, bytes, bytesMax);
      }
      yield eventsOf(packets);
      if (hasEnded && options.follows)
        throw new Error("The database server has ended the binlog. It may be shutting down.");
      if (hasEnded) return;
    }
  } finally {
    connection.close();
  }
}

/** Sets the session's variables, and returns the command that starts the dump at the GTIDs or at the file position. */
async function prepareDump(connection: Connection, options: DumpOptions, withQueries: boolean): Promise<Buffer> {
  const { start, settings, follows, serverId = randomInt(2 ** 30, 2 ** 32) } = options;
  const gtids = settings.usesGtids && start.gtids ? parseGtidSet(start.gtids, settings.flavor) : undefined;
  const isMariadb = settings.flavor === "mariadb";
  const flags = (follows ? 0 : Flag.nonBlocking) | (isMariadb && withQueries ? Flag.annotateRows : 0);
  // MySQL 8.0.26 renamed the variables.
  for (const prefix of ["@master", "@source"]) {
    await connection.query(`SET ${prefix}_binlog_checksum = 'CRC32', ${prefix}_heartbeat_period = ${HEARTBEAT_NANOS}`);
  }

  if (gtids instanceof MysqlGtidSet) {
    const [missing] = await connection.query("SELECT GTID_SUBTRACT(?, @@GLOBAL.gtid_executed) AS gtids", [
      String(gtids),
    ]);
    if (missing?.gtids) {
      throw new PositionLostError(
        `The server lacks the transactions ${missing.gtids}, which the connector has already read. If it is a replica, ` +
          "wait until it has caught up. If it was restored or replaced, delete the connector's offsets.",
      );
    }
    const set = gtids.encode();
    // The flags, the server id, an empty file name, the position, and the set.
    const fields = [
      uint(flags | Flag.throughGtids, 2),
      uint(serverId, 4),
      uint(0, 4),
      uint(FIRST_EVENT_POS, 8),
      uint(set.length, 4),
    ];
    return commandPacket(COM_BINLOG_DUMP_GTID, Buffer.concat([...fields, set]));
  }

  if (isMariadb) await connection.query(`SET @mariadb_slave_capability = ${MARIADB_CAPABILITY_GTID}`);
  if (gtids) await connection.query("SET @slave_connect_state = ?", [String(gtids)]);
  else if (start.pos >= 2 ** 32) {
    throw new ConfigError(
      `Without GTIDs, a dump cannot start after 4 GiB of ${start.file}. Set the offset to the next file.`,
    );
  }
  const [pos, file] = gtids ? [FIRST_EVENT_POS, ""] : [start.pos, start.file];
  return commandPacket(
    COM_BINLOG_DUMP,
    Buffer.concat([uint(pos, 4), uint(flags, 2), uint(serverId, 4), Buffer.from(file)]),
  );
}

function uint(value: number, bytes: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntLE(value, 0, Math.min(bytes, 6));
  return buffer;
}

function explain(cause: unknown, dump: { context: ConnectorContext; start: DumpStart; hasStarted: boolean }): unknown {
  const { message } = cause as Error;
  if (hasErrno(cause, Errno.specificAccessDenied, Errno.accessDenied)) {
    const remedy = `Grant REPLICATION SLAVE on *.* to ${dump.context.config["database.user"]}.`;
    return new ConfigError(`The account may not read the binlog. ${remedy}`, { key: "database.user", cause });
  }
  if (hasErrno(cause, Errno.sameServerId, Errno.binlogRead) && /same server_(uu)?id/.test(message)) {
    const key = "database.server.id";
    return new ConfigError(`Another replica or connector uses the same ${key}. Change or remove the key.`, {
      key,
      cause,
    });
  }
  if (!hasErrno(cause, Errno.binlogRead) || dump.hasStarted) return cause;
  return new PositionLostError(
    `The server no longer has the binlog after ${dump.start.file}:${dump.start.pos}, so changes may be missing. ` +
      "Delete the connector's offsets or set snapshot.mode to when_needed, and keep binlog files longer. " +
      `The server reported: ${message}`,
    { cause },
  );
}
