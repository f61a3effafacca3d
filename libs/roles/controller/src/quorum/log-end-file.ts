/**
 * The file `log-end` has the position of the last synced entry:
 *
 *   index (8)  term (8)  whether the quorum has other voters (1)  CRC-32 of all before it (4)
 *
 * The log alone cannot show that its end is missing, or that a corrupt last entry is more than an interrupted write. Source: the persist
 * records in Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).
 */
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { Disk } from "@moldau/disk";
import { isBehind, type LogPosition } from "@moldau/raft";
import { readNumber, writeNumber } from "./frames";

export const LOG_END_FILE = "log-end";
const TERM_AT = 8;
const OTHER_VOTERS_AT = 16;
const CRC_AT = 17;
const BYTES = CRC_AT + 4;

export interface LogEnd extends LogPosition {
  readonly hasOtherVoters: boolean;
}

/** Reads and writes the file `log-end`. Calls must not overlap. */
export class LogEndFile {
  /** The recorded end, while the log is behind it. It stays in the file until the log has reached it again. */
  #lost: LogEnd | undefined;

  private constructor(
    private readonly disk: Disk,
    private readonly file: number,
    /** What the file had at the start. Undefined for a log that release 0.4 or earlier has written, and after some crashes. */
    readonly found: LogEnd | undefined,
  ) {}

  static async open(disk: Disk, directory: string): Promise<LogEndFile> {
    const file = await disk.open(join(directory, LOG_END_FILE), { create: true });
    const bytes = Buffer.alloc(BYTES);
    await disk.read(file, bytes, 0);
    const found = decode(bytes);
    if (found === undefined) await disk.syncDirectory(directory);
    return new LogEndFile(disk, file, found);
  }

  /** Takes the end of the log at the start, and returns the recorded end if that is later. */
  compare(actual: LogPosition): LogEnd | undefined {
    return (this.#lost = this.found && isBehind(actual, this.found) ? this.found : undefined);
  }

  /** Call this when the log is synced up to `end`, and before that is acknowledged. */
  async record(end: LogEnd): Promise<void> {
    if (this.#lost && isBehind(end, this.#lost)) return;
    this.#lost = undefined;
    await this.disk.write(this.file, [encode(end)], 0);
    // Only votes depend on the exact position, so a single voter saves the second sync.
    if (end.hasOtherVoters) await this.disk.sync(this.file);
  }

  /** Call this before entries are removed on purpose. */
  async clear(): Promise<void> {
    if (this.#lost) return;
    await this.disk.write(this.file, [Buffer.alloc(BYTES)], 0);
    await this.disk.sync(this.file);
  }

  close(): Promise<void> {
    return this.disk.close(this.file);
  }
}

function encode({ index, term, hasOtherVoters }: LogEnd): Buffer {
  const bytes = Buffer.alloc(BYTES);
  writeNumber(bytes, index, 0);
  writeNumber(bytes, term, TERM_AT);
  bytes[OTHER_VOTERS_AT] = Number(hasOtherVoters);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, CRC_AT)), CRC_AT);
  return bytes;
}

function decode(bytes: Buffer): LogEnd | undefined {
  if (crc32(bytes.subarray(0, CRC_AT)) !== bytes.readUInt32BE(CRC_AT)) return undefined;
  return {
    index: readNumber(bytes, 0)!,
    term: readNumber(bytes, TERM_AT)!,
    hasOtherVoters: bytes[OTHER_VOTERS_AT] === 1,
  };
}
