/**
 * One entry of the metadata log on disk:
 *
 *   magic "ML" (2)  length of what follows the CRC (4)  CRC-32 of it (4)  index (8)  term (8)  synced (4)  type (1)  payload
 *
 * Big-endian. `synced` is the length of the segment that was synced when the frame was written. It distinguishes an interrupted write
 * from damage. Bytes after the synced length may be missing after a crash, in any pattern. But if a frame is invalid and a later
 * frame says that its position had been synced, the log is damaged: the node has lost entries that it
 * has acknowledged. Kafka's record batches have no such field, which is why this log does not use them.
 */
import { crc32 } from "node:zlib";
import { entryTypeCode, entryTypeOf, type Entry } from "@moldau/raft";

const MAGIC = 0x4d4c;
/** The positions of the fields within a frame. */
const LENGTH_AT = 2;
const CRC_AT = 6;
const INDEX_AT = 10;
const TERM_AT = 18;
const SYNCED_AT = 26;
const TYPE_AT = 30;
/** The body is what the CRC covers: the fields from the index on, and the payload. */
const BODY_START = INDEX_AT;
const BODY_HEADER = 21;
export const FRAME_OVERHEAD = BODY_START + BODY_HEADER;

export interface Frame {
  readonly entry: Entry;
  readonly synced: number;
  /** Size of the whole frame in bytes. */
  readonly size: number;
}

/** The header of an entry's frame. The payload is written after it, without a copy. */
export function frameHeader(entry: Entry, synced: number): Buffer {
  const header = Buffer.allocUnsafe(FRAME_OVERHEAD);
  header.writeUInt16BE(MAGIC, 0);
  header.writeUInt32BE(BODY_HEADER + entry.payload.length, LENGTH_AT);
  writeNumber(header, entry.index, INDEX_AT);
  writeNumber(header, entry.term, TERM_AT);
  header.writeUInt32BE(synced, SYNCED_AT);
  header.writeUInt8(entryTypeCode(entry.type), TYPE_AT);
  header.writeUInt32BE(crc32(entry.payload, crc32(header.subarray(BODY_START))), CRC_AT);
  return header;
}

/** The frame at `position`; undefined if there is no complete and valid one. The payload is a view of `bytes`. */
export function readFrame(bytes: Buffer, position: number): Frame | undefined {
  if (bytes.length - position < FRAME_OVERHEAD || bytes.readUInt16BE(position) !== MAGIC) return undefined;
  const length = bytes.readUInt32BE(position + LENGTH_AT);
  const body = position + BODY_START;
  if (length < BODY_HEADER || length > bytes.length - body) return undefined;
  if (crc32(bytes.subarray(body, body + length)) !== bytes.readUInt32BE(position + CRC_AT)) return undefined;
  const type = entryTypeOf(bytes.readUInt8(position + TYPE_AT));
  const index = readNumber(bytes, position + INDEX_AT);
  const term = readNumber(bytes, position + TERM_AT);
  if (type === undefined || index === undefined || term === undefined) return undefined;
  const payload = bytes.subarray(body + BODY_HEADER, body + length);
  return {
    entry: { index, term, type, payload },
    synced: bytes.readUInt32BE(position + SYNCED_AT),
    size: BODY_START + length,
  };
}

/** Whether a later valid frame says that the bytes at `position` had been synced. */
export function wasSyncedBefore(bytes: Buffer, position: number): boolean {
  const magic = Buffer.from([MAGIC >> 8, MAGIC & 0xff]);
  for (let at = bytes.indexOf(magic, position + 1); at >= 0; at = bytes.indexOf(magic, at + 1)) {
    const frame = readFrame(bytes, at);
    if (frame !== undefined && frame.synced > position) return true;
  }
  return false;
}

export function writeNumber(target: Buffer, value: number, at: number): void {
  target.writeUInt32BE(Math.floor(value / 0x1_0000_0000), at);
  target.writeUInt32BE(value >>> 0, at + 4);
}

/** Returns undefined if the value is not a safe integer. */
export function readNumber(source: Buffer, at: number): number | undefined {
  const value = source.readUInt32BE(at) * 0x1_0000_0000 + source.readUInt32BE(at + 4);
  return Number.isSafeInteger(value) ? value : undefined;
}
