// The events of a binlog (libs/mysql/binlog/event in MySQL, sql/log_event.h in MariaDB).
import { inflateSync } from "node:zlib";
import { ByteReader } from "../server/byte-reader";

export const EventType = {
  query: 2,
  rotate: 4,
  formatDescription: 15,
  xid: 16,
  executeLoadQuery: 18,
  tableMap: 19,
  incident: 26,
  heartbeat: 27,
  rowsQuery: 29,
  gtid: 33,
  anonymousGtid: 34,
  xaPrepare: 38,
  transactionPayload: 40,
  taggedGtid: 42,
  annotateRows: 160,
  mariadbGtid: 162,
  compressedQuery: 165,
} as const;

export interface BinlogPosition {
  readonly file: string;
  readonly pos: number;
}

/** `pos` is where the event starts. The events in a compressed transaction share its positions. */
export interface BinlogEvent extends BinlogPosition {
  readonly type: number;
  readonly seconds: number;
  readonly serverId: number;
  readonly nextPos: number;
  /** The event's bytes, without header and checksum. */
  readonly body: Buffer;
  /** Its transaction was rolled back, completely or to a savepoint before it. */
  readonly isUndone?: boolean;
}

const HEADER_BYTES = 19;
/** The offsets of the fields in an event's header, which begins with the time in seconds. */
const HeaderAt = { type: 4, serverId: 5, size: 9, nextPos: 13 } as const;
const CHECKSUM_BYTES = 4;
/** No event is larger, so this bounds what a compressed event can expand to. */
export const EVENT_BYTES_MAX = 1024 ** 3;

export function comparePositions(a: BinlogPosition, b: BinlogPosition): number {
  const numberOf = ({ file }: BinlogPosition): number => Number(file.slice(file.lastIndexOf(".") + 1));
  return a.file === b.file ? a.pos - b.pos : numberOf(a) - numberOf(b);
}

/** Identifies a file by the server that has created it, and the time at which it did. `event` is the file's format description. */
export function fileIdOf({ serverId, seconds }: BinlogEvent): string {
  return `${serverId}-${seconds}`;
}

/** Follows the file, the position and the use of checksums through the events of one dump. */
export class EventDecoder {
  /** The first event has a checksum because the dump asks for one. */
  private checksumBytes = CHECKSUM_BYTES;
  private file = "";
  private pos = 0;

  /** For a rotation, `file` and `pos` are where the binlog continues. */
  decode(packet: Buffer, start: number): BinlogEvent {
    const type = packet[start + HeaderAt.type]!;
    const size = packet.length - start;
    // A format description ends with the checksum algorithm (1 is CRC-32) and four bytes for its own checksum.
    if (type === EventType.formatDescription) this.checksumBytes = packet.at(-5) === 1 ? CHECKSUM_BYTES : 0;
    const body = packet.subarray(start + HEADER_BYTES, packet.length - this.checksumBytes);
    const statedNextPos = packet.readUInt32LE(start + HeaderAt.nextPos);

    let pos = this.pos;
    if (type === EventType.rotate) {
      this.file = body.toString("utf8", 8);
      this.pos = pos = Number(body.readBigUInt64LE(0));
    } else if (statedNextPos !== 0 && type !== EventType.heartbeat && type !== EventType.formatDescription) {
      // The header has 32 bits for the position, and a large transaction can take a file past them.
      const ahead = (statedNextPos - this.pos) >>> 0;
      this.pos = ahead < 2 ** 31 ? this.pos + ahead : statedNextPos;
      pos = this.pos - size;
    } else if (type === EventType.heartbeat && body.toString() === this.file) {
      // The server does not send the transactions that the reader's GTIDs include.
      this.pos = pos = Math.max(this.pos, statedNextPos);
    } else if (statedNextPos === 0 && isInTransaction(type)) {
      // From MariaDB 11.4, these events state no position.
      this.pos += size;
    }
    const [seconds, serverId] = [packet.readUInt32LE(start), packet.readUInt32LE(start + HeaderAt.serverId)];
    return { type, seconds, serverId, file: this.file, pos, nextPos: this.pos, body };
  }
}

function isInTransaction(type: number): boolean {
  return type === EventType.tableMap || type === EventType.annotateRows || rowsEventTypes.has(type);
}

/** The events of a transaction that MySQL has compressed (`binlog_transaction_compression`). */
export function* payloadEvents(
  event: BinlogEvent,
  decompress: (bytes: Buffer, bytesMax: number) => Uint8Array,
): Generator<BinlogEvent> {
  const [COMPRESSION, UNCOMPRESSED_SIZE, ZSTD] = [2, 3, 0];
  const header = new ByteReader(event.body);
  const fields = new Map<number, number>();
  for (let field = header.packed(); field !== 0; field = header.packed()) {
    fields.set(field, new ByteReader(header.bytes(header.packed())).packed());
  }
  const bytesMax = Math.min(fields.get(UNCOMPRESSED_SIZE) ?? Infinity, EVENT_BYTES_MAX);
  const bytes = fields.get(COMPRESSION) === ZSTD ? decompress(header.bytes(), bytesMax) : header.bytes();
  const reader = new ByteReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  while (reader.remaining > 0) {
    const inner = reader.bytes(Math.max(HEADER_BYTES, reader.buffer.readUInt32LE(reader.offset + HeaderAt.size)));
    yield { ...event, type: inner[HeaderAt.type]!, body: inner.subarray(HEADER_BYTES) };
  }
}

export interface QueryEvent {
  readonly thread: number;
  /** The session's default database, or the empty string. */
  readonly database: string;
  readonly sql: string;
}

export function isQuery({ type }: BinlogEvent): boolean {
  return type === EventType.query || type === EventType.compressedQuery;
}

export function parseQuery({ type, body }: BinlogEvent): QueryEvent {
  // The fixed part of 13 bytes has these two lengths. The status variables, the database and the statement follow it.
  const databaseBytes = body[8];
  const statusBytes = body.readUInt16LE(11);
  const reader = new ByteReader(body, 13 + statusBytes);
  const database = reader.text(databaseBytes);
  reader.skip(1);
  const sql = type === EventType.compressedQuery ? inflate(reader).toString() : reader.text();
  return { thread: body.readUInt32LE(0), database, sql };
}

export interface RowsEventType {
  readonly operation: "create" | "update" | "delete";
  readonly hasExtraData?: boolean;
  readonly isCompressed?: boolean;
  /** The event holds differences between JSON documents (`binlog_row_value_options`). */
  readonly isPartial?: boolean;
}

const operations = ["create", "update", "delete"] as const;
const threeTypes = (first: number, options?: Omit<RowsEventType, "operation">) =>
  operations.map((operation, index): [number, RowsEventType] => [first + index, { operation, ...options }]);

/**
 * The types of rows events: version 1 from 23, version 2 from 30, MySQL's partial update, and MariaDB's compressed forms of
 * both versions.
 */
export const rowsEventTypes: ReadonlyMap<number, RowsEventType> = new Map([
  ...threeTypes(23),
  ...threeTypes(30, { hasExtraData: true }),
  [39, { operation: "update", hasExtraData: true, isPartial: true }],
  ...threeTypes(166, { isCompressed: true }),
  ...threeTypes(169, { hasExtraData: true, isCompressed: true }),
]);

/** The number that links a rows event to the table map before it. */
export function tableNumberOf({ body }: BinlogEvent): number {
  return body.readUIntLE(0, 6);
}

/** The row images of a rows event. Undefined if they lack columns, or parts of JSON documents. */
export function completeImages({ body }: BinlogEvent, type: RowsEventType): ByteReader | undefined {
  const reader = new ByteReader(body, type.hasExtraData ? 8 + body.readUInt16LE(8) : 8);
  const columns = reader.packed();
  for (let images = type.operation === "update" ? 2 : 1; images > 0; images--) {
    for (let left = columns; left > 0; left -= 8) {
      const all = left >= 8 ? 0xff : (1 << left) - 1;
      if ((reader.byte() & all) !== all) return undefined;
    }
  }
  if (type.isPartial) return undefined;
  return type.isCompressed ? new ByteReader(inflate(reader)) : reader;
}

/** MariaDB's `log_bin_compress`: the size of the length, the length, and zlib data. */
function inflate(reader: ByteReader): Buffer {
  reader.skip(reader.byte() & 7);
  return inflateSync(reader.bytes(), { maxOutputLength: EVENT_BYTES_MAX });
}

/** The flags of a rows event follow the table's number, and NO_FOREIGN_KEY_CHECKS_F is the second bit. */
export function checksForeignKeys({ body }: BinlogEvent): boolean {
  return (body[6]! & 2) === 0;
}
