// The framing of the client protocol: a length of 3 bytes, a sequence number, and the payload.
const HEADER_BYTES = 4;
/** A payload of this size continues in the next packet. */
const PART_BYTES = 0xff_ffff;
/** No server sends more than 1 GiB in one payload (`max_allowed_packet`). */
const PARTS_MAX = 65;
const ERROR_PACKET = 0xff;
const EOF_PACKET = 0xfe;
const SQLSTATE_MARKER = "#".charCodeAt(0);

export const COM_QUIT = 0x01;
export const COM_QUERY = 0x03;
export const COM_BINLOG_DUMP = 0x12;
export const COM_BINLOG_DUMP_GTID = 0x1e;

export function commandPacket(command: number, body: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.of(0, 0, 0, 0, command);
  header.writeUIntLE(1 + body.length, 0, 3);
  return Buffer.concat([header, body]);
}

/** Turns the chunks of a socket into payloads. */
export class PacketSplitter {
  private chunks: Buffer[] = [];
  private length = 0;
  /** The size of the next packet, or of its header while that is incomplete. `chunks` holds `length` bytes of it. */
  private needed = HEADER_BYTES;
  private readonly parts: Buffer[] = [];

  /** Appends the payloads that `chunk` completes to `out`. */
  push(chunk: Buffer, out: Buffer[]): void {
    this.chunks.push(chunk);
    this.length += chunk.length;
    if (this.length < this.needed) return;

    const data = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks, this.length);
    for (let start = 0; ; start += this.needed) {
      this.length = data.length - start;
      this.needed = HEADER_BYTES + (this.length < HEADER_BYTES ? 0 : data.readUIntLE(start, 3));
      if (this.length < this.needed) {
        this.chunks = this.length === 0 ? [] : [data.subarray(start)];
        return;
      }
      const payload = data.subarray(start + HEADER_BYTES, start + this.needed);
      if (payload.length < PART_BYTES) {
        out.push(this.parts.length === 0 ? payload : Buffer.concat([...this.parts.splice(0), payload]));
      } else {
        this.parts.push(payload);
        if (this.parts.length > PARTS_MAX) {
          throw new RangeError("The server sent a packet of more than 1 GiB.");
        }
      }
    }
  }
}

/** Whether the payload ends a result or a binlog dump. @throws the server's error, with its `errno` */
export function isEnd(payload: Buffer): boolean {
  if (payload[0] === ERROR_PACKET) {
    // The code has two bytes. Then come an optional "#" with a SQLSTATE of five characters, and the message.
    const message = payload.toString("utf8", payload[3] === SQLSTATE_MARKER ? 9 : 3);
    throw Object.assign(new Error(message), {
      errno: payload.readUInt16LE(1),
      sqlState: payload.toString("latin1", 4, 9),
    });
  }
  return payload[0] === EOF_PACKET && payload.length < PART_BYTES;
}

/** The error codes of MySQL and MariaDB that the connector handles. */
export const Errno = {
  databaseAccessDenied: 1044,
  accessDenied: 1045,
  syntax: 1064,
  hostNotPrivileged: 1130,
  tableAccessDenied: 1142,
  columnAccessDenied: 1143,
  noSuchTable: 1146,
  lockWaitTimeout: 1205,
  deadlock: 1213,
  specificAccessDenied: 1227,
  binlogRead: 1236,
  tableDefinitionChanged: 1412,
  queryTimeout: 3024,
  secureTransportRequired: 3159,
  lockNotAvailable: 3572,
  sameServerId: 4052,
} as const;

export function hasErrno(error: unknown, ...codes: number[]): boolean {
  return codes.includes((error as { errno?: number }).errno ?? 0);
}

/** Whether the SQLSTATE means that the statement is invalid, is not permitted, or names something that does not exist. */
export function isRejection(error: unknown): boolean {
  return /^(2[125]|42)/.test((error as { sqlState?: string }).sqlState ?? "");
}
